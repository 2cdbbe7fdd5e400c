# A campaign of simulated seeds on a Docker swarm, with one shard per task. docs/worlds/containers.md has the commands to run it.
#     CAMPAIGN_RUN=$(date +%Y%m%dT%H%M%S) docker stack deploy -c docker/campaign-swarm.yaml campaign
# Each shard keeps its results in the folder CAMPAIGN_RUN of its own volume, campaign-1 to campaign-4, on the machine that it ran on.
# A killed shard is restarted and resumes from there. The volumes outlive the stack, so each campaign needs a new CAMPAIGN_RUN.
version: "3.8"

services:
  shard:
    image: ${HARNESS_IMAGE:-rafttorture/harness}
    command: campaign /campaign.yaml --out /results/${CAMPAIGN_RUN:-} --defer-verdict
    environment:
      RAFTTORTURE_SHARD: "{{.Task.Slot}}/4" # The total must equal the number of replicas.
    configs:
      - source: plan
        target: /campaign.yaml
    volumes:
      - results:/results
    deploy:
      replicas: 4
      restart_policy:
        condition: on-failure
        max_attempts: 3

configs:
  plan:
    file: ${CAMPAIGN_PLAN:-./campaign-plan.yaml}

volumes:
  results:
    name: "campaign-{{.Task.Slot}}"

# Simulated seeds need no network, so each machine's default bridge is enough.
networks:
  default:
    external: true
    name: bridge
