# Checks that what the servers logged in the tests is Raft. It runs the version of raft-conformance that
# package-lock.json names, so commit that file, package.json, and the tarball if you installed one.
name: raft-conformance
on: [push, pull_request]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: npm ci
      # Put your own test here, and have it log into raft-traces/. Where each server writes its own log, give
      # each run a folder, and check raft-traces/*/*.ndjson.
      - run: npx --no raft-conformance check raft-traces/*.ndjson
