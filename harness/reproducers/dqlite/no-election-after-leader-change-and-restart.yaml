id: no-election-after-leader-change-and-restart
title: "No leader is elected after a leader change and a restart"
episodes:
- "election/higher-term crash=kill: peer-power-cut at message 1"
steps:
- "small message out"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
