# The cluster of etcd-compose.yaml. With --system-option stale=true its reads are serializable, which is not linearizable.
compose: {file: etcd-compose.yaml, nodes: [a, b, c]}
data: /var/lib/etcd
ports: {client: 2379, peer: 2380}
ready: {port: peer, path: /version, within: 60}
clock: {port: peer, path: /raft/probing, time: /Now}
data-files: ["{data}/cluster/member/wal/*.wal"]

read:
  request: POST /v3/kv/range
  body: '{"key": "{key.base64}", "serializable": {option:stale=false|true}}'
  answers:
    - {status: 200, json: /kvs, then: ok, value: /kvs/0/value, decode: base64}
    - {status: 200, json: /header, then: absent}

write:
  request: POST /v3/kv/put
  body: '{"key": "{key.base64}", "value": "{value.base64}"}'
  answers:
    - {status: 200, json: /header, then: ok}
