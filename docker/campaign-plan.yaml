# The plan that campaign-swarm.yaml runs, unless CAMPAIGN_PLAN names another file. docs/ci/campaigns.md describes the fields.
name: quick
seeds: 200
controls: [D01, E01, E02]
budget-minutes: 10
