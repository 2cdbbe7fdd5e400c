id: no-restart-error-start-node-raft-start-io-unexpected-closed-segment-first-index-should-have-been
title: "A node failed to restart after a log conflict (kill -9 is enough): Error: start node: raft_start(): io: unexpected closed segment 0000000000000002-0000000000000029: first index should have been 35"
trigger: [log-conflict, restart]
episodes:
- "catch-up/deposed crash=kill: all-power-cut at disk 9"
steps:
- "fsync #.#.#.# (number 4)"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
