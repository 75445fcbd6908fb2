/** The players that the rules send to another room. Standbys learn of each in the tick in which it leaves. */
import type { Travel } from '@tickmesh/shared/internal'
import { type Departure, MAX_DEPARTURES, type SessionNote } from '../backup/session-notes.ts'
import type { RoomOutput } from '../output/room-output.ts'
import type { RoomOptions } from '../room-options.ts'
import type { Destination } from '../rules/rules-api.ts'
import type { ServerPlayer } from './player.ts'
import { MAY_COME_BACK, travelReason } from './player-connection.ts'
import type { Newcomer } from './resume-token.ts'

export interface TravelDesk {
  /** Returns what the page needs, or undefined while the database is away. Throws if there can be no such room. */
  book(who: Newcomer, from: Travel, to: Destination): Travel | undefined
  /** `untilMs` is on the server's own clock. */
  remember(departure: Departure, untilMs: number): void
}

type Options = RoomOptions & { readonly travels?: TravelDesk }

/** A page tries to resume for the grace time, and at most this much longer. */
const SLACK_MS = 30_000

export class Departures {
  readonly #game: string
  readonly #output: Pick<RoomOutput, 'dismiss'>
  readonly #options: Options
  /** Players who leave as soon as their page has the room. Before that, `join` would only reject. */
  readonly #waiting = new Map<ServerPlayer, Travel>()
  /** Only in a room with standbys. They lack the last `#unnoted` ones. */
  #recent: Departure[] = []
  #unnoted = 0

  constructor(game: string, output: Pick<RoomOutput, 'dismiss'>, options: Options) {
    this.#game = game
    this.#output = output
    this.#options = options
  }

  /** See `room.travel`. */
  begin(player: ServerPlayer, destination: Destination): boolean {
    if (!isStaying(player) || this.#waiting.has(player)) return false
    const to = this.#options.travels?.book(player.who, { game: this.#game, room: this.#options.id }, destination)
    if (to === undefined || player.who.isBot === true) return false
    if (isArriving(player)) this.#waiting.set(player, to)
    else this.#depart(player, to)
    return true
  }

  /** Call this before the tick goes to the standbys. */
  endTick(): void {
    if (this.#waiting.size === 0) return
    for (const [player, to] of this.#waiting) {
      if (isArriving(player)) continue
      this.#waiting.delete(player)
      if (isStaying(player)) this.#depart(player, to)
    }
  }

  #depart(player: ServerPlayer, to: Travel): void {
    const { known = null, newest = null } = player.who.pass?.secrets() ?? {}
    this.#keep({ player: player.id, known, newest, to, untilMs: this.#clusterMs + this.#options.graceMs + SLACK_MS })
    this.#output.dismiss(player, travelReason(to))
  }

  #keep(departure: Departure): void {
    const { travels, standby, clusterOffsetMs = 0 } = this.#options
    travels?.remember(departure, departure.untilMs - clusterOffsetMs)
    if (standby === undefined) return
    this.#recent = [...this.#valid(), departure].slice(-MAX_DEPARTURES)
    this.#unnoted++
  }

  note(notes: SessionNote[], which: 'changes' | 'all'): void {
    if (which === 'changes' && this.#unnoted === 0) return
    for (const one of which === 'all' ? this.#valid() : this.#recent.slice(-this.#unnoted)) notes.push(['travel', one])
    if (which === 'changes') this.#unnoted = 0
  }

  /** Takes over the departures of another shard, and removes the players who still have their seats. */
  restore(departures: Iterable<Departure>, players: readonly ServerPlayer[]): void {
    for (const departure of departures) {
      this.#keep(departure)
      players.find(({ id }) => id === departure.player)?.connection.end(travelReason(departure.to))
    }
  }

  #valid(): Departure[] {
    const nowMs = this.#clusterMs
    return this.#recent.filter(({ untilMs }) => untilMs > nowMs)
  }

  get #clusterMs(): number {
    return this.#options.clock.nowMs() + (this.#options.clusterOffsetMs ?? 0)
  }
}

function isStaying({ stay, connection: { endReason } }: ServerPlayer): boolean {
  return stay.state === 'here' && (endReason === undefined || MAY_COME_BACK.has(endReason.code))
}

function isArriving({ connection, input, snapshots }: ServerPlayer): boolean {
  return connection.isOpen && !input.hasPlayed && snapshots.ackTick < 0
}
