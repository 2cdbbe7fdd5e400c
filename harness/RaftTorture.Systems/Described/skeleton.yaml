# Describes your Raft system for raft-torture: how to start a node, and how to read and write.
#
#   raft-torture target check my-raft.yaml      starts one cluster, tries each operation once, and reports problems
#   raft-torture validate my-raft.yaml          tests it for ten minutes, and gives one answer
#
# Texts in this file can contain these placeholders. Put such texts in quotes.
#   {node} {number}     the node's name, such as n1, and its number, such as 1
#   {index}             the node's index, from 0
#   {ip} {port.client}  the node's address, and the ports below by name
#   {data}              the node's data directory, which is kept across restarts
#   {peers} {others}    all nodes, separated by commas, in the format of `peer`; the same without this node
#   {first.ip}          the address of the first node
#   {here}              the directory of this file
# docs/target-files.md is the reference of all fields and placeholders.

# --- How to start a node -------------------------------------------------------------------------------------------
# The program and its arguments. It must be the node itself, not a script that starts it in the background. A nested list is repeated
# for every other node, with {peer} standing for that node: [--peer, "{peer}"].
command: [my-raft, --id, "{node}", --listen, "{ip}:{port.client}", --raft, "{ip}:{port.peer}", --data, "{data}", --cluster, "{peers}"]
peer: "{node}={ip}:{port.peer}"

# Where a node starts. Here it is the node's own data directory, so that files with relative paths are neither shared by nodes nor
# found by the next run. Write the paths of your own files in `command` with {here}: "{here}/my_raft.py".
directory: "{data}"

# Every node has its own address, so all use the same ports. `client` serves reads and writes. `peer` is for communication between
# nodes; leave it out if it is the same port. You can add others.
ports: {client: 8000, peer: 8001}

# peer-separator: " "                         # between the nodes in {peers} and {others}, instead of a comma
# environment: {LOG_LEVEL: debug}
# join: [--join, "{first.ip}:{port.peer}"]    # additional arguments for all nodes except the first
# start: in-order                             # start each node when the previous one is ready; by default all start together
# after-start:                                # commands that must succeed before the load starts; repeated until they exit with 0
#   each: [my-raft-ctl, join, "{ip}"]         # for each node, once it is ready
#   once: [my-raft-ctl, create-bucket]        # once all nodes are ready
#   restart: [my-raft-ctl, unseal, "{ip}"]    # for a node that was started again
#   save: {token: /token}                     # a value in their output, for {saved.token}
# config-files: {raft.conf: "id = {node}"}    # written to {config}/raft.conf before each start
# durable: false                              # acknowledged writes are lost when processes end, so raft-torture kills none
# install: apt-get install my-raft            # shown if the program is missing
# version-command: [my-raft, --version]       # its first line is recorded as the version that ran

# An existing image in which the nodes run. Without it, --world docker builds one from the program installed here and these files.
# image: my-raft:latest
# arguments: [--id, "{node}"]                 # instead of `command`: arguments for the image's entry point
# user: "1000"                                # by default that of the image
# data: /var/lib/my-raft                      # where the image keeps its data, if that is neither {data} nor its only VOLUME
# files: [/usr/lib/my-raft]

# --- When a node is ready ------------------------------------------------------------------------------------------
# By default, when it accepts connections on `client`. This must not require a quorum, because nodes also start during partitions.
# ready: {port: peer}
# ready: {path: /health, within: 60}          # ready when this path returns 200; `within` is the time limit in seconds, by default 20

# --- The leader ----------------------------------------------------------------------------------------------------
# Optional. Lets faults target the leader, and checks that every node catches up after the faults.
# leader: {path: /status, when: {json: /role, is: leader}, term: /term, applied: /applied}
# leader: {path: /status, when: {json: /leader, is: "{node}"}}      # if nodes answer with the leader's name
# leader: {request: POST /status, headers: {X-Token: abc}, body: '{}', when: {json: /is_leader}}
# leader: {log-line: 'became leader', until: 'became follower'}     # if only the log shows it
# A node's wall clock, for clock faults: a number since 1970 or ISO 8601. Without `time` it is the Date header of the answer.
# clock: {path: /status, time: /now}
# Commands for transfer, snapshot and membership faults. docs/target-files.md explains them.
# operator: {transfer: [my-raft-ctl, --at, "{ip}:{port.client}", lead, "{member}"]}
# The files in which --nemesis corruption flips bits, or which it truncates, on a minority of nodes. ** matches across directories.
# data-files: ["{data}/wal/*.log", "{data}/**/*.snapshot"]
# A fault of your own, for --nemesis seal. The probe exits with 0 while its effect can be seen.
# faults: {seal: {inject: [my-raft-ctl, seal, "{ip}"], heal: [my-raft-ctl, unseal, "{ip}"], probe: [my-raft-ctl, is-sealed, "{ip}"]}}
# If only some nodes vote and the others stand by: how many. A majority of them must serve clients while the rest is down.
# voters: 3

# --- Additional checks ---------------------------------------------------------------------------------------------
# At the end each node is made the leader and read. A hash of its state, or a local read, is faster and needs no `leader`.
# digest: {path: /status, value: /hash, applied: /applied}
# local-read: {request: "GET /keys/{key}?stale", answers: [{status: 200, then: ok, value: body}, {status: 404, then: absent}]}
# If nodes expose their committed log as a JSON list from the first entry on, it is compared with what clients observed.
# `key` and `value` locate what an entry changes; entries without them are skipped. Leave out `entries` if the answer itself is the list,
# and `index` if entries have no numbers.
# log: {path: /log, entries: /entries, index: /index, key: /command/key, value: /command/value}
# If nodes write a trace in the format of docs/trace-format.md in raft-torture, it is checked against the guarantees of Raft.
# trace: "{data}/trace.ndjson"
# A panic, a failed assertion or a report of a race detector or sanitizer in a node's output makes the run invalid. `fail` adds regular
# expressions, `ignore` exempts lines, and `defaults: false` leaves only yours.
# log-patterns: {fail: ['apply failed', 'state hash differs'], ignore: ['panic serving .* /debug']}
# Upper bounds for each node. Usage is sampled once a second.
# resources: {memory-mib: 500, disk-mib: 200, open-files: 300}

# --- How to read and write -----------------------------------------------------------------------------------------
# {key} and {value} are strings such as amber-otter-17. {value.base64}, {value.json} and {key.url} are encoded forms.
# {process} and {request} are the numbers of the client and of its request. Some values have 6,000 bytes, unless you limit them:
# max-value-bytes: 1000
#
# The first matching answer applies. Conditions:
#   status: 200             or a list of status codes
#   json: /error            this JSON pointer has a value; with `is: text`, exactly this value
#   matches: "^Error"       a regular expression matches somewhere in the body
# Meanings (then):
#   ok        the operation happened. For a read, `value` locates the value: body, a JSON pointer, or a regular expression, of which it is
#             the whole match, or the group named value: 'found: (?<value>.*)'
#   absent    a read found no such key
#   miss      a cas found another value than expected. `value` locates it, if the answer contains it
#   fail      the operation certainly did not happen and never will. If you are not sure, use info
#   info      the outcome is unknown. This is also the default if no answer matches
#   redirect  ask another node: the one in the Location header, or in `value` as a URL, an address, or a node's name or number
read:
  request: GET /keys/{key}
  answers:
    - {status: 200, then: ok, value: body}
    - {status: 404, then: absent}

write:
  request: PUT /keys/{key}
  body: "{value}"
  answers:
    - {status: 200, then: ok}
    - {status: 307, then: redirect}

# Optional compare-and-set. {expected} is the value that the key must have. It is empty, and {expected.json} is null, if the key must be absent.
# cas:
#   keys: existing              # if it cannot create a key
#   request: POST /keys/{key}/cas
#   headers: {Content-Type: application/json}
#   body: '{"expected": {expected.json}, "value": {value.json}}'
#   answers:
#     - {status: 200, then: ok}
#     - {status: 409, then: miss, value: /found}

# Optional transactions over several keys, for the workloads txn-append and txn-register. {value} is JSON: [["r", "x", null], ["append", "x", 3]], or
# ["w", "x", 3] to write. `value` locates the same JSON in the answer, with what was read instead of null.
# txn:
#   request: POST /txn
#   body: "{value}"
#   answers:
#     - {status: 200, then: ok, value: body}

# With read and cas the system also has the workloads set, append, counter, lock and bank. For its own operations of these, and for
# queue, log and watch, see `workloads` in docs/target-files.md.

# --- Without HTTP: your own client program -------------------------------------------------------------------------
# A program in any language replaces read, write and cas. It reads one line per operation and answers with one line:
#   R key                   OK value | NIL
#   W key value             OK
#   C key expected value    OK | MISS value        NIL stands for an absent value
#   T [["r", "x", null]]    OK [["r", "x", 3]]     only with txn: client; see the JSON of txn above
#   any of them             FAIL why | INFO why    it certainly did not happen; the outcome is unknown
#   L                       LEADER [term [applied]] | FOLLOWER [term [applied]]    only with leader: client
# It should connect to its own node, and exit at the end of its input. It needs no time limits: the harness kills it if it does not answer.
# client: [python3, "{here}/client.py", "{ip}:{port.client}"]
# cas: {keys: none}             # if it has no C; keys: existing if C cannot create a key
# leader: client
# txn: client                   # if it has T
