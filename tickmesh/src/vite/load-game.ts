import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Game } from '@tickmesh/shared'
import { createServer, type DevEnvironment } from 'vite'
import { type GameModule, isGame } from '../project/game-module.ts'
import type { Resolve } from './collect-game-modules.ts'
import { tickmesh } from './plugin.ts'
import { inProject, projectFolder } from './project-folder.ts'
import { SCRIPT } from './resolve-asset-paths.ts'
import { gameEnvironmentOf, importAnew, importGame } from './server-environment.ts'

export interface LoadedGame extends GameModule {
  /** The paths of the author's modules that the server has loaded. */
  readonly files: readonly string[]
  /** Resolves an import as the page does. */
  readonly resolve: Resolve
  /** Runs the game's modules anew, as another server would. */
  forServer(): Promise<GameModule>
  /** Runs the game's modules anew, as a page would: without `src/server.ts`, if `src/game.ts` has the game. */
  forPage(): Promise<Game>
  /** Call this when the game's code is not needed any more. */
  close(): Promise<void>
}

/**
 * Loads the game of the project in the folder `root`, with the project's Vite configuration, but starts no server.
 * Throws what the game's code throws, and a `ProjectError` if a file or an export is missing.
 */
export async function loadGame(root: string, mode?: 'production'): Promise<LoadedGame> {
  const vite = await createServer({
    ...inProject(root, mode === undefined ? 'dev' : 'build', [tickmesh()]),
    ...(mode && { mode }),
    server: { middlewareMode: true, watch: null, ws: false },
    optimizeDeps: { noDiscovery: true },
    appType: 'custom',
    logLevel: 'silent',
  })
  try {
    const environment = gameEnvironmentOf(vite)
    const loaded = await importGame(environment)
    // A module may do something that works only once in a process, such as to lock a file.
    const forServer = () => importGame(environment).catch(() => loaded)
    const forPage = async () => (await importSharedGame(environment, loaded.game)) ?? (await forServer()).game
    const files = [...environment.moduleGraph.fileToModulesMap.keys()].filter(
      (file) => SCRIPT.test(file) && !file.includes('/node_modules/') && existsSync(file),
    )
    return { ...loaded, files, resolve: vite.config.createResolver(), forServer, forPage, close: () => vite.close() }
  } catch (error) {
    await vite.close()
    throw error
  }
}

/** Undefined unless `src/game.ts` exports the same game as the server has. */
async function importSharedGame(environment: DevEnvironment, { id, schemaHash }: Game): Promise<Game | undefined> {
  const file = ['src/game.ts', 'src/game.js'].find((name) => existsSync(join(projectFolder(environment.config), name)))
  if (file === undefined) return undefined
  const game = await importAnew(environment, file, (exported) => exported.game).catch(() => undefined)
  return isGame(game) && game.id === id && game.schemaHash === schemaHash ? game : undefined
}
