/** Converts single entities of one type of another version: by the names of their fields, then by the author's function. */
import type { CompiledEntity } from '../game/compiled-game.ts'
import { fieldText, isSameField } from './convert-value.ts'
import { FieldReadTracker } from './field-read-tracker.ts'
import type { Table } from './orphaned-data.ts'
import {
  convertRaw,
  incompatibilityOf,
  initialRaw,
  isSameRaw,
  plainOf,
  type Raw,
  type Row,
  rawOf,
  valuesOf,
} from './raw-field-value.ts'
import { isWorthKeeping, pathOfRemoved, type RemovedField, removedFields } from './removed-fields.ts'
import { type Incompatibility, NO_ROOM, REMOVED, type SchemaConversion } from './schema-conversion.ts'
import type { NamedField } from './schema-description.ts'
import {
  callConvert,
  checkSet,
  placeOf,
  remedyFor,
  type UntypedEntityConvert,
  UpgradeRefusal,
} from './upgrade-rules.ts'

/** An error shows at most this many characters of a value. */
const MAX_SHOWN = 120
const AFTER_ROLLBACK: Incompatibility = {
  cause: 'it did not fit in the rollback to this build, and waits for another one',
}

export interface Source extends Omit<Table, 'rows'> {
  readonly wasAside: boolean
}

/** `at` is the index of the field in the other version, and `was` the place in that version. */
type MissingHere = RemovedField & { readonly type: string; readonly at: number; readonly was: string }

export interface Converted {
  readonly type: CompiledEntity
  readonly raws: Raw[]
  /** What the entity had, but does not take along. */
  readonly missing: readonly MissingHere[]
}

type Values = Record<string, unknown>
/** Undefined: the field has no value yet. */
type Raws = readonly (Raw | undefined)[]

export class EntityConverter {
  readonly source: Source
  /** The type and its old fields, with the names of this version. */
  readonly name: string
  readonly fields: readonly NamedField[]
  readonly #conversion: SchemaConversion
  readonly #watch = new FieldReadTracker()
  /** The fields of this version, each with the old one and its index. */
  readonly #pairs: readonly (NamedField & { readonly at: number; readonly was: NamedField['field'] | undefined })[]
  readonly #changed: readonly string[]
  readonly #missing: readonly MissingHere[]
  readonly #convert: UntypedEntityConvert | undefined
  /** Names `#convert` in errors. */
  readonly #place: string

  constructor(source: Source, conversion: SchemaConversion) {
    const { renames, described } = conversion
    const name = renames.name(source.name)
    const fields = renames.fields(source.fields, source.name, name)
    const now = described.entities.find((type) => type.name === name)?.fields ?? []
    const functions = source.wasAside ? conversion.functionsFor(source) : conversion.functions
    this.source = source
    this.name = name
    this.fields = fields
    this.#conversion = conversion
    this.#pairs = now.map((one) => {
      const at = fields.findIndex((old) => old.name === one.name)
      return { ...one, at, was: fields[at]?.field }
    })
    this.#changed = this.#pairs.flatMap(({ name, field, was }) => (was && !isSameField(was, field) ? name : []))
    this.#missing = fields
      .flatMap((old, at) =>
        removedFields(now.find((one) => one.name === old.name)?.field, old).map((missing) => {
          const was = pathOfRemoved(source.name, { ...missing, ...source.fields[at] })
          return { ...missing, type: name, at, was }
        }),
      )
      .filter(({ was }) => functions.read?.includes(was) !== true)
    this.#convert = functions.entities?.[name] ?? functions.otherEntities
    this.#place = placeOf(functions, `entities.${name}`)
  }

  /** Returns a `Incompatibility` if the world may go on without the entity. Throws UpgradeRefusal if the author must decide. */
  convert(row: Row): Converted | Incompatibility | 'dropped' {
    const { wasAside, notFor } = this.source
    const isDropped = this.#conversion.isDropped(this.name)
    if (wasAside && isDropped) return NO_ROOM
    if (wasAside && notFor !== undefined && notFor === this.#conversion.to.build) return AFTER_ROLLBACK
    const carried = this.#pairs.map(({ field, was, at }) =>
      was === undefined ? initialRaw(field) : convertRaw(was, field, row.raws[at] ?? 0),
    )
    try {
      return this.#converted(row, carried)
    } catch (error) {
      // A function that was written before a value existed may fail on it.
      const isNarrowed = carried.some((raw, at) => raw === undefined && this.#misfitAt(at, row) === 'narrowed')
      if (error instanceof UpgradeRefusal && (wasAside || (isNarrowed && !isDropped && this.#conversion.lasts)))
        return { cause: error.message }
      throw error
    }
  }

  #misfitAt(index: number, { raws }: Row) {
    const { field, was, at = 0 } = this.#pairs[index] ?? {}
    return field && was && incompatibilityOf(was, field, raws[at] ?? 0)
  }

  #converted(row: Row, carried: readonly (Raw | undefined)[]): Converted | Incompatibility | 'dropped' {
    const { read } = this.#watch
    read.clear()
    const type = this.#typeNamed(this.name)
    const raws = this.#convert === undefined ? carried : this.#call(row, carried)
    if (raws === 'dropped' || 'type' in raws) return raws
    if (type === undefined) return REMOVED
    const unset = [...raws.keys()].filter((at) => raws[at] === undefined)
    const needsAuthor = unset.find((at) => carried[at] !== undefined || this.#misfitAt(at, row) !== 'narrowed')
    if (needsAuthor !== undefined) throw new UpgradeRefusal(this.#causeOf(needsAuthor, row))
    if (unset[0] !== undefined) return { cause: this.#causeOf(unset[0], row) }
    // What the function has read lives on in what it has set. It must not come back a second time.
    const missing = this.#missing.filter((one) => !read.has(one.was) && isWorthKeeping(one, row.raws[one.at] ?? 0))
    return { type, raws: raws.filter((raw) => raw !== undefined), missing }
  }

  #causeOf(index: number, row: Row): string {
    const { name, field, was, at = 0 } = this.#pairs[index] ?? {}
    if (field === undefined || was === undefined) return `${this.#place} has set ${this.name}.${name} to undefined`
    const value = JSON.stringify(plainOf(was, row.raws[at] ?? 0))
    const shown = value.length > MAX_SHOWN ? `${value.slice(0, MAX_SHOWN)} …` : value
    const remedy = remedyFor(this.#misfitAt(index, row), this.#place, `${this.name}.${name}`)
    return `${this.name}.${name} is ${shown}, which ${fieldText(field)} cannot hold. ${remedy}`
  }

  #typeNamed(name: string): CompiledEntity | undefined {
    return this.#conversion.to.entities.find((type) => type.name === name && type.grid === undefined)
  }

  /** Returns the raw values after the author's function, or what it has put in the entity's place. */
  #call(row: Row, carried: Raws): Raws | Converted | 'dropped' {
    const { name, build, fields } = this.source
    const values = Object.assign(valuesOf(fields, row), { type: name })
    const old = this.#missing.length > 0 ? this.#watch.copy(values, name) : values
    const next = valuesOf(this.#pairs, { ...row, raws: carried })
    let fate: (() => Converted | 'dropped') | undefined
    const entity = {
      drop() {
        fate = () => 'dropped'
      },
      replace: (type: string, values: Values = {}) => {
        fate = () => this.#replacement(type, values)
      },
    }
    callConvert(this.#place, () => this.#convert?.(old, next, { build, changed: this.#changed }, entity))
    const result = fate?.() ?? this.#rawsOf(this.#typeNamed(this.name), next)
    const isSame = Array.isArray(result) && result.every((raw, at) => isSameRaw(raw, carried[at]))
    this.#conversion.hasChanged ||= !isSame
    return result
  }

  #rawsOf(type: CompiledEntity | undefined, values: Values): (Raw | undefined)[] {
    return checkSet(this.#place, () =>
      (type?.fields ?? []).map(({ name, field }) =>
        values[name] === undefined ? undefined : rawOf(field, values[name], `${type?.name}.${name}`),
      ),
    )
  }

  #replacement(name: string, values: Values): Converted {
    const type = this.#typeNamed(name)
    const fields = this.#conversion.described.entities.find((other) => other.name === name)?.fields
    if (type === undefined || fields === undefined)
      throw new UpgradeRefusal(`${this.#place} replaces an entity by a "${name}", but there is no such type`)
    const unknown = Object.keys(values).find((set) => !fields.some((field) => field.name === set))
    if (unknown !== undefined)
      throw new UpgradeRefusal(`${this.#place} sets ${name}.${unknown}, but there is no such field`)
    const raws = this.#rawsOf(type, values)
    return { type, raws: fields.map(({ field }, at) => raws[at] ?? initialRaw(field)), missing: [] }
  }
}
