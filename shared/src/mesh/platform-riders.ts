/**
 * A client renders moving platforms at predicted time, but interpolates remote players. This code shifts each remote
 * player who rides a platform by the platform's movement between those times. Lag compensation does the same.
 */

import { PlatformRiderPoses, type Ride, type RiderType } from '../attachments/platform-rider-poses.ts'
import type { AttachmentDisplay } from '../attachments/render-frame-api.ts'
import { floatBits, floatOfBits } from '../fields/quantize.ts'
import type { Riders } from '../game/attachments.ts'
import { COLUMN_ID, type CompiledField } from '../game/compiled-game.ts'
import type { SeenFrame } from '../sim/lag-compensation/seen-frame.ts'
import type { TickInputs } from '../sim/tick-inputs.ts'
import { FRACTION_ONE } from '../world/interpolation.ts'
import { invalidateSpatialIndex, type World } from '../world/world.ts'
import { followPath, onPath, type Platform } from './level-mesh.ts'

/** The two snapshots between which a screen shows others, and how far between them. */
const stamp = /* @__PURE__ */ new Float64Array(3)
const shift = /* @__PURE__ */ new Float64Array(3)

type Moving = Pick<Platform, 'path'>

/** An entity type that may ride. */
export interface WalkerType extends RiderType {
  /** x, y and z. */
  readonly axes: readonly CompiledField[]
  readonly platforms: readonly Moving[]
  /** The number of the entity's platform, from 1; 0 for none. */
  supportOf(world: World, row: number): number
}

export class PlatformRiders implements Riders {
  /** Indexed by entity type. */
  readonly #types: readonly (WalkerType | undefined)[]
  #drawn: RenderedCharacters | undefined

  constructor(types: readonly (WalkerType | undefined)[]) {
    this.#types = types
  }

  draw(display: AttachmentDisplay): void {
    this.#drawn ??= new RenderedCharacters(display)
    this.#drawn.draw(this.#types)
  }

  /** A replay leaves riders in the past, because journals have the result of a tick that moves one. */
  rewind(seen: World, frame: SeenFrame, inputs: TickInputs): void {
    if (inputs.isReplayed || inputs.isDirectBot[frame.seat] === 1 || seen.game.predict === 'all') return
    if (this.carryAll(seen, frame.stamp, frame.presentTick)) inputs.isRepeatable = false
  }

  carries(type: number): boolean {
    return this.#types[type] !== undefined
  }

  carryAll(seen: World, viewStamp: Int32Array, tick: number, supports?: Int32Array): boolean {
    let hasRiders = false
    stamp.set(viewStamp)
    for (let index = 0; index < this.#types.length; index++) {
      const walker = this.#types[index]
      for (let row = 0; walker !== undefined && row < seen.table(index).count; row++) {
        const support = walker.supportOf(seen, row)
        if (supports !== undefined) supports[walker.type.base + row] = support
        if (support === 0) continue
        carry(walker, walker.platforms[support - 1] as Moving, seen, row, tick)
        hasRiders = true
      }
    }
    invalidateSpatialIndex(seen)
    return hasRiders
  }
}

/** A support is the number of a platform, from 1. Only walkers on timeline 0, the past, have one. */
class RenderedCharacters implements Ride {
  support = 0
  timeline = 0
  readonly snaps = false
  readonly #display: AttachmentDisplay
  readonly #riders: PlatformRiderPoses
  /** The walker that is being drawn, with its rows in the frame and in the past. */
  #walker: WalkerType | undefined
  #row = 0
  #pastRow = 0

  constructor(display: AttachmentDisplay) {
    this.#display = display
    this.#riders = new PlatformRiderPoses(display)
  }

  draw(types: readonly (WalkerType | undefined)[]): void {
    const { screen, prediction, playback } = this.#display
    const { world, past, present, leaving } = screen
    setStamp(playback.stamp.older, playback.stamp.newer, playback.stamp.fraction)
    this.#riders.begin()
    for (let index = 0; index < types.length; index++) {
      const walker = types[index]
      const { type, count } = world.table(index)
      this.#walker = walker
      for (let row = 0; walker !== undefined && row < count; row++) {
        const id = world.ints[type.base + COLUMN_ID * type.rows + row] ?? 0
        const view = present.table(index).get(id)
        this.#row = row
        this.#pastRow = past.table(index).rowOf(id)
        const isAhead = (view !== undefined && prediction.predicts(view, present)) || leaving?.entities.has(id)
        this.timeline = isAhead || this.#pastRow < 0 ? 1 : 0
        this.support = this.timeline === 0 ? walker.supportOf(past, this.#pastRow) : 0
        this.#riders.draw(walker, row, this)
      }
    }
  }

  placeOn(support: number, asBefore: boolean): boolean {
    const { world, past } = this.#display.screen
    const walker = this.#walker
    const platform = walker?.platforms[support - 1]
    if (asBefore || walker === undefined || platform === undefined) return false
    for (let axis = 0; axis < 3; axis++) {
      const { offset } = walker.axes[axis] as CompiledField
      world.ints[offset + this.#row] = past.ints[offset + this.#pastRow] as number
    }
    carry(walker, platform, world, this.#row, this.#display.drawnTick)
    return true
  }
}

/** Moves a walker with a platform, from the time in `stamp` to `tick`. */
function carry(walker: WalkerType, platform: Moving, { ints, game }: World, row: number, tick: number): void {
  const older = stamp[0] as number
  const share = older === stamp[1] ? 0 : (stamp[2] as number) / FRACTION_ONE
  shift.fill(0)
  addOffset(platform, tick / game.tickRate, 1)
  // The walker was interpolated between two snapshots, so its platform must be, too.
  addOffset(platform, (older === stamp[1] ? shownTick() : older) / game.tickRate, share - 1)
  addOffset(platform, (stamp[1] as number) / game.tickRate, -share)
  for (let axis = 0; axis < 3; axis++) {
    const { field, offset } = walker.axes[axis] as CompiledField
    const raw = ints[offset + row] ?? 0
    const by = shift[axis] as number
    if (field.kind === 'float32') ints[offset + row] = floatBits(floatOfBits(raw) + by)
    else ints[offset + row] = Math.min(field.rawMax, Math.max(field.rawMin, raw + Math.round(by / field.step)))
  }
}

function setStamp(older: number, newer: number, fraction: number): void {
  stamp[0] = older
  stamp[1] = newer
  stamp[2] = fraction
}

/** Beyond the newest snapshot, both ticks of a stamp are the same, and its fraction counts whole ticks. */
function shownTick(): number {
  const older = stamp[0] as number
  return older + (((stamp[1] as number) - older || FRACTION_ONE) * (stamp[2] as number)) / FRACTION_ONE
}

function addOffset({ path }: Moving, seconds: number, weight: number): void {
  onPath[3] = seconds
  followPath(path)
  for (let axis = 0; axis < 3; axis++) shift[axis] = (shift[axis] as number) + weight * (onPath[axis] as number)
}
