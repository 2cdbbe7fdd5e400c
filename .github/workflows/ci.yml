name: ci
on:
  push:
  pull_request:
  workflow_call:
    inputs:
      nightly:
        description: Also the nightly tests, and all cases of the property tests with new seeds.
        type: boolean
        default: false
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.nightly && 150 || 60 }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      # Ubuntu denies user namespaces to programs without an AppArmor profile, and the netns world of an ordinary user needs them.
      # Containers and user namespaces cannot load all kernel modules that faults use.
      - name: Prepare the kernel
        run: |
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          sudo modprobe -a br_netfilter nf_tables nfnetlink_queue nft_queue loop xfs
      # Some tests give up root's privileges, and must still reach the checkout in the runner's home.
      - run: chmod o+rx "$HOME"
      - if: ${{ inputs.nightly }}
        run: printf 'RAFTTORTURE_NIGHTLY=1\nRAFTTORTURE_FUZZ_SEED=%s\n' "$GITHUB_RUN_ID" | tee -a "$GITHUB_ENV"
      - run: bash .ci/run
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: test-results
          path: TestResults/ci
  # The tracer is checked in as a binary, and only the compiler that made it gives the same bytes.
  tracer:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 10
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev binutils
      - uses: actions/checkout@v6
      - name: Compare the checked-in binary with its source
        working-directory: harness/RaftTorture.Linux/Clocks/Timekeeper
        run: sh build.sh /tmp && cmp /tmp/timekeeper.x86-64 timekeeper.x86-64
      - run: apt-get install -y --no-install-recommends gcc-aarch64-linux-gnu linux-libc-dev-arm64-cross
      - name: Compare the checked-in container runtime with its source
        working-directory: harness/RaftTorture.Linux/Containers/Runtime
        run: for each in x86-64 arm64; do sh build.sh "$each" /tmp; cmp "/tmp/runtime.$each" "runtime.$each"; done
