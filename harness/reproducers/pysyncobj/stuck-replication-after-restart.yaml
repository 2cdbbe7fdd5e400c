id: stuck-replication-after-restart
title: "Follower never catches up after a restart"
episodes:
- "recovery/torn crash=kill"
- "recovery/killed"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
