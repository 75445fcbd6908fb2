/**
 * What a persistent world has, but its version of the game cannot hold. Each thing has the description that is needed to
 * read it. This is a part of saved worlds, so a change needs a new format of saved worlds.
 */

import { decodeControl, encodeControl } from '../wire/messages/control-codec.ts'
import { isCount } from '../wire/messages/message-checks.ts'
import { is, listOf, optional, readerOf, record, shape, type Validated } from '../wire/messages/message-validators.ts'
import { MAX_CONTROL_DEPTH } from '../wire/messages/msgpack-validator.ts'
import type { Raw, Row } from './raw-field-value.ts'
import { FIELD, FIELDS } from './schema-description.ts'

export const MAX_ASIDE_BYTES = 2 * 1024 * 1024
/** The caller compares the size with `MAX_ASIDE_BYTES`, so that its error can say what is too large. */
const MAX = 2 ** 30
const LIMITS = { maxBytes: MAX, maxDepth: MAX_CONTROL_DEPTH, maxElements: MAX, maxStringBytes: MAX }

const TEXT = is((value): value is string => typeof value === 'string')
const ANY = (value: unknown) => value
const COUNT = is(isCount)
const WHOLE = is((value): value is number => Number.isInteger(value))
const RAW = is((value): value is Raw => [value].flat().every(Number.isInteger))
/** The name of an entity type or a grid, and the version from which its values come. */
const SOURCE = { name: TEXT, build: TEXT, schema: COUNT }

const ROW = record<Row>({ id: COUNT, owner: COUNT, flags: WHOLE, raws: listOf(RAW, MAX) })
const TABLE = shape({
  ...{ ...SOURCE, fields: FIELDS, rows: listOf(ROW, MAX) },
  /** A build that needs the values of `rules.upgrade.back`. They are not kept, so the rows wait for another build. */
  notFor: optional(TEXT),
})
const COLUMN = shape({
  ...{ type: TEXT, name: TEXT, field: FIELD, ids: listOf(COUNT, MAX), raws: listOf(RAW, MAX) },
  /** Set if only a part, or one flag of it, is missing. `same` has the parts by which a list's items are recognised. */
  inner: optional(shape({ part: COUNT, flag: optional(COUNT), same: listOf(COUNT, MAX) })),
})
const CELLS = shape({ ...SOURCE, width: COUNT, cell: FIELD, standIn: ANY, runs: listOf(WHOLE, MAX) })
const ASIDE = shape({
  tables: listOf(TABLE, MAX),
  columns: listOf(COLUMN, MAX),
  grids: listOf(CELLS, MAX),
  /** Room attributes, timers, effects, the level and `opaque`. The last two have the name ''. */
  others: listOf(shape({ list: TEXT, name: TEXT, value: ANY }), MAX),
})

/** Whole entities of one type. */
export type Table = Validated<typeof TABLE>
/** The values of one field, by the ids of entities that have gone on without them. */
export type Column = Validated<typeof COLUMN>
/**
 * Cells of a grid, row by row. A run is three numbers: its distance from the run before, its length, and its raw value.
 * `standIn` is the value that the cells got in their place.
 */
export type Cells = Validated<typeof CELLS>
export type OrphanedData = Validated<typeof ASIDE>

export const NOTHING_ASIDE: OrphanedData = { tables: [], columns: [], grids: [], others: [] }

/** Returns no bytes if nothing is aside. */
export function packOrphanedData(aside: OrphanedData): Uint8Array {
  return Object.values(aside).some(({ length }) => length > 0) ? encodeControl(aside, LIMITS) : new Uint8Array(0)
}

/** Throws if the bytes are damaged. */
export function unpackOrphanedData(bytes: Uint8Array): OrphanedData {
  if (bytes.length === 0) return NOTHING_ASIDE
  const decoded = decodeControl(bytes, LIMITS)
  const aside = decoded.ok ? readerOf(ASIDE)(decoded.value) : undefined
  if (aside === undefined) throw new Error('what was set aside cannot be read')
  return aside
}
