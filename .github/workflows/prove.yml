# Runs every test with all its rounds and rows, of which CI runs only a part. A failure is the next thing to fix.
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
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          # Tests take earlier releases from the history.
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
      - run: npm run prove
      - if: ${{ !cancelled() }}
        run: npm run simulate -- --runs 20
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: |
            test-output/prove
            scripts/prove/failed-rows.txt
