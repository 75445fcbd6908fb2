/** Starts the server of a project's game, with its bots, and gives it to the game's `onServer`. */
import { randomUUID } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ServeOptions, Server } from '@tickmesh/server'
import type { InnerOptions, WithRoutes } from '@tickmesh/server/internal'
import { serve } from '../bots/serve.ts'
import { type GameModule, gamesOf } from './game-module.ts'
import { isolated } from './isolated-game.ts'

/** `options` replace those that the project exports. A game that is not live is isolated. */
export function serveGame(module: GameModule, options: ServeOptions): Promise<Server> {
  if (module.isLive) return start(module, options)
  // The default folder may be that of a running server. This one exists only if the server writes a file.
  const matchesDir = join(tmpdir(), `tickmesh-${randomUUID()}`)
  const onServer = () => () => rm(matchesDir, { recursive: true, force: true })
  return start({ ...isolated(module), onServer }, { matchesDir, ...options })
}

async function start(module: GameModule, options: ServeOptions): Promise<Server> {
  const { onServer, codeHash, routes } = module
  let cleanUp: unknown
  const onClosed = async (): Promise<void> => {
    if (typeof cleanUp === 'function') await cleanUp()
  }
  const all: InnerOptions & WithRoutes = { routes, ...module.options, ...options, codeHash, onClosed }
  const server = await serve(gamesOf(module), all)
  try {
    cleanUp = await onServer?.(server)
  } catch (error) {
    await server.close()
    throw error
  }
  return server
}
