# Snapshots are requested at random moments, and nodes also take them often on their own.
name: snapshot
seed: 1
world: local
nemesis: [snapshot]
nemesis-interval-seconds: 3
time-limit-seconds: 60
snapshot-threshold: 200
