id: no-restart-panic-log-not-found-in-raft-newraft
title: "A node failed to restart in raft.NewRaft after a leader change and a disk error (the same test passes with a power cut): panic: log not found"
trigger: [leader-change, disk-error]
episodes:
- "read/new-leader: disk-error at disk 3"
steps:
- "fdatasync raft.raft.db (number 3)"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
