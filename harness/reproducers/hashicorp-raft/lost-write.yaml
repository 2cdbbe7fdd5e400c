id: lost-write
title: "Acknowledged write lost after a node was killed while it stored its vote"
plan:
  seed: 1
  nodes: [n1, n2, n3]
  workload: register
  rate-hz: 30
  quiet-seconds: 1
  scenario:
  # The pause only binds the role leader1. That node got the last vote of follower1, which misses the next election.
  - pause leader1
  - heal
  - kill follower1
  - transfer follower2
  - heal kill follower1
  - kill leader1
  - wait 3s
  # follower1 starts an election. Its term, and the term and the candidate of its vote, take two fsyncs each.
  - kill follower2
  - strike-point follower1 strike=kill before flush raft.db 5
  # leader1 lacks the last writes, and wins if it times out first.
  - heal kill leader1
  - heal strike-point
  - wait 4s
reproduced: 6 of 10
