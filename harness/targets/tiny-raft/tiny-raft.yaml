# A small Raft in tiny_raft.py, which needs only Python 3. With --node-arg=--reads --node-arg=local it serves stale reads,
# which are findings unless you add `stale-reads: true`.
# With --trace its nodes also record what they do, which is checked against the guarantees of Raft.
install: apt-get install python3
command: [python3, "{here}/tiny_raft.py", --name, "{node}", --listen, "{ip}:{port.client}", --data, "{data}", --peers, "{others}"]
peer: "{node}={ip}:{port.client}"
directory: "{data}"
ports: {client: 8000}

leader: {path: /status, when: {json: /role, is: leader}, term: /term, applied: /applied}
log: {path: /log, key: /command/key, value: /command/value}

read:
  request: GET /keys/{key}
  answers:
    - {status: 200, then: ok, value: body}
    - {status: 404, then: absent}
    - {status: 307, then: redirect}

write:
  request: PUT /keys/{key}
  body: "{value}"
  answers: &written
    - {status: 200, then: ok}
    - {status: 307, then: redirect}
    # Returned before the entry is appended, so the write failed. A 504 has no rule, because its outcome is unknown.
    - {status: 503, matches: no leader, then: fail}

delete:
  request: DELETE /keys/{key}
  answers: *written

cas:
  request: POST /keys/{key}/cas
  body: '{"expected": {expected.json}, "value": {value.json}}'
  answers:
    - {status: 200, then: ok}
    - {status: 409, then: miss, value: /found}
    - {status: 307, then: redirect}
    - {status: 503, matches: no leader, then: fail}

txn:
  request: POST /txn
  body: "{value}"
  answers:
    - {status: 200, then: ok, value: body}
    - {status: 307, then: redirect}
    - {status: 503, matches: no leader, then: fail}
