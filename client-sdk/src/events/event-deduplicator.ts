/**
 * Remembers the events that have played, and recognises them. Ticks are simulated again and again, and the server
 * reports them, too. Each time, an event may come in another tick, under another key, or a little elsewhere.
 */
import {
  type CompiledGame,
  EVENT_FIELDS,
  EVENT_INDEX,
  EVENT_KEY,
  type EventSource,
  emitterOf,
  readEvent,
  seatOfKey,
} from '@tickmesh/shared/internal'

export interface KnownEvent {
  /** Combines the event's key with its type, because events of different types may have the same key. */
  identity: number
  /** The tick in which the event happened, as last simulated or reported by the server. */
  tick: number
  /** The id of the entity that emitted it, likewise, or 0. */
  emitter: number
  readonly name: string
  readonly values: Readonly<Record<string, unknown>>
  /** The raw values of the event's fields. */
  readonly raw: Int32Array
  /** True if the server has reported the event. */
  told: boolean
  /** The last pass that contained the event. A *pass* is one simulation of the ticks since a snapshot. */
  pass: number
}

/** A game declares at most this many event types. */
const MAX_EVENT_TYPES = 64
/** What may differ if two events count as the same one, from the best match to the worst. */
const OTHER_KEY = 0
/** The id of a predicted spawn can change, as a key can. From here on, the emitter may differ. */
const OTHER_EMITTER = 1
const OTHER_VALUES = 2
const OTHER_KEY_AND_PLACE = 3
const LATER_PREDICTED = 4

export class EventDeduplicator {
  readonly #game: CompiledGame
  readonly #known = new Map<number, KnownEvent>()
  /** Where the events are in the log that `findNew` has not recognised, each followed by its tick. */
  readonly #new: number[] = []
  /** The events that the server has not reported yet: only these events can be recognised as similar. */
  readonly #untold: KnownEvent[] = []
  #pass = 0

  constructor(game: CompiledGame) {
    this.#game = game
  }

  /** Call this before ticks are simulated again. */
  beginPass(): void {
    this.#pass++
  }

  /** Call this instead if the events after `tick` stay valid, because no tick is simulated again. */
  keepPass(tick: number): void {
    this.#pass++
    for (const event of this.#known.values()) if (event.tick > tick) event.pass = this.#pass
  }

  isInPass({ pass }: KnownEvent): boolean {
    return pass === this.#pass
  }

  /**
   * Compares the events in the ticks from `first` to `last` with the known ones. Returns how many are new: `takeNew`
   * returns each of them. `told` is true if the server has reported these ticks.
   */
  findNew(log: EventSource, first: number, last: number, told: boolean): number {
    const open = this.#new
    let end = 0
    for (let tick = first; tick <= last; tick++) {
      const count = log.count(tick)
      for (let n = 0; n < count; n++) {
        const at = log.at(tick, n)
        const key = log.ints[at + EVENT_KEY] ?? 0
        const event = key === 0 ? undefined : this.#known.get(identityOf(log, at))
        if (event !== undefined && (event.told || (this.#hasEmitter(event, log, at) && this.#equals(event, log, at))))
          this.#note(event, log, at, tick, told)
        else if (told || key !== 0) {
          open[end++] = at
          open[end++] = tick
        }
      }
    }
    if (end > 0) this.#listUntold()
    for (let differs = OTHER_KEY; differs <= LATER_PREDICTED; differs++) {
      let left = 0
      for (let n = 0; n < end; n += 2) {
        const at = open[n] ?? 0
        const tick = open[n + 1] ?? 0
        const event = this.#similar(log, at, tick, differs, told ? last : -1)
        if (event === undefined) {
          open[left++] = at
          open[left++] = tick
        } else {
          this.#rename(event, identityOf(log, at))
          this.#note(event, log, at, tick, told)
        }
      }
      end = left
    }
    return end / 2
  }

  /** Reads the `n`th new event from the log that `findNew` was called with. To recognise it later, call `add`. */
  takeNew(log: EventSource, n: number, told: boolean): KnownEvent {
    const at = this.#new[n * 2] ?? 0
    const tick = this.#new[n * 2 + 1] ?? 0
    const { name, values } = readEvent(this.#game, log.ints, at)
    const raw = log.ints.slice(at + EVENT_FIELDS, at + EVENT_FIELDS + Object.keys(values).length)
    const emitter = emitterOf(this.#game, log.ints, at)
    return { identity: identityOf(log, at), tick, emitter, name, values, raw, told, pass: this.#pass }
  }

  get(identity: number): KnownEvent | undefined {
    return this.#known.get(identity)
  }

  add(event: KnownEvent): void {
    if (keyOf(event) !== 0) this.#known.set(event.identity, event)
  }

  delete({ identity }: KnownEvent): void {
    this.#known.delete(identity)
  }

  [Symbol.iterator](): IterableIterator<KnownEvent> {
    return this.#known.values()
  }

  #listUntold(): void {
    this.#untold.length = 0
    for (const event of this.#known.values()) if (!event.told) this.#untold.push(event)
  }

  #note(event: KnownEvent, log: EventSource, at: number, tick: number, told: boolean): void {
    event.pass = this.#pass
    if (told) event.told = true
    if (event.told && !told) return
    event.tick = tick
    event.emitter = emitterOf(this.#game, log.ints, at)
  }

  #hasEmitter({ emitter }: KnownEvent, log: EventSource, at: number): boolean {
    return emitter === emitterOf(this.#game, log.ints, at)
  }

  /**
   * Finds a predicted event that is probably the same as a new one. Its tick may have changed, because a press reached
   * the server late or another player did something else than expected. Its key may have changed as well, because that
   * contains the tick, or the number of a press in the same tick. `toldTick` is the newest tick that the server has
   * reported, or -1 if the new event was simulated.
   */
  #similar(log: EventSource, at: number, tick: number, differs: number, toldTick: number): KnownEvent | undefined {
    const identity = identityOf(log, at)
    const key = log.ints[at + EVENT_KEY] ?? 0
    const told = toldTick >= 0
    if (key === 0) return undefined
    const sameKey = this.#known.get(identity)
    // Only the server corrects an outcome. A new simulation is just another guess, and the next may differ again.
    if (differs > OTHER_EMITTER && sameKey !== undefined && this.#isOpen(sameKey, told))
      return !told || this.#equals(sameKey, log, at, true) ? sameKey : undefined
    if (differs === OTHER_VALUES) return undefined
    // If interest management hides an event's emitter, its key has no seat. The client may have predicted it all the same.
    const mayBeAnyones =
      told && differs === OTHER_EMITTER && seatOfKey(key) === 0 && emitterOf(this.#game, log.ints, at) === 0
    let nearest: KnownEvent | undefined
    let min = this.#game.tickRate / 2
    const lastTick = told && differs !== LATER_PREDICTED ? toldTick : Number.POSITIVE_INFINITY
    for (const event of this.#untold) {
      if (!this.#isOpen(event, told) || event.tick > lastTick) continue
      const isOtherType = event.identity % MAX_EVENT_TYPES !== identity % MAX_EVENT_TYPES
      const apart = Math.abs(event.tick - tick)
      if (isOtherType || apart > min) continue
      if (!mayBeAnyones && seatOfKey(keyOf(event)) !== seatOfKey(key)) continue
      if (differs === OTHER_KEY && !this.#hasEmitter(event, log, at)) continue
      if (!this.#equals(event, log, at, differs === OTHER_KEY_AND_PLACE)) continue
      nearest = event
      min = apart
    }
    return nearest
  }

  /** True if no other event was recognised as this one since the last snapshot. */
  #isOpen(event: KnownEvent, told: boolean): boolean {
    return !event.told && (told || event.pass !== this.#pass)
  }

  /** Compares the values. With `isRough`, values that change gradually, such as positions, may differ. */
  #equals({ raw }: KnownEvent, log: EventSource, at: number, isRough = false): boolean {
    const fields = this.#game.events[log.ints[at + EVENT_INDEX] ?? 0]?.fields
    for (let i = 0; i < raw.length; i++)
      if (raw[i] !== log.ints[at + EVENT_FIELDS + i] && !(isRough && fields?.[i]?.field.smooth === true)) return false
    return true
  }

  /** Gives an event another key. If another event has that key, it gets the old one. */
  #rename(event: KnownEvent, identity: number): void {
    const other = this.#known.get(identity)
    if (other === event) return
    this.#known.delete(event.identity)
    if (other !== undefined) {
      other.identity = event.identity
      this.#known.set(other.identity, other)
    }
    event.identity = identity
    this.#known.set(identity, event)
  }
}

function identityOf(log: EventSource, at: number): number {
  return (log.ints[at + EVENT_KEY] ?? 0) * MAX_EVENT_TYPES + (log.ints[at + EVENT_INDEX] ?? 0)
}

export function keyOf({ identity }: KnownEvent): number {
  return Math.floor(identity / MAX_EVENT_TYPES)
}
