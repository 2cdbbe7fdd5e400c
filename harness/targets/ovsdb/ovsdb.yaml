# Open vSwitch's clustered database.
name: ovsdb
install: apt-get install openvswitch-common python3
version-command: ["{version:ovsdb-server}", --version]
command: [sh, "{here}/node.sh", "{data}", "{ip}", "{first.ip}", "{version:ovsdb-server}"]
directory: "{data}"
ports: {client: 6640, peer: 6644}
start: in-order
client: [/usr/bin/python3, "{here}/client.py", "{port.client}", "{ip}", ["{peer}"]]
peer: "{ip}"
leader: client
