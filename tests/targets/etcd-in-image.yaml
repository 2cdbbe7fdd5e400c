# The image of etcd-image.sh, whose name is the version. Its user, its entry point and its VOLUME are taken from the image.
image: "{version}"
arguments: [--name, "{node}", --initial-cluster, "{peers}",
            --listen-client-urls, "http://{ip}:2379", --advertise-client-urls, "http://{ip}:2379",
            --listen-peer-urls, "http://{ip}:2380", --initial-advertise-peer-urls, "http://{ip}:2380"]
peer: "{node}=http://{ip}:2380"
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
