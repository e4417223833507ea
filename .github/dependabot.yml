version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
  - package-ecosystem: npm
    directory: /registry-server
    schedule:
      interval: weekly
    # These serve only for types, and follow the versions in the root pom.
    ignore:
      - dependency-name: ace-builds
      - dependency-name: lit-html
      - dependency-name: uplot
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
