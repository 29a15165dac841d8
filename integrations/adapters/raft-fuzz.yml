# Tests your Raft implementation through the adapter in raft-adapter/. The workflow uses the version
# of raft-conformance in package-lock.json, so commit that file and package.json.
name: raft-fuzz
on: [push, pull_request]
permissions:
  contents: read
jobs:
  fuzz:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: npm ci
      # The runner has Go, Java, Python and Rust. Add steps here if your Raft needs other versions,
      # or has dependencies to install.
      - run: COMMANDS
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: failing-runs
          path: fuzz-*.ndjson
          if-no-files-found: ignore
