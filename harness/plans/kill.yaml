# SIGKILL for one node or more, up to all. Writes that were not flushed are still in the kernel, so nothing is lost.
name: kill
seed: 1
world: local
nemesis: [kill]
nemesis-interval-seconds: 3
time-limit-seconds: 60
node-targets: [one, minority, majority, primary, all]
