version: 2
updates:
  # Dependabot changes single pins. Run `make lock` on its branch, so that the lock files stay consistent.
  - package-ecosystem: pip
    directory: /
    schedule:
      interval: monthly
    versioning-strategy: increase-if-necessary
    groups:
      python:
        patterns: ["*"]
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly

  - package-ecosystem: npm
    directory: /tests/support/web/certified_provider
    schedule:
      interval: monthly
