/**
 * Bundles the most used commands and the package's entry points from `lib/` into `lib/bundle`, because Node needs over a second
 * to load a thousand small modules. `tickmesh/src/cli/load-from-bundle.ts` switches to the result.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { isAbsolute, join, relative, sep } from 'node:path'
import { build } from 'rolldown'
import { Visitor } from 'rolldown/utils'

/**
 * These have many files, and parse nothing from the network. All other packages stay outside, where an author can
 * update or instrument them.
 */
const INLINED = /^(?:openskill|uqr)$/

/** Stack traces show this code. Node loads it sooner if it is all ASCII, and keeps it in half the memory. */
export const READABLE_OUTPUT = {
  comments: false,
  minifyInternalExports: false,
  minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
}

/** What `cli/main.ts` imports after it has switched to the bundle. */
const COMMAND_FILES = [
  'cli/start.js',
  'cli/dev.js',
  'cli/build.js',
  'cli/check.js',
  'vite/vite-version.js',
  'project/vite-config-file.js',
  'project/user-error-text.js',
]

/**
 * The files to which Node can resolve an export, from `lib/tickmesh/dist`.
 * @param {string} root
 */
function entryFiles(root) {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  return JSON.stringify(exports).match(/(?<=dist\/)[^"]+\.js(?=")/g) ?? []
}

/**
 * The name in the bundle of a file of `lib/tickmesh/dist`.
 * @param {string} file
 */
export function entryName(file) {
  return `entry-${file.slice(0, -3).replaceAll('/', '-')}`
}

/**
 * Lets each module find the files beside its original. `open-store.js` finds the bundled thread instead.
 * @param {string} dir
 * @returns {import('rolldown').Plugin}
 */
function originalUrls(dir) {
  return {
    name: 'original-urls',
    transform: {
      filter: { code: 'import.meta.url', id: { exclude: /open-store\.js$/ } },
      handler(code, id) {
        const url = `({ url: new URL('${relative(dir, id).split(sep).join('/')}', import.meta.url).href })`
        /** @type {{ start: number, end: number }[]} */
        const uses = []
        /** @param {{ start: number, end: number, meta: { name: string } }} use */
        const note = (use) => void (use.meta.name === 'import' && uses.push(use))
        new Visitor({ MetaProperty: note }).visit(this.parse(code))
        return uses.reduceRight((text, { start, end }) => text.slice(0, start) + url + text.slice(end), code)
      },
    },
  }
}

/**
 * An `import` of a built-in module calls all its lazy getters. For `node:http`, that loads a whole HTTP client.
 * @type {import('rolldown').Plugin}
 */
const lazyBuiltins = {
  name: 'lazy-builtins',
  renderChunk: (code) =>
    code.replaceAll(
      /^import (\{.*\}) from ("node:(?:http|crypto|util)");$/gm,
      (_all, names, id) => `const ${names.replaceAll(' as ', ': ')} = process.getBuiltinModule(${id});`,
    ),
}

/** @param {string} folder */
function licenseOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const files = readdirSync(folder).filter((file) => /^(?:licen[sc]e|notice)/i.test(file))
  return [`${name} ${version} (${license})`, ...files.map((file) => readFileSync(join(folder, file), 'utf8'))].join(
    '\n\n',
  )
}

/**
 * The licenses of the packages from which these modules come.
 * @param {readonly string[]} ids
 * @param {string} lib
 */
export function licensesOf(ids, lib) {
  const folders = ids
    .filter((id) => !id.startsWith(lib))
    .flatMap((id) => /^.*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id) ?? [])
  return [...new Set(folders)].sort().map(licenseOf).join('\n\n')
}

/** @param {string} root */
export async function bundleServer(root) {
  const lib = join(root, 'lib')
  const dir = join(lib, 'bundle')
  const entries = [...COMMAND_FILES, ...entryFiles(root)].map((file) => [
    entryName(file),
    join(lib, 'tickmesh/dist', file),
  ])
  const inputs = {
    main: Object.fromEntries(entries),
    thread: { 'database-thread': join(lib, 'server/dist/database/database-thread.js') },
  }
  const ids = []
  for (const [name, input] of Object.entries(inputs)) {
    const { output } = await build({
      input,
      platform: 'node',
      tsconfig: false,
      external: (id, importer = '') =>
        importer.startsWith(lib) && !/^[.#]/.test(id) && !isAbsolute(id) && !INLINED.test(id),
      treeshake: { moduleSideEffects: 'no-external' },
      plugins: [originalUrls(dir), lazyBuiltins],
      checks: { ineffectiveDynamicImport: false, pluginTimings: false },
      // Node's compile cache keeps an entry for each file name, so hashes would make it grow with each upgrade.
      output: {
        dir,
        chunkFileNames: `${name}-[name].js`,
        ...READABLE_OUTPUT,
        codeSplitting: { groups: [{ name: 'core', test: /cli.start\.js$/ }] },
      },
    })
    ids.push(...output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : [])))
  }
  writeFileSync(join(dir, 'LICENSES.txt'), licensesOf(ids, lib))
}
