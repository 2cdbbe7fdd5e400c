name: ci
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60 # .ci/run takes up to 40 minutes on 2 cores, and first installs packages here.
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
      - run: bash .ci/run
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
