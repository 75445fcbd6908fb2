/** People who come and go, on the installed client. The starter's bots steer them. Each visit is a new guest's. */
import { setTimeout as wait } from 'node:timers/promises'
import type { Room } from '@tickmesh/client'
import { type NetError, SeededRandom, type Shape } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { realTime } from '../../../../tickmesh/src/platform/real-time.ts'
import type { StarterGame } from '../../cores/starter-game.ts'

/** `by id` and `create` open a room. */
export type Entrance = 'by id' | 'create' | 'quick match'

const RETRY_MS = 20_000
/** This share of the visits loses its connection halfway. */
const CUT_SHARE = 0.25

export function countIn(counts: Record<string, number>, key: string): void {
  counts[key] = (counts[key] ?? 0) + 1
}

/** Leaves out what differs between two cases of the same reason. */
function reasonOf({ code, message }: Pick<NetError, 'code' | 'message'>): string {
  return `${code}: ${
    message
      .replace(`${code}: `, '')
      .replace(/"[^"]*"|\d+/g, '…')
      .split('. ')[0]
  }`
}

export class Visitors {
  readonly counts = { visits: 0, onWebRtc: 0, cuts: 0 }
  readonly refusals: Record<string, number> = {}
  /** Visits that the visitor has not ended, by reason. */
  readonly lost: Record<string, number> = {}
  readonly inside = new Set<Room<Shape>>()
  readonly #starter: StarterGame
  readonly #url: string
  readonly #random: SeededRandom
  readonly #module: ReturnType<StarterGame['newestBuild']>
  #attempts = 0

  constructor(starter: StarterGame, url: string, seed: number) {
    this.#starter = starter
    this.#url = url
    this.#random = new SeededRandom(seed)
    // As in a load test, clients do not predict, because they share the cores with the server.
    this.#module = starter.newestBuild().then((all) => ({ ...all, game: { ...all.game, predict: () => false } }))
  }

  /** One person visits again and again, each time for about `stayMs`. */
  async keepComing(entrance: Entrance, stayMs: number, signal: AbortSignal): Promise<void> {
    const pause = (ms: number) => wait(ms * (0.5 + this.#random.next()), undefined, { signal }).catch(() => {})
    while (!signal.aborted) {
      const isIn = await this.visit(entrance, async (cut) => {
        await pause(stayMs / 2)
        if (this.#random.next() < CUT_SHARE && !signal.aborted) cut()
        await pause(stayMs / 2)
      })
      if (!isIn) await pause(RETRY_MS)
    }
  }

  /** Returns whether the visitor got in. */
  async visit(entrance: Entrance, stay: (cut: () => void) => Promise<unknown>): Promise<boolean> {
    let newest: Link | undefined
    const wrapLink = (link: Link): Link => {
      newest = link
      return link
    }
    const room = await this.#enter(entrance, wrapLink).catch((error) => countIn(this.refusals, reasonOf(error)))
    if (room === undefined) return false
    this.counts.visits++
    this.inside.add(room)
    room.onClose((reason) => {
      if (this.inside.delete(room)) countIn(this.lost, reasonOf(reason))
    })
    await stay(() => {
      this.counts.cuts++
      newest?.close({ code: 'CONNECTION_LOST', message: 'the soak has cut the connection.' })
    })
    if (room.stats.link === 'webrtc') this.counts.onWebRtc++
    this.inside.delete(room)
    room.leave()
    return true
  }

  async #enter(entrance: Entrance, wrapLink: (link: Link) => Link): Promise<Room<Shape>> {
    const client = await this.#starter.import('client')
    const { benchPlayer } = await this.#starter.import('commands/bench/bench-player')
    const module = await this.#module
    const seed = ++this.#attempts
    const player = benchPlayer(module, this.#starter.choices, { index: seed % 8, seed, scheduler: realTime })
    const options = { ...player.joinOptions, wrapLink, preferWebRtc: true, development: false }
    const lobby = entrance === 'by id' ? undefined : await client.lobby(module.game, this.#url)
    try {
      const place = await (entrance === 'create' ? lobby?.create() : lobby?.quickMatch())
      const room = await (place === undefined
        ? client.join(module.game, this.#url, { ...options, room: `soak-${seed}` })
        : client.join(module.game, place, options))
      player.play(room)
      return room
    } finally {
      lobby?.close()
    }
  }
}
