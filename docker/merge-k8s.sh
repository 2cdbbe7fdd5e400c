#!/bin/sh
# Waits for the jobs of the shards, runs the job that merges them, and exits with 0 only if the verdict is valid.
# Usage: [NAMESPACE=NAME] sh merge-k8s.sh MERGE-JOB SHARD-JOB...
set -eu
kube() { kubectl ${NAMESPACE:+"--namespace=$NAMESPACE"} "$@"; }

# Prints Complete or Failed. `kubectl wait` takes one condition, and would wait for a failed job until its timeout.
await() {
  while conditions=$(kube get job "$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}'); do
    echo "$conditions" | grep -owE 'Complete|Failed' && return
    sleep 5
  done
  return 2
}

merge=$1
shift
for shard; do
  state=$(await "$shard")
  [ "$state" = Complete ] || kube logs --tail 20 "job/$shard" || true
done
kube patch job "$merge" -p '{"spec": {"suspend": false}}'
state=$(await "$merge")
kube logs --tail -1 "job/$merge"
[ "$state" = Complete ]
