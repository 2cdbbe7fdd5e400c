# A table in rqlite, which replicates SQLite with hashicorp/raft. Tried with 10.2.7.
name: rqlite
install: put rqlited from https://github.com/rqlite/rqlite/releases on the PATH, and apt-get install curl
version-command: ["{version:rqlited}", -version]
# By default a node takes a snapshot only every 8,192 entries, which few tests would reach.
command: [sh, "{here}/node.sh", "{data}", "{option:promote=none|curl since 10.6}", "{version:rqlited}", -node-id, "{node}",
  -http-addr, "{ip}:{port.client}", -raft-addr, "{ip}:{port.peer}", -bootstrap-expect, "{count}", -join, "{peers}",
  -raft-snap, "100", -raft-snap-int, 1s, -raft-log-level, INFO]
directory: "{data}"
ports: {client: 4001, peer: 4002}
after-start:
  # Most errors come with status 200, so the exit code of curl does not show that the table exists.
  once:
    - sh
    - -c
    - curl -sS --noproxy '*' --data "$2" "$1" | tee /dev/stderr | grep -Fq '{"results":[{}]}'
    - create
    - http://{first.ip}:{port.client}/db/execute
    - '["CREATE TABLE IF NOT EXISTS kv (k TEXT PRIMARY KEY, v TEXT)"]'

# There is no digest.
leader:
  path: /status
  when: {json: /store/raft/state, is: Leader}
  term: /store/raft/term
  applied: /store/raft/applied_index
  snapshot: /store/raft/last_snapshot_index
  voters: /store/nodes
clock: {path: /readyz}
operator:
  # Without the header, rqlite ignores the body and chooses the successor itself.
  transfer: [curl, -sSf, --noproxy, "*", -H, "Content-Type: application/json", --data, '{"id": "{member}"}',
    "http://{ip}:{port.client}/leader?wait"]
  snapshot: [curl, -sSf, --noproxy, "*", -X, POST, "http://{ip}:{port.client}/snapshot?trailing_logs=1"]
  remove: [curl, -sSf, --noproxy, "*", -X, DELETE, --data, '{"id": "{member}"}', "http://{ip}:{port.client}/remove"]
  # A new node joins by itself, through the addresses of -join. From 10.6 on it joins without a vote, and is then promoted.
  join: [-raft-non-voter]
  promote: ["{option:promote=none|curl since 10.6}", -sSf, --noproxy, "*", --data, '{"id": "{member}"}',
    "http://{ip}:{port.client}/promote"]

# A `linearizable` read asks a quorum, and a `strong` one goes through the log. With `weak`, a leader answers without asking anyone.
stale-reads: {when: "{option:reads=linearizable|strong|weak}", is: weak}
read:
  request: POST /db/query?level={option:reads=linearizable|strong|weak}
  body: &select '[["SELECT v FROM kv WHERE k = ?", {key.json}]]'
  answers: &found
    - {status: 200, json: /results/0/error, then: info}
    - {status: 200, json: /results/0/values/0/0, then: ok, value: /results/0/values/0/0}
    - {status: 200, json: /results/0/columns, then: absent}
local-read: {request: "POST /db/query?level=none", body: *select, answers: *found}

# A follower forwards a write to the leader. It answers 503 if it knows no leader, before it has sent anything.
# Errors with status 200 have no rule: even "not leader" may be the reply to a second attempt, after the first one was applied.
write:
  request: POST /db/execute
  body: '[["REPLACE INTO kv VALUES (?, ?)", {key.json}, {value.json}]]'
  answers:
    - &changed {status: 200, json: /results/0/rows_affected, then: ok}
    - &refused {status: 503, matches: ^leader not found, then: fail}
# A statement that changed no row has a result with neither `rows_affected` nor `error`.
# A follower resends a forwarded write whose reply was lost. If the first copy was applied and the second misses, that is rqlite's bug.
cas:
  request: POST /db/execute
  body: '[["REPLACE INTO kv SELECT ?, ? WHERE (SELECT v FROM kv WHERE k = ?) IS ?", {key.json}, {value.json}, {key.json}, {expected.json}]]'
  answers:
    - *changed
    - {status: 200, matches: '^\{"results":\[\{("last_insert_id":\d+)?}]}', then: miss}
    - *refused
delete:
  request: POST /db/execute
  body: '[["DELETE FROM kv WHERE k = ?", {key.json}]]'
  answers:
    - *changed
    - {status: 200, matches: '^\{"results":\[\{("last_insert_id":\d+)?}]}', then: absent}
    - *refused
