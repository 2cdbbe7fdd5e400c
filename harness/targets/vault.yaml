# The key-value engine (version 2) of Vault on its integrated Raft storage, without TLS. Tried with 2.0.1.
name: vault
install: micromamba install -c conda-forge vault curl, and apt-get install python3
version-command: [vault, version]
command: [vault, server, -config, "{config}/vault.hcl"]
directory: "{data}"
ports: {client: 8200, peer: 8201}
peer: 'retry_join { leader_api_addr = "http://{ip}:{port.client}" }'
peer-separator: "\n"
config-files:
  # A performance_multiplier of 1 is what the documentation advises for production; Vault's default is 5.
  # The short intervals of autopilot make new nodes voters sooner. The client program reads the log file.
  vault.hcl: |
    storage "raft" {
      path = {data.json}
      node_id = {node.json}
      performance_multiplier = {option:multiplier=1|5}
      snapshot_threshold = 100
      snapshot_interval = "1s"
      trailing_logs = 10
      autopilot_update_interval = "1s"
      autopilot_reconcile_interval = "2s"
      {others}
    }
    listener "tcp" {
      address = "{ip}:{port.client}"
      cluster_address = "{ip}:{port.peer}"
      tls_disable = true
    }
    api_addr = "http://{ip}:{port.client}"
    cluster_addr = "https://{ip}:{port.peer}"
    log_file = "{config}/vault.log"
    # The client follows this file, which Vault would replace every 24 hours.
    log_rotate_duration = "87600h"
    disable_mlock = true
    reporting { license { enabled = false } }

# A node starts sealed, and serves only after it has been given the key.
# A node that joins needs a second or two after that. If it gets the key again meanwhile, it may later stay active beside another one.
start: in-order
ready: {within: 90}
after-start:
  first: [/usr/bin/python3, -S, "{here}/vault.py", init, "{ip}:{port.client}"]
  save: {token: /root_token, key: /keys/0}
  each: &unseal
    - sh
    - -c
    - >-
      unseal() { curl --silent --show-error --fail --request PUT --data "{\"key\": \"$2\"}" "$1/v1/sys/unseal"; };
      unseal "$@" || exit;
      until curl --silent "$1/v1/sys/seal-status" | grep -q '"sealed":false'; do
        sleep 0.1; if [ "{option:unseal=once|repeatedly}" = repeatedly ]; then unseal "$@"; fi;
      done
    - unseal
    - http://{ip}:{port.client}
    - "{saved.key}"
  restart: *unseal
  once: [/usr/bin/python3, -S, "{here}/vault.py", enable, "{ip}:{port.client}", "{saved.token}", "{count}"]

client: [/usr/bin/python3, -S, "{here}/vault.py", serve, "{ip}:{port.client}", "{saved.token}", "{data}", "{config}/vault.log"]
delete: client
# The active node reads without asking a quorum, as documented. The option changes only what is demanded of its reads.
stale-reads: {when: "{option:reads=stale|fresh}", is: stale}
# No endpoint has a node's current term or its Raft role: the metrics are refreshed once a second, and `is_self` of sys/leader becomes true
# only after the new leader has committed several entries. A follower does not log its term either. So the client program reads the term
# from the node's raft.db, and the role from its log. If the disk is not visible, as in a container, only a leader has a term.
leader: client
# Each active node issues a certificate for forwarded requests, which a standby rejects if its own clock is 30 s behind.
wall-clocks: synchronized
# No request makes a node compact its log. A standby serves no local reads, and has no digest.
operator:
  transfer: [curl, -sSf, --noproxy, "*", -X, PUT, -H, "X-Vault-Token: {saved.token}", "http://{ip}:{port.client}/v1/sys/step-down"]
  remove: [curl, -sSf, --noproxy, "*", -H, "X-Vault-Token: {saved.token}", --data, '{"server_id": "{member}"}',
    "http://{ip}:{port.client}/v1/sys/storage/raft/remove-peer"]
  # A new node joins by itself, through retry_join. Autopilot promotes it.
  join: []
# The active node chooses its successor.
status-checks: {named-successor: false}
