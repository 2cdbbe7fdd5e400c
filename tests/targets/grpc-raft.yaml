# tiny-raft behind gRPC. Its errors are an enum, and its leader hints count from 0.
command: [/usr/bin/python3, "{here}/grpc_raft.py", "{node}", "{ip}:{port.client}", "{data}", "{others}"]
peer: "{node}={ip}:{port.client}"
directory: "{data}"
ports: {client: 8000}
proto: raft.proto
leader: {grpc: KV/Status, when: {json: /role, is: leader}, term: /term, applied: /applied}
read:
  grpc: KV/Get
  body: '{"key": "{key}"}'
  answers:
    - {json: /error, is: NONE, then: ok, value: /value}
    - {json: /error, is: NOT_FOUND, then: absent}
    - {json: /error, is: NOT_LEADER, then: redirect, value: /leader_index, decode: index}
write:
  grpc: KV/Put
  body: '{"key": "{key}", "value": "{value}"}'
  answers:
    - {json: /error, is: NOT_LEADER, then: redirect, value: /leader_index, decode: index}
    - {json: /error, is: NO_LEADER, then: fail}
    - {json: /error, then: info}
    - {status: OK, then: ok}
