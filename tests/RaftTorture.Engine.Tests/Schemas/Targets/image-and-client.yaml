# The fields that exclude those of http.yaml.
image: my-raft:latest
arguments: [--id, "{node}"]
ports: {client: 8000}
client: [python3, "{here}/client.py", "{ip}"]
cas: {keys: none}
txn: client
leader: client
