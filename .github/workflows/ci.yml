name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    # This image has Chrome. `.ci/run` unpacks the other programs that tests need, which takes no root rights.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          # A test takes the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          # The version in the images of `tickmesh deploy`.
          node-version: 26
          cache: npm
      - name: Install the npm that package.json names
        run: npm install --global "$(node --print 'require("./package.json").packageManager')"
      - run: .ci/run

  # The other suites need the signals and programs of Linux. Other systems run the quick tests, and make a game.
  other-systems:
    # These systems are untested so far, so they cannot hold up a release.
    if: github.ref_type != 'tag'
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    # These images have Chrome. The steps run in PowerShell on Windows, and in bash on macOS.
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm test
      - run: npm run new ../my-game
      - run: npm install
        working-directory: ../my-game
      - run: npm test
        working-directory: ../my-game
      - run: npm run build
        working-directory: ../my-game
