# Half a minute of the faults that find most bugs. It needs no privileges and no other programs.
name: quick
seed: 1
world: local
nemesis: [partition, kill, pause]
nemesis-interval-seconds: 2
time-limit-seconds: 20
