# Runs all tests and builds a standalone executable for each platform. Then stages the npm package with
# provenance, and publishes the executables and the site. RELEASING.md lists the steps that come before and after.
name: release
on:
  release:
    types: [published]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  executable:
    needs: test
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
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm run build -- --binary
      - run: build/binary/raft-conformance check traces/examples/follower-commits-rightly.ndjson
      - run: tar -cJf raft-conformance-${{ matrix.platform }}.tar.xz -C build/binary .
      - uses: actions/upload-artifact@v7
        with:
          name: executable-${{ matrix.platform }}
          path: raft-conformance-${{ matrix.platform }}.tar.xz
          if-no-files-found: error

  # Installing and building run the code of our dependencies, so this job cannot publish anything.
  pack:
    needs: executable
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Check that the tag matches the package version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      # Provenance requires package.json to name the repository that builds the package.
      - run: npm pkg set "repository=github:$GITHUB_REPOSITORY"
      - run: npm pack
      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: raft-conformance-*.tgz
          if-no-files-found: error

  # A version on npm cannot be replaced, so stage it only once every executable has been built.
  package:
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
    steps:
      # Staged publishing needs npm 11.15 or later, which the latest Node 26 has.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - uses: actions/download-artifact@v8
        with:
          name: package
          path: artifact
      # The artifact is untrusted. Its own directory keeps npm from reading any .npmrc that it has, and
      # a publishConfig could likewise send the token to another host. A tarball can hold several
      # manifests, so the check uses npm's own reader.
      - run: mv artifact/*.tgz release.tgz
      - run: >-
          NODE_PATH="$(npm root --global)/npm/node_modules" node -e
          'require("pacote").manifest("./release.tgz").then((it) => process.exit(it.publishConfig ? 1 : 0))'
      # npm can trust this workflow only once the package exists, so the first release needs a stage-only token.
      - env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          registry=$(npm config get registry)
          test -z "$NPM_TOKEN" || npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
      # npm refuses a prerelease without a tag. An explicit `latest` would let an older version take that tag.
      - run: |
          case $GITHUB_REF_NAME in *-*) set -- --tag next ;; esac
          npm stage publish --provenance --access public --ignore-scripts "$@" ./release.tgz

  site:
    needs: package
    permissions:
      contents: read
      pages: write
      id-token: write
    uses: ./.github/workflows/site.yml

  upload:
    needs: package
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: executable-*
          merge-multiple: true
      - run: gh release upload "$GITHUB_REF_NAME" raft-conformance-*.tar.xz
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
