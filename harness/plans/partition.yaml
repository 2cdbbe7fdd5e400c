# Network partitions: halves, rings, bridges and one-way cuts. A one-way cut drops all packets, or only requests.
name: partition
seed: 1
world: netns
nemesis: [partition]
nemesis-interval-seconds: 3
time-limit-seconds: 60
partition-targets: [one, halves, majority, majorities-ring, bridge, one-way, primary]
