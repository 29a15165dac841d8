# Publishes the documentation to GitHub Pages, as part of a release or by hand. A push never does,
# because a person decides when the results may become public (RELEASING.md).
name: site
on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

# A new deployment cancels any that is in progress.
concurrency:
  group: site
  cancel-in-progress: true

jobs:
  # This job runs the code of our dependencies. During a release, an ID token would let it publish to npm.
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: '**/package-lock.json'
      - run: .ci/run browser
      - id: pages
        uses: actions/configure-pages@v6
      - run: npm run site -- build --base "${{ steps.pages.outputs.base_path }}/"
      - uses: actions/upload-pages-artifact@v5
        with:
          path: docs/site/build

  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    steps:
      - id: publish
        uses: actions/deploy-pages@v5
