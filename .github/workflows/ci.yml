name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-latest
    # .ci/run may take up to 90 minutes on a slow machine.
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        # Lint and proofs run on one version of Node, the tests on each, and those of connections on the oldest supported release too.
        include:
          - { node: 20, part: all }
          - { node: 20.19.0, part: connections }
          - { node: 22, part: tests }
          - { node: 24, part: tests }
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build the releases from the history, and are skipped without it.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      # .ci/run installs these only as root, which the runner is not. Without them the Redis and promtool tests would be skipped.
      - name: Install redis-server and promtool
        if: matrix.part != 'connections'
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq --no-install-recommends redis-server prometheus
          sudo systemctl stop redis-server prometheus
          redis-server --version
          promtool --version
      - run: bash .ci/run ${{ matrix.part }}
