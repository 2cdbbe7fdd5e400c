id: late-request
title: "A delayed AppendEntries damaged a follower's log"
rule: late-request
trial: 0
seed: 1
reproduced: 1 of 1
