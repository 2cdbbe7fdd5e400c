id: stuck-leader-after-membership-change-and-disk-error
title: "Leader stops accepting writes after a membership change and a disk error (the same test passes with a power cut)"
episodes:
- "members/remove-fourth: disk-error at disk 2"
steps:
- "fdatasync raft.db (number 2)"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
