id: no-restart-ovsdb-server-ovsdb-error-server-does-not-belong-to-cluster
title: "A node failed to restart after a membership change (kill -9 is enough): ovsdb-server: ovsdb error: server does not belong to cluster"
trigger: [membership-change, restart]
episodes:
- "members/join-fourth crash=kill: power-cut at message 9"
steps:
- "small message out (number 5)"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
