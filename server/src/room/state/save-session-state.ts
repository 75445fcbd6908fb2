/** What the copies of a room know of its save session in the database. Shards that cannot save load this file, too. */
import { flag, is, isRecord, listOf, optional, record } from '@tickmesh/shared/internal'
import { table } from './replicated-table.ts'
import { COUNT, STRING } from './state-change-validators.ts'

/** `rules.savedFields`: the names of fields, by entity type. */
export type SavedFieldNames = Readonly<Record<string, readonly string[] | undefined>>

const FIELD_NAMES = is(
  (value): value is SavedFieldNames =>
    isRecord(value) && Object.values(value).every((names) => names === undefined || Array.isArray(names)),
)

export interface NotedRun {
  readonly id: string
  /** Read this with `knownSavesOf`. */
  readonly known: readonly string[]
  readonly savedFields?: SavedFieldNames | undefined
  /** The number of the last save in `known`. Saves are numbered without gaps. */
  readonly saves?: number | undefined
  /** For an ended match: the effects of later ticks wait for its last save. Undefined if none has to. */
  readonly acceptedTick?: number | undefined
  /** The tick of the last confirmed save, or at which the room began. Matches that 0.7.0 or earlier stored lack it. */
  readonly savedTick?: number | undefined
  /** Only in matches that 0.8.0 stored. If it is there, it replaces `known`, which is then empty. */
  readonly knownWithOutbox?: readonly string[] | undefined
}

export const knownSavesOf = (run: NotedRun): readonly string[] => run.knownWithOutbox ?? run.known

/** The save session, its last confirmed save, and all later ones. For `savedFields`, the world is newer than the rows. */
export const RUN = table<NotedRun>({
  kind: 'run',
  lasts: 'session',
  isEarly: true,
  fields: {
    id: STRING,
    known: listOf(STRING, Number.POSITIVE_INFINITY),
    savedFields: optional(FIELD_NAMES),
    saves: optional(COUNT),
    acceptedTick: optional(COUNT),
    savedTick: optional(COUNT),
    knownWithOutbox: optional(listOf(STRING, Number.POSITIVE_INFINITY)),
  },
  max: 1,
})

/** A row that the save session holds. `isLeft`: a save frees it, or may have done so. */
export type SavedRow = Readonly<{
  key: string
  hold: number
  version: number
  data: string
  isLeft: boolean
  /** The number of the first save that has this data. Matches that early releases stored lack it. */
  firstSave?: number | undefined
}>

export const SAVED_ROWS = table<SavedRow>({
  kind: 'row',
  lasts: 'session',
  fields: {
    key: STRING,
    hold: is((value): value is number => Number.isSafeInteger(value)),
    version: COUNT,
    data: STRING,
    isLeft: flag,
    firstSave: optional(COUNT),
  },
  // A room has up to 1,000 players, and keeps the rows of those who have left until a save frees them.
  max: 16_384,
})

/** The JSON of a seat's saved fields that are newer than its row. Only journals of 0.8.0 and earlier have it. */
export const NEWER_FIELDS = table<{ readonly seat: number; readonly json: string }>({
  kind: 'fields',
  lasts: 'session',
  fields: { seat: COUNT, json: STRING },
  max: 1_001,
})

/** A row that says that the table is complete. Matches that early releases stored lack it. */
export const COMPLETE_FIELDS = { seat: 0, json: '' }

const BYTES = is((value): value is Uint8Array => value instanceof Uint8Array)

/** A persistent world as a save has it, without its level. Only journals of 0.8.0 and earlier have it. */
export const WORLD_CHECKPOINT = table<{
  readonly tick: number
  /** The size of the level that belongs to it, or 0. */
  readonly levelBytes: number
  readonly about: Uint8Array
  readonly journal: Uint8Array
  readonly session: Uint8Array
  readonly back?: Uint8Array
}>({
  kind: 'checkpoint',
  lasts: 'session',
  fields: { tick: COUNT, levelBytes: COUNT, about: BYTES, journal: BYTES, session: BYTES, back: optional(BYTES) },
  keyOf: () => 0,
  max: 1,
})

/** A prepared last save, in pieces. See fallback-save.ts. */
export const FALLBACK = table<{ readonly at: number; readonly bytes: Uint8Array }>({
  kind: 'fallback',
  lasts: 'session',
  fields: { at: COUNT, bytes: BYTES },
  max: 65_536,
})

/** What a room saves. Changed rules are no new version of the game, so a shard compares this before it takes a copy. */
export interface SavesHead {
  readonly character?: { readonly name: string; readonly version: number }
  /** The room's id, if its world lasts. */
  readonly world?: string
}

export const SAVES_HEAD = record<SavesHead>({
  character: optional(record({ name: STRING, version: COUNT })),
  world: optional(STRING),
})
