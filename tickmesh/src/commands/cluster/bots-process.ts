/**
 * The process of a `BotSwarm`. It is separate from the servers, so that bots never delay their ticks. Each bot is an
 * ordinary client, and joins again if it loses its room. The process ends on SIGTERM, or when its parent ends.
 */
import { setMaxListeners } from 'node:events'
import { setTimeout as wait } from 'node:timers/promises'
import { join } from '@tickmesh/client'
import { messageOf } from '@tickmesh/shared/internal'
import { realTime } from '../../platform/real-time.ts'
import { benchPlayer } from '../bench/bench-player.ts'
import { gameErrorCollector } from '../bench/game-worker.ts'
import { gameCopy } from '../bench/load-game-in-worker.ts'
import type { SwarmPlan } from './bot-swarm.ts'

const RETRY_MS = 2000
const COMPLAIN_MS = 10_000
const ERROR_POLL_MS = 1000
const LEAVE_MS = 1000

const stop = new AbortController()
const { signal } = stop
const complaints = { saidMs: Number.NEGATIVE_INFINITY, suppressed: 0 }

async function playOnce({ file, urls, count, rooms, sendsMessages, auth }: SwarmPlan, bot: number, tries: number) {
  const module = await gameCopy(file, 'page')
  // To predict bodies costs each bot as much as the whole match costs its shard.
  const game = module.game.physics === undefined ? module.game : { ...module.game, predict: () => false }
  const roomCount = rooms === undefined ? 1 : Math.max(rooms, Math.ceil(count / game.maxPlayers))
  const id = rooms === undefined ? 'main' : `match-${(bot % roomCount) + 1}`
  const seed = 1 + bot + tries * count
  const choices = { file, sendsMessages, auth, seed, isRandom: false, roomSize: undefined, roomOptions: undefined }
  const player = benchPlayer({ ...module, game }, choices, {
    index: Math.floor(bot / roomCount),
    seed,
    scheduler: realTime,
  })
  const room = await join(game, urls[(bot + tries) % urls.length] ?? '', {
    ...player.joinOptions,
    link: 'websocket',
    room: id,
    signal,
  })
  player.play(room)
  const leave = () => void room.leave()
  signal.addEventListener('abort', leave, { once: true })
  await new Promise((resolve) => room.onClose(resolve))
  signal.removeEventListener('abort', leave)
}

async function keepPlaying(newestPlan: () => SwarmPlan, bot: number): Promise<void> {
  for (let tries = 0; !signal.aborted; tries++) {
    await playOnce(newestPlan(), bot, tries).catch((error: unknown) =>
      complain(`A bot cannot join: ${messageOf(error)}`),
    )
    await wait(RETRY_MS, undefined, { signal }).catch(() => {})
  }
}

/** Prints at most one problem in ten seconds, because all bots report the same one when their server stops. */
function complain(problem: string): void {
  const nowMs = performance.now()
  if (signal.aborted || nowMs - complaints.saidMs < COMPLAIN_MS) {
    complaints.suppressed++
    return
  }
  process.stderr.write(`${problem}${complaints.suppressed > 0 ? ` (and ${complaints.suppressed} more since)` : ''}\n`)
  complaints.saidMs = nowMs
  complaints.suppressed = 0
}

function end(): void {
  stop.abort()
  setTimeout(() => process.exit(0), LEAVE_MS)
}

// Every bot adds listeners to this signal. 0 turns off Node's warning about too many listeners.
setMaxListeners(0, signal)
process.on('SIGTERM', end).once('disconnect', end)
// Ctrl-C reaches all processes in the terminal. The parent decides when the bots stop.
process.on('SIGINT', () => {})
if (!process.connected) process.exit(0)
setInterval(() => {
  const error = gameErrorCollector.take()
  if (error !== undefined) complain(`\`play\` threw an error: ${error.message}`)
}, ERROR_POLL_MS)
process.once('message', async (first: SwarmPlan) => {
  let plan = first
  process.on('message', (next: SwarmPlan) => {
    plan = next
  })
  await Promise.all(Array.from({ length: first.count }, (_, bot) => keepPlaying(() => plan, bot)))
  process.exit(0)
})
