id: wrong-data-after-restart
title: "Acknowledged write missing on a node after a restart"
episodes:
- "recovery/torn crash=kill: power-cut at end"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
