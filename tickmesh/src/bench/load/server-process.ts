/** A worker that serves the built game for a load test. Only this machine can reach it. */

import { randomUUID } from 'node:crypto'
import { serverNeedsDatabase } from '@tickmesh/server/internal'
import { gamesOf } from '../../project/game-module.ts'
import { serveGame } from '../../project/serve-game.ts'
import { answerTasks, gameErrors } from '../answer-tasks.ts'
import { factsOf, type PlayChoices } from '../bench-player.ts'
import { gameCopy } from '../game-copy.ts'

export interface ServerTasks {
  /** Resolves with the URL for players. */
  start(task: { readonly choices: PlayChoices; readonly token: string }): Promise<string>
  /** Fails if the game's code has thrown. */
  check(): Promise<void>
}

const NO_LIMIT = 1_000_000
/** A test never touches the game's own database. */
const SAVING = { database: 'memory', authenticate: () => ({ id: randomUUID(), isGuest: true }) }
const RAISED = ['maxConnections', 'connectionsPerAddress', 'handshakesPerSecond', 'roomsPerMinute'] as const

answerTasks<ServerTasks>({
  async start({ choices, token }) {
    const module = await gameCopy(choices.file, 'server')
    // Only options that change what a match costs are kept. Others could join the author's cluster, or write files.
    const { transport, maxRewindMs, limits, authenticate } = module.options
    const options = {
      port: 0,
      host: '127.0.0.1',
      development: false,
      maxRooms: NO_LIMIT,
      // Players who have left must not count in the next step.
      graceMs: 0,
      roomIdleMs: 500,
      limits: { ...limits, ...Object.fromEntries(RAISED.map((name) => [name, NO_LIMIT])), maxBusyShare: 1 },
      ops: { metrics: { token } },
      log: gameErrors.log,
      keepsPlayers: true,
      roomOptions: choices.roomOptions,
      ...(serverNeedsDatabase(
        gamesOf(module).map(({ rules }) => rules),
        module.options,
      ) && SAVING),
      ...(transport !== undefined && { transport }),
      ...(maxRewindMs !== undefined && { maxRewindMs }),
      ...(authenticate && choices.auth !== undefined && { authenticate }),
    }
    // In rooms that the players fill, bots would only come and go while the players join.
    const bots = factsOf(module, choices).needsBots ? module.bots : undefined
    return (await serveGame({ ...module, bots, onServer: undefined, options }, {})).url
  },
  check: async () => {},
})
