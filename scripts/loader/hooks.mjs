/** The hooks that load-sources.mjs registers. The packages' sources come from the build, and other files one by one. */
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isCheckout, PACKAGES } from './build-inputs.mjs'
import { sourceMapOf } from './cache.mjs'
import { compileWithCache } from './compile.mjs'
import { readBuild } from './read-build.mjs'

const IN_PACKAGE = new RegExp(String.raw`^(.+)[\\/](?:${PACKAGES.join('|')})[\\/]src[\\/]`)
const PRODUCTION_CONDITIONS = ['source', 'browser', 'production']

/**
 * Maps the root of a checkout to its build. There can be several, because a test may also load an earlier release.
 * @type {Map<string, ReturnType<typeof readBuild>>}
 */
const builds = new Map()

/** @param {string} path */
function builtModule(path) {
  // The bundler's own helpers are outside the packages.
  const root = IN_PACKAGE.exec(path)?.[1] ?? dirname(path)
  if (!builds.has(root) && IN_PACKAGE.test(path) && isCheckout(root)) builds.set(root, readBuild(root))
  return builds.get(root)?.(path)
}

/**
 * @param {{ isBundled: boolean, isProduction: boolean, sourceMaps: Map<string, URL> }} options
 * @returns {import('node:module').RegisterHooksOptions}
 */
export function hooksFor({ isBundled, isProduction, sourceMaps }) {
  /**
   * Node asks the file system again for each import of a file, and most files are imported many times.
   * @type {Map<string, import('node:module').ResolveFnOutput>}
   */
  const resolved = new Map()
  return {
    load(url, context, nextLoad) {
      const { protocol, pathname, search } = new URL(url)
      if (protocol !== 'file:' || !/\.tsx?$/.test(pathname)) return nextLoad(url, context)
      const path = fileURLToPath(url)
      // An import with a query asks for a new instance of the module.
      const source = (isBundled && search === '' && builtModule(path)) || compileWithCache(path)
      const map = sourceMapOf(source)
      if (map !== undefined) sourceMaps.set(url, new URL(map, url))
      return { format: 'module', source, shortCircuit: true }
    },
    resolve(specifier, context, nextResolve) {
      const { parentURL = '' } = context
      if (!parentURL.endsWith('.ts')) return nextResolve(specifier, context)
      // `require` may get another file of the same package.
      if (!context.conditions.includes('import')) return nextResolve(specifier, context)
      const key = specifier.startsWith('.')
        ? new URL(specifier, parentURL).href
        : `${specifier} in ${dirname(parentURL)}`
      // Chunks exist only in the build.
      if (key.endsWith('.chunk.ts')) return { url: key, shortCircuit: true }
      // Only Tickmesh's own `#imports` get these conditions. Vitest and other dependencies must keep their code for Node.
      const conditions = isProduction && specifier.startsWith('#') ? PRODUCTION_CONDITIONS : context.conditions
      const found = resolved.get(key) ?? nextResolve(specifier, { ...context, conditions })
      resolved.set(key, found)
      return { ...found, shortCircuit: true }
    },
  }
}
