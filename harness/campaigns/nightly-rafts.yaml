# raft-torture campaign nightly-rafts
# Other Raft implementations. docs/findings/systems.md says how to build them, and docs/findings/findings.md lists their known bugs.
# This needs no privileges.
name: nightly-rafts
seeds: 10
systems:
  - tiny-raft
  - dotnext
  - kommander
worlds: [local]
workloads: [mixed]
nemeses: [paced]
run-flags: [--time-limit=40, --rate=50]
budget-minutes: 50
