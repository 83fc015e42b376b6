name: ci

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"

jobs:
  full-build:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        script: ${{ fromJSON(github.event_name == 'schedule' && '["run scheduled", "systems"]' || '["run"]') }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: mamba-org/setup-micromamba@v2
      # Ubuntu forbids the user namespaces in which an ordinary user's simulated programs are confined.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # The script installs servers such as etcd, and the tests of SSH hosts and disks need root.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/${{ matrix.script }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            results/runs
            **/target/*-reports

  findings:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq etcd-server
      - run: docs/findings/replay
