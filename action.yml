name: RaftTorture
description: Injects faults into a Raft cluster, in one run or in a campaign, and checks whether it stayed linearizable.
branding:
  icon: zap
  color: red
inputs:
  arguments:
    description: "What raft-torture is to do, as on a command line: `run --system my-raft.yaml --world docker`, or `campaign plan.yaml`."
    default: run
  store:
    description: The folder for the evidence, in the workspace.
    default: raft-torture-store
  artifact:
    description: The name under which the evidence is uploaded; empty for none. In a matrix the default gets the job and its number.
    default: raft-torture
  sudo:
    description: Whether to run as root, which power cuts and disk faults need in the netns world.
    default: "false"
outputs:
  verdict:
    description: valid, invalid, unknown, or error.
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
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/raft-torture-tool
        key: ${{ steps.release.outputs.key }}
    - if: ${{ steps.release.outputs.found != 'true' && steps.cache.outputs.cache-hit != 'true' }}
      uses: actions/setup-dotnet@v5
      with:
        global-json-file: ${{ github.action_path }}/global.json
    - id: build
      if: ${{ steps.release.outputs.found != 'true' && steps.cache.outputs.cache-hit != 'true' }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" build
    # Saved before the run, because a job that finds a bug fails, and would save nothing at its end.
    - if: ${{ steps.build.outcome == 'success' }}
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/raft-torture-tool
        key: ${{ steps.release.outputs.key }}
    # Only on a machine that is thrown away after the job.
    - if: ${{ runner.os == 'Linux' && runner.environment == 'github-hosted' && !job.container.id }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" prepare-kernel
    - id: torture
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" run
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        AS_ROOT: ${{ inputs.sudo }}
        RAFTTORTURE_STORE: ${{ inputs.store }}
    - id: evidence
      if: ${{ always() }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/.ci/action" evidence
      env:
        ARTIFACT: ${{ inputs.artifact }}
        JOB_INDEX: ${{ strategy.job-index }}
        JOB_TOTAL: ${{ strategy.job-total }}
        RAFTTORTURE_STORE: ${{ inputs.store }}
    - if: ${{ always() && steps.evidence.outputs.path != '' }}
      uses: actions/upload-artifact@v6
      with:
        name: ${{ steps.evidence.outputs.name }}
        path: ${{ steps.evidence.outputs.path }}
        if-no-files-found: error
