/** Loads a built game in a worker. */
import { dirname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { loadBuiltEnv } from '../../project/env-files.ts'
import { findGameFile, type GameModule, gameModule } from '../../project/game-module.ts'

/** Each `name` runs the file anew, so that server and players share no variables of modules, and no caches. */
export async function gameCopy(file: string, name: string): Promise<GameModule> {
  loadBuiltEnv(dirname(file))
  const module = gameModule(await import(`${pathToFileURL(file).href}?${name}`), sourceName(file))
  await module.game.physics?.loading()
  return module
}

/** A machine that only has `dist` has no sources. */
function sourceName(file: string): string {
  try {
    return findGameFile(process.cwd())
  } catch {
    return file
  }
}
