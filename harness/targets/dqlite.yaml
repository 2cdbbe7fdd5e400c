# dqlite (SQLite replicated by Raft, in C), as packaged in Debian's go-dqlite.
name: dqlite
install: apt-get install go-dqlite python3
command: [dqlite-demo, --api, "{ip}:{port.client}", --db, "{ip}:{port.peer}", --dir, "{data}", --verbose]
join: [--join, "{first.ip}:{port.peer}"]
start: in-order
directory: "{data}"
ports: {client: 8001, peer: 9001}
# The HTTP API opens only once there is a leader. The database port opens as soon as the node is up.
# A node whose first request for a vote is refused gets one from the leader, which looks every 30 s.
ready: {port: peer, within: 45}
# dqlite's default. Any further nodes are standbys.
voters: 3

# The client speaks dqlite's own protocol. The demo's HTTP API asks the first node for the leader, and stalls while that one is isolated.
client: [/usr/bin/python3, -S, "{here}/dqlite.py", "{ip}", "{port.peer}", "{data}"]
after-start:
  once: [/usr/bin/python3, -S, "{here}/dqlite.py", "{first.ip}", "{port.peer}", "{data}", create]
delete: client
# The leader reads without asking a quorum, as documented. The option changes only what is demanded of its reads.
stale-reads: {when: "{option:reads=stale|fresh}", is: stale}
leader: client
# dqlite reports no applied index, so a digest could not be compared. It has no local reads and no snapshot command.
# The demo keeps 8,192 entries after a snapshot. Installations need a build that keeps fewer, by dqlite_node_set_snapshot_params.
operator:
  transfer: {client: "TRANSFER {member.peer}"}
  remove: {client: "REMOVE {member.peer}"}
  # A new node adds itself as a spare, and asks for a vote. The operator repeats that request if it fails.
  join: [--join, "{others}"]
  promote: {client: "ASSIGN {member.peer}"}
