/**
 * `node build.mjs CHECKOUT` bundles the packages of a checkout for hooks.mjs, and prints the path of the result.
 * The result has a module for each source file's path, which re-exports from a chunk. So a test can import any inner
 * file, and gets the same instance as the rest of the process.
 */
import { readdirSync, rmSync, statSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { rolldown } from 'rolldown'
import { BUILDS, PACKAGES, readBuildInputs } from './build-inputs.mjs'
import { sourceMapComment, writeAtomically } from './cache.mjs'
import { chunksOf } from './chunks.mjs'
import { COMPILER_OPTIONS, compile } from './compile.mjs'
import { packModules } from './read-build.mjs'

/** Further builds are deleted when they are older than a whole test run, in which tests build copies of the checkout. */
const KEPT_BUILDS = 5
const MAX_AGE_MS = 3 * 3_600_000

const [root = '.'] = process.argv.slice(2)
const { sources, file } = readBuildInputs(root)
const nameOf = (/** @type {string} */ path) => relative(root, path).replaceAll(sep, '/')
/** @type {Map<string, string>} */
const chunkNames = new Map()

/** @type {import('rolldown').Plugin} */
const plugin = {
  name: 'sources',
  // These are the texts that were hashed, even if a file has been edited since.
  load: (id) => sources.get(id),
  // Code finds programs and other files by its own path.
  transform: {
    filter: { code: 'import.meta' },
    handler(code, id) {
      const place = { url: pathToFileURL(id).href, filename: id, dirname: dirname(id) }
      const define = Object.entries(place).map(([name, value]) => [`import.meta.${name}`, JSON.stringify(value)])
      return compile(id, code, Object.fromEntries(define))
    },
  },
  buildEnd() {
    const modules = [...sources.keys()].flatMap((id) => this.getModuleInfo(id) ?? [])
    for (const name of PACKAGES) {
      const own = modules.filter(({ id }) => id.startsWith(join(root, name, sep)))
      for (const [id, chunk] of chunksOf(new Map(own.map((module) => [module.id, module]))))
        chunkNames.set(id, `${name}/src/${chunk}`)
    }
  },
}

const bundle = await rolldown({
  cwd: root,
  input: Object.fromEntries([...sources.keys()].map((path) => [nameOf(path), path])),
  external: /^(?![.#/]|[a-zA-Z]:[\\/]|@?tickmesh(\/|$))/,
  platform: 'node',
  resolve: { conditionNames: ['source', 'node', 'import'] },
  tsconfig: false,
  transform: COMPILER_OPTIONS,
  treeshake: false,
  preserveEntrySignatures: 'allow-extension',
  logLevel: 'silent',
  plugins: [plugin],
})
const { output } = await bundle.generate({
  dir: root,
  entryFileNames: '[name]',
  chunkFileNames: '[name].chunk.ts',
  codeSplitting: { includeDependenciesRecursively: false, groups: [{ name: (id) => chunkNames.get(id) }] },
  comments: false,
  minify: false,
  keepNames: true,
  sourcemap: 'hidden',
  sourcemapExcludeSources: true,
  sourcemapPathTransform: (source, map) => pathToFileURL(join(dirname(map), source)).href,
})

/** @type {Map<string, string>} */
const modules = new Map()
for (const chunk of output) {
  if (chunk.type !== 'chunk') continue
  const [path, mapFile] = [
    join(root, chunk.fileName),
    join(dirname(file), `${chunk.fileName.replaceAll('/', '_')}.map`),
  ]
  const map = chunk.moduleIds.length > 0 ? chunk.map : null
  if (map !== null) writeAtomically(mapFile, map.toString())
  modules.set(path, chunk.code + (map === null ? '' : sourceMapComment(path, mapFile)))
}
writeAtomically(file, packModules(modules))
process.stdout.write(file)

// A running process has its build in memory.
const builtAt = (/** @type {string} */ name) => statSync(join(BUILDS, name), { throwIfNoEntry: false })?.mtimeMs ?? 0
const newestFirst = readdirSync(BUILDS).sort((a, b) => builtAt(b) - builtAt(a))
for (const name of newestFirst.slice(KEPT_BUILDS))
  if (Date.now() - builtAt(name) > MAX_AGE_MS) rmSync(join(BUILDS, name), { recursive: true, force: true })
