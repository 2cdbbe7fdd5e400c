# A key-value bucket, or for the workload log a stream of messages, in NATS JetStream, with a replica on every node.
# For another version name its program: --system nats@/opt/nats/nats-server
name: nats
install: apt-get install nats-server python3
version-command: ["{version:nats-server}", --version]
command: ["{version:nats-server}", --server_name, "{node}", --addr, "{ip}", --port, "{port.client}", --http_port, "{port.monitor}",
  --jetstream, --store_dir, "{data}", --config, "{here}/sync-{option:sync=default|always since 2.10}.conf",
  --cluster_name, test, --cluster, "nats://{ip}:{port.peer}", --routes, "{peers}"]
peer: "nats://{ip}:{port.peer}"
directory: "{data}"
# streams has the messages, and _js_ the logs and snapshots of the Raft groups.
data-files:
  - "{data}/jetstream/*/{option:damage=streams|_js_}/**/*.blk"
  - "{data}/jetstream/*/{option:damage=streams|_js_}/**/snap.*"
ports: {client: 4222, peer: 6222, monitor: 8222}
# A stream has five replicas at most.
voters: 5
# The cluster sometimes needs more than the usual 20 s to find room for the stream.
ready: {port: client, within: 60}
after-start:
  once: [/usr/bin/python3, "{here}/bucket.py", create, "{first.ip}", "{port.client}", "{count}", "{workload}", "{option:storage=file|memory}"]
client: [/usr/bin/python3, -S, "{here}/bucket.py", "{ip}", "{port.client}", "{option:reads=leader|confirmed}",
  "{port.monitor}", "{node}"]
workloads: [register, log]
stale-reads: {when: "{option:reads=leader|confirmed}", is: leader}
# NATS documents monotonic reads, and that it fsyncs only every two minutes unless it is told otherwise.
monotonic-reads: true
delayed-fsync: {when: "{option:sync=default|always since 2.10}", is: default}
delete: client
# The role and the term are those of the stream's Raft group. The cluster's own leader may be another node.
# They come from /raftz, which exists from version 2.10.17 on. Earlier versions report only the leader, in /jsz.
# The stream's last sequence number stands in for the applied index.
leader: client
# There is no command for a Raft snapshot or for adding a replica, no digest, and no read that a chosen replica must answer.
operator:
  transfer: {client: STEPDOWN}
faults:
  limit: {inject: {client: LIMIT}}
  replicas: {inject: {client: "REPLICAS {count} 1"}, heal: {client: "REPLICAS {count} 0"}}
status-checks:
  # The leader chooses its successor.
  named-successor: false
  # With sync=always, a restarted 2.15 node truncates the stream and replays its Raft log, so the last sequence number falls.
  rising-applied: false
