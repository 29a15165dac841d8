# Checks the traces that your tests record against the Raft specification. The workflow uses the
# version of raft-conformance in package-lock.json, so commit that file and package.json. If you
# installed raft-conformance from a tarball, commit the tarball too.
name: raft-conformance
on: [push, pull_request]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --allow-git=root
      # Add a step here that runs your tests and writes their traces to raft-traces/. If each server
      # writes its own file, use one subdirectory per run.
      - run: npx --no raft-conformance check raft-traces
