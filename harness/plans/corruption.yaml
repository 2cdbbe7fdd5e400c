# Stored data is damaged while a node is down: a flipped bit, a truncated file, an empty disk.
# Only a strict minority is damaged at a time, so that the other nodes can restore the data.
name: corruption
seed: 1
world: netns
nemesis: [corruption]
nemesis-interval-seconds: 3
time-limit-seconds: 60
corruptions: [bitflip, truncate, wipe]
