# A key-value store on hashicorp/raft, as packaged by Debian.
name: hashicorp-raft
install: >-
  `apt-get install curl golang-go golang-github-hashicorp-raft-boltdb-dev`,
  `raft-torture target new hashicorp-raft/hashicorp-raft.yaml --from hashicorp-raft`,
  then in that folder `GO111MODULE=off GOPATH=/usr/share/gocode go build -o bin/store .`
command: ["{here}/bin/store", -address, "{ip}:{port.peer}", -client-port, "{port.client}", -data, "{data}", -members, "{peers}"]
directory: "{data}"
data-files: ["{data}/raft.db", "{data}/snapshots/**"]
ports: {client: 8080, peer: 7000}
ready: {port: client, path: /status}
leader: {path: /status, when: {json: /role, is: leader}, term: /term, applied: /applied, snapshot: /snapshot, voters: /members}
digest: {path: /digest, value: /hash, applied: /applied}
operator:
  transfer: [curl, -sS, --fail-with-body, --noproxy, "*", -d, "to={member.peer}", "http://{ip}:{port.client}/transfer"]
  snapshot: [curl, -sS, --fail-with-body, --noproxy, "*", -X, POST, "http://{ip}:{port.client}/snapshot"]
  add: [curl, -sS, --fail-with-body, --noproxy, "*", -d, "member={member.peer}", "http://{ip}:{port.client}/add"]
  promote: [curl, -sS, --fail-with-body, --noproxy, "*", -d, "member={member.peer}", "http://{ip}:{port.client}/promote"]
  remove: [curl, -sS, --fail-with-body, --noproxy, "*", -d, "member={member.peer}", "http://{ip}:{port.client}/remove"]
  join: [-join]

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
    # Returned before the entry is appended, so the write failed.
    - {status: 503, then: fail}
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
    - {status: 503, then: fail}
