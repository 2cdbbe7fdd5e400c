id: stuck-leader-after-leadership-transfer
title: "Leader stops accepting writes after two leadership transfers to an unreachable node"
episodes:
# The reads only let time pass, until replication to the isolated node backs off for longer than both transfers take.
- &transfers "walk/three: isolate second +0, writes leader +99, read leader +99, read leader +99, read leader +99, read leader +99,
  read leader +99, read leader +99, transfer second +40, transfer second +40, cut-off leader +99"
# When that replication wakes up, it stops or unblocks the transfer at random.
- *transfers
- *transfers
- *transfers
seed: 1
reproduced: 8 of 10
