command: my-raft
ports: {client: 8000}
proto: proto/kv.proto
proto-path: proto
read: {grpc: KV/Call, body: '{"key": "{key}"}', answers: [{status: OK, then: ok, value: /value}, {status: [5], then: absent}]}
write: {grpc: KV/Call, body: '{"key": "{key}", "value": "{value}"}', answers: {status: OK, then: ok}}
cas: {grpc: KV/Call, answers: {status: OK, then: ok}}
leader: {grpc: KV/Call, when: {status: OK}, term: /term}
digest: {grpc: KV/Call, headers: {x-token: secret}, body: '{"key": "hash"}', value: /value, applied: /applied}
operator:
  transfer: {grpc: KV/Call, port: client, headers: {x-token: secret}, body: '{"value": "{member}"}'}
