# A replica set of MongoDB. Tried with 8.3.
# With concern=majority clients write with w: majority and read with the concern linearizable. With concern=one they use w: 1 and local.
# By default a node waits 15 s for its clients after SIGTERM.
name: mongodb
install: micromamba install -c conda-forge mongodb; apt-get install python3-bson
version-command: [mongod, --version]
command: [mongod, --replSet, test, --bind_ip, "{ip}", --port, "{port.client}", --dbpath, "{data}", --nounixsocket, --quiet,
  --wiredTigerCacheSizeGB, "0.25", --setParameter, diagnosticDataCollectionEnabled=false,
  --setParameter, shutdownTimeoutMillisForSignaledShutdown=1000]
directory: "{data}"
ports: {client: 27017}
ready: {within: 90}
after-start:
  once: [/usr/bin/python3, "{here}/documents.py", initiate, "{ip}:{port.client}", "{peers}"]
client: [/usr/bin/python3, "{here}/documents.py", serve, "{ip}:{port.client}", "{option:concern=majority|one}", "{peers}"]
workloads: [register, set, append, counter]
leader: client
local-read: client
# There are no snapshots, and the members are not stored in the oplog.
operator:
  transfer: {client: STEP-DOWN}
# The primary chooses its successor.
status-checks: {named-successor: false}
