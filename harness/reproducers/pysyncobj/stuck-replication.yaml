id: stuck-replication
title: "Follower never catches up in the figure-8 scenario"
rule: figure-8
trial: 0
seed: 1
reproduced: 1 of 1
