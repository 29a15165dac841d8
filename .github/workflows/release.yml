# Runs all tests, and then publishes the npm package with provenance, a standalone executable for each
# platform, and the site. RELEASING.md lists the steps that come before and after.
name: release
on:
  release:
    types: [published]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  package:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - name: Check that the tag matches the package version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm install --global npm@11
      # Provenance requires package.json to name the repository that builds the package.
      - run: npm pkg set "repository=github:$GITHUB_REPOSITORY"
      # npm can trust this workflow only once the package exists, so the first release needs a token.
      - env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          test -z "$NPM_TOKEN" || npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
      - run: npm publish --provenance --access public

  site:
    needs: package
    permissions:
      contents: read
      pages: write
      id-token: write
    uses: ./.github/workflows/site.yml

  executable:
    needs: package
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
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm run build -- --binary
      - run: build/binary/raft-conformance check traces/examples/follower-commits-rightly.ndjson
      - run: tar -cJf raft-conformance-${{ matrix.platform }}.tar.xz -C build/binary .
      - run: gh release upload "$GITHUB_REF_NAME" raft-conformance-${{ matrix.platform }}.tar.xz
        env:
          GH_TOKEN: ${{ github.token }}
