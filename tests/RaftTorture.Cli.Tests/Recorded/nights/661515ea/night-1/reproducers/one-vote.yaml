# `raft-torture retest` and `raft-torture validate` replay this file. Commit it, so that the bug stays fixed.
id: one-vote
title: "Two leaders in one term in the one-vote scenario"
rule: one-vote
trial: 0
seed: 1
reproduced: 1 of 1
failed-on: "786a89f8308d988e"
