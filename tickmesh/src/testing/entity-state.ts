/** Copies entities into plain objects, which tests can keep and compare. */

import {
  type EntityId,
  type EntityName,
  type Game,
  type RecordOf,
  type Seat,
  type Shape,
  toPlain,
} from '@tickmesh/shared'
import type { WithArrays } from '@tickmesh/shared/internal'

/** An entity as a plain object: its id, its owner and its fields. */
export type EntityState<S extends Shape, Name extends EntityName<S>> = Readonly<
  { id: EntityId; owner: Seat } & WithArrays<RecordOf<S['entities'][Name]>>
>

type Row = Readonly<Record<string, unknown>>
type Tables = Readonly<Record<string, Iterable<Row> | undefined>>

/** Clients do not know the fields that only the server knows, so their copies are without them. */
export function entityStates<S extends Shape, Name extends EntityName<S>>(
  game: Game<S>,
  world: object,
  name: Name,
  side: 'server' | 'client',
): EntityState<S, Name>[] {
  const types = game.entities.filter(({ grid }) => grid === undefined)
  const entity = types.find((known) => known.name === name)
  if (entity === undefined) {
    const names = types.map((known) => known.name).join(', ')
    throw new Error(`there is no entity type "${name}". The game declares: ${names}.`)
  }
  const fields = entity.fields.filter(({ field }) => side === 'server' || field.visibility !== 'server')
  const states: Row[] = []
  for (const row of (world as Tables)[name] ?? []) {
    if (row.alive === false) continue
    const state: Record<string, unknown> = { id: row.id, owner: row.owner }
    for (const { name } of fields) state[name] = toPlain(row[name])
    states.push(state)
  }
  return states as EntityState<S, Name>[]
}

/** With interest management, ids and so tables are in random order. A test can at least rely on the order of owners. */
export function inStableOrder<State extends { readonly owner: Seat }>(states: State[], hasInterest: boolean): State[] {
  return hasInterest ? states.sort((a, b) => a.owner - b.owner) : states
}

/** The first entity that belongs to this seat. Throws if there is none. */
export function ownState<State extends { readonly owner: Seat }>(
  states: readonly State[],
  seat: Seat,
  name: string,
): State {
  const own = states.find(({ owner }) => owner === seat)
  if (own !== undefined) return own
  throw new Error(`the player on seat ${seat} sees no "${name}" of its own.`)
}
