name: ci
on:
  push:
  pull_request:
  workflow_call:
    inputs:
      full:
        description: Run the full tier instead of the quick one.
        type: boolean
        default: false
      seed:
        description: Another seed for the property tests.
        type: string
        default: ""
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-26.04
    timeout-minutes: ${{ inputs.full && 180 || 45 }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # Ubuntu denies user namespaces to programs without an AppArmor profile, and the netns world of an ordinary user needs them.
      # Containers and user namespaces cannot load all kernel modules that faults use.
      - name: Prepare the kernel
        run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          sudo modprobe -a br_netfilter nf_tables nfnetlink_queue nft_queue loop
      # Some tests give up root's privileges, and must still reach the checkout in the runner's home.
      - run: chmod o+rx "$HOME"
      - if: ${{ inputs.seed }}
        run: echo "RAFTTORTURE_FUZZ_SEED=$SEED" | tee -a "$GITHUB_ENV"
        env:
          SEED: ${{ inputs.seed }}
      - run: bash .ci/run ${{ inputs.full && '--full' || '' }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: test-results
          path: TestResults/ci
  # Only the compilers that made the checked-in binaries give the same bytes, and Ubuntu has others.
  binaries:
    runs-on: ubuntu-26.04
    container: debian:12
    timeout-minutes: 10
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends git ca-certificates gcc libc6-dev gcc-aarch64-linux-gnu libc6-dev-arm64-cross
      - uses: actions/checkout@v7
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/binaries
