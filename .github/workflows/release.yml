# For each tag such as v1.2.3 whose tests pass: the archives, their checksums and the packages, tried once and attached to a release.
name: release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  tests:
    uses: ./.github/workflows/ci.yml
    with:
      full: true

  release:
    needs: tests
    permissions:
      contents: write
    runs-on: ubuntu-26.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - name: Make the archives and packages
        run: |
          export VERSION=${GITHUB_REF_NAME#v}
          bash .ci/release
          dotnet pack -c Release -o packages -p:Version="$VERSION" -p:ToolPlatforms="linux-x64 linux-arm64 osx-arm64 win-x64"
      - name: Find a known bug with the archive
        run: |
          tar -xzf dist/raft-torture-linux-x64.tar.gz -C "$RUNNER_TEMP"
          code=0
          "$RUNNER_TEMP/raft-torture-linux-x64/raft-torture" run --mutant Q02 --stop-at-violation || code=$?
          [ "$code" -eq 1 ]
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/* packages/*
        env:
          GH_TOKEN: ${{ github.token }}
