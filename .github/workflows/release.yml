# Publishes what a release is made of: the package, with the proof of where it was built, and an executable for each
# platform, for machines without Node. npm must know this workflow as the package's trusted publisher.
name: release
on:
  release:
    types: [published]

permissions:
  contents: read

jobs:
  package:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - name: The tag names the version of the package
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm install --global npm@11
      # The proof holds only if the package names the repository that builds it.
      - run: npm pkg set "repository=github:$GITHUB_REPOSITORY"
      - run: npm publish --provenance --access public

  executable:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: ubuntu-latest, platform: linux-x64 }
          - { runner: ubuntu-24.04-arm, platform: linux-arm64 }
          - { runner: macos-latest, platform: macos-arm64 }
          - { runner: macos-15-intel, platform: macos-x64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm run build -- --binary
      - run: build/binary/raft-conformance check traces/examples/follower-commits-rightly.ndjson
      - run: tar -cJf raft-conformance-${{ matrix.platform }}.tar.xz -C build/binary .
      - run: gh release upload "$GITHUB_REF_NAME" raft-conformance-${{ matrix.platform }}.tar.xz
        env:
          GH_TOKEN: ${{ github.token }}
