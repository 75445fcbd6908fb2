import type { BotGateway } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import { realTime } from '../platform/real-time.ts'
import { type BotKeeper, keepBots } from './bot-backfill.ts'
import type { Bots } from './define-bots.ts'

/**
 * Lets bots play on a server: in each room with people, bots take the seats that are left, up to `fill`. They stop when
 * the server closes.
 */
export function serveBots<S extends Shape>(
  game: Game<S>,
  server: { readonly botDoor: BotGateway },
  bots: Bots<S>,
): BotKeeper {
  return keepBots(game, server.botDoor, bots, {
    scheduler: realTime,
    random: Math.random,
    report: reportOnce(),
  })
}

const MAX_REPORTED = 10

/** A mistake in `play` usually happens in each tick, so each error is shown once. */
function reportOnce(): (error: unknown) => void {
  const reported = new Set<string>()
  return (error) => {
    const text = typeof error === 'object' && !(error instanceof Error) ? 'an object' : String(error)
    if (reported.has(text) || reported.size === MAX_REPORTED) return
    reported.add(text)
    console.error('[tickmesh] a bot cannot play as it should. This error is shown only once.', error)
  }
}
