id: crash-sigsegv-after-snapshot-and-membership-change-and-restart
title: "A node exited unexpectedly (SIGSEGV) after a snapshot, a membership change and a restart"
episodes:
- "members/join crash=kill: snapshot-power-cut at message 1"
steps:
- "small message out"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
