name: RaftTorture
description: Tests a Raft implementation against the rules of the paper and under faults, and writes one report.
branding:
  icon: zap
  color: red
inputs:
  system:
    description: A target file, or a shipped system, for `raft-torture validate`. Its trend is kept from one job to the next.
    default: ""
  budget:
    description: A hard time limit for validating `system`, in minutes. Without one, the suite runs to its end, and the search until minute 10.
    default: ""
  quick:
    description: With `system`, true to run only the suite. With `baseline` too, the summary has only what the change broke or fixed.
    default: "false"
  arguments:
    description: "With `system`, further flags of `validate`. Otherwise any command, such as `campaign plan.yaml`; `run` if empty."
    default: ""
  baseline:
    description: With `system`, an older checkout, program, version or image tag. The step then fails only on bugs that it does not have.
    default: ""
  shard:
    description: With `system`, the part of the validation that this job runs, such as 2/4; or `merge` for the job that joins the parts.
    default: ""
  store:
    description: The folder for reports and logs, in the workspace.
    default: raft-torture-store
  artifact:
    description: The name of the artifact with reports and logs; empty for none. The default gets a suffix for the job and the step.
    default: raft-torture
  sudo:
    description: Whether to run as root, which power cuts and disk faults need. By default true on GitHub's own Linux runners, else false.
    default: ""
outputs:
  verdict:
    description: valid, invalid, unknown, or error. A complete shard has `deferred`.
    value: ${{ steps.torture.outputs.verdict }}
runs:
  using: composite
  steps:
    - id: release
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" download
      env:
        RELEASE: >-
          ${{ github.action_ref &&
          format('{0}/{1}/releases/download/{2}', github.server_url, github.action_repository, github.action_ref) }}
    - id: cache
      if: ${{ steps.release.outputs.found != 'true' }}
      uses: actions/cache/restore@v6
      with:
        path: ${{ runner.temp }}/raft-torture-tool
        key: ${{ steps.release.outputs.key }}
    - if: ${{ steps.release.outputs.found != 'true' && steps.cache.outputs.cache-hit != 'true' }}
      uses: actions/setup-dotnet@v6
      with:
        global-json-file: ${{ github.action_path }}/global.json
    - id: build
      if: ${{ steps.release.outputs.found != 'true' && steps.cache.outputs.cache-hit != 'true' }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" build
    # Saved before the run, because a job that finds a bug fails, and would save nothing at its end.
    - if: ${{ steps.build.outcome == 'success' }}
      uses: actions/cache/save@v6
      with:
        path: ${{ runner.temp }}/raft-torture-tool
        key: ${{ steps.release.outputs.key }}
    # This changes kernel settings, so it runs only on a machine that is discarded after the job.
    - if: ${{ runner.os == 'Linux' && runner.environment == 'github-hosted' && !job.container.id }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" prepare-kernel
    - id: trend
      if: ${{ inputs.system != '' }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" trend
      env:
        SYSTEM: ${{ inputs.system }}
        ARGUMENTS: ${{ inputs.arguments }}
        SHARD: ${{ inputs.shard }}
        ARTIFACT: ${{ inputs.artifact }}
        JOB_INDEX: ${{ strategy.job-index }}
    - id: restored
      if: ${{ inputs.system != '' }}
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.trend.outputs.path }}
        key: ${{ steps.trend.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.trend.outputs.key }}-
    - if: ${{ inputs.system != '' && inputs.shard == 'merge' }}
      uses: actions/download-artifact@v8
      with:
        pattern: ${{ steps.trend.outputs.shards }}-*
        merge-multiple: true
        path: ${{ inputs.store }}
    - id: torture
      shell: bash
      # exec is needed because the runner signals a cancellation only to this process.
      run: exec bash "$GITHUB_ACTION_PATH/.ci/action" run
      env:
        SYSTEM: ${{ inputs.system }}
        BUDGET: ${{ inputs.budget }}
        QUICK: ${{ inputs.quick }}
        BASELINE: ${{ inputs.baseline }}
        SHARD: ${{ inputs.shard }}
        TREND: ${{ steps.trend.outputs.path }}
        ARGUMENTS: ${{ inputs.arguments }}
        AS_ROOT: ${{ inputs.sudo }}
        RAFTTORTURE_STORE: ${{ inputs.store }}
    # The cache reports its own errors as a miss. A new trend must not hide an older one that could not be restored.
    - id: older
      if: ${{ always() && steps.trend.outputs.saves == 'true' && steps.restored.outputs.cache-matched-key == '' }}
      uses: actions/cache/restore@v6
      with:
        path: ${{ steps.trend.outputs.path }}
        key: ${{ steps.trend.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.trend.outputs.key }}-
        lookup-only: true
    # Saved whatever the verdict, and after a cancellation, so that the next run knows this run's findings. Shards only read it.
    - if: ${{ always() && steps.trend.outputs.saves == 'true' && steps.older.outputs.cache-matched-key == '' }}
      uses: actions/cache/save@v6
      with:
        path: ${{ steps.trend.outputs.path }}
        key: ${{ steps.trend.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
    - id: evidence
      if: ${{ always() }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" evidence
      env:
        ARTIFACT: ${{ inputs.artifact }}
        JOB_INDEX: ${{ strategy.job-index }}
        JOB_TOTAL: ${{ strategy.job-total }}
        SHARD: ${{ inputs.shard }}
        RAFTTORTURE_STORE: ${{ inputs.store }}
    - if: ${{ always() && steps.evidence.outputs.path != '' }}
      uses: actions/upload-artifact@v7
      with:
        name: ${{ steps.evidence.outputs.name }}
        path: ${{ steps.evidence.outputs.path }}
        include-hidden-files: true
        if-no-files-found: error
