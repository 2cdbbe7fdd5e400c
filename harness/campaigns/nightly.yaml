# raft-torture campaign nightly
# As many simulated seeds as fit into an hour. The controls are mutants that must be found; the trend shows how quickly they are.
name: nightly
seeds: 20000
systems: [reference]
controls: [D01, E01, E02]
budget-minutes: 60
