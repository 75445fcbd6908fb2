/**
 * Bundles the client into one module for pages that use no bundler: `lib/browser/development.js` and `production.js`.
 * An import map cannot lead to the package's own files, because browsers know no conditions and no `#imports`.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'rolldown'
import { entryName, licensesOf, READABLE_OUTPUT } from './bundle-server.mjs'

/** The entry points that need no other package of the author's. A page maps each of their names to the one file. */
const ENTRIES = ['index', 'client', 'controls/index', 'canvas/index', 'sound/index', 'phaser/index']
const ALL = '\0all'

/**
 * Bundles the development client of all entry points into `lib/bundle/client`, for Vite's dev server: see
 * `tickmesh/src/vite/client-bundle.ts`.
 * @param {string} root
 */
async function bundleForVite(root) {
  const { exports, peerDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const { './server': _server, './vite': _vite, ...entries } = exports
  const dir = join(root, 'lib/bundle/client')
  const { output } = await build({
    input: Object.fromEntries(
      Object.values(entries).map(({ default: file }) => [entryName(file.split('/dist/')[1]), join(root, file)]),
    ),
    platform: 'browser',
    tsconfig: false,
    resolve: { conditionNames: ['browser', 'development', 'import', 'default'] },
    external: (id) =>
      id.startsWith('node:') || Object.keys(peerDependencies).some((name) => `${id}/`.startsWith(`${name}/`)),
    treeshake: { moduleSideEffects: 'no-external' },
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    preserveEntrySignatures: 'strict',
    output: { dir, chunkFileNames: 'chunk-[name]-[hash].js', ...READABLE_OUTPUT },
  })
  const chunks = output.filter((file) => file.type === 'chunk')
  for (const { fileName, isEntry, imports, dynamicImports } of chunks) {
    // Vite prebundles only the entries. A chunk would get a second copy of an entry, or a package that is not prebundled.
    const other = [...imports, ...dynamicImports].find((id) =>
      isEntry ? id.startsWith('entry-') : !id.startsWith('chunk-'),
    )
    if (other !== undefined) throw new Error(`The client's ${fileName} must not import "${other}".`)
  }
  writeFileSync(
    join(dir, 'LICENSES.txt'),
    licensesOf(
      chunks.flatMap(({ moduleIds }) => moduleIds),
      join(root, 'lib'),
    ),
  )
}

/** @param {string} root */
export async function bundleBrowser(root) {
  await bundleForVite(root)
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
