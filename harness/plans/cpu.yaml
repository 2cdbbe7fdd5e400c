# Nodes are limited to a few percent of a processor, while they run or while they start.
name: cpu
seed: 1
world: netns
nemesis: [cpu]
nemesis-interval-seconds: 3
time-limit-seconds: 60
