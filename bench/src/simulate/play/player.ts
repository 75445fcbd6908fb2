/**
 * A simulated player: the real client SDK on simulated connections. It joins through a random shard, presses a button,
 * sends messages and reconnects, and counts all of this. It also checks that time on its screen never runs backwards,
 * and that final events stay on the screen.
 */

import { type ClientHost, joinThrough, type Room } from '@tickmesh/client'
import { type CloseReason, type Game, NetError, SeededRandom } from '@tickmesh/shared'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { Invariants } from '../invariants.ts'
import { markOf } from './builds.ts'
import type { ClientConnections } from './client-connections.ts'
import { clientHost } from './client-host.ts'
import type { Match } from './match.ts'
import { SeatCounts } from './seat-counts.ts'
import { openTab } from './tab.ts'
import { miscounted, type Tally } from './tally-game.ts'

export interface PlayerGround {
  readonly time: VirtualScheduler
  readonly lines: ClientConnections
  readonly invariants: Invariants
  /** The game of the page that a shard serves. */
  pageOf(shard: number): Game<Tally>
  matchOf(room: string): Match | undefined
  /** False in a run without faults. A reload for an upgrade must then lose no press. */
  readonly hasFaults: boolean
  /** True if players mostly wait, so that their room rests. */
  readonly isCalm: boolean
  /** Adds a line to the run's trace. */
  note(event: string, what: string): void
  urlOf(shard: number): string
  readonly shards: number
  /** Called when the player has lost its seat in the room. */
  placeLost(player: SimPlayer, reason: CloseReason): void
}

const FRAME_MS = 50
/** A player checks the lists and the grid only once in this many frames, because a wrong item stays for seconds. */
const FRAMES_PER_COUNT = 8
const TALK_MS = 700
/** In a calm match, a player acts for a moment, and then waits for up to this long. */
const CALM = { actsMs: 500, waitsMs: 18_000, talkMs: 8_000 }
const AGAIN_MS = 400
const JOIN_MS = 8_000
const SILENCE_MS = 2_000
const MAX_WAITING = 10
const STAYING_SHARE = 0.3
const RELOAD_MS = 2_000
/** This share of the pages takes so long to load that an upgraded room stops waiting for it. */
const SLOW_PAGE = { share: 0.15, ms: 4_500 }

export class SimPlayer {
  readonly name: string
  readonly roomId: string
  room: Room<Tally> | undefined
  /** What the player has done since it got its seat. */
  counts = new SeatCounts()
  wasSetBack = false
  joins = 0
  reconnects = 0
  /** How often the page was loaded again, because there was a new version. */
  reloads = 0
  /** How often a reloaded page got the seat of the page before it. */
  resumes = 0
  joinError = ''
  /** The player ids that it got in all joins that finished. */
  readonly ids = new Set<string>()
  readonly #ground: PlayerGround
  readonly #random: SeededRandom
  readonly #host: ClientHost
  readonly place: number
  readonly #shown = new Map<string, number>()
  /** How often the client has predicted each event. */
  readonly #predicted = new Map<string, number>()
  /** Events of other players that were shown. The client does not predict these, so it must never withdraw them. */
  readonly #final = new Set<string>()
  #game: Game<Tally>
  /** The seat of a page that was refused for its version. The next page must get it back while `match` lives. */
  #kept: { readonly id: string | undefined; readonly match: Match | undefined } | undefined
  #isPaused = false
  #resting = false
  /** In a calm match: when the player acts next. */
  #actsMs = 0
  #steps = 0
  #frames = 0
  #move = { x: 0, y: 0 }
  #tick = Number.NEGATIVE_INFINITY
  #viewTick = Number.NEGATIVE_INFINITY

  constructor(name: string, roomId: string, seed: number, ground: PlayerGround) {
    this.name = name
    this.roomId = roomId
    this.#ground = ground
    this.#game = ground.pageOf(0)
    this.#random = new SeededRandom(seed)
    this.place = ground.lines.attach()
    const { time } = ground
    this.#host = {
      ...clientHost(time, this.#random, FRAME_MS),
      page: this.#game.build === undefined ? undefined : openTab(() => time.now()),
    }
  }

  start(afterMs: number): void {
    const { time } = this.#ground
    time.at(time.now() + afterMs, () => this.#join())
    time.at(time.now() + afterMs + TALK_MS, () => this.#talk())
  }

  setBack(): void {
    this.wasSetBack = true
    this.#final.clear()
  }

  rest(): void {
    this.#resting = true
  }

  #join(): void {
    const { lines, shards, urlOf } = this.#ground
    const url = urlOf(this.#random.int(0, shards - 1))
    const open = (to: string, options: Parameters<ClientConnections['dial']>[2]) => lines.dial(this.place, to, options)
    const options = {
      room: this.roomId,
      timeoutMs: JOIN_MS,
      silenceMs: SILENCE_MS,
      sample: () => this.#sample(),
    }
    this.#startAnew()
    joinThrough(this.#game, url, this.#host, open, options).then(
      (room) => this.#joined(room),
      (error: unknown) => this.#notJoined(error),
    )
  }

  #startAnew(): void {
    this.#isPaused = false
    if (this.#kept === undefined) this.#forgetSeat()
    this.#tick = Number.NEGATIVE_INFINITY
    this.#viewTick = Number.NEGATIVE_INFINITY
    this.#shown.clear()
    this.#predicted.clear()
    this.#final.clear()
  }

  #forgetSeat(): void {
    this.wasSetBack = false
    this.counts = new SeatCounts()
  }

  #notJoined(error: unknown): void {
    if (!(error instanceof NetError)) throw error
    this.joinError = `${error.code}: ${error.message}`
    this.#note(`is refused: ${error.code}`)
    if (error.code === 'SCHEMA_MISMATCH') this.#reload()
    this.#again()
  }

  /** During a release, the page may come from a shard of either version. */
  #reload(): void {
    this.reloads++
    this.#game = this.#ground.pageOf(this.#random.int(0, this.#ground.shards - 1))
  }

  /** Some players reload soon after they hear of a new version. The others play on until their room ends. */
  #reloadSoon(room: Room<Tally>): void {
    if (this.#random.next() < STAYING_SHARE) return
    const { time } = this.#ground
    time.at(time.now() + RELOAD_MS * this.#random.next(), () => {
      if (this.room !== room) return
      this.room = undefined
      // If the room does not hear that the player has left, it keeps this seat like that of an unfinished join.
      this.ids.clear()
      this.#reload()
      room.leave()
    })
  }

  #again(loadMs = 0): void {
    const { time } = this.#ground
    time.at(time.now() + loadMs + AGAIN_MS * (1 + this.#random.next()), () => this.#join())
  }

  #joined(room: Room<Tally>): void {
    this.room = room
    this.joins++
    this.joinError = ''
    const own = room.players.get(room.seat)
    if (own !== undefined) this.ids.add(own.id)
    const seat = { id: own?.id, match: this.#ground.matchOf(this.roomId) }
    this.#note(`joins with ${this.#game.build} as ${seat.id}`)
    this.#returnTo(seat.id)
    room.onNotice(({ kind }) => {
      if (kind === 'stopping') this.#reloadSoon(room)
      if (kind === 'paused' || kind === 'resumed') this.#isPaused = kind === 'paused'
    })
    room.onFrame((_view, { tick, viewTick }) => {
      // The client may correct its time by a fraction of a tick, so only whole ticks are compared.
      this.#mustGrow('tick', Math.floor(this.#tick), Math.floor(tick))
      this.#mustGrow('view', this.#viewTick, viewTick)
      this.#mustFit(room)
      this.#mustCountRight(room)
      this.#tick = tick
      this.#viewTick = viewTick
    })
    for (const name of ['fired', 'faded'] as const) {
      room.onEvent(name, ({ seat, joined, number }, { own, predicted }) =>
        this.#plays(`${name} ${seat} ${joined} ${number}`, predicted ? 'predicted' : own ? 'own' : 'final'),
      )
      room.onEventWithdrawn(name, ({ seat, joined, number }) => this.#withdraws(`${name} ${seat} ${joined} ${number}`))
    }
    room.onMessage('told', ({ number, said }) => {
      const { counts } = this
      if (number !== counts.told + 1) this.#accuse('message out of order', `${number} after ${counts.told}`)
      counts.told = number
      counts.toldSaid = said
    })
    room.onConnection(({ state }) => {
      if (state === 'connected') this.reconnects++
    })
    room.onClose((reason) => {
      const hasLeft = this.room !== room
      this.room = undefined
      this.#note(`${hasLeft ? 'has left' : 'is closed'}: ${reason.code}`)
      if (reason.code !== 'SCHEMA_MISMATCH') {
        if (!hasLeft) this.#ground.placeLost(this, reason)
        return this.#again()
      }
      // A player who was leaving gets its seat back if the room had stopped before it heard of that.
      this.#kept = hasLeft ? { ...seat, match: undefined } : seat
      this.counts.pageEnded(room.stats, hasLeft || this.#ground.hasFaults)
      this.#reload()
      this.#again(this.#random.next() < SLOW_PAGE.share ? SLOW_PAGE.ms : 0)
    })
    if (!room.open) this.#again()
  }

  /** A page that was refused for its version must get its seat back, unless the match is over. */
  #returnTo(id: string | undefined): void {
    const kept = this.#kept
    this.#kept = undefined
    if (kept === undefined) return
    if (id === kept.id) return void this.resumes++
    if (kept.match !== undefined && kept.match.over === undefined && !this.wasSetBack)
      this.#accuse('reloaded page lost its seat', `it was ${kept.id}, and has joined as ${id}`)
    this.#forgetSeat()
  }

  #mustFit(room: Room<Tally>): void {
    const { build } = this.#game
    for (const { mark } of room.debug.server.table)
      if (mark !== markOf(build)) this.#accuse('page plays in a room of another version', `${build} in build ${mark}`)
  }

  #mustCountRight(room: Room<Tally>): void {
    if (this.#frames++ % FRAMES_PER_COUNT !== 0) return
    for (const problem of miscounted(room.debug.server)) this.#accuse('list or grid miscounts', problem)
  }

  #mustGrow(what: string, before: number, now: number): void {
    if (now < before - 1e-6) this.#accuse(`client's ${what} runs backwards`, `from ${before} to ${now}`)
  }

  #plays(event: string, as: 'predicted' | 'own' | 'final'): void {
    this.#shown.set(event, this.timesShown(event) + 1)
    if (as === 'predicted') this.#predicted.set(event, (this.#predicted.get(event) ?? 0) + 1)
    if (as !== 'final') return
    if (this.#final.has(event)) this.#accuse('final event played twice', event)
    this.#final.add(event)
  }

  #withdraws(event: string): void {
    this.#shown.set(event, this.timesShown(event) - 1)
    // The client reuses the number of a refused press. So a predicted event can have the same name as a final one. Only
    // the predicted one may be withdrawn.
    const predicted = this.#predicted.get(event) ?? 0
    if (predicted > 0) this.#predicted.set(event, predicted - 1)
    else if (this.#final.has(event)) this.#accuse('final event withdrawn', event)
  }

  /** Returns how often the screen shows the event. Should be 0 or 1. */
  timesShown(event: string): number {
    return this.#shown.get(event) ?? 0
  }

  #note(what: string): void {
    if (this.#game.build !== undefined) this.#ground.note('page', `${this.roomId} ${this.name} ${what}`)
  }

  #accuse(rule: string, what: string): void {
    this.#ground.invariants.accuse(rule, `${this.roomId} ${this.name}: ${what}`)
  }

  #sample(): { move: { x: number; y: number }; fire: number } {
    // The room does not count presses from before the join has finished, so the player makes none.
    if (this.#resting || this.room === undefined || this.#waits()) return { move: { x: 0, y: 0 }, fire: 0 }
    if (this.#steps-- <= 0) {
      this.#steps = this.#random.int(4, 30)
      this.#move = { x: this.#random.int(-1, 1), y: this.#random.int(-1, 1) }
    }
    // A paused page takes no inputs. Without faults, the player waits meanwhile, so that every press must count.
    const waits = this.#isPaused && !this.#ground.hasFaults
    const fire = this.#random.next() < (this.#ground.isCalm ? 0.2 : 0.07) && !waits ? 1 : 0
    this.counts.presses += fire
    return { move: this.#move, fire }
  }

  #waits(): boolean {
    if (!this.#ground.isCalm) return false
    const nowMs = this.#ground.time.now()
    if (nowMs > this.#actsMs + CALM.actsMs) this.#actsMs = nowMs + CALM.waitsMs * (0.3 + 0.7 * this.#random.next())
    return nowMs < this.#actsMs
  }

  #talk(): void {
    const { time, isCalm } = this.#ground
    time.at(time.now() + (isCalm ? CALM.talkMs : TALK_MS) * (0.5 + this.#random.next()), () => this.#talk())
    const { room } = this
    if (this.#resting || room === undefined || !room.open) return
    this.#waiting = room.connection.state === 'connected' ? 0 : this.#waiting + 1
    if (this.#waiting > MAX_WAITING) return
    if (!isCalm || this.#random.next() < 0.3) return room.send('say', this.counts.say())
    this.counts.waves++
    room.send('wave', {})
  }

  /** How often the player has tried to send a message since it lost its connection. */
  #waiting = 0
}
