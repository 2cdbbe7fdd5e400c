# The leader is asked to transfer its leadership, to a given node or to one of its choice.
name: transfer
seed: 1
world: local
nemesis: [transfer]
nemesis-interval-seconds: 3
time-limit-seconds: 60
