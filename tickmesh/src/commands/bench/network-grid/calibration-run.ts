/** Plays an author's game briefly, to learn what it is, how fast it runs here, and how much memory it takes. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { CloseReason } from '@tickmesh/shared'
import type { Link, LinkReceiver } from '@tickmesh/shared/internal'
import type { GameModule } from '../../../project/game-module.ts'
import { round } from '../../../testing/statistics.ts'
import { factsOf, type GameFacts } from '../bench-player.ts'
import type { GameCosts } from './game-result.ts'
import type { Settings } from './tuning-advice.ts'
import { type MatchSettings, VirtualTimeMatch } from './virtual-time-match.ts'

export interface Calibration {
  readonly facts: GameFacts
  readonly settings: Settings
  readonly memory: Pick<GameCosts, 'roomMemoryMb' | 'clientMemoryMb'>
  /** The real time that one second of the match takes. */
  readonly msPerSecond: number
}

const PLAY_MS = 1_500
const GONE: CloseReason = { code: 'LEFT', message: 'the bench has measured enough' }

export async function calibrate(server: GameModule, settings: MatchSettings): Promise<Calibration> {
  // The first match loads and compiles code, which is no part of a room.
  await look(server, settings)
  return await look(server, settings)
}

async function look(server: GameModule, settings: MatchSettings): Promise<Calibration> {
  const emptyBytes = await usedBytes()
  const match = new VirtualTimeMatch(server, settings)
  const receivers = new Map<Link, LinkReceiver>()
  await match.join(() => ({ tapClient: (link) => severable(link, receivers) }))
  const startMs = performance.now()
  await match.run(PLAY_MS)
  const msPerSecond = ((performance.now() - startMs) * 1000) / PLAY_MS
  const roomSize = match.rooms.length
  const allBytes = await usedBytes()
  sever(match, receivers)
  const serverBytes = await usedBytes()
  match.lab.host.close()
  const { game, rules, options } = server
  return {
    facts: { ...factsOf(server, settings.choices), roomSize },
    settings: {
      tickRate: game.tickRate,
      snapshotRate: game.snapshotRate,
      inputDelayTicks: game.inputDelayTicks,
      maxRewindMs: options.maxRewindMs,
      predict: typeof game.predict === 'function' ? 'function' : game.predict,
      hasInterest: rules.interest !== undefined,
      hasHitboxes: game.entities.some(({ hitbox }) => hitbox !== undefined),
    },
    memory: {
      roomMemoryMb: megabytes(serverBytes - emptyBytes),
      clientMemoryMb: megabytes((allBytes - serverBytes) / roomSize),
    },
    msPerSecond,
  }
}

/** A client's end of a link. Once it has left `receivers`, nothing holds the client, and the server learns nothing. */
function severable(link: Link, receivers: Map<Link, LinkReceiver>): Link {
  link.attach({
    onMessage: (lane, bytes) => receivers.get(link)?.onMessage(lane, bytes),
    onClose: (reason) => receivers.get(link)?.onClose(reason),
  })
  return {
    ordered: link.ordered,
    bufferedBytes: 0,
    attach: (receiver) => void receivers.set(link, receiver),
    send: (lane, bytes) => link.send(lane, bytes),
    close: (reason) => void (receivers.has(link) && link.close(reason)),
  }
}

function sever(match: VirtualTimeMatch, receivers: Map<Link, LinkReceiver>): void {
  const ends = [...receivers.values()]
  receivers.clear()
  for (const end of ends) end.onClose(GONE)
  match.rooms.length = 0
  // Timers that are still due hold their clients.
  match.lab.scheduler.runUntil(match.lab.scheduler.now() + 200)
}

async function usedBytes(): Promise<number> {
  // Buffers are freed a moment after the collection that finds them.
  for (let round = 0; round < 2; round++) {
    await nextTurn()
    globalThis.gc?.()
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

function megabytes(bytes: number): number {
  return round(Math.max(0, bytes) / 1e6, 2)
}
