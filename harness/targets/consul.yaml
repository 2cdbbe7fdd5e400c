# The key-value store of Consul, with every node as a server. Tried with 1.7.3.
name: consul
install: micromamba install -c conda-forge consul curl
version-command: [consul, version]
command: [consul, agent, -config-file, "{config}/consul.json"]
peer: '"{ip}"'
directory: "{data}"
ports: {client: 8500, peer: 8300, gossip: 8301}
config-files:
  # A raft_multiplier of 1 is what the documentation advises for production. Nothing is sent to HashiCorp.
  # Consul does not fsync the node id that it generates, and then fails to start after a power cut. This fixed id works for up to nine
  # nodes.
  # Autopilot's cleanup is off, because it would remove a server that is down, which changes the quorum.
  consul.json: |
    {
      "server": true, "node_name": {node.json}, "data_dir": {data.json}, "bootstrap_expect": {count}, "retry_join": [{others}],
      "node_id": "00000000-0000-0000-0000-00000000000{number}",
      "retry_interval": "1s", "bind_addr": "{ip}", "client_addr": "{ip}",
      "ports": {"http": {port.client}, "server": {port.peer}, "serf_lan": {port.gossip}, "serf_wan": -1, "dns": -1},
      "autopilot": {"cleanup_dead_servers": false, "server_stabilization_time": "1s"},
      "raft_trailing_logs": 10, "skip_leave_on_interrupt": false,
      "performance": {"raft_multiplier": 1}, "disable_update_check": true, "disable_anonymous_signature": true
    }

leader:
  path: /v1/agent/self
  when: {json: /Stats/raft/state, is: Leader}
  term: /Stats/raft/term
  applied: /Stats/raft/applied_index
  snapshot: /Stats/raft/last_snapshot_index
  voters: /Stats/raft/latest_configuration
# There is no digest.
operator:
  # The leader derives the Raft configuration from gossip, so a server leaves and joins by itself. Autopilot promotes it.
  remove: {signal: SIGINT}
  join: []
  # Leadership transfers need Consul 1.15 or later.
  transfer: ["{option:transfer=none|curl since 1.15}", -sSf, --noproxy, "*", -X, POST,
    "http://{ip}:{port.client}/v1/operator/raft/transfer-leader?id=00000000-0000-0000-0000-00000000000{member.number}"]
  snapshot: [curl, -sSf, --noproxy, "*", -o, /dev/null, "http://{ip}:{port.client}/v1/snapshot?stale"]
clock: {path: /v1/agent/self}

# With `consistent` the leader first asks a quorum. With `default` it trusts its lease, and `stale` lets any server answer.
stale-reads: {when: "{option:reads=consistent|default|stale}", is: [default, stale]}
read:
  request: GET /v1/kv/{key}?{option:reads=consistent|default|stale}
  answers:
    - {status: 200, then: ok, value: /0/Value, decode: base64, revision: /0/ModifyIndex}
    - {status: 404, then: absent}
local-read:
  request: GET /v1/kv/{key}?stale
  answers:
    - {status: 200, then: ok, value: /0/Value, decode: base64}
    - {status: 404, then: absent}

# No error counts as a definite failure: even "No cluster leader" may follow an attempt that reached a leader.
write:
  request: PUT /v1/kv/{key}
  body: "{value}"
  answers: &written
    - {status: 200, matches: "true", then: ok}
delete:
  request: DELETE /v1/kv/{key}
  answers: *written
cas:
  request: PUT /v1/kv/{key}?cas={revision}
  body: "{value}"
  answers:
    - {status: 200, matches: "true", then: ok}
    - {status: 200, matches: "false", then: miss}
