/**
 * The players that the rules send to another room. Standbys learn of each in the tick in which it leaves. The rest of the
 * server, and so the destination, learns of it when that tick is final.
 */
import { is, isRecord, isTravel, type Travel } from '@tickmesh/shared/internal'
import type { Destination } from '../api/rules-api.ts'
import { RECONNECTABLE_CODES, travelReason } from '../connection/player-connection.ts'
import type { Commit } from '../match/commit.ts'
import type { RoomOptions } from '../match/room-options.ts'
import type { Transaction } from '../match/transaction.ts'
import type { RoomOutput } from '../output/room-output.ts'
import { dismissAtCommit } from '../players/dismiss-at-commit.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Newcomer, SecretHashes } from '../players/resume-token.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { isHash, isName, isTime, NAME } from '../state/state-change-validators.ts'

/** A player who went to another room. Its resume token gets the destination until `untilMs`, in cluster time. */
export interface Departure extends SecretHashes {
  readonly player: string
  readonly to: Travel
  readonly untilMs: number
}

/** A room and its standbys keep this many of the newest departures. */
const MAX_DEPARTURES = 1_000

export const DEPARTURES = table<{ readonly departure: Departure }>({
  kind: 'travel',
  lasts: 'session',
  fields: { departure: is(isDeparture) },
  keyOf: ({ departure }) => departure.player,
  max: MAX_DEPARTURES,
  forgetsOldest: true,
})

export const DUE_TRAVELS = table<{ readonly player: string; readonly to: Travel }>({
  kind: 'due-travel',
  lasts: 'session',
  fields: { player: NAME, to: is(isTravel) },
  max: 1_000,
})

export interface TravelService {
  /** Returns what the client needs; undefined for a bot, or while the database is away. Throws if there can be no such room. */
  book(who: Newcomer, from: Travel, to: Destination): Travel | undefined
  /** Asks the destination for a seat. This may create that room. */
  reserve(to: Travel): void
  /** `untilMs` is on the server's own clock. If the departure `isNew`, its seat may not be reserved yet. */
  remember(departure: Departure, untilMs: number, isNew: boolean): void
}

type Output = Pick<RoomOutput, 'dismissOnceLogged'>
type Options = RoomOptions & { readonly travels?: TravelService }

/** A client tries to resume for the grace time, and at most this much longer. */
const SLACK_MS = 30_000
/** An owner that ran this long after a departure has asked for the seat. To ask again could reserve a used one anew. */
const ASKED_MS = 1_000

export class OutgoingPlayerTransfers implements StateOwner {
  readonly state = DEPARTURES
  /** Players who leave as soon as their client has the room. Before that, `join` would only reject. */
  readonly due = new ReplicatedTable(DUE_TRAVELS)
  readonly #players: readonly ServerPlayer[]
  readonly #game: string
  readonly #output: Output
  readonly #commit: Commit
  readonly #options: Options
  /** Only in a room with standbys. The oldest comes first. */
  readonly #recent = new ReplicatedTable(DEPARTURES)
  /** These join the tables with the next record. A keyframe before it would have a travel without its toll. */
  readonly #newDepartures: Departure[] = []
  readonly #newlyDue = new Map<string, Travel>()

  constructor(game: string, players: readonly ServerPlayer[], output: Output, commit: Commit, options: Options) {
    this.#game = game
    this.#players = players
    this.#output = output
    this.#commit = commit
    this.#options = options
  }

  /** See `room.travel`. */
  begin(player: ServerPlayer, destination: Destination, transaction: Transaction): boolean {
    const { travels, id: room } = this.#options
    if (!isStaying(player) || this.due.get(player.id) !== undefined || this.#newlyDue.has(player.id)) return false
    const to = travels?.book(player.who, { game: this.#game, room }, destination)
    if (to === undefined) return false
    if (isArriving(player)) {
      this.#newlyDue.set(player.id, to)
      transaction.onUndo(() => this.#newlyDue.delete(player.id))
      transaction.onCommit(() => this.#afterLogged(() => travels?.reserve(to)))
    } else dismissAtCommit(transaction, player, travelReason(to), () => this.#depart(player, to))
    return true
  }

  /** Call this before the tick goes to the standbys. */
  endTick(): void {
    if (this.#newlyDue.size > 0) {
      for (const [player, to] of this.#newlyDue) this.due.set({ player, to })
      this.#newlyDue.clear()
    }
    if (this.due.size === 0) return
    for (const { player: id, to } of this.due.values()) {
      const player = this.#playerOf(id)
      if (player !== undefined && isArriving(player)) continue
      this.due.delete(id)
      if (player !== undefined && isStaying(player)) this.#depart(player, to)
    }
  }

  #playerOf(id: string): ServerPlayer | undefined {
    return this.#players.find((player) => player.id === id)
  }

  #depart(player: ServerPlayer, to: Travel): void {
    const { known = null, newest = null } = player.who.pass?.secrets() ?? {}
    const departure = { player: player.id, known, newest, to, untilMs: this.#expiryMs }
    if (this.#options.standby !== undefined) this.#newDepartures.push(departure)
    this.#afterLogged(() => this.#announce(departure, true))
    this.#output.dismissOnceLogged(player, travelReason(to))
  }

  #announce(departure: Departure, isNew: boolean): void {
    const { travels, clusterOffsetMs = 0 } = this.#options
    travels?.remember(departure, departure.untilMs - clusterOffsetMs, isNew)
  }

  #keep(departure: Departure): void {
    for (const { departure: earlier } of this.#recent.values()) {
      if (this.#recent.size < MAX_DEPARTURES && earlier.untilMs > this.#clusterMs) break
      this.#recent.delete(earlier.player)
    }
    this.#recent.set({ departure })
  }

  note(notes: StateNote[], which: 'changes' | 'all'): void {
    if (which === 'changes' && this.#newDepartures.length > 0)
      for (const departure of this.#newDepartures.splice(0)) this.#keep(departure)
    this.#recent.note(notes, which)
  }

  #afterLogged(run: () => void): void {
    this.#commit.afterLogged((isLogged) => isLogged && run())
  }

  /** Also removes the players who have left, but still have their seats in the copy. */
  adopt({ stateTables, match }: ResumeContext): void {
    const { standby, isRewound } = this.#options
    // After a throw, the journal and the standbys may still lack the last good tick.
    const isLogged = isRewound !== true || this.#commit.isLogged(match.tick)
    const lastTickMs = match.book.epochMs + (match.tick * 1000) / match.sim.game.tickRate
    for (const { departure } of stateTables.rowsOf(DEPARTURES)) {
      const leftMs = departure.untilMs - this.#options.graceMs - SLACK_MS
      const player = this.#playerOf(departure.player)
      // This player may not have heard of its destination. Like a seat, that must outlast the time without a server.
      const kept = player === undefined ? departure : { ...departure, untilMs: this.#expiryMs }
      const announce = () => this.#announce(kept, leftMs > lastTickMs - ASKED_MS)
      if (standby !== undefined) this.#keep(kept)
      player?.connection.end(travelReason(departure.to))
      if (player !== undefined && !isLogged) {
        this.#afterLogged(announce)
        this.#output.dismissOnceLogged(player, travelReason(departure.to))
      } else announce()
    }
  }

  get #expiryMs(): number {
    return this.#clusterMs + this.#options.graceMs + SLACK_MS
  }

  get #clusterMs(): number {
    return this.#options.clock.nowMs() + (this.#options.clusterOffsetMs ?? 0)
  }
}

function isDeparture(value: unknown): value is Departure {
  if (!isRecord(value)) return false
  const { player, known, newest, to, untilMs } = value
  return isName(player) && isHash(known) && isHash(newest) && isTravel(to) && isTime(untilMs)
}

function isStaying({ presence, connection: { endReason } }: ServerPlayer): boolean {
  return presence.state === 'here' && (endReason === undefined || RECONNECTABLE_CODES.has(endReason.code))
}

function isArriving({ connection, input, snapshots }: ServerPlayer): boolean {
  return connection.isOpen && !input.hasPlayed && snapshots.ackTick < 0
}
