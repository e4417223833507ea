name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      suites:
        description: What .ci/run runs, as a JSON array. Each is a job
        type: string
        required: true
      jdks:
        description: The versions of Java, as a JSON array
        type: string

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # By default, the stages of the gate.
        suite: ${{ fromJSON(inputs.suites || '["unit", "processes", "lint"]') }}
        java: ${{ fromJSON(inputs.jdks || '[17, 25]') }}
    # As root on Debian, .ci/run installs its tools. Some tests make network namespaces and mount small disks.
    container:
      image: debian:bookworm
      options: --init --privileged --shm-size=1g
    env:
      LANG: C.UTF-8
      SUITE: ${{ matrix.suite }}
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates curl git maven procps
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # The tests of upgrades build the previous release.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      # The cache of setup-java looks in $HOME, which in a container is not Maven's home. The stages download different
      # artifacts. All other suites share one entry, since the room for caches is limited.
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ contains('unit processes lint', matrix.suite) && matrix.suite || 'others' }}-${{ hashFiles('pom.xml', '*/pom.xml') }}
          restore-keys: maven-processes-${{ hashFiles('pom.xml', '*/pom.xml') }}
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run "$SUITE"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ env.SUITE }}-jdk-${{ matrix.java }}
          path: |
            */target/*-reports
            registry-server/target/servers/*/server.log

  # The commands of the README, in the system's usual shell.
  laptop:
    if: ${{ !inputs.suites }}
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn -ntp -pl registry-server -am "-Dmaven.test.skip=true" package
      - name: Start the server, and call it
        if: runner.os == 'Windows'
        run: |
          $PSNativeCommandUseErrorActionPreference = $true
          $server = Start-Process registry-server\target\bin\registry.cmd -NoNewWindow -PassThru
          try {
            curl.exe -fsS --retry 120 --retry-delay 1 --retry-all-errors http://127.0.0.1:8848/nacos/actuator/health/readiness
            curl.exe -fsS http://127.0.0.1:8848/nacos/v1/ns/instance -d "serviceName=orders&ip=127.0.0.5&port=8080"
            curl.exe -fsS "http://127.0.0.1:8848/nacos/v1/ns/instance/list?serviceName=orders" | findstr /l 127.0.0.5
          } finally {
            $server.Kill($true)
          }
      - name: Start the server, and call it
        if: runner.os != 'Windows'
        run: |
          registry-server/target/bin/registry &
          trap 'kill $!' EXIT
          curl -fsS --retry 120 --retry-delay 1 --retry-all-errors http://127.0.0.1:8848/nacos/actuator/health/readiness
          curl -fsS http://127.0.0.1:8848/nacos/v1/ns/instance -d "serviceName=orders&ip=127.0.0.5&port=8080"
          curl -fsS "http://127.0.0.1:8848/nacos/v1/ns/instance/list?serviceName=orders" | grep -F 127.0.0.5
      - run: mvn test
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.os }}
          path: "*/target/*-reports"
