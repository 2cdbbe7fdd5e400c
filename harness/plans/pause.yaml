# SIGSTOP and SIGCONT: a node that resumes does not know that time has passed.
name: pause
seed: 1
world: local
nemesis: [pause]
nemesis-interval-seconds: 3
time-limit-seconds: 60
node-targets: [one, minority, majority, primary]
