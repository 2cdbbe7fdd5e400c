id: durable-vote
title: "A node forgot its vote after a restart"
rule: durable-vote
trial: 1
seed: 1
reproduced: 1 of 1
