id: durable-vote
title: "A node forgot its vote after a restart (with a disk error; the same test passes with kill -9)"
trigger: [disk-error]
rule: durable-vote
trial: 1
seed: 1
