# What takes too long for each push: `.ci/run` does a part of most of it.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm start -- --up-to all
          - npm run mutants
          - npm run gallery
          - npm run break -- --update && git diff --exit-code
          - npm run judge -- models mutants traces generated temporal liveness histories
          - EVERY_PAGE=1 npm test -- --browser
          - npm run soak
          - npm run faults -- --seconds 3600 --rate 15 --seed $GITHUB_RUN_NUMBER
          - npm run faults -- --bugs
          - npm run peers -- lab --seeds 100 --steps 1000
          - npm run bench
          - npm run peers -- etcd raft-rs microraft
          - npm run peers -- --table --seeds 12 --steps 500
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          cache: npm
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-go@v5
        with:
          go-version-file: test/libraries/etcd/go.mod
          cache-dependency-path: '**/go.sum'
      - run: ${{ matrix.command }}
