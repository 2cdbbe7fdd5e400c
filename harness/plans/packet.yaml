# Packets are delayed, lost, duplicated, reordered, corrupted or throttled, several of these at once.
name: packet
seed: 1
world: netns
nemesis: [packet]
nemesis-interval-seconds: 3
time-limit-seconds: 60
packet-behaviors: [delay, loss, duplicate, reorder, corrupt, rate]
