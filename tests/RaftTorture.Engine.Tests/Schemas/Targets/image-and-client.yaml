# The fields that exclude those of http.yaml.
user: "1000:1000"
data: /var/lib/my-raft
image: my-raft:latest
arguments: [--id, "{node}"]
ports: {client: 8000}
client: [python3, "{here}/client.py", "{ip}"]
cas: {keys: none}
txn: client
leader: client
digest: client
local-read: client
faults: {compact: {inject: {client: COMPACT}}}
clock: client
operator: {transfer: {client: "TRANSFER {member.id}"}, remove: {signal: SIGINT}, join: []}
