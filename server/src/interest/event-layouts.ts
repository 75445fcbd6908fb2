/** Finds the fields of each kind of event that say where it happens: entities, and a position. */
import { EVENT_FIELDS, fieldOrAxis } from '@tickmesh/shared/internal'
import type { CompiledInterest } from './compiled-interest.ts'

/** Fields are counted from the start of an event in an `EventLog`. */
export interface EventLayout {
  readonly name: string
  /** The `entityRef` fields, and then the emitter. */
  readonly named: Int32Array
  /** True if the event has a field that is named like an x coordinate, even if the game has no `grid` to measure it. */
  readonly isLocated: boolean
  /** The x and y coordinate, or nothing. A `step` of 0 stands for a `float32`. */
  readonly position: readonly { readonly offset: number; readonly step: number }[]
}

export function eventLayoutsOf({ game, ground, grounds }: CompiledInterest): EventLayout[] {
  const namesOfX = ['x', ground?.x, ...game.entities.map((type) => fieldOrAxis(type, 'x')?.name)]
  return game.events.map(({ name, fields }) => {
    const placed = fields.map((each, at) => ({ ...each, offset: EVENT_FIELDS + at }))
    const numberNamed = (name: string | undefined) =>
      placed.find((each) => each.name === name && each.field.names.length === 0)
    const pairs = [ground, ...grounds.values()].map((names) =>
      [names?.x, names?.y].flatMap((n) => numberNamed(n) ?? []),
    )
    const position = (pairs.find(({ length }) => length === 2) ?? []).map(({ offset, field }) => ({
      offset,
      step: field.kind === 'float32' ? 0 : field.step,
    }))
    const named = placed.filter(({ field }) => field.kind === 'entityRef')
    return {
      name,
      named: Int32Array.from(named, ({ offset }) => offset),
      isLocated: position.length > 0 || namesOfX.some(numberNamed),
      position,
    }
  })
}
