id: no-restart-error-create-node-raft-init-io-decode-content-of-bad-format-version
title: "A node failed to restart in the durable-vote scenario: Error: create node: raft_init(): io: decode content of metadata2: bad format version 0"
rule: durable-vote
trial: 1
seed: 1
reproduced: 1 of 2
