# A program that comes from a package.
command: [nats-server]
install: apt-get install nats-server
version-command: [nats-server, --version]
ports: {client: 4222}
client: [python3, "{here}/client.py", "{ip}"]
leader: {log-line: 'is the leader', until: 'steps down'}
