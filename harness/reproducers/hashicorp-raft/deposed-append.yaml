id: deposed-append
title: "A leader appended a write after it had learned of a newer leader"
rule: deposed-append
trial: 0
seed: 1
reproduced: 1 of 1
