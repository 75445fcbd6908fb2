/** Finds the database of the game in this folder, for commands. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readSettings, type ServeOptions } from '@tickmesh/server'
import { readDatabase, serverDatabaseLocation } from '@tickmesh/server/database'
import { BUILT_GAME } from '../project/build-output-paths.ts'
import { GAME_FILES, type GameModule } from '../project/game-module.ts'
import { loadBuiltGame } from '../project/load-built-game.ts'
import { serverDirOf } from '../project/own-client.ts'

export const DATABASE_FLAGS = { database: { type: 'string' }, 'database-url-file': { type: 'string' } } as const

/** Looks where the server does: at flags, variables, `.env` files and the game's options, which the caller may have loaded. */
export async function findDatabase(values: Readonly<Record<string, unknown>>, options?: ServeOptions): Promise<string> {
  const flags = Object.keys(DATABASE_FLAGS).flatMap((name) => (name in values ? `--${name}=${values[name]}` : []))
  const read = () => {
    const { TICKMESH_DATABASE, TICKMESH_DATABASE_URL_FILE } = process.env
    return readSettings(flags, { TICKMESH_DATABASE, TICKMESH_DATABASE_URL_FILE }).database
  }
  // The game's code runs only if it has a say, or if its `.env` files may have the variable.
  const named = read()
  if (named !== undefined && !named.startsWith('env://')) return readDatabase(named)
  const { database } = options ?? (await presentGame())?.options ?? {}
  // Loading the game has also loaded its `.env` files.
  return serverDatabaseLocation({ database: read() ?? database }).where
}

/** The built game if it exists, because the sources may be ahead of what the servers run. */
export async function presentGame(): Promise<GameModule | undefined> {
  if (existsSync(join(serverDirOf(), BUILT_GAME))) {
    process.env.NODE_ENV ??= 'production'
    return loadBuiltGame()
  }
  if (!GAME_FILES.some((file) => existsSync(file))) return undefined
  const game = await (await import('../vite/load-game.ts')).loadGame(process.cwd())
  await game.close()
  return game
}
