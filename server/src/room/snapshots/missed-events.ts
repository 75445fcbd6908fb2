/**
 * A full snapshot has no events, so a client cannot tell from it which of its predicted events have happened. The server
 * lists them in a `missed` message before it. The event log reaches back only 128 ticks, so older events that a player
 * has not acknowledged are kept here. They resume with the match, because a player may be away during a migration.
 * The message also has the events of the last moments that the client has not predicted, so that it can still play them.
 */
import {
  EVENT_FIELDS,
  EVENT_INDEX,
  EVENT_KEY,
  EventLog,
  is,
  isEventList,
  MAX_MISSED_EVENTS,
  type MissedEventsMessage,
  seatOfKey,
} from '@tickmesh/shared/internal'
import type { Interest } from '../../interest/interest.ts'
import { packToClient } from '../connection/player-connection.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import { ReplicatedTable, table } from '../state/replicated-table.ts'
import { COUNT, isSeat } from '../state/state-change-validators.ts'

export interface MissedRow {
  readonly seat: number
  /** The log has been read up to this tick. */
  tick: number
  readonly events: MissedEventsMessage['events']
  /** `events` is complete before these ticks: for the player's own events, and for all others. */
  readonly ownEnd: number
  readonly othersEnd: number
}

export const MISSED_EVENTS = table<MissedRow>({
  kind: 'missed',
  lasts: 'session',
  mayWait: true,
  fields: { seat: is(isSeat), tick: COUNT, events: is(isEventList), ownEnd: COUNT, othersEnd: COUNT },
  max: 1_000,
})

/** Events are kept for a player whose acknowledgement is this many ticks old. With `CHECK_TICKS`, the log still has them. */
const LAGGING_TICKS = 64
const CHECK_TICKS = 32
/** The events of others may fill only this part of a list, so that space is left for the player's own. */
const MAX_OTHERS = MAX_MISSED_EVENTS / 2
/** An event may be logged `maxInputWaitMs` after the tick for which the client has predicted it, and this much later still. */
const LATE_MS = 1_000
/** A client plays no event that is over a second behind its screen, which is itself behind the server. */
const PLAYABLE_MS = 1_250
/** Later than any tick. */
const NEVER = 0x7fff_ffff

export class MissedEvents extends ReplicatedTable<MissedRow> {
  /** The tick of the next check. Undefined while all events are acknowledged or kept. */
  dueTick: number | undefined
  readonly #match: Match
  readonly #players: readonly ServerPlayer[]
  readonly #interest: Interest | undefined
  /** With interest management: the result of `#eventsFor`. */
  readonly #heard: EventLog | undefined
  readonly #hasEvents: boolean
  readonly #lateTicks: number
  readonly #listsOthers: boolean
  #newestEventTick = -1

  /** With interest management, only the player's own events are listed in full, because others may be hidden from it. */
  constructor(match: Match, players: readonly ServerPlayer[], interest: Interest | undefined, maxInputWaitMs: number) {
    super(MISSED_EVENTS)
    this.#lateTicks = Math.ceil(((maxInputWaitMs + LATE_MS) * match.game.tickRate) / 1000)
    const { events, predict } = match.game
    this.#match = match
    this.#players = players
    this.#hasEvents = events.length > 0
    this.#listsOthers = predict !== 'own' && interest === undefined
    this.#interest = interest
    this.#heard = interest && new EventLog(match.game, 1)
  }

  endTick(tick: number): void {
    if (!this.#hasEvents) return
    // A room that has just resumed has events in its log, and knows of no acknowledgement.
    const isFirst = this.#newestEventTick < 0
    if (isFirst || this.#match.sim.events.count(tick) > 0) {
      this.#newestEventTick = tick
      this.dueTick ??= isFirst ? tick : tick + CHECK_TICKS
    }
    if (this.dueTick === undefined || tick < this.dueTick) return
    this.dueTick = undefined
    for (let i = 0; i < this.#players.length; i++) this.#check(this.#players[i] as ServerPlayer, tick)
    if (this.size > 0) this.#forgetEmptySeats()
  }

  #check(player: ServerPlayer, tick: number): void {
    if (!player.seated || player.input.direct !== undefined) return
    const { seat } = player
    const ackTick = ackTickOf(player)
    const kept = this.get(seat)
    if (kept !== undefined && kept.tick <= ackTick) this.delete(seat)
    if (ackTick >= this.#newestEventTick) return
    if (tick - ackTick <= LAGGING_TICKS) this.dueTick = tick + CHECK_TICKS
    else this.#keep(this.#collect(player, tick))
  }

  /** Standbys get a row only if it has a new event. The ends of a list change only with one. */
  #keep(row: MissedRow): void {
    const kept = this.get(row.seat)
    if ((row.events.at(-1)?.[0] ?? -1) > (kept?.tick ?? -1)) this.set(row)
    else if (kept !== undefined) kept.tick = row.tick
  }

  #forgetEmptySeats(): void {
    for (const { seat } of this.values()) if (!this.#players.some((player) => player.seat === seat)) this.delete(seat)
  }

  /** Call this before a full snapshot of `tick` is sent. */
  send(player: ServerPlayer, tick: number): void {
    if (!this.#hasEvents) return
    const { events, ownEnd, othersEnd } = this.#collect(player, tick)
    const listed = events.filter(([at = 0]) => at <= tick)
    const all = [...listed, ...this.#playable(player, tick, listed)].sort(([a = 0], [b = 0]) => a - b)
    player.connection.sendNow(packToClient({ t: 'missed', tick, events: all, ownEnd, othersEnd }))
  }

  /** Returns the recent events that the player hears and `listed` lacks. If not all fit, it returns the newest. */
  #playable(player: ServerPlayer, tick: number, listed: MissedRow['events']): number[][] {
    const { game, sim } = this.#match
    const known = new Set(listed.map((event) => event.join()))
    const ticks = Math.min(sim.events.historyTicks, Math.ceil((PLAYABLE_MS * game.tickRate) / 1000))
    const events: number[][] = []
    for (let at = Math.max(ackTickOf(player), tick - ticks) + 1; at <= tick; at++) {
      const log = this.#eventsFor(player, at)
      for (let n = 0; n < log.count(at); n++) {
        const start = log.at(at, n)
        const type = game.events[log.ints[start + EVENT_INDEX] ?? 0]
        if (type === undefined) continue
        const event = [at, ...log.ints.subarray(start, start + EVENT_FIELDS + type.fields.length)]
        if (!known.has(event.join())) events.push(event)
      }
    }
    return events.slice(Math.max(0, listed.length + events.length - MAX_MISSED_EVENTS))
  }

  /** Returns the events up to `tick` that the player has not acknowledged. A list that is full keeps its oldest events. */
  #collect(player: ServerPlayer, tick: number): MissedRow {
    const { game, sim } = this.#match
    const lateTicks = this.#lateTicks
    const { seat } = player
    const ackTick = ackTickOf(player)
    const found = this.get(seat)
    const kept = found !== undefined && found.tick > ackTick ? found : undefined
    const events = kept?.events.filter(([at = 0]) => at > ackTick) ?? []
    let ownEnd = kept?.ownEnd ?? NEVER
    let othersEnd = this.#listsOthers ? (kept?.othersEnd ?? NEVER) : 0
    for (let at = Math.max(kept?.tick ?? ackTick, tick - sim.events.historyTicks) + 1; at <= tick; at++) {
      const log = this.#eventsFor(player, at)
      for (let n = 0; n < log.count(at) && ownEnd === NEVER; n++) {
        const start = log.at(at, n)
        const key = log.ints[start + EVENT_KEY] ?? 0
        const isOwn = seatOfKey(key) === seat
        // No client predicts an event without a key.
        if (key === 0 || (!isOwn && othersEnd !== NEVER)) continue
        const fields = game.events[log.ints[start + EVENT_INDEX] ?? 0]?.fields.length ?? 0
        events.push([at, ...log.ints.subarray(start, start + EVENT_FIELDS + fields)])
        if (events.length >= MAX_OTHERS) othersEnd = Math.min(othersEnd, at)
        if (events.length >= MAX_MISSED_EVENTS) ownEnd = Math.max(0, at - lateTicks)
      }
    }
    return { seat, tick, events, ownEnd, othersEnd }
  }

  /** Returns a log whose `tick` has the events that the player gets. The next call may overwrite it. */
  #eventsFor({ seat, snapshots }: ServerPlayer, tick: number): EventLog {
    const { events } = this.#match.sim
    const heard = this.#heard
    if (heard === undefined) return events
    heard.begin(tick)
    // In the tick of the join, the seat may have been another player's.
    if (tick > snapshots.firstTick)
      this.#interest?.audiences.copyHeard(seat, events, tick, 0, events.count(tick), heard)
    return heard
  }
}

/** The client has the events up to this tick. What it has acknowledged on an earlier connection may have been rolled back. */
function ackTickOf({ snapshots: { ackTick, idle, firstTick } }: ServerPlayer): number {
  return ackTick > idle.linkTick ? ackTick : firstTick - 1
}
