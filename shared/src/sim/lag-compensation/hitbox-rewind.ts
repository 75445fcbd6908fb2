/** The parts of lag compensation that only a game with a hitbox needs. */
import { floatOfBits } from '../../fields/quantize.ts'
import { LOCKED_PAST } from '../../fields/row-view.ts'
import {
  COLUMN_ID,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  HEADER_COUNTS,
} from '../../game/compiled-game.ts'
import { isPlacement } from '../../game/position.ts'
import { teleportsOf } from '../../world/entity-rows.ts'
import { lerpRaw } from '../../world/interpolation.ts'
import { World } from '../../world/world.ts'
import { PREDICTED, rowById, timelineOf } from '../timeline.ts'
import { SearchableWorld } from './searchable-world.ts'
import { frameLagOf, timedOrigin } from './shot-origin.ts'

export const hitboxRewind = () => ({ SearchableWorld, extrapolate, timedOrigin, frameLagOf, lastHeldTick })
export type HitboxRewind = ReturnType<typeof hitboxRewind>

/** Undefined if the game has no hitbox. */
export function hitboxRewindOf({ entities }: CompiledGame): HitboxRewind | undefined {
  return entities.find(({ hitbox }) => hitbox)?.hitbox?.rewind() as HitboxRewind | undefined
}

/**
 * A press may report a frame within the running tick, which has no result yet. So this moves the entities of `after`, which
 * `out` has, on by `fraction`/256 of their move since `before`. Other fields than position and rotation must not overshoot.
 */
function extrapolate(
  type: CompiledEntity,
  before: Int32Array,
  after: Int32Array,
  fraction: number,
  out: Int32Array,
): void {
  for (let row = 0; row < (after[HEADER_COUNTS + type.index] as number); row++) {
    const old = rowById(type, before, after[type.base + COLUMN_ID * type.rows + row] as number)
    if (old < 0 || teleportsOf(type, before, old) !== teleportsOf(type, after, row)) continue
    for (let n = 0; n < type.fields.length; n++) {
      const compiled = type.fields[n] as CompiledField
      const { name, field, offset } = compiled
      if (!field.smooth || !(field.kind === 'angle' || name === type.hitbox?.angle || isPlacement(type, compiled)))
        continue
      const raw = lerpRaw(field, after[offset + row] as number, before[offset + old] as number, -fraction)
      if (field.kind !== 'float32') out[offset + row] = Math.min(field.rawMax, Math.max(field.rawMin, raw))
      else if (Number.isFinite(floatOfBits(raw))) out[offset + row] = raw
    }
  }
}

const earlierWorlds = /* @__PURE__ */ new WeakMap<World, World>()

/** Several ticks may run between two frames. Returns the last one up to `tick` in which the seat predicted the entity. */
function lastHeldTick(
  id: number,
  seat: number,
  present: World,
  ticks: { find(tick: number): Int32Array | undefined },
  lastFrameTick: number,
  tick: number,
): number {
  const { game, blocks, level } = present
  for (let ints = ticks.find(tick); ints && tick > Math.ceil(lastFrameTick); ints = ticks.find(--tick)) {
    const world =
      earlierWorlds.get(present) ?? new World(game, { hidesServerFields: true, viewsLocked: LOCKED_PAST, blocks })
    earlierWorlds.set(present, world)
    world.level = level
    world.load(ints)
    const entity = world.find(id)
    if (!entity || timelineOf(entity, seat, world) === PREDICTED) break
  }
  return tick
}
