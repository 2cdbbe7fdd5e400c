# Bursts of restarts, and rolling restarts as in an upgrade.
# With a second image or binary of the node, also rolling upgrades and downgrades.
name: restart
seed: 1
world: netns
nemesis: [restart]
nemesis-interval-seconds: 3
time-limit-seconds: 60
