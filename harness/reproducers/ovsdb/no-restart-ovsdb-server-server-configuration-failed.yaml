id: no-restart-ovsdb-server-server-configuration-failed
title: "A node failed to restart after a membership change (kill -9 is enough): ovsdb-server: server configuration failed"
trigger: [membership-change, restart]
episodes:
- "members/join-fourth crash=kill: power-cut at message 9"
steps:
- "small message out (number 5)"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
