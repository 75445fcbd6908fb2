/** A player in a browser tab, steered by the starter's bot. It taps, counts, and reloads when its match moves on. */
import { setTimeout as wait } from 'node:timers/promises'
import type { Room } from '@tickmesh/client'
import type { Shape } from '@tickmesh/shared'
import { PROVISIONAL_SNAPSHOT, TAGGED_SNAPSHOT } from '@tickmesh/shared/internal'
import { TapLink } from '../../../tickmesh/src/bench/tap-link.ts'
import { sum } from '../figures.ts'
import { pageHost } from '../release/page-host.ts'
import { LOAD_MS } from '../release/tab.ts'
import { STARTERS, type StarterGame } from './starter-game.ts'

const TAP_EVERY_MS = 200

interface Counters {
  ownedBy(seat: number): { readonly taps: number } | undefined
}

export class TabPlayer {
  isTapping = false
  failure: { readonly lost: 'match' | 'seat'; readonly room: string; readonly why: string } | undefined
  readonly #game: StarterGame
  readonly #place: { readonly url: string; readonly room: string; readonly index: number; readonly seed: number }
  readonly #storage = new Map<string, string>()
  /** One for each load of the page. */
  readonly #rooms: Room<Shape>[] = []
  #identity: string | undefined
  #taps = 0
  #tapMs = 0
  #snapshotMs = 0
  #silenceMs = 0
  #wasCutOff = false

  constructor(game: StarterGame, url: string, room: string, index: number, seed: number) {
    this.#game = game
    this.#place = { url, room, index, seed }
  }

  get reloads(): number {
    return this.#rooms.length - 1
  }

  /** Must be 0: the bench ends a pause when a snapshot arrives, even if the client cannot read it. */
  get unreadableSnapshots(): number {
    return sum(this.#rooms.map(({ stats }) => stats.checkFailures))
  }

  get isConnected(): boolean {
    return this.#rooms.at(-1)?.connection.state === 'connected'
  }

  get taps() {
    const room = this.#rooms.at(-1)
    const world: Readonly<Record<string, unknown>> = room?.debug.server ?? {}
    const counters = world[STARTERS[this.#game.name].entity] as Counters | undefined
    const applied = counters?.ownedBy(room?.seat ?? 0)?.taps ?? 0
    const dropped = sum(this.#rooms.map(({ stats }) => stats.droppedPresses))
    const refused = sum(this.#rooms.map(({ stats }) => stats.refusedPresses))
    const missing = this.#taps - dropped - refused - applied
    return { made: this.#taps, dropped, refused, lost: Math.max(0, missing), twice: Math.max(0, -missing) }
  }

  /** The longest time without a snapshot since the last call, and whether the connection broke in that time. */
  takePause() {
    const pause = { ms: Math.max(this.#silenceMs, performance.now() - this.#snapshotMs), wasCutOff: this.#wasCutOff }
    this.#silenceMs = 0
    this.#wasCutOff = false
    return pause
  }

  /** Loads the page with the newest build, and joins. */
  async load(): Promise<void> {
    const { joinThrough, connectWebSocket } = await this.#game.import('client')
    const { benchPlayer } = await this.#game.import('bench/bench-player')
    const module = await this.#game.newestBuild()
    // As in a load test, clients do not predict, because they share the cores with the server.
    const game = { ...module.game, predict: () => false }
    const onHide = new Set<() => void>()
    let state: 'playing' | 'paused' | 'gone' = 'playing'
    const host = pageHost(this.#storage, { isGone: () => state === 'gone', onHide })
    const bot = benchPlayer({ ...module, game }, this.#game.choices, { ...this.#place, scheduler: host })
    const room = await joinThrough(game, this.#place.url, host, connectWebSocket, {
      ...bot.joinOptions,
      room: this.#place.room,
      resumeAfterReload: true,
      // A page takes no press while the server says that the match is paused.
      sample: (...args) => ({ ...bot.joinOptions.sample?.(...args), ...(state === 'playing' && this.#tap()) }),
      wrapLink: (link) => new TapLink(link, { onArrive: ([kind]) => this.#arrived(kind) }),
    })
    this.#rooms.push(room)
    const identity = `${room.id} ${room.seat} ${room.players.get(room.seat)?.id}`
    this.#identity ??= identity
    if (identity !== this.#identity || room.resumed !== this.reloads > 0)
      this.#lose('seat', 'came back as a new player')
    bot.play(room)
    room.onNotice(({ kind }) => {
      if (kind === 'paused' || kind === 'resumed') state = kind === 'paused' ? kind : 'playing'
    })
    room.onConnection((connection) => {
      if (connection.state === 'reconnecting') this.#wasCutOff = true
      else if (connection.state === 'connected') state = 'playing'
    })
    room.onClose(async ({ code, message }) => {
      if (code !== 'SCHEMA_MISMATCH') return this.#lose('match', `${code}: ${message}`)
      for (const hide of [...onHide]) hide()
      state = 'gone'
      await wait(LOAD_MS)
      await this.load().catch((error: unknown) => this.#lose('seat', String(error)))
    })
  }

  async leave(): Promise<void> {
    await this.#rooms.at(-1)?.leave()
  }

  #tap(): object {
    if (!this.isTapping || performance.now() < this.#tapMs) return {}
    this.#tapMs = performance.now() + 2 * TAP_EVERY_MS * Math.random()
    this.#taps++
    return { tap: 1 }
  }

  #arrived(kind: number | undefined): void {
    if (kind !== TAGGED_SNAPSHOT && kind !== PROVISIONAL_SNAPSHOT) return
    this.#silenceMs = Math.max(this.#silenceMs, performance.now() - this.#snapshotMs)
    this.#snapshotMs = performance.now()
  }

  #lose(lost: 'match' | 'seat', why: string): void {
    this.failure ??= { lost, room: this.#place.room, why }
  }
}
