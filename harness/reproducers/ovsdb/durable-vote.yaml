id: durable-vote
title: "A node forgot its vote after a restart (it needs a disk error; kill -9 is not enough)"
trigger: [disk-error]
rule: durable-vote
trial: 1
seed: 1
