# Every night: all tests at their full size, the reference node in containers, validations of correct Rafts, simulated seeds in four
# shards, real clusters by workload, the Rafts of others, and their known bugs.
# The evidence is kept, and the trend goes on from the night before.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  tests:
    uses: ./.github/workflows/ci.yml
    with:
      full: true
      seed: ${{ github.run_id }}

  # Without --seed, each night begins with a random one.
  containers:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./
        with:
          arguments: run --world docker --nemesis paced,partition,kill,clock --time-limit 300 --test-count 3
          artifact: containers

  validate:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        system: [reference, tiny-raft]
    steps:
      - uses: actions/checkout@v7
      - uses: ./
        with:
          system: ${{ matrix.system }}
          budget: 60
          arguments: --world netns
          sudo: true
          artifact: validate-${{ matrix.system }}

  simulated:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      # Shards share no trend from which they could continue, so the number of the workflow's run gives each night its own seeds.
      - run: |
          seeds=$(sed -n 's/^seeds: //p' harness/campaigns/nightly.yaml)
          { cat harness/campaigns/nightly.yaml; echo "first-seed: $((GITHUB_RUN_NUMBER * seeds))"; } > tonight.yaml
      - uses: ./
        with:
          arguments: campaign tonight.yaml --shard ${{ matrix.shard }}/4
          artifact: simulated-${{ matrix.shard }}

  real:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        workload: [register, append, set]
    steps:
      - uses: actions/checkout@v7
      - uses: ./
        with:
          arguments: run --workload ${{ matrix.workload }} --nemesis all --time-limit 300 --test-count 3
          artifact: real-${{ matrix.workload }}

  rafts:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - run: |
          dotnet build harness/targets/dotnext
          dotnet build harness/targets/kommander
      - uses: ./
        with:
          arguments: campaign nightly-rafts
          artifact: rafts

  # Known bugs must still reproduce. A stable Debian release keeps its versions, so an upstream fix does not fail this job.
  known-bugs:
    runs-on: ubuntu-26.04
    timeout-minutes: 90
    container:
      image: debian:13
      # Power cuts need loop devices, which appear only in the host's /dev.
      options: --init --privileged --volume /dev:/dev
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends git ca-certificates curl libicu76 iproute2 nftables e2fsprogs procps python3 \
            etcd-server nats-server go-dqlite openvswitch-common python3-pysyncobj golang-go golang-github-hashicorp-raft-boltdb-dev
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - run: |
          dotnet pack harness/RaftTorture.Cli -o packages
          dotnet tool install --tool-path /usr/local/bin --source packages RaftTorture
      - run: |
          mkdir /tmp/known-bugs && cd /tmp/known-bugs
          raft-torture target new hashicorp-raft/hashicorp-raft.yaml --from hashicorp-raft
          (cd hashicorp-raft && GO111MODULE=off GOPATH=/usr/share/gocode go build -o bin/store .)
          raft-torture target new dotnext/dotnext.yaml --from dotnext
          dotnet build dotnext
          "$GITHUB_WORKSPACE/tests/scorecard/retest" etcd nats dqlite ovsdb pysyncobj hashicorp-raft dotnext
      - if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: known-bugs
          path: |
            /tmp/known-bugs/store/**/*.html
            /tmp/known-bugs/store/**/results.json

  verdict:
    needs: simulated
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - uses: actions/download-artifact@v8
        with:
          pattern: simulated-*
          path: shards
      - uses: actions/cache/restore@v6
        with:
          path: trend
          key: trend-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: trend-
      - run: |
          mkdir -p trend
          dotnet run -c Release --project harness/RaftTorture.Cli -- merge shards/*/*/* --out merged --trend trend/trend.jsonl
      # A night on which something was found is a part of the trend, too: so it is saved whatever the verdict.
      - if: ${{ always() }}
        uses: actions/cache/save@v6
        with:
          path: trend
          key: trend-${{ github.run_id }}-${{ github.run_attempt }}
      - if: ${{ always() }}
        uses: actions/upload-artifact@v7
        with:
          name: nightly
          include-hidden-files: true
          path: |
            merged
            trend
