/** The parts of a world that a client may lack: entities and cells out of its view, and private fields of other players. */
import {
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  copyRow,
  HEADER_COUNTS,
} from '@tickmesh/shared/internal'
import { hasBit } from '../bit-set.ts'
import type { CompiledInterest, InterestTable } from '../compiled-interest.ts'
import type { IsFar } from './entities-near-view-edge.ts'

export type HiddenPart =
  | { readonly kind: 'field'; readonly type: CompiledEntity; readonly field: CompiledField }
  | { readonly kind: 'entities'; readonly type: CompiledEntity; readonly table: InterestTable }

/** A player whose client runs steps. */
export interface Reader {
  readonly seat: number
  readonly forRules: object
}

/** A player, and the set of entities that interest lets it see. */
export interface Sight {
  readonly seat: number
  readonly seen: Int32Array
  /** Undefined if the rules have no `interest`. */
  readonly isFar?: IsFar
}

/** `serverOnly` fields are left out: in development, a client throws when it reads one. */
export function hiddenPartsOf(game: CompiledGame, interest: CompiledInterest | undefined): HiddenPart[] {
  const entities = (interest?.tables ?? [])
    .filter(({ always }) => !always)
    .map((table) => ({ kind: 'entities' as const, type: table.plan.type, table }))
  const fields = game.entities.flatMap((type) =>
    type.fields
      .filter(({ field }) => field.visibility === 'owner' || field.visibility === 'team')
      .map((field) => ({ kind: 'field' as const, type, field })),
  )
  return [...entities, ...fields]
}

/** Removes from the world `ints` what the player lacks of this part. Returns false if it lacks nothing. */
export function hide(game: CompiledGame, part: HiddenPart, { seat, seen }: Sight, ints: Int32Array): boolean {
  const { type } = part
  const count = ints[HEADER_COUNTS + type.index] ?? 0
  if (part.kind === 'entities') {
    let kept = 0
    for (let row = 0; row < count; row++)
      if (hasBit(seen, part.table.first + row)) copyRow(type, ints, row, ints, kept++)
    ints[HEADER_COUNTS + type.index] = kept
    return kept < count
  }
  const { offset, field } = part.field
  let isLacking = false
  for (let row = 0; row < count; row++) {
    const owner = ints[type.base + COLUMN_OWNER * type.rows + row] ?? 0
    if (owner === seat || (field.visibility === 'team' && game.teams?.together(ints, seat, owner))) continue
    isLacking ||= ints[offset + row] !== field.initial
    ints[offset + row] = field.initial
  }
  return isLacking
}
