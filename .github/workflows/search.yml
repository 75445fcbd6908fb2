# Tries the property tests and fuzzers with new seeds. A failure prints the command that repeats it.
name: Search

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    runs-on: ubuntu-24.04
    timeout-minutes: 80
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - name: Install the npm that package.json names
        run: npm install --global "$(node --print 'require("./package.json").packageManager')"
      # The search is longer than an hour, so each night takes the files in another order. `timeout` ends with 124.
      - run: timeout 60m npm run search -- --sequence.shuffle.files || [ $? = 124 ]
