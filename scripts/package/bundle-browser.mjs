/**
 * Bundles the client into one module for pages that use no bundler: `lib/browser/development.js` and `production.js`.
 * An import map cannot lead to the package's own files, because browsers know no conditions and no `#imports`.
 */
import { join } from 'node:path'
import { build } from 'rolldown'
import { licensesOf } from './bundle-server.mjs'

/** The entry points that need no other package of the author's. A page maps each of their names to the one file. */
const ENTRIES = ['index', 'client', 'controls/index', 'canvas/index', 'sound/index', 'phaser/index']
const ALL = '\0all'

/** @param {string} root */
export async function bundleBrowser(root) {
  const lib = join(root, 'lib')
  const code = ENTRIES.map((name) => `export * from ${JSON.stringify(join(lib, `tickmesh/dist/${name}.js`))}`).join(
    '\n',
  )
  for (const mode of ['development', 'production']) {
    await build({
      input: ALL,
      platform: 'browser',
      tsconfig: false,
      resolve: { conditionNames: ['browser', mode, 'import', 'default'] },
      plugins: [{ name: 'all', resolveId: (id) => (id === ALL ? id : null), load: (id) => (id === ALL ? code : null) }],
      checks: { ineffectiveDynamicImport: false, pluginTimings: false },
      // Two entry points that export different things by one name would lose both.
      onLog: (level, log, usual) => usual(level === 'warn' ? 'error' : level, log),
      output: {
        file: join(lib, 'browser', `${mode}.js`),
        codeSplitting: false,
        comments: false,
        minify: mode === 'production',
        postFooter: ({ moduleIds }) => `/*!\n${licensesOf(moduleIds, lib).replaceAll('*/', '* /')}\n*/`,
      },
    })
  }
}
