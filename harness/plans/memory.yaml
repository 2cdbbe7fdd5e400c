# Memory is limited to about what a node uses, so the kernel kills it when it allocates more.
name: memory
seed: 1
world: docker
nemesis: [memory]
nemesis-interval-seconds: 3
time-limit-seconds: 60
