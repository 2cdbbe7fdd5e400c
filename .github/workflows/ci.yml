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
