# raft-torture campaign quick
# Simulated seeds of the reference node. The controls are three mutants that must be found, which shows that the checks work.
name: quick
seeds: 200
systems: [reference]
controls: [D01, E01, E02]
budget-minutes: 10
