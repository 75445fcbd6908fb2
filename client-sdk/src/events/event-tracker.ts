/**
 * Plays events on a client, each of them once. An event waits until the screen draws its emitter at the event's tick.
 * So those of predicted entities play at once, and the server's snapshots confirm or withdraw them. An event with another
 * outcome, such as "blocked" for "hit", is withdrawn and played again.
 *
 * If the server dies, a standby server continues the match from the last tick that it has received. So an event is
 * final only when all standby servers have its tick.
 */
import {
  type CompiledGame,
  type EventLog,
  type EventSource,
  isAfterPress,
  type MissedEventsMessage,
  pressOffset,
  seatOfKey,
} from '@tickmesh/shared/internal'
import type { EmitterClock } from './emitter-clock.ts'
import { EventDeduplicator, type KnownEvent, keyOf } from './event-deduplicator.ts'
import { missedEventSource } from './missed-event-source.ts'

type Values = Readonly<Record<string, unknown>>

export interface EventInfo {
  /** True if the event plays before the server has confirmed it. */
  readonly predicted: boolean
  /** True if an entity or input of this player caused it. */
  readonly own: boolean
  /** The tick in which the event happened. */
  readonly tick: number
  /** True if the event comes from a watched player's screen. `own` then refers to the watched player. */
  readonly watched?: true
}

export interface EventListener {
  onEvent(name: string, values: Values, info: EventInfo): void
  /** Called when the server did not confirm a predicted event. The page should undo what it showed. */
  onWithdrawn(name: string, values: Values): void
}

interface Waiting {
  readonly event: KnownEvent
  readonly tick: number
  /** True for this player's own events. */
  readonly own: boolean
}

/** While more events than this wait to be played, as on a hidden page, those older than `MAX_WAIT_S` are only counted. */
const MANY_WAITING = 512
const MAX_WAIT_S = 3
/** How long an event is remembered after the server confirmed it, in ticks. */
const MEMORY_TICKS = 600
/** No server waits this long for a late input. */
const MAX_INPUT_WAIT_S = 10

export class EventTracker {
  predictedCount = 0
  withdrawnCount = 0
  /** Events that were dropped, because they were too old. */
  staleCount = 0
  /** Ticks whose events this client never received. */
  untoldTicks = 0
  readonly #game: CompiledGame
  readonly #listener: EventListener
  readonly #known: EventDeduplicator
  readonly #waiting: Waiting[] = []
  #seenTick = -1
  #isOver = false
  #missed: MissedEventsMessage | undefined
  seat = 0
  /** The newest snapshot. Its press counters say which presses the server has applied or refused. */
  snapshot: Int32Array | undefined
  /** The newest tick that all standby servers have. Events up to this tick are final. */
  committedTick = -1
  /** Events before this tick are too old to play. */
  oldestTick = -1
  /** Undefined for spectators, whose events all wait for playback. */
  emitters: Pick<EmitterClock, 'shownTickOf'> | undefined

  constructor(game: CompiledGame, listener: EventListener) {
    this.#game = game
    this.#listener = listener
    this.#known = new EventDeduplicator(game)
  }

  beginPass(): void {
    this.#known.beginPass()
  }

  /** The snapshot of `tick` was as predicted, so later predicted events stay valid. Otherwise call `beginPass`. */
  keepPass(tick: number): void {
    this.#known.keepPass(tick)
  }

  /** Plays the events that the simulation emitted in the ticks from `first` to `last`, except those that have played. */
  onSimulated(log: EventLog, first: number, last = first): void {
    const count = this.#known.findNew(log, first, last, false)
    // An emitter that has just become predicted may have earlier events that still wait.
    if (count > 0) this.#playDeferred()
    for (let n = 0; n < count; n++) {
      const event = this.#known.takeNew(log, n, false)
      this.#known.add(event)
      this.predictedCount++
      const { name, values, tick } = event
      const own = this.#isOwn(event)
      if (!own && tick > this.#shownTickOf(event, own)) this.#wait({ event, tick, own })
      else this.#listener.onEvent(name, values, { predicted: true, own, tick })
    }
  }

  #wait(waiting: Waiting): void {
    const all = this.#waiting
    const oldestTick = waiting.tick - MAX_WAIT_S * this.#game.tickRate
    all.push(waiting)
    let stale = 0
    while (all.length - stale > MANY_WAITING && (all[stale] as Waiting).tick < oldestTick) stale++
    if (stale > 0) all.splice(0, stale)
    this.staleCount += stale
  }

  #isOwn(event: KnownEvent): boolean {
    return this.seat !== 0 && seatOfKey(keyOf(event)) === this.seat
  }

  /** True if the event comes from a press that the server has neither applied nor refused yet. */
  #awaitsPress(event: KnownEvent): boolean {
    const game = this.#game
    if (!this.#isOwn(event)) return false
    let total = 0
    for (let press = 0; press < game.presses.length; press++)
      total += this.snapshot?.[pressOffset(game, press) + this.seat] ?? 0
    return isAfterPress(keyOf(event), total)
  }

  /** Keeps the server's list of events for the full snapshot that follows. */
  onMissed(missed: MissedEventsMessage): void {
    this.#missed = missed
  }

  /**
   * A full snapshot of `tick` contains no events. Those in the server's list are confirmed, and `withdraw` decides on the
   * rest. Where there is no complete list, predicted events count as confirmed, because they may have happened.
   */
  onGap(tick: number): void {
    const missed = this.#missed !== undefined && this.#missed.tick >= tick ? this.#missed : undefined
    // Before its first snapshot, a client has predicted nothing. After a reload, the last page has played these events.
    if (missed && this.#seenTick >= 0) this.#report(missedEventSource(missed), this.#seenTick + 1, tick)
    for (const event of this.#known) {
      const listedEnd = (this.#isOwn(event) ? missed?.ownEnd : missed?.othersEnd) ?? 0
      if (event.tick >= listedEnd && event.tick <= tick && !this.#awaitsPress(event)) event.told = true
    }
    if (this.#seenTick >= 0 && tick > this.#seenTick) this.untoldTicks += tick - this.#seenTick
    this.#seenTick = Math.max(this.#seenTick, tick)
  }

  /** All standby servers have the ticks up to `tick`, so the events of these ticks are final. */
  committed(tick: number): void {
    if (tick <= this.committedTick) return
    this.committedTick = tick
    this.#playDeferred()
  }

  /** Plays the events that need not wait for playback. */
  #playDeferred(): void {
    this.playUntil(-1)
  }

  #play({ event, own, tick }: Waiting, viewTick: number): void {
    if (tick < Math.max(this.oldestTick, viewTick - this.#game.tickRate)) this.staleCount++
    else this.#listener.onEvent(event.name, event.values, { predicted: false, own, tick })
  }

  /** Another server continues the room after `tick`: what the old one said about later ticks does not count. */
  forgetAfter(tick: number): void {
    this.#missed = undefined
    this.#seenTick = Math.min(this.#seenTick, tick)
    this.committedTick = Math.min(this.committedTick, tick)
    for (const event of this.#known) if (event.tick > tick) event.told = false
    let left = 0
    for (const waiting of this.#waiting) {
      if (waiting.tick <= tick) this.#waiting[left++] = waiting
      else this.#known.delete(waiting.event)
    }
    this.#waiting.length = left
  }

  /** Handles the events that the server reported since the last call, up to `tick`. */
  onServer(log: EventLog, tick: number, committedTick = tick): void {
    this.#report(log, Math.max(this.#seenTick + 1, tick - 127), tick)
    this.#seenTick = Math.max(this.#seenTick, tick)
    this.committedTick = Math.max(this.committedTick, committedTick)
    this.#playDeferred()
  }

  /** Confirms the predicted events that the server has had in these ticks, and queues its other events. */
  #report(log: EventSource, first: number, last: number): void {
    const count = this.#known.findNew(log, first, last, true)
    const { predict } = this.#game
    for (let n = 0; n < count; n++) {
      const event = this.#known.takeNew(log, n, true)
      const own = this.#isOwn(event)
      const mispredicted = this.#known.get(event.identity)
      if (mispredicted?.told === false) this.#withdraw(mispredicted)
      // The client may still simulate this tick. The event must not play again then.
      if (own || predict !== 'own') this.#known.add(event)
      this.#wait({ event, tick: event.tick, own })
    }
  }

  /**
   * Withdraws predicted events that did not happen on the server. Call this after `onServer` and the simulation. Set
   * `isLate` while the server may still run inputs or presses of this player that it did not get in time. What they cause
   * is not withdrawn yet, or it would play twice.
   */
  withdraw(serverTick: number, isLate = false): void {
    const finalTick = Math.min(serverTick, this.committedTick)
    const lateTicks = MAX_INPUT_WAIT_S * this.#game.tickRate
    for (const event of this.#known) {
      if (event.told) {
        if (event.tick < finalTick - MEMORY_TICKS) this.#known.delete(event)
      } else if (event.tick <= finalTick && !this.#known.isInPass(event)) {
        const waits = isLate && event.tick > finalTick - lateTicks && this.#isOwn(event)
        if (!waits && !this.#awaitsPress(event)) this.#withdraw(event)
      }
    }
  }

  /** Call this when the match has ended with `tick`. Events up to it are final, and no later ones will happen. */
  finish(tick: number): void {
    this.#isOver = true
    this.committed(tick)
    for (const event of this.#known) if (!event.told) this.#withdraw(event)
  }

  #withdraw(event: KnownEvent): void {
    this.#known.delete(event)
    this.withdrawnCount++
    // An event that still waits has not played, so the page has nothing to undo.
    const at = this.#waiting.findIndex((waiting) => waiting.event === event)
    if (at >= 0) return void this.#waiting.splice(at, 1)
    this.#listener.onWithdrawn(event.name, event.values)
  }

  /**
   * Plays the waiting events, up to the moment that the screen shows. Events that are
   * more than a second old are only counted, for example after the page was hidden.
   */
  playUntil(viewTick: number): void {
    let left = 0
    for (const event of this.#waiting) if (!this.#playIfShown(event, viewTick)) this.#waiting[left++] = event
    this.#waiting.length = left
  }

  /** A predicted event plays only if the newest prediction still has it. Returns false if the event must wait on. */
  #playIfShown({ event, own }: Waiting, viewTick: number): boolean {
    const { name, values, tick, told } = event
    if (told ? tick > this.committedTick : !this.#known.isInPass(event)) return false
    const shownTick = this.#shownTickOf(event, own)
    // With a long input delay, predicted entities are behind playback. Their events wait, but not until they are stale.
    const graceTicks = shownTick >= 0 && !this.#isOver ? this.#game.tickRate / 2 : 0
    if (tick > shownTick && tick > viewTick - graceTicks) return false
    if (told) this.#play({ event, tick, own }, viewTick)
    else this.#listener.onEvent(name, values, { predicted: true, own, tick })
    return true
  }

  #shownTickOf(event: KnownEvent, own: boolean): number {
    return this.emitters?.shownTickOf(event, own) ?? -1
  }
}
