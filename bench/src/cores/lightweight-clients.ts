/** The players of one server, in full rooms. With shards, each one gets the same number of rooms. */

import { setTimeout as wait } from 'node:timers/promises'
import type { CompiledGame } from '@tickmesh/shared/internal'
import { GameMessageEncoder } from '../../../client-sdk/src/session/game-message-encoder.ts'
import { sum } from '../figures.ts'
import { RtcSocket } from '../harness/rtc-socket.ts'
import { Swarm } from '../harness/swarm.ts'
import { type Wire, WirePlayer, wireOf } from '../players/wire-player.ts'
import { LossySocket } from './lossy-socket.ts'
import { randomHands } from './random-inputs.ts'

/** These players do not adapt their lead, so it is long enough for a busy server. */
const LEAD_SECONDS = 0.1
/** A server lets only a few WebRTC offers of one address wait. */
const JOINS_AT_ONCE = 3
const JOIN_TIMEOUT_MS = 30_000

/** How many players of each room use WebRTC, and whether the first of them loses datagrams. */
export interface Transports {
  readonly onWebRtc: number
  readonly hasLoss: boolean
}

export class LightweightClients extends Swarm<WirePlayer> {
  readonly #wire: Wire
  readonly #urls: readonly URL[]
  readonly #roomSize: number
  readonly #onWebRtc: number
  readonly #hasLoss: boolean
  #ids = 0

  /** `urls` has one address for each process that runs rooms. */
  constructor(game: CompiledGame, urls: readonly string[], roomSize: number, { onWebRtc, hasLoss }: Transports) {
    super(game.tickRate)
    this.#onWebRtc = onWebRtc
    this.#hasLoss = onWebRtc > 0 && hasLoss
    this.#wire = {
      ...wireOf(game),
      hello: { create: true, guest: '' },
      leadTicks: Math.ceil(LEAD_SECONDS * game.tickRate),
      // `randomHands` writes them.
      hasViewStamps: false,
    }
    this.#urls = urls.map((url) => new URL(url))
    this.#roomSize = roomSize
  }

  /** New rooms are spread over `joinMs`. */
  async resize(rooms: number, joinMs: number): Promise<void> {
    const size = this.#roomSize
    for (const player of this.players.splice(rooms * size)) player.leave()
    const [fromMs, before] = [performance.now(), this.players.length]
    while (this.players.length < rooms * size) {
      const dueMs = fromMs + (joinMs * (this.players.length - before)) / (rooms * size - before)
      await wait(Math.max(0, dueMs - performance.now()))
      const url = this.#urls[(this.players.length / size) % this.#urls.length]
      if (url !== undefined) await this.#tryRoom(url, `match-${this.#ids++}`)
    }
    // A match of `party` begins only when all its players are ready.
    const { game } = this.#wire
    if (!game.toServer.some(({ name }) => name === 'ready')) return
    const ready = new GameMessageEncoder(game, 0).pack('ready', { on: true })
    for (const player of this.players) player.send(ready)
  }

  /** The id of a room decides where it runs. If that is not at `url`, the room stays empty, and ends. */
  async #tryRoom(url: URL, room: string): Promise<void> {
    const count = this.players.length + this.#roomSize
    const place = { port: Number(url.port), path: url.pathname + url.search, room }
    const make = (seed: number) => {
      const wire = { ...this.#wire, steer: randomHands(this.#wire.game, seed) }
      const seat = seed % this.#roomSize
      if (seat < this.#onWebRtc) wire.datagramSocket = this.#hasLoss && seat === 0 ? LossySocket : RtcSocket
      return new WirePlayer(wire, { ...place, seed, options: { name: `Player ${seed}` } })
    }
    const first = make(this.players.length)
    const untilMs = performance.now() + JOIN_TIMEOUT_MS
    while (!first.playing && first.failure === undefined && performance.now() < untilMs) await wait(2)
    if (first.isRedirected) return
    this.players.push(first)
    await this.fill(count, JOINS_AT_ONCE, make)
  }

  override get counts() {
    const total = (name: 'lateStates' | 'inputs') => sum(this.players.map((player) => player[name]))
    const lossy = this.players.filter((_player, n) => this.#hasLoss && n % this.#roomSize === 0)
    const statesPerLossyPlayer = sum(lossy.map(({ states }) => states / lossy.length))
    return { ...super.counts, statesPerLossyPlayer, lateStates: total('lateStates'), inputs: total('inputs') }
  }
}
