# Checks that are too slow to run on every push. `.ci/run` runs shorter versions of most of them.
#
# A job must pass unless something has changed, so each one has fixed seeds and a fixed amount of
# work. A check that depends on a time limit or on thread timing belongs in on-demand.yml.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Only a successful run counts, or skipping the next one would hide a failure.
  history:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      actions: read
    outputs:
      passed: ${{ steps.runs.outputs.passed }}
    steps:
      - id: runs
        name: Check whether this commit has already passed
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
        run: |
          passed=$(gh run list --workflow nightly.yml --commit "$GITHUB_SHA" --status success --json headSha --jq 'length > 0')
          echo "passed=$passed" >> "$GITHUB_OUTPUT"

  long:
    needs: history
    if: github.event_name != 'schedule' || needs.history.outputs.passed != 'true'
    runs-on: ubuntu-26.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm start -- --up-to all --verbose
          - npm run verify -- mutants
          - npm run verify -- proof --mutants
          - npm run verify -- gallery
          - npm run verify -- fuzz correct --seeds 1 --runs 100
          - npm run demo -- break --update && git diff --exit-code
          - npm run verify -- oracles models mutants traces generated temporal liveness histories
          - NIGHTLY=1 npm test -- --slow
          - NIGHTLY=1 npm test -- --browser
          - npm run verify -- soak
          - npm run verify -- recovery
          - npm run verify -- bench
          - npm run verify -- bench --scale 20 simulated
          - npm run verify -- network
          - npm run verify -- libraries --stepped --runs 50 --seed 1
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: ./.github/actions/toolchains
      # Only a tree with the private directory has the libraries' harnesses.
      - run: ${{ matrix.command }}
        if: ${{ !contains(matrix.command, 'libraries') || hashFiles('private/*') != '' }}
