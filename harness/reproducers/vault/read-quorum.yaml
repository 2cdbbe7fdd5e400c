id: read-quorum
title: "Stale read in the read-quorum scenario"
rule: read-quorum
trial: 0
seed: 1
reproduced: 1 of 1
