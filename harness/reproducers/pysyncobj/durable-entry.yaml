id: durable-entry
title: "A write was acknowledged before it was durable (with a power cut; the same test passes with kill -9)"
trigger: [power-cut]
rule: durable-entry
trial: 0
seed: 1
reproduced: 1 of 1
