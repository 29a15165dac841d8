name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  everything:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      # TLC, the judge of our engine, needs it; nothing else does.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      # Porcupine, the judge of what clients see, and etcd's Raft are built with it.
      - uses: actions/setup-go@v5
        with:
          go-version-file: test/libraries/etcd/go.mod
          cache-dependency-path: '**/go.sum'
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: junit-node-${{ matrix.node }}
          path: build/junit.xml
          if-no-files-found: ignore

  # What others get who use the action: built from nothing, by whatever Node the runner has.
  action:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/check
        with:
          traces: traces/examples/follower-commits-rightly.ndjson
