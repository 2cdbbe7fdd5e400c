# Every field of a system that is read and written over HTTP.
name: my-raft
command: [my-raft, --id, "{node}", --heartbeat-ms, 50, [--peer, "{peer}"]]
ports: {client: 8000, peer: 8001, admin: 8002}
peer: "{node}={ip}:{port.peer}"
peer-separator: ";"
directory: "{data}"
environment: {LOG_LEVEL: debug, THREADS: 2}
join: [--join, "{first.ip}"]
start: in-order
ready: {port: admin, path: /health, within: 60}
after-start:
  first: [ctl, init]
  save: {token: /token}
  each: [ctl, join, "{ip}"]
  once: [ctl, create-bucket]
  restart: [ctl, unseal, "{saved.token}"]
config-files: {raft.conf: "id = {node}"}
faults: {drain: {inject: [ctl, drain], heal: [ctl, undrain], probe: [ctl, is-drained]}}
checkers: {own: [check]}
files: [/usr/lib/my-raft]
read:
  request: GET /keys/{key}
  answers:
    - {status: [200, 203], then: ok, value: /value, decode: base64, revision: /index}
    - {json: /error, is: not-found, then: absent}
write:
  request: PUT /keys/{key}?client={process}&request={request}
  port: admin
  answered-by: /node
  headers: {Content-Type: text/plain}
  body: "{value}"
  answers: [{status: 200, then: ok}, {matches: no leader, then: fail}]
detects-duplicates: true
delete: {request: "DELETE /keys/{key}", answers: {status: 200, then: ok}}
cas:
  keys: existing
  answered-by: header X-Node
  request: POST /keys/{key}
  port: admin
  headers: {If-Match: "{expected}"}
  body: "{value}"
  answers: {status: 200, then: ok}
txn: {request: POST /txn, body: "{value}", answers: [{status: 200, then: ok}]}
workloads:
  queue:
    publish: {request: POST /queue, answers: {status: 200, then: ok}}
    consume: {request: POST /queue/next, answers: {status: 200, then: ok, tag: /tag}}
leader:
  port: admin
  path: /status
  when: {status: 200, json: /leader, is: true, matches: healthy}
  term: /term
  applied: /applied
  snapshot: /snapshot
  voters: /voters
  learners: /learners
voters: 3
durable: false
max-value-bytes: 100
clock: {port: admin, path: /status, time: /now}
operator:
  transfer: [ctl, lead, "{member}"]
  snapshot: [ctl, snapshot]
  remove: [ctl, remove, "{member.number}"]
  add: [ctl, add, "{member.peer}"]
  promote: [ctl, promote, "{member.ip}"]
  join: [--join-existing]
  removed: runs
data-files: ["{data}/wal/*.log"]
digest: {port: admin, path: /status, value: /hash, applied: /applied}
local-read: {request: "GET /keys/{key}?stale", answers: [{status: 200, then: ok}]}
log: {port: admin, path: /log, entries: /entries, index: /index, key: /key, value: /value, decode: base64}
trace: "{data}/trace.ndjson"
log-patterns: {fail: [apply failed], ignore: debug, defaults: false}
resources: {memory-mib: 500, disk-mib: 200, open-files: 300}
status-checks: {one-leader: false, rising-terms: false, rising-applied: false, same-log: false, majority: false, named-successor: false}
witnesses: [n3]
fail-on: [dead-connection]
capture-messages: false
stdin: empty
operations: {stop-signal: SIGINT, stop-timeout-seconds: 30, downgrade: true}
wall-clocks: synchronized
key-ttl-seconds: 86400
stale-reads: {when: "{option:reads=log|local}", is: local}
monotonic-reads: true
delayed-fsync: {when: "{option:sync=always|never}", is: never}
max-clock-jump-seconds: 1800
disk-size-mib: 1024
liveness-seconds: 60
expected: {findings: {durable-vote: ticket 17}, gaps: {old-vote: pre-votes}}
