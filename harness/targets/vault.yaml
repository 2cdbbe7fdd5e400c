# The key-value engine (version 2) of Vault on its integrated Raft storage, without TLS. Tried with 2.0.1.
name: vault
install: micromamba install -c conda-forge vault curl
version-command: [vault, version]
command: [vault, server, -config, "{config}/vault.hcl"]
directory: "{data}"
ports: {client: 8200, peer: 8201}
config-files:
  # A performance_multiplier of 1 is what the documentation advises for production; Vault's default is 5.
  vault.hcl: |
    storage "raft" {
      path = {data.json}
      node_id = {node.json}
      performance_multiplier = {option:multiplier=1|5}
      snapshot_threshold = 100
      snapshot_interval = "1s"
      trailing_logs = 10
      retry_join { leader_api_addr = "http://{first.ip}:{port.client}" }
    }
    listener "tcp" {
      address = "{ip}:{port.client}"
      cluster_address = "{ip}:{port.peer}"
      tls_disable = true
    }
    api_addr = "http://{ip}:{port.client}"
    cluster_addr = "https://{ip}:{port.peer}"
    disable_mlock = true
    reporting { license { enabled = false } }

# A node starts sealed, and serves only after it has been given the key. `raft list-peers` shows when the others have become voters.
# A node that joins needs a second or two after that. If it gets the key again meanwhile, it may later stay active beside another one.
start: in-order
ready: {within: 90}
after-start:
  first: [vault, operator, init, "-address=http://{ip}:{port.client}", -key-shares=1, -key-threshold=1, -format=json]
  save: {token: /root_token, key: /unseal_keys_hex/0}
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
  once:
    - sh
    - -c
    - >-
      export VAULT_ADDR="$1" VAULT_TOKEN="$2";
      [ "$(vault operator raft list-peers | grep -c 'true$')" = "$3" ] && vault secrets enable -path=test kv-v2
    - enable
    - http://{ip}:{port.client}
    - "{saved.token}"
    - "{count}"

# A standby reports neither its term, its snapshot nor the voters, so a snapshot command or a membership change could not be confirmed.
# It serves no local reads and has no digest.
leader: {path: /v1/sys/leader, when: {json: /is_self}, applied: /raft_applied_index}
operator:
  transfer: [curl, -sSf, --noproxy, "*", -X, PUT, -H, "X-Vault-Token: {saved.token}", "http://{ip}:{port.client}/v1/sys/step-down"]
# The active node chooses its successor.
status-checks: {named-successor: false}

# A standby forwards a request to the active node, or redirects to it.
read:
  request: GET /v1/test/data/{key}
  headers: &token {X-Vault-Token: "{saved.token}"}
  answers:
    - {status: 200, then: ok, value: /data/data/value, revision: /data/metadata/version}
    - {status: 404, matches: '"errors":\[\]|"destroyed":true', then: absent}
    - {status: 307, then: redirect}
# A standby also answers 307 when it has forwarded the request and got no reply, so the write may have happened.
write:
  request: POST /v1/test/data/{key}
  headers: *token
  body: '{"data": {"value": {value.json}}}'
  answers:
    - {status: 200, then: ok}
    - {status: 307, then: info}
    - {status: 503, matches: Vault is sealed, then: fail}
# A soft delete depends on the clocks, and deleting the metadata is not atomic. The keys that tests delete have few versions.
delete:
  request: POST /v1/test/destroy/{key}
  headers: *token
  body: '{"versions": [1, 2, 3]}'
  answers:
    - {status: 204, then: ok}
    - {status: 307, then: info}
    - {status: 503, matches: Vault is sealed, then: fail}
cas:
  request: POST /v1/test/data/{key}
  headers: *token
  body: '{"options": {"cas": {revision}}, "data": {"value": {value.json}}}'
  answers:
    - {status: 200, then: ok}
    - {status: 400, matches: check-and-set parameter did not match, then: miss}
    - {status: 307, then: info}
    - {status: 503, matches: Vault is sealed, then: fail}
