/** What a game's rules say about matches of other versions: `rules.upgrade`. */
import type { Grid, WithArrays } from '../blocks/collection-types.ts'
import { describeThrown, NetError } from '../errors/error.ts'
import type { EntityId } from '../fields/field.ts'
import type { EntityName, GridName, RecordOf, Seat, Shape } from '../game/inferred-types.ts'
import type { RenamedFrom } from './schema-renames.ts'

/** The version from which a match comes. It may be an older one, or a newer one that is rolled back. */
export interface UpgradeSource {
  /** Its build name, or '' if it has none. */
  readonly build: string
  /** The names of the fields or attributes that it declares with another type, range, step or names. */
  readonly changed: readonly string[]
}

type Values = Readonly<Record<string, unknown>>

/**
 * Sets in `next` the values that do not carry over automatically. `old` has the values of the other version, by their
 * names in that version. `next` already has all values that carry over, and the initial values of what was added.
 */
type Convert<Next, More extends unknown[] = []> = (old: Values, next: Next, from: UpgradeSource, ...more: More) => void

type EntityValues<S extends Shape, Name extends EntityName<S>> = WithArrays<RecordOf<S['entities'][Name]>> & {
  readonly id: EntityId
  readonly owner: Seat
}

/** Ends the entity that is being converted. `Types` has the values of each entity type. */
interface EntityFate<Types = Record<string, Values>> {
  /** Deletes the entity. */
  drop(): void
  /** Replaces the entity with one of this type, with the same id and owner. Omitted fields get their initial values. */
  replace<Name extends keyof Types & string>(type: Name, values?: Partial<Types[Name]>): void
}

type TypesOf<S extends Shape> = { [Name in EntityName<S>]: WithArrays<RecordOf<S['entities'][Name]>> }
type CellOf<S extends Shape, Name extends GridName<S>> = S['grids'][Name] extends Grid<infer Cell> ? Cell : never

/** Returns the value of a cell in this version, or undefined if it carries over automatically. */
type ConvertCell<Cell> = (old: unknown, x: number, y: number, from: UpgradeSource) => Cell | undefined

/**
 * Sets the values that would not carry back automatically. Write them to `earlier`, which starts empty, under the
 * earlier build's names.
 */
type ConvertBack<Now, More extends unknown[] = []> = (
  now: Readonly<Now>,
  earlier: Record<string, unknown>,
  ...more: More
) => void

/**
 * Functions that undo this version's changes in a rollback. They replace those of the earlier build.
 *
 * - The values count only for the build that `to` names, and none of its own functions runs then. That build needs a
 *   name, and `upgrade` in its rules.
 * - If a function throws, or sets a field or value that the old version lacks, the match stays on the new version. The
 *   match also stays if the values exceed 512 kB.
 * - The shard that drains runs the functions, also in migrations to other builds, which ignore the result. They must do
 *   nothing but set values.
 */
interface WayBack<S extends Shape> {
  /**
   * The name of the earlier build, as `tickmesh diff` shows it. The functions have no effect on migrations to other
   * builds.
   */
  readonly to: string
  readonly entities?: { readonly [Name in EntityName<S>]?: ConvertBack<EntityValues<S, Name>, [entity: EntityFate]> }
  /** Returns what a value of a cell is in the earlier build, or undefined if it carries back automatically. */
  readonly grids?: { readonly [Name in GridName<S>]?: (cell: CellOf<S, Name>) => unknown }
  readonly roomAttributes?: ConvertBack<S['roomAttributes']>
  readonly playerAttributes?: ConvertBack<S['playerAttributes']>
  /** Gets a copy of the private state, and returns the whole state of the earlier build. It undoes `migrations`. */
  readonly state?: (state: S['state']) => object
}

/**
 * Functions that convert a match of another version. They run for every entity or player, and must not be `async`.
 *
 * A shard of a Tickmesh without lists and grids cannot read matches that have them, so update all shards first.
 */
export interface UpgradeFunctions<S extends Shape = Shape> {
  /**
   * The earlier names of entity types, fields, parts, flags, values, grids, attributes, timers and effects. A rollback
   * undoes these renames automatically.
   *
   *     renamedFrom: { box: 'chest', 'box.coins': 'gold', 'ground.soil': ['dirt', 'mud'], 'timers.chime': 'ring' }
   */
  readonly renamedFrom?: RenamedFrom
  /**
   * Paths whose data is deleted, instead of set aside, if this version cannot hold it: `['ghost', 'box.weight']`.
   *
   * A persistent room (`lasting`) restores set-aside data when it wakes in, or is upgraded to, a version that can hold
   * it:
   *
   * - A value, cell or attribute is restored only if its target still has the initial value. A field of a list item is
   *   restored to an item whose other fields match.
   * - Your functions convert restored entities and cells, but not single values and attributes. So do not change what
   *   these values and attributes mean.
   * - The values of a removed field are deleted with their entity. Values that your function reads count as converted,
   *   and are not set aside. `{ ...old }` reads them all.
   * - If the entity of a player in the room does not fit, the room stays on its version until it sleeps. If its type
   *   was removed, it is deleted, unless you set `keepEntities`.
   * - An entity that is set aside while rolling back with `back` is not restored under that build.
   * - Timers and effects are also restored when the room migrates to rules that have their handler.
   */
  readonly dropped?: readonly string[]
  /** For each type, a function that converts one entity from the other version. */
  readonly entities?: {
    readonly [Name in EntityName<S>]?: Convert<EntityValues<S, Name>, [entity: EntityFate<TypesOf<S>>]>
  }
  /** For each grid, a function that converts one cell. */
  readonly grids?: { readonly [Name in GridName<S>]?: ConvertCell<CellOf<S, Name>> }
  /** Converts the room's attributes. */
  readonly roomAttributes?: Convert<S['roomAttributes']>
  /** Converts one player's attributes. */
  readonly playerAttributes?: Convert<S['playerAttributes']>
  /**
   * Returns the room's level for this version. Without it, the level stays as it is. `old` is frozen, and undefined if the
   * other version has no level.
   *
   * `tickmesh diff` cannot see the type, so it notices only a level that was added or removed. A rollback uses the
   * function of the earlier version, and has none in `upgrade.back`.
   */
  readonly level?: (old: unknown, from: Pick<UpgradeSource, 'build'>) => S['level']
  /** Converts a match back to an earlier build, for a rollback. */
  readonly back?: WayBack<S>
}

/** `seat` is 0 for the room. */
export type UntypedConvert = Convert<Record<string, unknown>, [seat: number]>
export type UntypedEntityConvert = Convert<Record<string, unknown>, [entity: EntityFate]>

export interface UntypedDowngrade {
  readonly to: string
  readonly entities?: Readonly<Record<string, ConvertBack<Values, [entity: EntityFate]> | undefined>>
  readonly grids?: Readonly<Record<string, ((cell: unknown) => unknown) | undefined>>
  readonly roomAttributes?: ConvertBack<Values>
  readonly playerAttributes?: ConvertBack<Values>
  readonly state?: (state: never) => unknown
}

export interface UntypedUpgrade {
  readonly renamedFrom?: RenamedFrom
  readonly dropped?: readonly string[]
  readonly entities?: Readonly<Record<string, UntypedEntityConvert | undefined>>
  readonly grids?: Readonly<Record<string, ConvertCell<unknown> | undefined>>
  readonly roomAttributes?: UntypedConvert
  readonly playerAttributes?: UntypedConvert
  readonly level?: (old: unknown, from: Pick<UpgradeSource, 'build'>) => unknown
  readonly back?: UntypedDowngrade
  /** In a rollback: the private state that `back.state` has returned. */
  readonly earlierState?: Readonly<Values> | undefined
  /** Where the author has written the functions, if not in `rules.upgrade`. */
  readonly place?: string
  /** Only in a rollback: converts the entities of types that this version lacks. */
  readonly otherEntities?: UntypedEntityConvert
  /** Only in a rollback: the places that the functions of the other version have read. */
  readonly read?: readonly string[]
}

/** Names one of the functions for an error, such as `rules.upgrade.entities.knight`. */
export function placeOf({ place = 'rules.upgrade' }: UntypedUpgrade, name: string): string {
  return `${place}.${name}`
}

/** Says why a match cannot move on to this version. The message is part of a sentence. */
export class UpgradeRefusal extends Error {}

/** Calls one of the author's functions. `place` names it. */
export function callConvert<Result>(place: string, call: () => Result): Result {
  let result: Result
  try {
    result = call()
  } catch (error) {
    throw new UpgradeRefusal(`${place} threw ${describeThrown(error)}`)
  }
  if (!(result instanceof Promise)) return result
  // An unhandled rejection would end the process.
  result.catch(() => {})
  throw new UpgradeRefusal(`${place} is async, but an upgrade cannot wait for it`)
}

/** Stores what the function at `place` has set. Throws UpgradeRefusal if a field cannot hold it. */
export function checkSet<Result>(place: string, store: () => Result): Result {
  try {
    return store()
  } catch (error) {
    if (!(error instanceof NetError)) throw error
    throw new UpgradeRefusal(`after ${place}, ${error.text.replace(/\.$/, '')}`)
  }
}

/** Names the way out for a value of `field` that does not carry over. `place` names the function for it. */
export function remedyFor(misfit: string | undefined, place: string, field: string): string {
  const rename = `. If the value was renamed, add its place in ${field} to rules.upgrade.renamedFrom`
  return `Set it in ${place}${misfit === 'renamed' ? rename : ''}`
}
