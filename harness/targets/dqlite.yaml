# dqlite, SQLite replicated by Raft (C), as Debian's go-dqlite has it.
name: dqlite
install: apt-get install go-dqlite python3
command: [dqlite-demo, --api, "{ip}:{port.client}", --db, "{ip}:{port.peer}", --dir, "{data}", --verbose]
join: [--join, "{first.ip}:{port.peer}"]
start: in-order
directory: "{data}"
ports: {client: 8001, peer: 9001}
# The API is open only once there is a leader, the database as soon as the node is up.
ready: {port: peer}
# Its default: further nodes stand by.
voters: 3

# The client speaks dqlite's own protocol. The demo's HTTP API asks the first node for the leader, and stalls while that one is isolated.
client: [/usr/bin/python3, -S, "{here}/dqlite.py", "{ip}", "{port.peer}", "{data}"]
after-start:
  once: [/usr/bin/python3, -S, "{here}/dqlite.py", "{first.ip}", "{port.peer}", "{data}", create]
delete: client
leader: client
# dqlite reports no applied index, so neither a membership change nor a digest could be confirmed. It has no local reads and no
# snapshot command, and the demo always keeps 8,192 entries after a snapshot.
operator:
  transfer: {client: "TRANSFER {member.peer}"}
