id: snapshot-conflict-stall
title: "A node kept conflicting entries after installing a snapshot"
rule: snapshot-conflict
trial: 0
seed: 1
reproduced: 1 of 1
