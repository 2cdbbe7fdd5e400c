# A follower of DotNext.Net.Cluster 6.12.2 returns an overwritten value although it used a read barrier: see docs/findings/findings.md.
# The leader is cut off after it has acknowledged writes, and before the followers learn that they are committed.
name: dotnext-stale-read
seed: 1
world: netns
system: dotnext
node-arguments: [--reads, all, --snapshot-threshold, "1000"]
workload: reads
key-count: 1
operations-per-key: 100000
latency-ms: 50
latency-dist: uniform
nemesis: [partition]
partition-targets: [primary]
nemesis-interval-seconds: 3
rate-hz: 300
concurrency: 50
operation-timeout-ms: 1000
time-limit-seconds: 58
stop-at-violation: true
