/**
 * The attributes of a room or a player: their current values, a copy for the game's server code, and the values that
 * clients know. Objects and arrays in `now` and `known` never change, so the two can share them. Game code may write to
 * its copy, and still has to call `setAttributes` before others get the change.
 */
import { NetError } from '@tickmesh/shared'
import {
  copyPlain,
  diffAttributes,
  encodeControl,
  type PlainObject,
  SERVER_CONTROL_LIMITS,
} from '@tickmesh/shared/internal'
import { assertFits } from '../api/assert-fits.ts'

/**
 * Limits for the packed attributes of the room, and of each player. A welcome message contains those of the room and of
 * up to 32 players, and clients read at most 262,144 bytes.
 */
const MAX_ROOM_BYTES = 49_152
const MAX_PLAYER_BYTES = 6_144
/** How many values all attributes of the room, or of a player, may have together. Clients accept no more. */
const MAX_VALUES = 4_000
const SHORTEN = 'Shorten it, such as a chat to its newest lines. Send large data as messages, in pieces.'
/** The log warns when the attributes take more than this share of the limit. */
const NEARLY_FULL = 0.75

type Values = Readonly<Record<string, unknown>>

export class AttributeSet {
  now: Readonly<PlainObject>
  forRules: Readonly<PlainObject>
  /** The attributes as clients know them, or will as soon as they have got the changes that are on their way. */
  known: Readonly<PlainObject>
  readonly owner: 'room' | 'player'
  /** How many bytes each attribute takes, with its name. Empty before the first change. */
  private sizes: ReadonlyMap<string, number> = new Map()
  private bytes = 0

  constructor(initial: Values, owner: 'room' | 'player' = 'player') {
    this.owner = owner
    this.now = copyPlain(initial) as PlainObject
    this.forRules = copyPlain(this.now) as PlainObject
    this.known = this.now
  }

  /** True if `now` may differ from what clients know. */
  get changed(): boolean {
    return this.now !== this.known
  }

  get isNearlyFull(): boolean {
    return this.bytes > this.maxBytes * NEARLY_FULL
  }

  /** Says how much the attributes take, and which attribute takes most. */
  get fullness(): string {
    return fullness(this.sizes, this.bytes, this.maxBytes)
  }

  private get maxBytes(): number {
    return this.owner === 'room' ? MAX_ROOM_BYTES : MAX_PLAYER_BYTES
  }

  /** Merges `patch`, where undefined removes a property. Throws BAD_ARGUMENT if it is not plain data, or too large. */
  merge(patch: Values): void {
    const name = `the attribute object of the ${this.owner}`
    assertFits(patch, name, MAX_VALUES, SHORTEN)
    diffAttributes({}, patch)
    const next = merged(this.now, patch)
    assertFits(next, name, MAX_VALUES, SHORTEN)
    const sizes = this.sizesOf(next)
    let bytes = sizes.size < 16 ? 1 : 3
    for (const size of sizes.values()) bytes += size
    if (bytes > this.maxBytes)
      throw new NetError(
        'BAD_ARGUMENT',
        `the attributes of the ${this.owner} are too large: ${fullness(sizes, bytes, this.maxBytes)}`,
        SHORTEN,
      )
    this.now = next
    this.forRules = merged(this.forRules, patch)
    this.sizes = sizes
    this.bytes = bytes
  }

  private sizesOf(next: Readonly<PlainObject>): ReadonlyMap<string, number> {
    const sizes = new Map<string, number>()
    for (const name of Object.keys(next)) {
      const known = next[name] === this.now[name] ? this.sizes.get(name) : undefined
      sizes.set(name, known ?? sizeOf(`${this.owner}.attributes.${name}`, { [name]: next[name] }))
    }
    return sizes
  }

  /** Continues with the attributes that clients already got from another shard. */
  adopt(known: Values): void {
    this.now = copyPlain(known) as PlainObject
    this.forRules = copyPlain(known) as PlainObject
    this.known = this.now
    this.sizes = new Map()
  }
}

function sizeOf(place: string, attribute: Values): number {
  try {
    return encodeControl(attribute, SERVER_CONTROL_LIMITS).length - 1
  } catch (error) {
    if (!(error instanceof NetError) || error.code !== 'TOO_LARGE') throw error
    const problem = `${place} contains a string of more than ${SERVER_CONTROL_LIMITS.maxStringBytes} bytes.`
    throw new NetError('BAD_ARGUMENT', problem, 'Shorten it. Send large data as messages, in pieces.')
  }
}

function fullness(sizes: ReadonlyMap<string, number>, bytes: number, maxBytes: number): string {
  const [name, size] = [...sizes].reduce((max, one) => (one[1] > max[1] ? one : max), ['', 0])
  return `they take ${bytes} of ${maxBytes} bytes, and the largest, "${name}", takes ${size}.`
}

function merged(old: Readonly<PlainObject>, patch: Values): PlainObject {
  const next: PlainObject = { ...old, ...(copyPlain(patch) as PlainObject) }
  for (const name of Object.keys(patch)) if (patch[name] === undefined) delete next[name]
  return next
}
