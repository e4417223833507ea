name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      suite:
        description: What .ci/run runs
        type: string
        required: true
      jdks:
        description: The versions of Java, as a JSON array
        type: string
  # The long suite, each night.
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 240 || 120 }}
    strategy:
      fail-fast: false
      matrix:
        java: ${{ fromJSON(inputs.jdks || '[17, 25]') }}
    # As root on Debian, .ci/run installs its tools. Some tests make network namespaces and mount small disks.
    container:
      image: debian:bookworm
      options: --init --privileged --shm-size=1g
    env:
      LANG: C.UTF-8
      SUITE: ${{ inputs.suite || (github.event_name == 'schedule' && 'long' || 'gate') }}
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates curl git maven procps
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The tests of upgrades build earlier releases.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run "$SUITE"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ env.SUITE }}-jdk-${{ matrix.java }}
          path: |
            */target/*-reports
            registry-server/target/servers/*/server.log
