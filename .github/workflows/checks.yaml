name: checks

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 24, cache: npm }
      - uses: actions/setup-go@v6
        with: { go-version: "1.26", cache-dependency-path: testbed/programs/etcd/go.sum }
      - uses: mamba-org/setup-micromamba@v3
      # The testbed's own node needs root and cgroup v1, which these machines do not offer.
      - uses: helm/kind-action@v1
        with: { cluster_name: kind, version: v0.30.0, node_image: "kindest/node:v1.34.0" }
      - name: Let claims grow, as on the testbed's node
        run: kubectl patch storageclass standard --patch '{"allowVolumeExpansion":true}'
      - run: npm run check -- --context kind-kind
        env: { SLIPWAY_CHROMIUM: /usr/bin/google-chrome }

  other-nodes:
    strategy:
      fail-fast: false
      matrix:
        node: [20, 26]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: "${{ matrix.node }}", cache: npm }
      - run: npm test

  first-minutes:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 24, cache: npm }
      - run: npm run check -- first-minutes
        shell: bash
