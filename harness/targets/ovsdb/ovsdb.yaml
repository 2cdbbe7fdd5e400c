# Open vSwitch's clustered database.
name: ovsdb
install: apt-get install openvswitch-common python3
version-command: ["{version:ovsdb-server}", --version]
command: [sh, "{here}/node.sh", "{data}", "{ip}", "{first.ip}", "{version:ovsdb-server}"]
directory: "{data}"
ports: {client: 6640, peer: 6644, control: 6641}
start: in-order
client: [/usr/bin/python3, -S, "{here}/client.py", "{port.client}", "{ip}", ["{peer}"]]
peer: "{ip}"
delete: client
leader: client
digest: client
data-files: ["{data}/test.db"]
# A compaction keeps no trailing entries. A new member asks to join by itself.
operator:
  snapshot: {client: CONTROL ovsdb-server/compact test}
  transfer: {client: CONTROL cluster/failure-test transfer-leadership}
  remove: {client: "CONTROL cluster/kick test tcp:{member.ip}:{port.peer}"}
  join: [["{peer}"]]
# The leader chooses its successor.
status-checks: {named-successor: false}
