/** Compares some entities, and the cells that steps have written, in two results of the same tick. */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  findRow,
  HEADER_COUNTS,
} from '@tickmesh/shared/internal'

/** Distant bodies can change the order in which the solver adds numbers. So bodies may differ by this many steps. */
const BODY_STEPS = 4

/** Chooses the entities to compare. */
export type Counts = (type: CompiledEntity, owner: number, ints: Int32Array, row: number) => boolean

export interface Difference {
  readonly type: CompiledEntity
  /** Undefined if the number of these entities differs. */
  readonly field: string | undefined
}

export function firstDifference(
  game: CompiledGame,
  counts: Counts,
  a: Int32Array,
  b: Int32Array,
  matters?: (field: CompiledField) => boolean,
): Difference | undefined {
  for (const type of game.entities) {
    if (type.grid !== undefined) {
      // If clients predict more than their own entities, hidden players write cells, too.
      if (game.predict === 'own' && chunksDiffer(type, a, b)) return { type, field: 'cells' }
      continue
    }
    const [rowsA, rowsB] = [rowsOf(type, counts, a), rowsOf(type, counts, b)]
    if (rowsA.length !== rowsB.length) return { type, field: undefined }
    const isBody = game.physics?.bodies[type.index] !== undefined
    const differs = ({ field, offset }: CompiledField): boolean => {
      const allowed = isBody && field.smooth ? BODY_STEPS : 0
      return rowsA.some((row, n) => Math.abs((a[offset + row] ?? 0) - (b[offset + (rowsB[n] ?? 0)] ?? 0)) > allowed)
    }
    const found = type.fields.find((field) => matters?.(field) !== false && differs(field))
    if (found !== undefined) return { type, field: found.name }
  }
  return undefined
}

/** `a` has all chunks, and `b` may lack some. Equal contents have the same handle. */
function chunksDiffer(type: CompiledEntity, a: Int32Array, b: Int32Array): boolean {
  const handles = type.fields[0]?.offset ?? 0
  for (let row = 0; row < (b[HEADER_COUNTS + type.index] ?? 0); row++) {
    const rowA = findRow(type, a, type.max, b[type.base + COLUMN_ID * type.rows + row] ?? 0)
    if (a[handles + rowA] !== b[handles + row]) return true
  }
  return false
}

export function rowsOf(type: CompiledEntity, counts: Counts, ints: Int32Array): number[] {
  const { base, rows, index } = type
  const found: number[] = []
  for (let row = 0; row < (ints[HEADER_COUNTS + index] ?? 0); row++)
    if (counts(type, ints[base + COLUMN_OWNER * rows + row] ?? 0, ints, row)) found.push(row)
  return found
}
