# raft-torture campaign harness/campaigns/nightly-rafts.yaml
# The Rafts of others: docs/systems.md says how they are built, and docs/findings.md what they are known to break. This needs no privileges.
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
