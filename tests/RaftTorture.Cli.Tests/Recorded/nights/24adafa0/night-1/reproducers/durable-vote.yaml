# `raft-torture retest` and `raft-torture validate` replay this file. Commit it, so that the bug stays fixed.
id: durable-vote
title: "Two leaders in one term in the durable-vote scenario"
needs: [power]
rule: durable-vote
trial: 0
seed: 1
reproduced: 1 of 1
