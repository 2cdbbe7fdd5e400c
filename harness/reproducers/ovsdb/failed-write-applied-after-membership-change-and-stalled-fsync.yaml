id: failed-write-applied-after-membership-change-and-stalled-fsync
title: "Write applied although it was reported as failed (seen with a membership change and a stalled fsync)"
episodes:
- "members/grow: hang at disk 1"
steps:
- "fsync test.db"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
