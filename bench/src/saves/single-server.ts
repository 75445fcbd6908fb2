/** Starts server-process.ts, and times joins to it. */
import { setTimeout as wait } from 'node:timers/promises'
import { join } from '@tickmesh/client'
import { Child } from '../child.ts'
import type { marketGame } from './market.ts'
import type { Order, ServerReport, ServerSetup } from './messages.ts'

/** `built` is the folder of the compiled programs. */
export async function startServer(built: URL, setup: ServerSetup) {
  const child = new Child<Order, ServerReport>('server', new URL('server-process.js', built), setup)
  const { url, port } = await child.ask('listening').catch((error: unknown) => {
    child.signal('SIGKILL')
    throw error
  })
  return { child, url, port }
}

/** A join waits for the room's next tick, so this one begins at a random moment between two. */
export async function timeJoin(
  game: ReturnType<typeof marketGame>,
  url: string,
  room: string,
  auth: string,
): Promise<number> {
  await wait((Math.random() * 1000) / game.tickRate)
  const fromMs = performance.now()
  const joined = await join(game, url, { room, auth, development: false })
  const ms = performance.now() - fromMs
  await joined.leave()
  return ms
}
