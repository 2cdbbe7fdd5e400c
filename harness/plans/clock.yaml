# Wall clocks jump, strobe and drift, only in the processes of the nodes. Nothing in Raft may depend on them.
name: clock
seed: 1
world: netns
nemesis: [clock]
nemesis-interval-seconds: 3
time-limit-seconds: 60
clock-faults: [bump, strobe, drift]
