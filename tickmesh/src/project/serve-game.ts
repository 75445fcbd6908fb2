/** Starts the server of a project's game, with its bots, and gives it to the game's `onServer`. */
import type { ServeOptions, Server } from '@tickmesh/server'
import type { InnerOptions } from '@tickmesh/server/internal'
import { serve } from '../bots/serve.ts'
import { type GameModule, gamesOf } from './game-module.ts'

/** `options` replace those that the project exports. */
export async function serveGame(module: GameModule, options: ServeOptions): Promise<Server> {
  const { onServer, codeHash } = module
  let cleanUp: unknown
  const onClosed = async (): Promise<void> => {
    if (typeof cleanUp === 'function') await cleanUp()
  }
  const all: InnerOptions = { ...module.options, ...options, codeHash, onClosed }
  const server = await serve(gamesOf(module), all)
  try {
    cleanUp = await onServer?.(server)
  } catch (error) {
    await server.close()
    throw error
  }
  return server
}
