id: deposed-read
title: "A deposed leader answered a read"
rule: deposed-read
trial: 0
seed: 1
reproduced: 1 of 1
