/** Reads the values of one JSON object, and names the place of each that is wrong. */
import { NetError } from '@tickmesh/shared'

export const SAVE_AGAIN = 'Open the file in Tiled, and save it again.'
/** Far above any map, and low enough that sums of such numbers stay finite. */
const MAX_NUMBER = 2 ** 32

export const mapError = (problem: string, remedy: string) => new NetError('BAD_ARGUMENT', problem, remedy)

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** A value in a few characters, for an error. */
export function shown(value: unknown): string {
  if (value === undefined) return 'missing'
  if (typeof value === 'string') return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value)
  if (Array.isArray(value)) return 'a list'
  return isObject(value) ? 'an object' : String(value)
}

/** A value without a `fallback` must exist. */
export class JsonReader {
  readonly values: Record<string, unknown>
  /** For errors: `the layer "walls"`. */
  readonly place: string

  constructor(value: unknown, place: string) {
    if (!isObject(value)) throw mapError(`Expected an object for ${place}, but it is ${shown(value)}.`, SAVE_AGAIN)
    this.values = value
    this.place = place
  }

  has(key: string): boolean {
    return (this.values[key] ?? undefined) !== undefined
  }

  wrong(key: string, expected: string): NetError {
    return mapError(`"${key}" of ${this.place} is ${shown(this.values[key])}, but must be ${expected}.`, SAVE_AGAIN)
  }

  number(key: string, fallback?: number): number {
    const { [key]: value = fallback } = this.values
    if (typeof value !== 'number' || !(Math.abs(value) <= MAX_NUMBER)) throw this.wrong(key, 'a number within ±2^32')
    // Adding 0 turns -0 into 0, as JSON would.
    return value + 0
  }

  integer(key: string, min: number, fallback?: number): number {
    const value = this.number(key, fallback)
    if (!Number.isInteger(value)) throw this.wrong(key, 'a whole number')
    if (value < min) throw this.wrong(key, `${min} or more`)
    return value
  }

  text(key: string, fallback?: string): string {
    const value = this.values[key] ?? fallback
    if (typeof value !== 'string') throw this.wrong(key, 'a string')
    return value
  }

  flag(key: string, fallback: boolean): boolean {
    const value = this.values[key] ?? fallback
    if (value === 0 || value === 1) return value === 1
    if (typeof value !== 'boolean') throw this.wrong(key, 'true or false')
    return value
  }

  oneOf<const T extends string>(key: string, choices: readonly T[], fallback?: T): T {
    const value = this.values[key] ?? fallback
    const choice = choices.find((known) => known === value)
    if (choice === undefined) throw this.wrong(key, `one of ${choices.map(shown).join(', ')}`)
    return choice
  }

  /** The object under a key. An empty one if there is none. */
  part(key: string): JsonReader {
    return new JsonReader(this.values[key] ?? {}, `"${key}" of ${this.place}`)
  }

  /** The objects of a list. `noun` is what errors call one of them. */
  parts(key: string, noun: string, fallback?: readonly []): JsonReader[] {
    const list = this.values[key] ?? fallback
    if (!Array.isArray(list)) throw this.wrong(key, 'a list')
    return Array.from(list, (item: unknown, index) => {
      const name = isObject(item) ? item.name || item.id : undefined
      return new JsonReader(item, `the ${noun} ${name === undefined ? `at [${index}]` : shown(name)} of ${this.place}`)
    })
  }
}
