# Publishes the documentation to GitHub Pages, as part of a release or by hand. A push never does,
# because a person decides when the results may become public (RELEASING.md).
name: site
on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

# A new deployment cancels any that is in progress.
concurrency:
  group: site
  cancel-in-progress: true

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
          cache-dependency-path: '**/package-lock.json'
      - run: .ci/run browser
      - id: pages
        uses: actions/configure-pages@v6
      - run: npm run site -- build --base "${{ steps.pages.outputs.base_path }}/"
      - uses: actions/upload-pages-artifact@v5
        with:
          path: docs/site/build
      - id: publish
        uses: actions/deploy-pages@v5
