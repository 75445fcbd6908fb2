/** Reads the values and the emitter of an event in an `EventLog`. */
import { fromRaw } from '../fields/quantize.ts'
import type { CompiledGame, CompiledRecord } from '../game/compiled-game.ts'
import { EVENT_FIELDS, EVENT_INDEX } from './event-log.ts'

/**
 * With `recordsEmitters`, each event has a last field of this name, which authors cannot use or see. It holds the id of
 * the entity whose `step` or `onContact` emitted the event, or 0. As a field, it reaches journals and standbys, too.
 */
export const EMITTER = '#'

/** Stands for an index that the game lacks. Nothing checks those in a list of missed events. */
const UNKNOWN: CompiledRecord = { name: '', index: 0, fields: [] }

/** Returns where the emitter is in an event, counted from its start, or -1 if the game does not record emitters. */
export function emitterOffset({ fields }: CompiledRecord): number {
  return fields[fields.length - 1]?.name === EMITTER ? EVENT_FIELDS + fields.length - 1 : -1
}

/** Returns the emitter of the event that starts at `ints[at]`, or 0. */
export function emitterOf(game: CompiledGame, ints: Int32Array, at: number): number {
  const offset = emitterOffset(game.events[ints[at + EVENT_INDEX] ?? 0] ?? UNKNOWN)
  return offset < 0 ? 0 : (ints[at + offset] ?? 0)
}

/** Returns the event that starts at `ints[at]`, as the game's code sees it. */
export function readEvent(
  game: CompiledGame,
  ints: Int32Array,
  at: number,
): { name: string; values: Record<string, unknown> } {
  const { name, fields } = game.events[ints[at + EVENT_INDEX] ?? 0] ?? UNKNOWN
  const values: Record<string, unknown> = {}
  fields.forEach(({ name, field }, n) => {
    if (name !== EMITTER) values[name] = fromRaw(field, ints[at + EVENT_FIELDS + n] ?? 0)
  })
  return { name, values }
}
