id: durable-entry
title: "A write was acknowledged before it was durable (it needs a power cut; kill -9 is not enough)"
trigger: [power-cut]
rule: durable-entry
trial: 0
seed: 1
reproduced: 1 of 1
