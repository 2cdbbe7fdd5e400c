id: crash-panic-log-not-found-in-raft-raft-processlogs
title: "A node exited unexpectedly in raft.(*Raft).processLogs in the late-snapshot scenario: panic: log not found"
rule: late-snapshot
trial: 0
seed: 1
reproduced: 1 of 1
