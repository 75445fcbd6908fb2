/** How Vite loads the server side of a game: in an environment of its own, beside the one of the page. */

import { posix } from 'node:path'
import type { BuildEnvironmentOptions, DevEnvironment, EnvironmentOptions, ViteDevServer } from 'vite'
import * as vite from 'vite'
import type { ModuleEvaluator, ModuleRunner } from 'vite/module-runner'
import { BUILT_GAME } from '../project/build-output-paths.ts'
import { findGameFile, type GameModule, gameModule } from '../project/game-module.ts'
import { RUNS_FROM_SOURCES } from '../project/runs-from-sources.ts'
import { noteImporter } from './explain-error.ts'
import { serverOutDir } from './out-dir.ts'
import { projectFolder } from './project-folder.ts'

/** The name of the environment among Vite's `environments`. */
export const GAME_ENVIRONMENT = 'game'

/** Node loads these itself, so that the game and the server share one copy of each. */
const FRAMEWORK = ['tickmesh', '@tickmesh/client', '@tickmesh/server', '@tickmesh/shared']
export const IN_FRAMEWORK = /^(tickmesh|@tickmesh\/\w+)(\/|$)/

/** The options of both environments: the game's and the page's. */
export function environments(
  config: vite.UserConfig,
  command: 'build' | 'serve',
  pageOutput: BuildEnvironmentOptions,
): Record<string, EnvironmentOptions> {
  const game = { consumer: 'server', resolve: { external: FRAMEWORK }, build: serverBuild(config, command) } as const
  const client = { build: { ...pageOutput, chunkSizeWarningLimit: 4000 } }
  if (!RUNS_FROM_SOURCES) return { client, [GAME_ENVIRONMENT]: game }
  return {
    client: { ...client, resolve: { conditions: ['source', ...vite.defaultClientConditions] } },
    [GAME_ENVIRONMENT]: {
      ...game,
      resolve: {
        // Vite compiles an entry that is a TypeScript file itself, unless the list has its whole name.
        external: [...FRAMEWORK, 'tickmesh/physics2d', 'tickmesh/physics3d', 'tickmesh/deterministic-math'],
        conditions: ['source', ...vite.defaultServerConditions],
        externalConditions: ['source', 'node', 'module-sync'],
      },
    },
  }
}

/** The server's code is not minified, so that its errors can be read. A project's target and format are for its page. */
function serverBuild(config: vite.UserConfig, command: 'build' | 'serve'): BuildEnvironmentOptions {
  const project = projectFolder(config)
  return {
    outDir: serverOutDir(config, command),
    emptyOutDir: true,
    copyPublicDir: false,
    sourcemap: true,
    minify: false,
    target: 'node26',
    ...(command === 'serve'
      ? {}
      : {
          rollupOptions: {
            input: posix.join(project, findGameFile(project)),
            external: IN_FRAMEWORK,
            output: { entryFileNames: BUILT_GAME, chunkFileNames: '[name]-[hash].mjs', format: 'es' },
          },
        }),
  }
}

/** Vite merges the project's `build` into the server's, but its entries and chunks are meant for the client. */
export function dropClientChunks({ build }: EnvironmentOptions): void {
  if (build?.rollupOptions === undefined) return
  // Vite concatenates lists, with the server's value last.
  const { input = [], output } = build.rollupOptions
  const { manualChunks: _manual, advancedChunks: _advanced, codeSplitting, ...kept } = [output].flat().at(-1) ?? {}
  build.rollupOptions = {
    ...build.rollupOptions,
    input: Array.isArray(input) ? input.slice(-1) : input,
    output: codeSplitting === false ? { ...kept, codeSplitting } : kept,
  }
}

export function gameEnvironmentOf(server: ViteDevServer): DevEnvironment {
  const environment = server.environments[GAME_ENVIRONMENT]
  if (environment === undefined)
    throw new Error(`Vite has no environment "${GAME_ENVIRONMENT}". Is tickmesh() missing?`)
  return environment
}

/** The runners whose code may still be in use, for each environment. */
const runnersOf = new WeakMap<DevEnvironment, ModuleRunner[]>()
/**
 * One runner each for the running server, the new server, and the server before, which starts again if the new server
 * fails.
 */
const KEPT_RUNNERS = 3

/** Closes the oldest runner, since each one listens to Vite. */
function keep(environment: DevEnvironment, runner: ModuleRunner): void {
  const runners = runnersOf.getOrInsert(environment, [])
  runners.push(runner)
  if (runners.length > KEPT_RUNNERS) void runners.shift()?.close()
}

/**
 * Loads the game's current code. Each call runs all its modules anew, so the code of a server that still runs does not
 * change.
 */
export function importGame(
  environment: DevEnvironment,
  evaluator?: ModuleEvaluator,
  read = gameModule,
): Promise<GameModule> {
  const file = findGameFile(projectFolder(environment.config))
  return importAnew(environment, file, (exported) => read(exported, file), evaluator)
}

/** Runs a file of the project anew, with all its modules. Returns what `read` makes of its exports. */
export async function importAnew<T>(
  environment: DevEnvironment,
  file: string,
  read: (exported: Readonly<Record<string, unknown>>) => T,
  evaluator?: ModuleEvaluator,
): Promise<T> {
  // Otherwise the first runner turns source maps on, and off for all others when it closes.
  process.setSourceMapsEnabled(true)
  const runner = vite.createServerModuleRunner(environment, { hmr: false, ...(evaluator && { evaluator }) })
  const project = projectFolder(environment.config)
  const url = project === environment.config.root ? `/${file}` : posix.join(project, file)
  try {
    const module = read(await runner.import<Record<string, unknown>>(url))
    keep(environment, runner)
    return module
  } catch (error) {
    if (error instanceof Error) noteImporter(error, await importerOfFailedPackage(runner, error))
    await runner.close()
    throw error
  }
}

async function importerOfFailedPackage(runner: ModuleRunner, error: Error): Promise<string | undefined> {
  for (const { meta, evaluated, promise, importers } of runner.evaluatedModules.idToModuleMap.values()) {
    if (!evaluated || meta === undefined || !('externalize' in meta)) continue
    if ((await promise?.catch((thrown: unknown) => thrown)) === error) return [...importers][0]
  }
  return undefined
}
