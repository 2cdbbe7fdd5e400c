# Faults that wait for a condition instead of a timer, so that they hit rare moments every time.
# Leadership transfers cause the elections, and short logs cause snapshots to be sent.
name: triggers
seed: 1
world: local
nemesis: [transfer, kill]
node-targets: [one]
nemesis-interval-seconds: 3
triggers:
  - kill primary when leader-elected after 5ms
  - pause primary when snapshot-sent
  - partition primary when message AppendEntries 2000
  - kill one when write-in-flight after 2ms
snapshot-threshold: 200
rate-hz: 1000
concurrency: 20
time-limit-seconds: 60
