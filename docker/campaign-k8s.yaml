# A campaign in four shards on Kubernetes (1.30 or newer). docs/worlds/containers.md has the commands to run it.
# Each shard is a job with its own volume claim, so that no ReadWriteMany volume is needed. A pod that is deleted or evicted is replaced,
# and resumes from the journal in its claim. The job campaign-merge is suspended until you resume it, and its result is the verdict.
# Finished jobs do not run again, and their claims keep the old results, so delete both before the next campaign.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: campaign-1}
    spec: &claim
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 5Gi}}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: campaign-2}, spec: *claim}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: campaign-3}, spec: *claim}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: campaign-4}, spec: *claim}

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: campaign-1, labels: {campaign: shard}}
    spec:
      <<: &job
        backoffLimit: 6
        podReplacementPolicy: Failed # Wait until the old pod has healed its cluster and released the journal.
        podFailurePolicy:
          rules:
            - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
            - {action: FailJob, onExitCodes: {operator: In, values: [254]}} # An invalid plan is not retried.
      template:
        spec:
          <<: &pod
            restartPolicy: Never
            terminationGracePeriodSeconds: 120
          containers:
            - <<: &shard
                name: shard
                image: &image rafttorture/harness:1 # With the tag latest, or none, Kubernetes would pull an image that it already has.
                imagePullPolicy: IfNotPresent
                workingDir: /plan # Target files of the config map are found here.
                args: [campaign, campaign.yaml, --out, /results/shard, --defer-verdict]
                resources: {requests: {cpu: "1", memory: 1Gi}, limits: {cpu: "2"}}
                volumeMounts: [{name: plan, mountPath: /plan}, {name: results, mountPath: /results}]
                # For the netns world, uncomment the next two lines.
                # securityContext: {capabilities: {add: [SYS_ADMIN, NET_ADMIN, SYS_PTRACE]},
                #   seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}}
              env: [{name: RAFTTORTURE_SHARD, value: 1/4}]
          volumes:
            - &plan {name: plan, configMap: {name: campaign-plan}}
            - {name: results, persistentVolumeClaim: {claimName: campaign-1}}

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: campaign-2, labels: {campaign: shard}}
    spec:
      <<: *job
      template:
        spec:
          <<: *pod
          containers: [{<<: *shard, env: [{name: RAFTTORTURE_SHARD, value: 2/4}]}]
          volumes: [*plan, {name: results, persistentVolumeClaim: {claimName: campaign-2}}]

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: campaign-3, labels: {campaign: shard}}
    spec:
      <<: *job
      template:
        spec:
          <<: *pod
          containers: [{<<: *shard, env: [{name: RAFTTORTURE_SHARD, value: 3/4}]}]
          volumes: [*plan, {name: results, persistentVolumeClaim: {claimName: campaign-3}}]

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: campaign-4, labels: {campaign: shard}}
    spec:
      <<: *job
      template:
        spec:
          <<: *pod
          containers: [{<<: *shard, env: [{name: RAFTTORTURE_SHARD, value: 4/4}]}]
          volumes: [*plan, {name: results, persistentVolumeClaim: {claimName: campaign-4}}]

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: campaign-merge}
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
              args: [merge, /1/shard, /2/shard, /3/shard, /4/shard, --out, /1/merged]
              volumeMounts:
                - {name: shard-1, mountPath: /1}
                - {name: shard-2, mountPath: /2}
                - {name: shard-3, mountPath: /3}
                - {name: shard-4, mountPath: /4}
          volumes:
            - {name: shard-1, persistentVolumeClaim: {claimName: campaign-1}}
            - {name: shard-2, persistentVolumeClaim: {claimName: campaign-2}}
            - {name: shard-3, persistentVolumeClaim: {claimName: campaign-3}}
            - {name: shard-4, persistentVolumeClaim: {claimName: campaign-4}}
