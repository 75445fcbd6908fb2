/**
 * One conversion of a match to this version of the game. It decides what happens to the things that this version cannot
 * hold. A persistent world sets them aside, and each later conversion offers them again. Other matches lose what was removed,
 * and are refused for the rest.
 */

import type { CompiledGame } from '../game/compiled-game.ts'
import { isSchemaOf, isVersionOf } from '../journal/former-rules/former-schema.ts'
import { unpackDowngrade } from './downgrade.ts'
import { NOTHING_ASIDE, type OrphanedData } from './orphaned-data.ts'
import { describeGame, type GameDescription } from './schema-description.ts'
import { namesOf, placeIn, type RenamedFrom, SchemaRenames } from './schema-renames.ts'
import { type UntypedUpgrade, UpgradeRefusal } from './upgrade-rules.ts'

/** What a conversion has done with the things of one place, such as `chest` or `chest.gold`. */
export interface ConversionOutcome {
  readonly place: string
  /** `waiting`: they were aside before, and still are. `evicted`: saved seats that leave. */
  readonly fate: 'aside' | 'dropped' | 'waiting' | 'returned' | 'evicted'
  readonly count: number
  /** Why the first of them does not fit. */
  readonly cause: string
}

export interface ConversionOptions {
  readonly from: GameDescription
  readonly to: CompiledGame
  /** This version's `rules.upgrade`. */
  readonly own: UntypedUpgrade
  /** In a rollback: the values of `rules.upgrade.back`, which replace the functions of `own`. */
  readonly back?: Uint8Array | undefined
  /** True if the match is of this version already, so that no function must change it. */
  readonly isCurrent?: boolean
  readonly theirRenames?: RenamedFrom | undefined
  readonly rules?: { readonly keepEntities?: boolean; readonly timers?: object; readonly effects?: object }
  /** Only for a persistent world. */
  readonly aside?: OrphanedData | undefined
  /** Only for a saved world, whose seats leave if they do not fit. The conversion adds them here. */
  readonly evicted?: EvictedSeats | undefined
}

/** Maps each evicted seat to entity ids. Only a seat above `maxPlayers` has any: its entities, which lose their owner. */
export type EvictedSeats = Map<number, number[]>

/** Why something does not fit. A match that does not last goes on without it if it `isRemoved`, and is refused otherwise. */
export interface Incompatibility {
  readonly cause: string
  readonly isRemoved?: boolean
}

export const REMOVED: Incompatibility = { cause: 'this version does not have it', isRemoved: true }

export class SchemaConversion {
  readonly from: GameDescription
  readonly to: CompiledGame
  readonly described: GameDescription
  /** The functions that convert the match. For what was aside, see `functionsFor`. */
  functions: UntypedUpgrade
  readonly renames: SchemaRenames
  readonly lasts: boolean
  /** `kept`: they stay in the persistent world when their players leave. `saved`: they last as long as their saved seats. */
  readonly playerEntities: 'kept' | 'saved' | 'transient'
  /** True if the values of `rules.upgrade.back` convert the match. */
  readonly goesBack: boolean
  /** What was aside before. */
  readonly offered: OrphanedData
  /** What is aside afterwards. */
  readonly aside: { [List in keyof OrphanedData]: OrphanedData[List][number][] }
  /** False as long as the world has the same schema and content as before. */
  hasChanged: boolean
  readonly #own: UntypedUpgrade
  readonly #evicted: EvictedSeats | undefined
  readonly #cuts = new Map<string, ConversionOutcome>()

  /** Throws UpgradeRefusal. */
  constructor({ from, to, own, back, isCurrent, theirRenames, rules, aside, evicted }: ConversionOptions) {
    this.from = from
    this.to = to
    this.described = describeGame(to)
    this.renames = new SchemaRenames(namesOf(this.described, rules), own.renamedFrom, theirRenames)
    this.functions = back ? unpackDowngrade(back, to, this.renames) : isCurrent ? {} : own
    this.goesBack = back !== undefined
    this.lasts = aside !== undefined
    const areKept = this.lasts && rules?.keepEntities === true
    this.playerEntities = areKept ? 'kept' : evicted !== undefined ? 'saved' : 'transient'
    this.offered = aside ?? NOTHING_ASIDE
    this.aside = { tables: [], columns: [], grids: [], others: [] }
    this.hasChanged = !isSchemaOf(to, from.schema)
    this.#own = own
    this.#evicted = evicted
  }

  get cuts(): ConversionOutcome[] {
    return [...this.#cuts.values()]
  }

  /** The functions for what was set aside. What comes from this version needs none. */
  functionsFor(version: { readonly schema: number; readonly build: string }): UntypedUpgrade {
    return isVersionOf(this.to, version) ? {} : this.#own
  }

  isDropped(place: string): boolean {
    return this.#own.dropped?.includes(place) === true
  }

  /**
   * Decides what happens to `count` things at `place` that do not fit the new version. Returns true to set them aside,
   * and false to delete them. Throws UpgradeRefusal if they may be neither set aside nor deleted.
   */
  cut(place: string, { cause, isRemoved }: Incompatibility, wasAside = false, count = 1): boolean {
    const isDropped = this.isDropped(place)
    if (!(this.lasts || isDropped || isRemoved)) throw new UpgradeRefusal(cause)
    const isKept = this.lasts && !isDropped
    this.note(place, isKept ? (wasAside ? 'waiting' : 'aside') : 'dropped', count, cause)
    return isKept
  }

  /** Returns the seat's entry in `evicted`. Throws UpgradeRefusal in a running match, whose players must go on. */
  evict(seat: number, cause: string): number[] {
    if (this.#evicted === undefined) throw new UpgradeRefusal(cause)
    const known = this.#evicted.get(seat)
    if (known !== undefined) return known
    const entities: number[] = []
    this.#evicted.set(seat, entities)
    this.note('saved seat', 'evicted', 1, cause)
    return entities
  }

  note(place: string, fate: ConversionOutcome['fate'], count = 1, cause = ''): void {
    if (count === 0) return
    const known = this.#cuts.get(`${fate} ${place}`)
    this.#cuts.set(`${fate} ${place}`, {
      place,
      fate,
      count: count + (known?.count ?? 0),
      cause: known?.cause ?? cause,
    })
    this.hasChanged ||= fate !== 'waiting'
  }

  /** Cuts an attribute, a timer, an effect, the level or `opaque`. Throws UpgradeRefusal. */
  cutOther(list: string, name: string, value: unknown, misfit = REMOVED, wasAside = false): void {
    if (this.cut(placeIn(list, name), misfit, wasAside)) this.aside.others.push({ list, name, value })
  }

  /** Offers again what `cutOther` has set aside in `list`. `take` returns false if it has no room for it. */
  offerOthers(list: string, take: (name: string, value: unknown) => boolean): void {
    for (const { name: was, value } of this.offered.others.filter((other) => other.list === list)) {
      const name = this.renames.name(was, list)
      if (!this.isDropped(placeIn(list, name)) && take(name, value)) this.note(placeIn(list, name), 'returned')
      else this.cutOther(list, name, value, NO_ROOM, true)
    }
  }

  /** Returns the level or `opaque` state for this version: the other version's `bytes`, or else those that were aside. */
  carryBytes(place: 'level' | 'opaque', bytes: Uint8Array | undefined): Uint8Array | undefined {
    const isDeclared = this.to[place] !== undefined
    let carried = isDeclared ? bytes : undefined
    this.offerOthers(place, (_, value) => {
      if (!isDeclared || carried !== undefined || !(value instanceof Uint8Array)) return false
      carried = value
      return true
    })
    if (!isDeclared && bytes !== undefined) this.cutOther(place, '', bytes)
    return carried
  }
}

export const NO_ROOM: Incompatibility = { cause: 'this version does not have it, or another value is in its place' }
