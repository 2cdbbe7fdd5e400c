# A key-value store on the Raft of Kommander.
name: kommander
install: >-
  `raft-torture target new kommander/kommander.yaml --from kommander`, then `dotnet build kommander -p:KommanderVersion={version:1.12.3}`
command: [dotnet, "{here}/bin/{version:1.12.3}/KommanderStore.dll", --address, "{ip}:{port.peer}", --client-port, "{port.client}", --data, "{data}", --others, "{others}", --haste, "4"]
directory: "{data}"
ports: {client: 8080, peer: 8082}
ready: {port: client, path: /status}
leader: {path: /status, when: {json: /role, is: leader}, term: /term, applied: /applied, snapshot: /snapshot, voters: /members}

read:
  request: GET /keys/{key}
  answers:
    - {status: 200, then: ok, value: body}
    - {status: 404, then: absent}
    - {status: 307, then: redirect}
local-read:
  request: GET /local/{key}
  answers:
    - {status: 200, then: ok, value: body}
    - {status: 404, then: absent}
write:
  request: PUT /keys/{key}
  body: "{value}"
  answers: &written
    - {status: 200, then: ok}
    - {status: 307, then: redirect}
    # The store returns this before it appends the entry, so the write failed.
    - {status: 503, matches: no leader, then: fail}
delete:
  request: DELETE /keys/{key}
  answers: *written
cas:
  request: POST /keys/{key}/cas
  headers: {Content-Type: application/json}
  body: '{"expected": {expected.json}, "value": {value.json}}'
  answers:
    - {status: 200, then: ok}
    - {status: 409, then: miss, value: /found}
    - {status: 307, then: redirect}
    - {status: 503, matches: no leader, then: fail}

# The library forwards a write only from a node that has no replica of the partition.
operator:
  transfer: [curl, -sSfL, -X, POST, "http://{ip}:{port.client}/leader/{member.peer}"]
  snapshot: [curl, -sSf, -X, POST, "http://{ip}:{port.client}/snapshot"]
  # A member leaves and joins by itself, and the library promotes it.
  remove: {signal: SIGHUP}
  join: [--start, join]
