/**
 * Defines for a game what a snapshot contains, and in which order. Encoder, decoder and trainer all follow it.
 *
 * Each bit is compressed with a bit model: an estimate of how probable a 1 is. All bit models are in one list. Most
 * numbers in the interfaces below, such as `fresh` and `moved`, are indexes in this list. Sections 10 and 11 of
 * PROTOCOL.md say what each bit model is for.
 */
import type { BlockType } from '../../blocks/collection-block.ts'
import type { ModelTable } from '../../bytes/bit-model.ts'
import { EntropyContexts } from '../../bytes/entropy-contexts.ts'
import type { AnyField } from '../../fields/field.ts'
import { angleShift } from '../../fields/quantize.ts'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
} from '../../game/compiled-game.ts'
import { EMITTER, emitterOffset } from '../../world/event-values.ts'
import { heldInputOffset, pressOffset } from '../../world/input-view.ts'

/**
 * A baseline can be at most this many ticks older than the snapshot. If it is older, the caller must send a full snapshot.
 */
export const MAX_WINDOW_TICKS = 64
/**
 * The range coder has separate probabilities for baselines that are up to 1 snapshot interval old, up to 4, and older.
 */
export const AGE_CLASSES = 3
export const TREND_BITS = 2

/**
 * How the difference between a value and its prediction is computed:
 * - PLAIN: by subtraction.
 * - WRAP, for angles: by subtraction, the shorter way round.
 * - XOR, for flags: by XOR.
 * - TOGGLE, for bools: 1 if they differ.
 * - FLOAT: by subtracting the raw bits.
 */
export const CODING_PLAIN = 0
export const CODING_WRAP = 1
export const CODING_XOR = 2
export const CODING_TOGGLE = 3
export const CODING_FLOAT = 4

/** How a value is encoded: its range, and how its difference from the prediction is computed. */
export interface ValuePlan {
  readonly coding: number
  readonly rawMin: number
  readonly rawMax: number
  /** For angles: `(raw << shift) >> shift` brings a value back into the range of one turn. */
  readonly shift: number
  readonly initial: number
}

export interface FieldPlan extends ValuePlan {
  /** Where this field's values start in `World.ints`. For a field of an event: its index in the event. */
  readonly offset: number
  readonly step: number
  /** Index in `TypePlan.fields` of the velocity that moves this position, or -1. */
  readonly velocity: number
  /** Index of the first bit model for trend-predictor.ts. -1 if that file does not handle this field. */
  readonly trend: number
  readonly fresh: number
  readonly moved: number
  readonly zero: number
  /** Set for a private list, record or text. Its value is then the handle of a block. */
  readonly block: BlockType | undefined
}

export interface KeyPlan {
  readonly keyed: number
  readonly gap: number
  readonly foreign: number
  readonly byPress: number
  readonly age: number
  readonly ordinal: number
}

export interface TypePlan {
  readonly type: CompiledEntity
  readonly index: number
  readonly max: number
  readonly ids: number
  readonly owners: number
  readonly flags: number
  /** Public fields, in the order in which they are encoded. Fields with blocks follow after all tables, and are not here. */
  readonly fields: readonly FieldPlan[]
  /** The hidden fields that the entity's owner gets: first those with `ownerOnly`, then those with `teamOnly`. */
  readonly ownerFields: readonly FieldPlan[]
  /** The index in `ownerFields` from which on the owner's teammates get them, too. */
  readonly teamFrom: number
  /** Fields that not every client may know. The public part of a snapshot does not contain them. */
  readonly hidden: readonly { readonly offset: number; readonly initial: number }[]
  readonly moves: boolean
  readonly linear: readonly { readonly position: FieldPlan; readonly velocity: FieldPlan }[]
  readonly key: KeyPlan
  readonly plain: number
  readonly unowned: number
  readonly owner: number
  readonly freshFlags: number
  readonly anyRemoved: number
  readonly removed: number
  readonly entered: number
  readonly differs: number
  readonly meta: number
  readonly ownerChanged: number
  readonly ownerMoved: number
  readonly flagsMoved: number
}

export interface HeldInputPlan extends ValuePlan {
  /** Where the values of this input start in `World.ints`. There is one value for each seat. */
  readonly offset: number
  /** True if clients may not know this input. The encoder takes `initial` for it; the decoder takes what it gets. */
  readonly isWithheld: boolean
  /** True if the input can go two ways from its neutral value, as a stick can. */
  readonly axis: boolean
  readonly changed: number
  readonly toNeutral: number
  readonly side: number
  readonly inner: number
  readonly moved: number
}

export interface EventPlan {
  readonly fields: readonly FieldPlan[]
  /** Where the emitter is in the event, or -1. It uses the models of `eventKey`. */
  readonly emitter: number
}

export interface SnapshotLayout {
  readonly game: CompiledGame
  readonly types: readonly TypePlan[]
  readonly levels: readonly HeldInputPlan[]
  /** Inputs that no `motion` function reads. They are not in snapshots, because other clients do not need them. */
  readonly hiddenLevels: readonly { readonly offset: number; readonly initial: number }[]
  readonly pressOffsets: readonly number[]
  readonly events: readonly EventPlan[]
  readonly eventBits: number
  readonly seatBits: number
  readonly seed: number
  readonly anyPresence: number
  readonly presence: number
  readonly eventIndex: number
  readonly eventTick: number
  readonly eventUnkeyed: number
  readonly eventKey: KeyPlan
  /** The indexes from here to `trends` are relative: add the result of `EntropyModels.beginBody`. */
  readonly seatChanged: number
  readonly moreChanges: number
  /** For the tick in which an input changed, sent as a number of 1 to 6 bits. There is one entry for each length. */
  readonly changeTick: readonly number[]
  readonly moreEvents: number
  readonly trends: number
  /** The next two indexes are relative: add `EntropyModels.tailBase`. */
  readonly tailAny: number
  readonly tailPresses: readonly number[]
  /** The first bit model for public blocks, and for private ones. The second is relative, as `tailAny` is. */
  readonly blocks: number
  readonly tailBlocks: number
  readonly sharedModels: number
  readonly tailModels: number
  readonly ageModels: number
  readonly modelCount: number
  readonly untrained: ModelTable
}

/** Returns the number of bits that are needed to distinguish `count` values. */
export function bitsFor(count: number): number {
  return count <= 1 ? 0 : 32 - Math.clz32(count - 1)
}

export function ageClass(game: CompiledGame, windowTicks: number): number {
  if (windowTicks <= game.ticksPerSnapshot) return 0
  return windowTicks <= 4 * game.ticksPerSnapshot ? 1 : 2
}

export function valuePlan(field: AnyField): ValuePlan {
  const { rawMin, rawMax } = field.timer ?? field
  const shift = field.kind === 'angle' ? angleShift(field) : 0
  return { coding: codingOf(field), rawMin, rawMax, shift, initial: field.initial }
}

function codingOf(field: AnyField): number {
  if (field.kind === 'angle') return CODING_WRAP
  if (field.kind === 'flags') return CODING_XOR
  if (field.kind === 'bool') return CODING_TOGGLE
  return field.kind === 'float32' ? CODING_FLOAT : CODING_PLAIN
}

type FieldModels = Pick<FieldPlan, 'fresh' | 'moved'> & Partial<Pick<FieldPlan, 'velocity' | 'trend' | 'zero'>>

/** All plans of fields are created here, so that they have the same shape and V8 can optimise code that reads them. */
export function fieldPlan(
  field: AnyField,
  offset: number,
  { fresh, moved, velocity = -1, trend = -1, zero = 0 }: FieldModels,
): FieldPlan {
  const { coding, rawMin, rawMax, shift, initial } = valuePlan(field)
  return {
    coding,
    rawMin,
    rawMax,
    shift,
    initial,
    offset,
    step: field.step,
    velocity,
    trend,
    fresh,
    moved,
    zero,
    block: field.block,
  }
}

/**
 * Returns the index of the velocity field that moves a position. -1 if there is not exactly one, or if that velocity is
 * itself moved by another field (an acceleration).
 */
function steadyVelocity(type: CompiledEntity, place: number): number {
  const [first, second] = type.linear.filter(({ position }) => position === place)
  if (first === undefined || second !== undefined) return -1
  return type.linear.some(({ position }) => position === first.velocity) ? -1 : first.velocity
}

function trendModels(field: AnyField, age: EntropyContexts): number {
  const coding = codingOf(field)
  return field.smooth && (coding === CODING_PLAIN || coding === CODING_WRAP) ? age.symbol(TREND_BITS) : -1
}

function keyPlan(shared: EntropyContexts): KeyPlan {
  return {
    keyed: shared.flag(0.3),
    gap: shared.residual(0.5),
    foreign: shared.flag(0.01),
    byPress: shared.flag(0.5),
    age: shared.residual(0.7),
    ordinal: shared.symbol(4),
  }
}

/**
 * Returns the indexes of the fields in the order in which they are encoded: as declared, except that a velocity
 * comes before the position that it moves.
 */
function codingOrder(type: CompiledEntity): number[] {
  const order: number[] = []
  const seen = new Set<number>()
  const visit = (place: number): void => {
    if (seen.has(place)) return
    seen.add(place)
    const pair = type.linear.find(({ position }) => position === place)
    if (pair !== undefined) visit(pair.velocity)
    order.push(place)
  }
  for (let place = 0; place < type.fields.length; place++) visit(place)
  return order
}

function publicFields(type: CompiledEntity, shared: EntropyContexts, age: EntropyContexts): FieldPlan[] {
  const order = codingOrder(type).filter((place) => {
    const field = type.fields[place]?.field
    return field?.visibility === 'public' && !field.block
  })
  return order.map((place, at): FieldPlan => {
    const { field, offset } = type.fields[place] as (typeof type.fields)[number]
    const velocity = order.indexOf(steadyVelocity(type, place))
    return fieldPlan(field, offset, {
      fresh: shared.residual(0.5),
      moved: age.residual(0.2),
      velocity: velocity < at ? velocity : -1,
      trend: trendModels(field, age),
      zero: age.flags(4, 0.2),
    })
  })
}

function hiddenPlans(
  type: CompiledEntity,
  tail: EntropyContexts,
): Pick<TypePlan, 'ownerFields' | 'teamFrom' | 'hidden'> {
  const ofOwner = type.fields.filter(({ field }) => field.visibility === 'owner')
  const teamFrom = ofOwner.length
  ofOwner.push(...type.fields.filter(({ field }) => field.visibility === 'team'))
  const hidden = type.fields.filter(({ field }) => field.visibility !== 'public')
  return {
    ownerFields: ofOwner.map(({ field, offset }) =>
      fieldPlan(field, offset, { fresh: tail.residual(0.5), moved: tail.residual(0.1) }),
    ),
    teamFrom,
    hidden: hidden.map(({ field, offset }) => ({ offset, initial: field.initial })),
  }
}

function typePlan(
  type: CompiledEntity,
  shared: EntropyContexts,
  tail: EntropyContexts,
  age: EntropyContexts,
): TypePlan {
  const fields = publicFields(type, shared, age)
  const planOf = (place: number) =>
    fields.find(({ offset }) => offset === type.fields[place]?.offset) as (typeof fields)[number]
  const { ownerFields, teamFrom, hidden } = hiddenPlans(type, tail)
  return {
    type,
    index: type.index,
    max: type.max,
    ids: type.base + COLUMN_ID * type.rows,
    owners: type.base + COLUMN_OWNER * type.rows,
    flags: type.base + COLUMN_FLAGS * type.rows,
    fields,
    ownerFields,
    teamFrom,
    hidden,
    moves: type.motion !== undefined,
    linear: type.linear.map(({ position, velocity }) => ({ position: planOf(position), velocity: planOf(velocity) })),
    key: keyPlan(shared),
    plain: shared.flag(0.01),
    unowned: shared.flag(0.5),
    owner: shared.residual(0.3),
    freshFlags: shared.symbol(3),
    anyRemoved: age.flag(0.05),
    removed: age.flags(2, 0.1),
    entered: age.residual(0.05),
    differs: age.flags(4, 0.5),
    meta: age.flag(0.01),
    ownerChanged: age.flag(0.3),
    ownerMoved: age.residual(1),
    flagsMoved: age.symbol(3),
  }
}

function heldInputPlans(game: CompiledGame, shared: EntropyContexts, age: EntropyContexts): HeldInputPlan[] {
  const levels = game.levels.filter((level) => level.shared)
  return levels.map(({ field, index, isPublic }) => ({
    ...valuePlan(field),
    isWithheld: !isPublic,
    offset: heldInputOffset(game, index),
    axis: codingOf(field) === CODING_PLAIN && field.rawMin < field.initial && field.initial < field.rawMax,
    changed: age.flags(4, 0.5),
    toNeutral: shared.flags(2, 0.5),
    side: shared.flags(3, 0.5),
    inner: shared.flags(3, 0.3),
    moved: shared.residual(1),
  }))
}

function eventPlans(game: CompiledGame, shared: EntropyContexts): EventPlan[] {
  return game.events.map((event) => ({
    fields: event.fields.flatMap(({ name, field }, at): FieldPlan[] => {
      if (field.visibility !== 'public' || name === EMITTER) return []
      return [fieldPlan(field, at, { fresh: shared.residual(0.7), moved: 0 })]
    }),
    emitter: emitterOffset(event),
  }))
}

/** All clients of a process share a layout. V8 gives each new one another shape, which makes every read of it slow. */
const layouts = new WeakMap<CompiledGame, SnapshotLayout>()

export function layoutOf(game: CompiledGame): SnapshotLayout {
  const layout = layouts.get(game) ?? makeLayout(game)
  layouts.set(game, layout)
  return layout
}

export function makeLayout(game: CompiledGame): SnapshotLayout {
  const shared = new EntropyContexts()
  const tail = new EntropyContexts()
  const age = new EntropyContexts()
  const hiddenLevels = game.levels.filter((level) => !level.shared)
  const eventBits = bitsFor(game.events.length)
  const plans = {
    game,
    types: game.entities.map((type) => typePlan(type, shared, tail, age)),
    levels: heldInputPlans(game, shared, age),
    hiddenLevels: hiddenLevels.map(({ field, index }) => ({
      offset: heldInputOffset(game, index),
      initial: field.initial,
    })),
    pressOffsets: game.presses.map(({ index }) => pressOffset(game, index)),
    events: eventPlans(game, shared),
    eventBits,
    seatBits: bitsFor(game.seatRows),
    seed: shared.residual(0.05),
    anyPresence: shared.flag(0.05),
    presence: shared.flags(2, 0.3),
    eventIndex: shared.symbol(eventBits),
    eventTick: shared.residual(0.3),
    eventUnkeyed: shared.flag(0.3),
    eventKey: keyPlan(shared),
    seatChanged: age.flag(0.1),
    moreChanges: age.flag(0.1),
    changeTick: [1, 2, 3, 4, 5, 6].map((bits) => age.symbol(bits)),
    moreEvents: age.flags(2, 0.2),
    trends: age.flag(0.5),
    tailAny: tail.flag(0.3),
    tailPresses: game.presses.map(() => tail.residual(0.2)),
    blocks: shared.length,
    tailBlocks: tail.length,
  }
  for (const list of [shared, tail]) list.words.push(...(game.blocks?.models ?? []))
  const lists = [shared, tail, ...Array<EntropyContexts>(AGE_CLASSES).fill(age)]
  const untrained = Uint32Array.from(lists.flatMap(({ words }) => words))
  return {
    ...plans,
    sharedModels: shared.length,
    tailModels: tail.length,
    ageModels: age.length,
    modelCount: untrained.length,
    untrained,
  }
}
