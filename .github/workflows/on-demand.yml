# Checks that can fail although nothing has changed: they search further, or depend on timing.
name: on demand
on:
  workflow_dispatch:
    inputs:
      command:
        description: The check to run
        type: choice
        options:
          - npm run verify -- libraries --seconds 600 --seed "$SEED"
          - npm run verify -- libraries --reproducers
          - npm run verify -- recorders --seeds 100 --steps 1000
          - npm run verify -- faults --seconds 3600 --rate 15 --seed "$SEED"
          - npm run verify -- faults --bugs
          - npm run verify -- limits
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
    runs-on: ubuntu-latest
    timeout-minutes: 350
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
          go-version-file: private/libraries/etcd/go.mod
          cache-dependency-path: '**/go.sum'
      # A library's results can describe a bug that its maintainers have not heard of, and anyone can
      # read the logs of a public repository. To see the results, run the command locally.
      - run: |
          if [[ $COMMAND =~ libraries|recorders && $IS_PRIVATE != true ]]; then exec &>/dev/null; fi
          eval "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
          IS_PRIVATE: ${{ github.event.repository.private }}
          SEED: ${{ inputs.seed }}
