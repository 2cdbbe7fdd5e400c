# A campaign of simulated seeds over the machines of a Docker swarm, a shard a task. docs/worlds/containers.md has the commands around it.
#     docker stack deploy -c docker/campaign-swarm.yaml campaign
# Each shard keeps its results in a volume of its own, campaign-1 to campaign-4, on the machine that it ran on. One that is killed is started
# again, and goes on from there; one that is through says so again.
version: "3.8"

services:
  shard:
    image: ${HARNESS_IMAGE:-rafttorture/harness}
    command: campaign /campaign.yaml --out /results
    environment:
      RAFTTORTURE_SHARD: "{{.Task.Slot}}/4" # of as many as there are replicas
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
    file: ${CAMPAIGN_PLAN:-../harness/campaigns/quick.yaml}

volumes:
  results:
    name: "campaign-{{.Task.Slot}}"

# Simulated seeds speak to nobody: the bridge that each machine has will do.
networks:
  default:
    external: true
    name: bridge
