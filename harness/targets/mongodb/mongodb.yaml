# A replica set of MongoDB. Tried with 8.3.
# With concern=majority clients write with w: majority and read with the concern linearizable. With concern=one they use w: 1 and local.
name: mongodb
install: micromamba install -c conda-forge mongodb; apt-get install python3-pymongo
version-command: [mongod, --version]
command: [mongod, --replSet, test, --bind_ip, "{ip}", --port, "{port.client}", --dbpath, "{data}", --nounixsocket, --quiet,
  --oplogSize, "128", --wiredTigerCacheSizeGB, "0.25", --setParameter, diagnosticDataCollectionEnabled=false]
directory: "{data}"
ports: {client: 27017}
ready: {within: 90}
after-start:
  once: [/usr/bin/python3, "{here}/documents.py", initiate, "{ip}:{port.client}", "{peers}"]
client: [/usr/bin/python3, "{here}/documents.py", serve, "{ip}:{port.client}", "{option:concern=majority|one}"]
workloads: [register, set, append, counter]
leader: client
