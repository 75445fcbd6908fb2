/** What the copies of a persistent room know of the things that are set aside. They change only between two rooms. */
import { is, listOf } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { COUNT } from './state-change-validators.ts'

export const PIECE_BYTES = 131_072
export const PIECE_KEYS = 16_384

/** A piece of the packed `OrphanedData`. `keys` has ids that it mentions, so that `EntityIdReuseGuard` keeps steps from using them again. */
export const ASIDE = table<{ readonly at: number; readonly bytes: Uint8Array; readonly keys: readonly number[] }>({
  kind: 'aside',
  lasts: 'world',
  fields: { at: COUNT, bytes: is((value) => value instanceof Uint8Array), keys: listOf(COUNT, PIECE_KEYS) },
  max: 64,
})
