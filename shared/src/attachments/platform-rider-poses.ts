/**
 * Draws entities on their supports: children on their parents, and walkers on a mesh's platforms. A rider and its support
 * may be drawn at different times, so a change of either would make the rider jump. It slides instead, by an offset from its
 * place on the support. The display's own smoothing cannot do that, because its offsets include the support's error.
 */

import { floatBits, floatOfBits, wrapRawAngle } from '../fields/quantize.ts'
import { COLUMN_ID, type CompiledEntity, type CompiledField, HEADER_COUNTS } from '../game/compiled-game.ts'
import { copyRow, findRow, teleportsOf } from '../world/entity-rows.ts'
import type { PoseFields } from './pose.ts'
import type { AttachmentDisplay } from './render-frame-api.ts'

/** After this time, 1/e of a slide is left. The display smooths corrections at the same rate. */
const SLIDE_MS = 80
/** A slide counts as over after this time. */
export const MAX_SLIDE_MS = 12 * SLIDE_MS

export interface RiderType {
  readonly type: CompiledEntity
  /** The smooth fields that a support may change. */
  readonly sliding: readonly CompiledField[]
  /** Needed if a quaternion is among them. */
  readonly pose?: PoseFields
  /** True if a slide starts gently. Its speed adds to that of a platform which carries the rider already. */
  readonly easesIn?: boolean
}

/** Unless `slide` says otherwise, riders slide all their smooth fields. */
export function slidesOnSupport({ sliding }: CompiledEntity, compiled: CompiledField): boolean {
  return compiled.field.slide ?? (compiled.field.smooth || sliding.includes(compiled))
}

type Frames = Pick<AttachmentDisplay, 'advancedMs'> & {
  readonly screen: Pick<AttachmentDisplay['screen'], 'world' | 'drawn' | 'leaving'>
}

/** The part of a slide that follows from the entity's history of parents. Offsets bridge only what that leaves. */
export interface Fade {
  readonly isActive: boolean
  /** Changes whenever `shift` may have jumped. */
  readonly key: number
  /** x, y and z for this frame, and what the same history gives for the moment of the last frame. */
  readonly shift: Float64Array
  readonly shiftBefore: Float64Array
}

/** What one entity rides in this frame. */
export interface Ride {
  /** Identifies the support; 0 for none. */
  readonly support: number
  /** Identifies the time from which the entity is drawn. */
  readonly timeline: number
  /** True if the entity takes its place on a new support at once. */
  readonly snaps: boolean
  readonly fade?: Fade
  /** Moves the entity to its place on a support, or `asBefore` to that of the last frame. Returns false if it cannot. */
  placeOn(support: number, asBefore: boolean): boolean
}

class PlatformRider {
  support = 0
  timeline = 0
  snaps = false
  frame = 0
  /** For how long `offsets` have decayed. */
  ageMs = 0.5
  /** For each sliding field, in its stored units. */
  readonly offsets: Float64Array
  /** With `easesIn`, these decay, and `offsets` follow them: a critically damped spring. */
  readonly targets: Float64Array
  easesIn = false
  /** The fade of the last frame. */
  readonly shift = new Float64Array(3)
  key = -1

  constructor(fields: number) {
    this.offsets = new Float64Array(fields)
    this.targets = new Float64Array(fields)
  }

  stopSlide(): void {
    this.offsets.fill(0)
    this.targets.fill(0)
  }
}

/** Two scratch worlds for each game. */
const scratch = /* @__PURE__ */ new WeakMap<object, readonly [Int32Array, Int32Array]>()

export class PlatformRiderPoses {
  readonly #display: Frames
  /** By id: the entities that have a support, or still slide. */
  readonly #riders = new Map<number, PlatformRider>()
  /** By the number of sliding fields. */
  readonly #unused: PlatformRider[][] = []
  readonly #composed: Int32Array
  readonly #start: Int32Array
  #frame = 0
  #nowMs = Number.NaN
  #elapsedMs = 0.5

  constructor(display: Frames) {
    this.#display = display
    const { game } = display.screen.world
    const worlds = scratch.get(game) ?? [new Int32Array(game.worldInts), new Int32Array(game.worldInts)]
    scratch.set(game, worlds)
    this.#composed = worlds[0]
    this.#start = worlds[1]
  }

  /** Call this for each frame, and then `draw` for each entity that can ride. */
  begin(): void {
    this.#elapsedMs = this.#display.advancedMs - this.#nowMs || 0
    this.#nowMs = this.#display.advancedMs
    this.#riders.forEach(this.#decay)
    this.#frame++
  }

  readonly #decay = (rider: PlatformRider, id: number): void => {
    const { offsets, targets, easesIn } = rider
    // Each of a spring's two stages takes half of the time, so the rider is no later on average.
    const decay = ((easesIn ? 2 : 1) * this.#elapsedMs) / SLIDE_MS
    const factor = Math.exp(-decay)
    rider.ageMs += this.#elapsedMs
    for (let n = 0; n < offsets.length; n++) {
      offsets[n] = ((offsets[n] as number) + (targets[n] as number) * decay) * factor
      targets[n] = (targets[n] as number) * factor
    }
    if (rider.frame === this.#frame && (rider.support !== 0 || rider.ageMs <= MAX_SLIDE_MS)) return
    this.#riders.delete(id)
    this.#unused[rider.offsets.length]?.push(rider)
  }

  #add({ sliding, easesIn = false }: RiderType, id: number, timeline: number): PlatformRider {
    this.#unused[sliding.length] ??= []
    const rider = this.#unused[sliding.length]?.pop() ?? new PlatformRider(sliding.length)
    rider.support = rider.ageMs = 0
    rider.timeline = timeline
    rider.key = -1
    rider.easesIn = easesIn
    rider.stopSlide()
    rider.shift.fill(0)
    this.#riders.set(id, rider)
    return rider
  }

  /** What the entity rode when it was last drawn. */
  lastRide(id: number): Omit<Ride, 'placeOn'> | undefined {
    return this.#riders.get(id)
  }

  /** Makes the entity slide from its place in the last frame when it is drawn next, whatever it rides. */
  restart(of: RiderType, id: number): void {
    const rider = this.#riders.get(id) ?? this.#add(of, id, -1)
    rider.timeline = -1
  }

  draw(of: RiderType, row: number, ride: Ride): void {
    const { world, drawn, leaving } = this.#display.screen
    const { ints } = world
    const { type } = of
    const { support, timeline, fade } = ride
    const id = ints[type.base + COLUMN_ID * type.rows + row] as number
    let rider = this.#riders.get(id)
    // The display itself continues a released entity from where it was drawn.
    if (support === 0 && ((rider === undefined && !fade?.isActive) || leaving?.entities.has(id))) return
    rider ??= this.#add(of, id, timeline)
    const then = findRow(type, drawn, drawn[HEADER_COUNTS + type.index] ?? 0, id)
    const snaps = ride.snaps && support !== 0 && support !== rider.support
    const jumps = snaps || then < 0 || teleportsOf(type, drawn, then) !== teleportsOf(type, ints, row)
    const slides = !jumps && (support !== rider.support || timeline !== rider.timeline)
    if (jumps) rider.stopSlide()
    if (slides) this.#findStart(type, row, then, rider, ride)
    if (support !== 0) ride.placeOn(support, false)
    if (slides) this.slide(of, id, this.#start, ints, row)
    if (fade !== undefined) addFade(of, rider, fade, !jumps && (slides || fade.key !== rider.key), ints, row)
    if (rider.ageMs <= MAX_SLIDE_MS) addOffsets(of, rider.offsets, ints, row)
    rider.support = support
    rider.timeline = timeline
    rider.snaps = ride.snaps
    rider.frame = this.#frame
  }

  /** Lets a rider slide from its place in `from` to that in `to`, on top of any slide that it is in. */
  slide({ sliding, pose }: RiderType, id: number, from: Int32Array, to: Int32Array, row: number): void {
    const rider = this.#riders.get(id)
    if (rider === undefined) return
    rider.ageMs = 0
    const flipped = pose?.isFlipped(from, to, row) ? pose.quaternion : undefined
    for (let n = 0; n < sliding.length; n++) {
      const { field, offset } = sliding[n] as CompiledField
      const a = from[offset + row] as number
      const b = to[offset + row] as number
      const sign = flipped?.includes(sliding[n] as CompiledField) ? -1 : 1
      const gap = field.kind === 'float32' ? sign * floatOfBits(a) - floatOfBits(b) : sign * a - b
      const shortest = field.kind === 'angle' ? wrapRawAngle(field, gap) : gap
      rider.offsets[n] = sign * (rider.offsets[n] as number) + shortest
      if (rider.easesIn) rider.targets[n] = sign * (rider.targets[n] as number) + shortest
    }
  }

  /** Writes to `#start` where this frame would show the rider if its ride had not changed. */
  #findStart(type: CompiledEntity, row: number, then: number, rider: PlatformRider, ride: Ride): void {
    const { world, drawn } = this.#display.screen
    const asBefore = rider.timeline !== ride.timeline
    copyRow(type, world.ints, row, this.#composed, row)
    const isPlaced = rider.support === 0 ? !asBefore : ride.placeOn(rider.support, asBefore)
    copyRow(type, isPlaced ? world.ints : drawn, isPlaced ? row : then, this.#start, row)
    copyRow(type, this.#composed, row, world.ints, row)
    // The last frame includes the offsets and the fade.
    if (isPlaced && !asBefore) return
    rider.stopSlide()
    rider.shift.fill(0)
  }
}

function addFade(
  { sliding, pose }: RiderType,
  rider: PlatformRider,
  fade: Fade,
  bridges: boolean,
  ints: Int32Array,
  row: number,
) {
  for (let axis = 0; bridges && axis < 3; axis++) {
    const of = pose?.axes[axis]
    const n = of === undefined ? -1 : sliding.indexOf(of)
    const gap = (rider.shift[axis] as number) - (fade.shiftBefore[axis] as number)
    if (of !== undefined && n >= 0)
      rider.offsets[n] = (rider.offsets[n] as number) + (of.field.kind === 'float32' ? gap : gap / of.field.step)
  }
  rider.shift.set(fade.shift)
  rider.key = fade.key
  if (!fade.isActive) return
  rider.ageMs = 0
  pose?.translate(ints, row, fade.shift)
}

function addOffsets({ sliding, pose }: RiderType, offsets: Float64Array, ints: Int32Array, row: number): void {
  let isTurned = false
  for (let n = 0; n < sliding.length; n++) {
    const { field, offset } = sliding[n] as CompiledField
    const by = offsets[n] as number
    const raw = ints[offset + row] as number
    if (by === 0) continue
    isTurned ||= pose?.quaternion.includes(sliding[n] as CompiledField) === true
    if (field.kind === 'float32') ints[offset + row] = floatBits(floatOfBits(raw) + by)
    else if (field.kind === 'angle') ints[offset + row] = wrapRawAngle(field, raw + Math.round(by))
    else ints[offset + row] = Math.min(field.rawMax, Math.max(field.rawMin, raw + Math.round(by)))
  }
  if (isTurned) pose?.normalize(ints, row)
}
