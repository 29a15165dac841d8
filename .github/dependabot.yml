version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /docs/site]
    schedule:
      interval: monthly
    # A major update may need changes to the code, so it gets its own pull request.
    groups:
      packages:
        update-types: [minor, patch]
    ignore:
      # The types must match the oldest supported version of Node.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directories: [/, '/.github/actions/*', /integrations/starter/.github/workflows]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
