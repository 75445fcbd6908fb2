/**
 * Writes and reads the events of a tick. A record lists, and its hash covers, only the first `LISTED_EVENTS` of them,
 * because older readers refuse more. The others are in a note that those readers take for an empty change of attributes.
 */
import type { ByteReader } from '../bytes/byte-reader.ts'
import type { ByteWriter } from '../bytes/byte-writer.ts'
import type { Simulation } from '../sim/simulation.ts'
import { EVENT_FIELDS, EVENT_INDEX, EVENT_KEY, LISTED_EVENTS, MAX_EVENTS_PER_TICK } from '../world/event-log.ts'
import type { EventsNote } from './journal-metadata.ts'

function listedCount({ events }: Simulation, tick: number): number {
  return Math.min(events.count(tick), LISTED_EVENTS)
}

/** Writes the listed events of a tick, from number `from` on. */
export function writeEvents(writer: ByteWriter, sim: Simulation, tick: number, from: number): void {
  const { game, events } = sim
  const count = listedCount(sim, tick)
  writer.varint(count - from)
  for (let n = from; n < count; n++) {
    const at = events.at(tick, n)
    const index = events.ints[at + EVENT_INDEX] ?? 0
    writer.varint(index)
    writer.varint(events.ints[at + EVENT_KEY] ?? 0)
    const fields = game.events[index]?.fields.length ?? 0
    for (let i = 0; i < fields; i++) writer.signedVarint(events.ints[at + EVENT_FIELDS + i] ?? 0)
  }
}

/** Adds the listed events to the log. Returns what is wrong with them, if anything. */
export function readEvents(reader: ByteReader, { game, events }: Simulation, tick: number): string | undefined {
  const count = reader.varint()
  if (!reader.ok || count > (game.events.length === 0 ? 0 : LISTED_EVENTS)) return 'the events cannot be read'
  for (let n = 0; n < count; n++) {
    const event = game.events[reader.varint()]
    const key = reader.varint()
    if (event === undefined || !reader.ok) return `event ${n + 1} of ${count} is invalid`
    const at = events.add(tick, event.index, key | 0)
    for (let i = 0; i < event.fields.length; i++) {
      const raw = reader.signedVarint()
      if (at >= 0) events.ints[at + EVENT_FIELDS + i] = raw
    }
  }
  return undefined
}

/** The note with a tick's events after the listed ones. Undefined if there are none. */
export function eventsNoteOf({ events }: Simulation, tick: number): EventsNote | undefined {
  const count = events.count(tick)
  if (count <= LISTED_EVENTS) return undefined
  return ['attr', 0, {}, tick, [...events.ints.subarray(events.at(tick, LISTED_EVENTS), events.at(tick, count))]]
}

/** Adds the events of a note to the log, which must have the listed ones. Returns false if the note is damaged. */
export function addNotedEvents({ game, events }: Simulation, [, , , tick, ints]: EventsNote): boolean {
  const { stride } = events
  const count = ints.length / stride
  if (events.count(tick) !== LISTED_EVENTS) return false
  if (!Number.isInteger(count) || LISTED_EVENTS + count > MAX_EVENTS_PER_TICK) return false
  for (let from = 0; from < ints.length; from += stride) {
    if (game.events[ints[from + EVENT_INDEX] ?? -1] === undefined) return false
    const at = events.add(tick, 0, 0)
    events.ints.set(ints.slice(from, from + stride), at)
  }
  return true
}
