# `raft-torture retest` and `raft-torture validate` replay this file. Commit it, so that the bug stays fixed.
id: second-vote
title: "Two leaders in one term in the durable-vote scenario"
needs: []
rule: durable-vote
trial: 0
seed: 1
reproduced: 1 of 1
failed-on: "786a89f8308d988e"
