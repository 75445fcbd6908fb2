# A version's tag tests it, publishes it, and deploys its docs. CONTRIBUTING.md says what to set up once.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

concurrency: release

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v5
        with:
          # The rehearsal upgrades a game of the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install the npm that package.json names
        run: npm install --global "$(node --print 'require("./package.json").packageManager')"
      - uses: actions/configure-pages@v6
        id: pages
      - run: npm pack
      - run: node scripts/release/pack.ts tickmesh-*.tgz "$RUNNER_TEMP/packages"
        env:
          DOCS_URL: ${{ steps.pages.outputs.base_url }}/
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: ${{ runner.temp }}/packages
          if-no-files-found: error
      - run: npm run docs
        env:
          DOCS_BASE: ${{ steps.pages.outputs.base_path }}/
      - uses: actions/upload-pages-artifact@v5
        with:
          path: docs/.vitepress/dist
          retention-days: 30
      - run: npm run prove:release -- rehearsal

  # Only this job may publish. It runs no code of the repository or its dependencies.
  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/download-artifact@v8
        with:
          name: packages
      # Both packages name this workflow as their trusted publisher, so it needs no token.
      # A published package is skipped, so that the job can run again after a failure. npm refuses other contents for its version.
      - id: publish
        run: |
          version=${GITHUB_REF_NAME#v}
          for name in tickmesh create-tickmesh; do
            if [ "$(npm view "$name@$version" dist.shasum 2>/dev/null)" = "$(sha1sum "$name-$version.tgz" | cut -d ' ' -f 1)" ]; then
              echo "::warning::$name@$version is published already."
            else
              npm publish "./$name-$version.tgz" --provenance --access public
            fi
          done

  docs:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v5
        id: deploy
