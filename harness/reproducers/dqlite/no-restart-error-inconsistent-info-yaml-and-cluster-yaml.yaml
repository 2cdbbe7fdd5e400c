id: no-restart-error-inconsistent-info-yaml-and-cluster-yaml
title: "A node failed to restart (kill -9 is enough): Error: inconsistent info.yaml and cluster.yaml"
trigger: [restart]
episodes:
- "recovery/first-start crash=kill: power-cut at disk 7"
steps:
- "unlink #.#.#.#..cluster.#"
snapshot-threshold: 100
seed: 1
reproduced: 3 of 3
