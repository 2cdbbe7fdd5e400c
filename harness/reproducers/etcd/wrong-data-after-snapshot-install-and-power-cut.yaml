id: wrong-data-after-snapshot-install-and-power-cut
title: "Acknowledged write missing on a node after a snapshot installation and a power cut"
episodes:
- "install-snapshot/behind: power-cut-lost at end"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
