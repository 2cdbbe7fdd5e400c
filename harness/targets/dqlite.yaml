# dqlite, SQLite replicated by Raft (C), as Debian's go-dqlite has it.
# It has no compare-and-set, so the register is read and written.
name: dqlite
install: apt-get install go-dqlite
command: [dqlite-demo, --api, "{ip}:{port.client}", --db, "{ip}:{port.peer}", --dir, "{data}", --verbose]
join: [--join, "{first.ip}:{port.peer}"]
start: in-order
directory: "{data}"
ports: {client: 8001, peer: 9001}
# The API is open only once there is a leader, the database as soon as the node is up.
ready: {port: peer}
# Only the trace of its Raft library says who leads.
environment: {LIBRAFT_TRACE: "1"}
leader: {log-line: 'old_state:\d new_state:3', until: 'old_state:3 new_state'}
# Its default: further nodes stand by.
voters: 3

read:
  request: GET /{key}
  answers:
    # Errors are 200 too.
    - {matches: "^Error: .*no rows", then: absent}
    - {matches: "^Error", then: fail}
    - {status: 200, then: ok, value: body}
write:
  request: PUT /{key}
  body: "{value}"
  answers:
    - {status: 200, matches: "^done", then: ok}
    # Any error may come after the command was proposed. Its outcome is unknown, so it has no rule.
