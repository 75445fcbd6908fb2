# Runs every test, of which CI runs only a part. A failure is the next thing to fix.
name: Prove

on:
  schedule:
    - cron: "43 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  prove:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command:
          - prove
          - prove:release -- --shard 1/3
          - prove:release -- --shard 2/3
          - prove:release -- --shard 3/3
          - simulate -- --runs 20
    steps:
      - uses: actions/checkout@v5
        with:
          # A test takes the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
          # A test runs `npm run docs`, which has packages of its own.
          cache-dependency-path: |
            package-lock.json
            docs/package-lock.json
      - name: Install the npm that package.json names
        run: npm install --global "$(node --print 'require("./package.json").packageManager')"
      - run: npm run ${{ matrix.command }}
