/** What game code does with bodies, the same for 2D and 3D. It checks the arguments, and finds the entity's physics. */
import { NetError } from '@tickmesh/shared'
import {
  type Contact,
  checkStepOptions,
  FULL_TEXTS,
  RewoundWorld,
  refuses,
  type View,
  World,
} from '@tickmesh/shared/internal'
import type { AnyVector } from './body-declarations.ts'
import { lengthAt, RESTING } from './body-state.ts'
import type { BodyType } from './compiled-bodies.ts'
import type { BodyHit } from './contact-record.ts'
import { DISTANCE, DYNAMIC, NORMAL, POINT } from './engine-interface.ts'
import { GamePhysics } from './game-physics.ts'

export interface BodyRayOptions<V> {
  /** Where the ray starts. By default at the position of `from`. */
  readonly origin?: V
  /** Unlimited by default. */
  readonly maxDistance?: number
  /** The entity types and the names of scenery that the ray can hit. By default all but sensors. */
  readonly types?: readonly string[]
  /** For shots: `ctx.seenBy(player)`. The ray then hits the bodies where that player's screen showed them. */
  readonly in?: { readonly world: object }
}

/** Far enough for any world, and small enough for Rapier's floats. */
const ENDLESS = 1e12
const NO_OPTIONS: BodyRayOptions<AnyVector> = {}

function bad(problem: string, remedy: string): NetError {
  return new NetError('BAD_ARGUMENT', problem, remedy)
}

/** `self` of `ctx.seenBy` lives in an empty world without a level. So it counts as part of `seen`, if a ray names that. */
function worldOf(call: string, entity: object, seen?: World): World {
  const world = (entity as Partial<View> | undefined)?.world
  if (!(world instanceof World && world.game.physics instanceof GamePhysics))
    throw bad(
      `physics.${call} got ${String(entity)}, which is no entity of a game with bodies.`,
      'Pass the entity itself, not a copy or its id.',
    )
  rewindBodies(seen ?? world)
  if (world.byName[(entity as View).type]?.count !== 0 || !(entity as View).alive) return world
  if (seen !== undefined) return seen
  throw bad(
    `physics.${call} got \`self\` of ctx.seenBy, which is only a copy.`,
    'Pass the entity itself. For a shot, add the option `in: ctx.seenBy(entity)`.',
  )
}

const physicsOf = (world: World) => world.game.physics as GamePhysics

function typeOf(call: string, world: World, entity: object): BodyType {
  const { type } = entity as View
  const found = physicsOf(world).stageOf(world.level).model.bodies[world.byName[type]?.type.index ?? 0]
  if (found !== undefined) return found
  throw bad(`physics.${call} got a ${type}, which has no body.`, 'Give the entity a `body` in defineGame.')
}

/** Returns false if a number is missing or not finite. That throws, except in the steps of production. */
function fill(call: string, world: World, vector: Float64Array, at: number, x: number, y: number, z: number): boolean {
  vector[at] = x
  vector[at + 1] = y
  vector[at + 2] = z
  if (Number.isFinite(lengthAt(vector, at))) return true
  if (refuses(world, call))
    throw bad(`physics.${call} got a number that is missing or not finite.`, 'Check what it was computed from.')
  return false
}

/** A force acts for one tick. */
export function push(
  call: 'force' | 'impulse',
  entity: object,
  x: number,
  y: number,
  z: number,
  point?: AnyVector,
): void {
  const world = worldOf(call, entity)
  const type = typeOf(call, world, entity)
  const { impulses } = physicsOf(world)
  const ticks = call === 'force' ? world.game.tickRate : 1
  if (!fill(call, world, impulses.linear, 0, x / ticks, y / ticks, z / ticks)) return
  if (
    point !== undefined &&
    !fill(call, world, impulses.point, 0, point.x, point.y, type.position.length === 3 ? (point.z ?? 0) : 0)
  )
    return
  // `fill` is a call into the runtime, which is slow for three numbers.
  for (let axis = 0; axis < 3; axis++) impulses.angular[axis] = 0
  impulses.apply(type, world, entity as View, point !== undefined)
}

export function torque(entity: object, x: number, y: number, z: number): void {
  const world = worldOf('torque', entity)
  const type = typeOf('torque', world, entity)
  const { impulses } = physicsOf(world)
  const { tickRate } = world.game
  if (!fill('torque', world, impulses.angular, 0, x / tickRate, y / tickRate, z / tickRate)) return
  impulses.linear.fill(0)
  impulses.apply(type, world, entity as View, false)
}

export function contacts(entity: object, visit: (contact: Contact) => void): void {
  const world = worldOf('contacts', entity)
  const type = typeOf('contacts', world, entity)
  const stage = physicsOf(world).stageOf(world.level)
  const touching = stage.takeTouching()
  try {
    touching.visit(world, type, entity as View, visit)
  } finally {
    stage.depth--
  }
}

function rewindBodies({ game, rewindTable }: World): void {
  if (rewindTable === undefined) return
  for (let index = 0; index < game.entities.length; index++) if (game.physics?.bodies[index]) rewindTable(index)
}

export function isResting(entity: object): boolean {
  const type = typeOf('isResting', worldOf('isResting', entity), entity)
  const { ints, row } = entity as View
  return type.mode === DYNAMIC && (ints[type.calm.offset + row] ?? 0) >= RESTING
}

export function raycast(from: object, dx: number, dy: number, dz: number, options = NO_OPTIONS): BodyHit | undefined {
  const { maxDistance = ENDLESS, in: seen } = options
  if (seen !== undefined && !(seen instanceof RewoundWorld))
    throw bad('the option `in` of physics.raycast is no seen world.', 'Give ctx.seenBy(player).')
  const world = worldOf('raycast', from, seen?.moment)
  if (FULL_TEXTS && world.strict) checkStepOptions('physics.raycast', options)
  const { rays, model } = physicsOf(world).stageOf(world.level)
  const { ray } = rays
  const { origin = (seen?.originOf(from as View) ?? from) as AnyVector } = options
  if (origin.x === undefined)
    throw bad(`physics.raycast got a ${(from as View).type}, which has no position.`, 'Give the option `origin`.')
  if (!fill('raycast', world, ray, POINT, origin.x, origin.y, model.engine.dimensions === 3 ? (origin.z ?? 0) : 0))
    return undefined
  if (!fill('raycast', world, ray, NORMAL, dx, dy, dz)) return undefined
  const length = lengthAt(ray, NORMAL)
  if (length === 0 || !(maxDistance >= 0)) return undefined
  for (let axis = 0; axis < 3; axis++) ray[NORMAL + axis] = (ray[NORMAL + axis] ?? 0) / length
  ray[DISTANCE] = Math.min(ENDLESS, maxDistance)
  const hit = rays.cast(seen?.moment ?? world, (from as View).id, options.types)
  if (hit !== undefined) hit.teleported = seen?.hasTeleported(hit.id) || undefined
  return hit
}
