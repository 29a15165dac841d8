# Checks that are too slow to run on every push. `.ci/run` runs shorter versions of most of them.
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
          - npm run verify -- mutants
          - npm run verify -- gallery
          - npm run verify -- fuzz planted
          - npm run verify -- fuzz correct
          - npm run demo -- break --update && git diff --exit-code
          - npm run verify -- oracles models mutants traces generated temporal liveness histories
          - EVERY_PAGE=1 npm test -- --browser
          - npm run verify -- soak
          - npm run verify -- faults --seconds 3600 --rate 15 --seed $GITHUB_RUN_NUMBER
          - npm run verify -- faults --bugs
          - npm run verify -- recorders --seeds 100 --steps 1000
          - npm run verify -- bench
          - npm run verify -- libraries --seconds 600 --seed $GITHUB_RUN_NUMBER
          - npm run verify -- libraries --reproducers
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
