/**
 * Gives a page Tickmesh's development client under the dev server, and its production client in a build.
 *
 * Tickmesh chooses between them with `imports` such as `#development` in its package.json. Left to Vite, these would
 * depend on the author's `resolve.conditions`, and Vite 6 and 7 would prebundle them without the condition `development`.
 * Adding conditions to the configuration would change how the author's other packages resolve, so this plugin resolves
 * Tickmesh's own `imports`, and no others.
 */
import { dirname, join, relative } from 'node:path'
import { type EnvironmentOptions, normalizePath, type Plugin, type Rollup } from 'vite'
import { type ImportTarget, readPackageFile } from '../project/package-file.ts'
import { RUNS_FROM_SOURCES } from '../project/runs-from-sources.ts'
import { entriesFromBundle } from './client-bundle.ts'
import { packageAround } from './project-folder.ts'
import { IN_FRAMEWORK } from './server-environment.ts'
import { VITE_MAJOR } from './vite-version.ts'

const NAME = 'tickmesh:client-mode'
export const SUBPATH_IMPORT = /^#/

function chooseTarget(target: ImportTarget | undefined, conditions: readonly string[]): string | undefined {
  if (typeof target !== 'object') return target
  return chooseTarget(Object.entries(target).find(([condition]) => conditions.includes(condition))?.[1], conditions)
}

/** Returns undefined unless a file of Tickmesh imports one of its package's `imports`. */
function fileOf(id: string, importer: string | undefined): string | undefined {
  if (!SUBPATH_IMPORT.test(id) || importer === undefined || importer.startsWith('\0')) return undefined
  const folder = packageAround(dirname(importer))
  const { name = '', imports } = readPackageFile(folder)
  if (!IN_FRAMEWORK.test(name)) return undefined
  // Vite has set NODE_ENV by now, and decides by the same rule.
  const mode = process.env.NODE_ENV === 'production' ? 'production' : 'development'
  const target = chooseTarget(imports?.[id], ['browser', mode, 'default', ...(RUNS_FROM_SOURCES ? ['source'] : [])])
  return target && join(folder, target)
}

/** Resolves an import in a build, or in a Tickmesh that is not prebundled. */
export function resolveClientImport(
  context: Rollup.PluginContext,
  id: string,
  importer: string | undefined,
  options: Parameters<Rollup.PluginContext['resolve']>[2],
) {
  const file = fileOf(id, importer)
  if (file === undefined || importer === undefined) return undefined
  // Vitest runs the modules of its client environment in Node.
  if (context.environment.config.plugins.some(({ name }) => name.startsWith('vitest'))) return undefined
  // Vite looks up the package's `sideEffects` only for a relative path.
  return context.resolve(`./${normalizePath(relative(dirname(importer), file))}`, importer, options)
}

export const clientModeInBuild: Plugin = {
  name: NAME,
  resolveId: {
    order: 'pre',
    filter: { id: SUBPATH_IMPORT },
    handler(id, importer, options) {
      return resolveClientImport(this, id, importer, options)
    },
  },
}

/** The options of the client environment for the prebundle. A plugin's name is part of the key of Vite's cache. */
export function prebundleOptions(): EnvironmentOptions {
  if (VITE_MAJOR >= 8) {
    const resolveId = { filter: { id: SUBPATH_IMPORT }, handler: fileOf }
    return { optimizeDeps: { rolldownOptions: { plugins: [{ name: NAME, resolveId }, entriesFromBundle()] } } }
  }
  const setup = (build: EsbuildPluginBuild): void =>
    build.onResolve({ filter: SUBPATH_IMPORT }, ({ path: id, importer }) => {
      const path = fileOf(id, importer)
      return path === undefined ? undefined : { path }
    })
  return { optimizeDeps: { esbuildOptions: { plugins: [{ name: NAME, setup }] } } }
}

/** What this file uses of esbuild's plugin interface. Vite 8 comes without esbuild's types. */
interface EsbuildPluginBuild {
  onResolve(
    options: { filter: RegExp },
    resolve: (args: { path: string; importer: string }) => { path: string } | undefined,
  ): void
}
