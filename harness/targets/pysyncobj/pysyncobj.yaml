# A key-value store on PySyncObj.
name: pysyncobj
install: apt-get install python3-pysyncobj curl
version-command: [/usr/bin/python3, -c, "from pysyncobj.version import VERSION; print('PySyncObj', VERSION)"]
command: [/usr/bin/python3, "{here}/store.py", --address, "{ip}:{port.peer}", --listen, "{ip}:{port.client}", --others, "{others}", --data, "{data}"]
directory: "{data}"
ports: {client: 8080, peer: 4321}
ready: {port: client, path: /status}
leader: {path: /status, when: {json: /role, is: leader}, term: /term, applied: /applied, snapshot: /snapshot, voters: /voters}
# The library has no leadership transfer and no learners.
operator:
  snapshot: [curl, -sS, --fail-with-body, --noproxy, "*", -X, POST, "http://{ip}:{port.client}/snapshot"]
  add: [curl, -sS, --fail-with-body, --noproxy, "*", -X, POST, "http://{ip}:{port.client}/add/{member.peer}"]
  remove: [curl, -sS, --fail-with-body, --noproxy, "*", -X, POST, "http://{ip}:{port.client}/remove/{member.peer}"]

read:
  request: GET /keys/{key}
  answers:
    - {status: 200, then: ok, value: body}
    - {status: 404, then: absent}
write:
  request: PUT /keys/{key}
  body: "{value}"
  answers: &written
    - {status: 200, then: ok}
    # Returned before the entry is appended, so the write failed.
    - {status: 503, then: fail}
delete:
  request: DELETE /keys/{key}
  answers: *written
cas:
  request: POST /keys/{key}/cas
  body: '{"expected": {expected.json}, "value": {value.json}}'
  answers:
    - {status: 200, then: ok}
    - {status: 409, then: miss, value: /found}
    - {status: 503, then: fail}
