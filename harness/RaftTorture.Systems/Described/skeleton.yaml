# Describes your Raft system for raft-torture: how to start a node, and how to read and write.
#
#   raft-torture target check my-raft.yaml      infers the missing fields by experiment, and prints the lines to paste here
#   raft-torture validate my-raft.yaml          tests the system for ten minutes or more, and gives a verdict
#
# Texts in this file can contain these placeholders. Put such texts in quotes.
#   {node} {number}     the node's name, such as n1, and its number, such as 1
#   {ip} {port.client}  the node's address, and the ports below by name
#   {data} {here}       the node's data directory, which is kept across restarts; the directory of this file
#   {peers} {others}    all nodes, separated by commas, in the format of `peer`; the same without this node
# docs/guide/target-reference.md has all fields: for images, compare-and-set, delete, membership changes, and systems without HTTP.
# For gRPC, write `grpc: KV/Get` in place of a request or a path: see docs/guide/grpc.md.

# --- How to start a node -------------------------------------------------------------------------------------------
# The program and its arguments. It must be the node itself, not a script that starts it in the background.
command: [my-raft, --id, "{node}", --listen, "{ip}:{port.client}", --raft, "{ip}:{port.peer}", --data, "{data}", --cluster, "{peers}"]
peer: "{node}={ip}:{port.peer}"
directory: "{data}"

# Every node has its own address, so all use the same ports. Leave out `peer` if nodes talk to each other on `client`.
ports: {client: 8000, peer: 8001}

# --- How to ask a node ---------------------------------------------------------------------------------------------
# A status page that shows whether the node is the leader. Leave it out if there is none.
leader: {path: /status}

# {key} and {value} are strings such as amber-otter-17. {value.json}, {value.base64} and {key.url} are encoded forms.
read:
  request: GET /keys/{key}
write:
  request: PUT /keys/{key}
  body: "{value}"
