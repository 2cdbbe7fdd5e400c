id: failed-write-applied-after-membership-change-and-stalled-fsync
title: "Write applied although it was reported as failed (it needs a membership change and a stalled fsync; shrinking is not finished)"
episodes:
- "members/grow: hang at disk 1"
steps:
- "fsync test.db"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
