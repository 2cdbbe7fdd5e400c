# A validation of your own Raft in several pods (Kubernetes 1.30 or newer). docs/ci/shards.md has the commands to run it.
# The indexed job runs one shard in each pod. The job validate-merge is suspended until you resume it, and its result is the verdict.
# Change the image, the name of the target file, the budget, and the number of shards in its three places.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: validate}
    spec:
      accessModes: [ReadWriteMany] # ReadWriteOnce is enough if all pods run on one machine.
      resources: {requests: {storage: 20Gi}}

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: validate, labels: {app: validate}}
    spec:
      completionMode: Indexed
      completions: 2
      parallelism: 2
      backoffLimitPerIndex: 3
      podReplacementPolicy: Failed # Wait until the old pod has healed its clusters and released the journal.
      podFailurePolicy:
        rules:
          - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
          - {action: FailJob, onExitCodes: {operator: In, values: [254]}} # An invalid target file is not retried.
      template:
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 120
          containers:
            - name: shard
              image: &image my-raft-torture:1 # The harness, on a base with your program and its target file.
              imagePullPolicy: IfNotPresent
              workingDir: /my-raft
              args:
                - validate
                - my-raft.yaml
                - --budget=240
                - --shard=$(INDEX)/2
                - --out=/results/running/$(JOB)/shard-$(INDEX)
                - --trend=/results/trend.jsonl
                - --defer-verdict
              env:
                - {name: INDEX, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['batch.kubernetes.io/job-completion-index']"}}}
                # Each job has another id, so a replaced pod resumes its shard, and the next night tests anew.
                - {name: JOB, valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}}}
              resources: {requests: {cpu: 500m, memory: 2Gi}, limits: {cpu: "2"}}
              # Power cuts need loop devices, which only a privileged pod gets. Without them the verdict cannot be valid.
              securityContext: {privileged: true}
              volumeMounts: &mounts [{name: results, mountPath: /results}]
          volumes: &volumes [{name: results, persistentVolumeClaim: {claimName: validate}}]

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: validate-merge, labels: {app: validate}}
    spec:
      suspend: true
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: merge
              image: *image
              imagePullPolicy: IfNotPresent
              workingDir: /results
              command:
                - sh
                - -ec
                - |
                  night=$(date -u +%Y%m%dT%H%M%SZ)
                  newest=$(ls -t running | head -n 1)
                  mv "running/${newest:?no shard has run}" "$night"
                  exec /app/raft-torture merge "$night"/shard-* --out "$night/merged" --trend trend.jsonl
              volumeMounts: *mounts
          volumes: *volumes
