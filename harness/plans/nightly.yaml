# All faults of the docker world for ten minutes, about four families at a time, each mixture for up to half a minute.
# Use another seed each night: raft-torture run --plan nightly --seed "$(date +%Y%m%d)"
name: nightly
seed: 1
world: docker
nemesis: [all]
nemesis-interval-seconds: 5
time-limit-seconds: 600
rate-hz: 500
concurrency: 10
check-seconds: 600
