name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }} ${{ matrix.shard }}
    runs-on: ubuntu-26.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stage:
          - quick
          - recorders
          - lint
          - conform
          - proof
          - oracles
          - mutants
          - faults
          - browser
          - libraries
          - private
        include:
          - { stage: slow, shard: 1/4 }
          - { stage: slow, shard: 2/4 }
          - { stage: slow, shard: 3/4 }
          - { stage: slow, shard: 4/4 }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: ./.github/actions/toolchains
        if: contains(fromJSON('["slow", "recorders", "lint", "libraries", "oracles", "faults"]'), matrix.stage)
      # The proof stage installs Lean with micromamba.
      - uses: mamba-org/setup-micromamba@v3
        if: matrix.stage == 'proof'
      - run: .ci/run ${{ matrix.stage }}
        env:
          SHARD: ${{ matrix.shard }}

  # The other stages need Linux, and many quick tests need a POSIX shell.
  platform:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm test -- test/platform.slow.test.ts
      - run: npm start -- --up-to 13000
      - run: npm test
        if: runner.os == 'macOS'

  # Tests the GitHub action as its users get it: built from source.
  action:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/check
        with:
          traces: traces/examples/follower-commits-rightly.ndjson
