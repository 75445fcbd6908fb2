/**
 * A client says where it drew its player: the origin of its shots. The server believes only what a screen can have shown.
 *
 * A display frame shows the player at most one tick's way from the end of the newest predicted tick. The next tick may run
 * between the snapshot and the click. So a ray starts within one tick's way of where the player was at the end of one of the two
 * ticks before its input. That way is the distance that the player has really moved in that tick: a player who stands
 * gains nothing.
 */
import {
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  clearSlots,
  FRACTION_ONE,
  findRow,
  frameLagOf,
  fromRaw,
  HEADER_COUNTS,
  type InputRing,
  isOriginField,
  isPlacement,
  originKey,
  type ShotOrigin,
  type Simulation,
  type SnapshotSource,
  toRaw,
  type View,
} from '@tickmesh/shared/internal'

/** With more ticks a second than this, several ticks may run between a snapshot and a click. */
const USUAL_DISPLAY_HZ = 60
/** The keys of an entity's fields differ by less than this. */
const FIELDS = 64
/** More than the longest input delay, and the ticks of a display frame. */
const MAX_TICKS = 40
/** The line of `values` that has the claim. */
const CLAIM = MAX_TICKS

/** Line n has the fields of the checked entity, n ticks before the end of its input's tick. All rooms share this memory. */
const values = new Float64Array((MAX_TICKS + 1) * FIELDS)
const isClaimed = new Uint8Array(FIELDS)

const valueAt = (line: number, field: number): number => values[line * FIELDS + field] ?? 0

function distance(fields: readonly number[], line: number, other: number): number {
  let square = 0
  for (const field of fields) square += (valueAt(line, field) - valueAt(other, field)) ** 2
  return Math.sqrt(square)
}

function load({ fields }: CompiledEntity, ints: Int32Array, row: number, line: number): void {
  fields.forEach(({ field, offset }, index) => {
    if (field.smooth) values[line * FIELDS + index] = Number(fromRaw(field, ints[offset + row] ?? 0))
  })
}

/** The fields of a position are limited together. Each other field, such as the height of the eyes, is limited alone. */
function groupsOf(type: CompiledEntity): number[][] {
  const { fields } = type
  const indexes = fields.flatMap(({ field }, index) => (isOriginField(field) ? [index] : []))
  const position = indexes.filter((index) => isPlacement(type, fields[index] as CompiledField))
  return [position, ...indexes.filter((index) => !position.includes(index)).map((index) => [index])]
}

/** Computes an origin only if a step needs it. */
export interface OriginSource {
  origin(): ShotOrigin | undefined
}

interface CheckedMatch {
  readonly game: CompiledGame
  readonly sim: Simulation
  readonly history: SnapshotSource
}

export class ShotOriginValidator {
  /** Returns a world whose row 0 has the entity as it was after a tick that ran late. Undefined for any other tick. */
  latePath: ((entity: View, tick: number) => Int32Array | undefined) | undefined = undefined
  private readonly match: CheckedMatch
  private readonly groups: readonly (readonly number[])[][]
  /** How many ticks before its input's tick an honest screen can have its newest predicted tick. */
  private readonly ticksBack: number
  /** For each seat: the origin of the input that this tick uses, and the tick of that input. */
  private readonly claims: (ShotOrigin | OriginSource | undefined)[] = []
  private readonly claimTicks: Int32Array
  private readonly believed: number[] = []

  constructor(match: CheckedMatch) {
    const { game, sim } = match
    this.match = match
    this.groups = game.entities.map(groupsOf)
    this.ticksBack = 1 + Math.ceil(game.tickRate / USUAL_DISPLAY_HZ) + game.inputDelayTicks
    this.claimTicks = new Int32Array(game.seatRows)
    sim.inputs.origins = this.believed
    sim.inputs.onOrigin = (entity) => this.check(entity)
  }

  /** How many ticks of an entity's path a check reads. */
  get pathTicks(): number {
    return this.ticksBack + 2
  }

  /** Call this when a tick begins. */
  forget(): void {
    if (this.claims.length === 0) return
    clearSlots(this.claims)
    if (this.believed.length > 0) this.believed.length = 0
  }

  /** `inputTick` is earlier than the running tick if a press has come late. */
  claim(seat: number, ring: InputRing, inputTick: number, source?: OriginSource): void {
    const slot = ring.find(inputTick)
    const origin = slot < 0 ? source : ring.origins[slot]
    if (origin === undefined) return
    const { game, sim } = this.match
    if (!('origin' in origin)) sim.inputs.frameLags[seat] = frameLagOf(origin, game)
    // A direct bot has no input delay.
    else if (game.inputDelayTicks > 0) sim.inputs.frameLags[seat] = FRACTION_ONE
    this.claims[seat] = origin
    this.claimTicks[seat] = inputTick
  }

  /** Runs when a step needs the origin of `entity`. Only then is it known how far the entity moves in this tick. */
  private check(entity: View): void {
    const { believed, match } = this
    const { ints, row, owner } = entity
    const claim = this.claims[owner]
    const type = match.sim.world.byName[entity.type]?.type
    if (claim === undefined || type === undefined) return
    const key = originKey(type, ints, row)
    let isChecked = false
    for (let at = 0; at < believed.length; at += 2) isChecked ||= type.fields[(believed[at] ?? 0) - key] !== undefined
    if (!isChecked) this.believe(type, entity, 'origin' in claim ? (claim.origin() ?? []) : claim, key)
    for (let at = 0; at < believed.length; at += 2) {
      const field = type.fields[(believed[at] ?? 0) - key]
      // Journals have no origins, so standbys and recordings get the result of this tick.
      if (field !== undefined && ints[field.offset + row] !== believed[at + 1]) match.sim.inputs.isRepeatable = false
    }
  }

  private believe(type: CompiledEntity, entity: View, claim: ShotOrigin, key: number): void {
    const lines = this.loadWay(type, entity, key)
    load(type, entity.ints, entity.row, CLAIM)
    isClaimed.fill(0)
    for (let at = 0; at < claim.length && lines > 0; at += 2) {
      const index = (claim[at] ?? 0) - key
      const field = type.fields[index]?.field
      const value = field?.smooth ? Number(fromRaw(field, claim[at + 1] ?? 0)) : Number.NaN
      if (!Number.isFinite(value)) continue
      values[CLAIM * FIELDS + index] = value
      isClaimed[index] = 1
    }
    for (const group of this.groups[type.index] ?? []) {
      if (!group.some((index) => isClaimed[index] === 1)) continue
      this.limit(group, lines)
      for (const index of group) {
        const field = type.fields[index]?.field
        if (field !== undefined) this.believed.push(key + index, toRaw(field, valueAt(CLAIM, index), false, ''))
      }
    }
  }

  /** Fills `values` with where the entity has been, back to its last teleport at most. Returns the number of lines. */
  private loadWay(type: CompiledEntity, entity: View, key: number): number {
    const inputTick = this.claimTicks[entity.owner] ?? 0
    let line = 0
    for (; line < this.pathTicks; line++) {
      const isNow = inputTick - line === entity.world.tick
      const late = isNow ? undefined : this.latePath?.(entity, inputTick - line)
      const ints = isNow ? entity.ints : (late ?? this.match.history.find(inputTick - line))
      if (ints === undefined) break
      const count = late === undefined ? (ints[HEADER_COUNTS + type.index] ?? 0) : 1
      const row = isNow ? entity.row : findRow(type, ints, count, entity.id)
      if (row < 0 || originKey(type, ints, row) !== key) break
      load(type, ints, row, line)
    }
    return line
  }

  /** Moves the claim for these fields to the nearest values that a screen can have shown. */
  private limit(fields: readonly number[], lines: number): void {
    let nearest = 0
    let allowed = 0
    let excess = distance(fields, 0, CLAIM)
    for (let line = 1; line < lines && line <= this.ticksBack; line++) {
      // A snapshot may show the way of the next tick, or go on as in the last one if the player turns after the snapshot.
      const way = Math.max(distance(fields, line, line - 1), line + 1 < lines ? distance(fields, line, line + 1) : 0)
      const beyond = distance(fields, line, CLAIM) - way
      if (beyond > excess) continue
      nearest = line
      allowed = way
      excess = beyond
    }
    if (excess <= 0) return
    const share = allowed / distance(fields, nearest, CLAIM)
    for (const field of fields) {
      const from = valueAt(nearest, field)
      values[CLAIM * FIELDS + field] = from + (valueAt(CLAIM, field) - from) * share
    }
  }
}
