id: wrong-data-after-power-cut
title: "Acknowledged write missing on a node after a power cut (the same test passes with kill -9)"
episodes:
- "recovery/killed: power-cut at end"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
