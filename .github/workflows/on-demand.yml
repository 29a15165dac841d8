# Checks that can fail although nothing has changed: they search further, or depend on timing.
name: on demand
on:
  workflow_dispatch:
    inputs:
      command:
        description: The check to run. Those for libraries need the private directory.
        type: choice
        options:
          - npm run verify -- libraries --seconds 600 --seed "$SEED"
          - npm run verify -- libraries --reproducers
          - npm run verify -- library-recorders --seeds 100 --steps 1000
          - npm run verify -- recorders --seeds 100 --steps 1000
          - npm run verify -- faults --seconds 3600 --rate 15 --seed "$SEED"
          - npm run verify -- faults --bugs
          - npm run verify -- limits
          - npm run verify -- kills
          - npm run verify -- stalls
          - npm run verify -- fuzz planted
          - npm run verify -- fuzz correct
          - npm run verify -- stages
      seed:
        description: The value of $SEED
        default: '1'

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-26.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v7
      - if: contains(inputs.command, 'librar') && hashFiles('private/*') == ''
        run: |
          echo "::error::This check needs the private directory. Ask a maintainer to run it."
          exit 2
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: ./.github/actions/toolchains
      - run: eval "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
          SEED: ${{ inputs.seed }}
