/** Loads the game with which a recording is checked. */

import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Game } from '@tickmesh/shared'
import { BUILT_GAME } from '../../project/build-output-paths.ts'
import { loadBuiltEnv } from '../../project/env-files.ts'
import { findGameFile, GAME_FILES, gameModule } from '../../project/game-module.ts'
import { builtServerIn } from '../../project/load-built-game.ts'
import { serverDirOf } from '../../project/own-client.ts'
import { ProjectError } from '../../project/project-error.ts'
import { explainError } from '../../vite/explain-error.ts'
import { gameOfRecording } from './find-game-for-recording.ts'

/**
 * Calls `use` with a recording's game from `folder`, which is a project or its `dist`. A project's sources come first. Its build serves
 * where the sources or Vite are missing, as on a server.
 */
export async function withGameOf<Result>(
  folder: string,
  bytes: Uint8Array,
  use: (game: Game) => Result,
): Promise<Result> {
  const root = resolve(folder)
  const ofProject = join(root, serverDirOf(root))
  const built = existsSync(join(ofProject, BUILT_GAME)) ? ofProject : builtServerIn(root)
  if (built !== undefined && !(await hasSources(root))) {
    loadBuiltEnv(built)
    const file = join(built, BUILT_GAME)
    return use(gameOfRecording(gameModule(await import(pathToFileURL(file).href).catch(explainIn(root)), file), bytes))
  }
  findGameFile(root)
  const { loadGame } = await import('../../vite/load-game.ts')
  const loaded = await loadGame(root).catch(explainIn(root))
  try {
    return use(gameOfRecording(loaded, bytes))
  } finally {
    await loaded.close()
  }
}

/** True if the folder has a game's sources, and Vite is there to load them. */
export async function hasSources(folder: string): Promise<boolean> {
  if (!GAME_FILES.some((name) => existsSync(join(folder, name)))) return false
  return await import('vite').then(
    () => true,
    () => false,
  )
}

function explainIn(root: string): (error: unknown) => never {
  return (error) => {
    const { message, stack } = explainError(error, root)
    throw new ProjectError(`The game cannot be loaded.\n${message}\n${stack}`.trimEnd())
  }
}
