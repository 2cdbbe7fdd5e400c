# Members are removed and added again: with their data or, where disks can be wiped, with an empty disk.
name: membership
seed: 1
world: netns
nemesis: [membership]
nemesis-interval-seconds: 3
time-limit-seconds: 60
