/**
 * Walking in a level's mesh. The result depends only on the arguments and the room's revision of the physics, and is
 * the same in every engine.
 */

import { checkStepOptions } from '#check-options'
import { FULL_TEXTS } from '#texts'
import { NetError } from '../errors/error.ts'
import { RowView, type ViewHost } from '../fields/row-view.ts'
import type { Up } from '../fields/up-axis.ts'
import { running, WALK_REVISION } from '../game/physics.ts'
import { tan } from '../math/trig.ts'
import { World } from '../world/world.ts'
import { CharacterController } from './character-controller.ts'
import { cachedMove } from './character-move-cache.ts'
import { CollisionMesh, type Solid } from './collision-mesh.ts'
import { recordSupport } from './record-support.ts'

/** The fields that `walk` reads and writes. y is up, and the position is that of the feet. */
export interface Walker {
  x: number
  y: number
  z: number
  vx: number
  vy: number
  vz: number
  grounded: boolean
  /** For crouching. It follows the option `height`, but grows only where there is room. */
  height?: number
  /** For a level with platforms. Set it to `ctx.tick` before `ctx.move`. `walk` adds 1. */
  tick?: number
}

export interface WalkOptions {
  readonly radius: number
  readonly height: number
  /**
   * The highest step that it climbs; 1.25 radii by default. Stairs may rise by this much within one radius.
   *
   * It also holds at the top of a jump, and may be at most 2/3 of `height`.
   */
  readonly step?: number
  /** The steepest slope that it can stand on, in radians; 0.8 by default, which is 46°. */
  readonly slope?: number
  /** In units per second²; 20 by default. */
  readonly gravity?: number
  /**
   * Raises `vy` for a jump up a slope or stairs, so that the jump clears them. On by default for an entity, whose range
   * of `vy` limits the result. Off by default for a plain object, which has no range.
   */
  readonly jumpsUphill?: boolean
}

/** In radii. Both leave room for the rounding of positions. */
const INNER_RADIUS = 0.9
const SLACK = 1 / 64
/** In steps. The cylinder above the legs needs some height. */
const MIN_HEIGHT = 1.5

const characterController = /* @__PURE__ */ new CharacterController()
/** The option `slope` of this call, and the slope whose tangent the shape has. */
const slopes = /* @__PURE__ */ new Float64Array(2)
/** Which properties the walker of this call has, and its type if it is an entity. */
const has = { type: undefined as object | undefined, world: false, grounded: false, height: false, tick: false }

/**
 * A kinematic character controller: moves an entity by its velocity for one tick. The entity falls, slides along walls,
 * climbs stairs and slopes, and rides on platforms. To steer, to jump or to knock it back, change its velocity.
 *
 *     motion(player, { move }, dt, level) {
 *       player.vx = move.x * 6
 *       player.vz = move.y * 6
 *       walk(player, dt, solidMesh(level), { radius: 0.4, height: 1.8 })
 *     }
 *
 * The step of the position fields must be at most 1/25 of `radius`. An entity that starts inside the mesh moves to a
 * free position, at most its height or four times its radius away. If there is none, it does not move.
 */
export function walk(walker: Walker, dt: number, solid: Solid, options: WalkOptions): void {
  if (!(solid instanceof CollisionMesh)) refuse('its third argument is no solid mesh', 'Pass solidMesh(level).')
  lookAt(walker)
  const world = has.world ? (walker as { world?: ViewHost & { game?: { up?: Up } } }).world : undefined
  if (FULL_TEXTS && world?.game?.up === 'z')
    refuse("the game has up: 'z', but in a mesh y is up", "Declare up: 'y', and keep the height in y.")
  if (FULL_TEXTS) checkInDevelopment(world, solid, options)
  readOptions(options)
  characterController.jumpsUphill =
    characterController.isRevised && (options.jumpsUphill ?? jumpsUphillByDefault(walker))
  characterController.dt = dt
  readWalker(walker, solid)
  characterController.vy -= characterController.gravity * dt
  const { x, y, z, vx, vy, vz, tick, shape } = characterController
  if (!(Number.isFinite(x + y + z + vx + vy + vz + tick + shape.height) && dt > 0 && has.grounded))
    refuse(
      'dt, gravity or a field of the entity is missing, or is no finite number',
      'The entity needs the public fields x, y, z, vx, vy, vz and grounded.',
    )
  cachedMove(characterController, solid)
  if (
    characterController.isRevised &&
    walker instanceof RowView &&
    walker.world instanceof World &&
    !walker.world.clamping
  )
    writeClamped(walker, walker.world)
  else writeWalker(walker)
  recordSupport(walker, characterController, solid)
}

function jumpsUphillByDefault(walker: Walker): boolean {
  return walker instanceof RowView && !(walker.world instanceof World && walker.world.game.former?.jumpsFlat)
}

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', `walk: ${problem}.`, remedy)
}

function readOptions(options: WalkOptions): void {
  const { shape } = characterController
  const { radius, height } = options
  shape.radius = radius
  shape.innerRadius = INNER_RADIUS * radius
  shape.slack = SLACK * radius
  shape.step = 1.25 * radius
  if (options.step !== undefined) shape.step = options.step
  shape.height = characterController.wantedHeight = height
  characterController.gravity = options.gravity ?? 20
  characterController.isRevised = running.physicsRevision >= WALK_REVISION
  slopes[0] = options.slope ?? 0.8
  const isSlope = slopes[0] > 0 && slopes[0] <= 1.4
  if (!(radius > 0 && shape.step >= 0 && height >= Math.max(radius, MIN_HEIGHT * shape.step) && isSlope))
    refuse(
      `the options are ${JSON.stringify(options)}`,
      `Give a radius above 0, a height of at least the radius and ${MIN_HEIGHT} steps, and a slope above 0 and up to 1.4 radians.`,
    )
  if (slopes[0] === slopes[1]) return
  slopes[1] = slopes[0]
  shape.steepest = tan(slopes[0])
}

/**
 * Fills `has`. This asks with `in`, because the entities with which `defineGame` tries a motion throw if a missing field is
 * read. `in` is slow for entities, and all of one type have the same fields.
 */
function lookAt(walker: Walker): void {
  const type = walker instanceof RowView ? walker._type : undefined
  if (type !== undefined && type === has.type) return
  has.type = type
  has.world = 'world' in walker
  has.grounded = 'grounded' in walker
  has.height = 'height' in walker
  has.tick = 'tick' in walker
}

function readWalker(walker: Walker, { platforms }: CollisionMesh): void {
  const { shape } = characterController
  characterController.x = walker.x
  characterController.y = walker.y
  characterController.z = walker.z
  characterController.vx = walker.vx
  characterController.vy = walker.vy
  characterController.vz = walker.vz
  characterController.grounded = walker.grounded
  if (has.height) shape.height = Math.max(walker.height as number, shape.radius, MIN_HEIGHT * shape.step)
  characterController.tick = 0
  if (has.tick) characterController.tick = walker.tick as number
  else if (platforms.length > 0)
    refuse(
      'the level has platforms, but the entity has no field `tick`',
      'Declare tick: int(0, 2 ** 31 - 1), and set it to ctx.tick in the step, before ctx.move.',
    )
}

function checkInDevelopment(world: ViewHost | undefined, { platforms }: CollisionMesh, options: WalkOptions): void {
  if (!world?.strict) return
  checkStepOptions('walk', options)
  if (platforms.length > 0) world.hasPlatforms = true
}

/**
 * V8 inlines only about five setters into one function, and allocates the numbers for the others. Calls from a list are
 * not inlined, so each of these has its own five.
 */
const WRITERS = [writePlace, writeVelocity, writeState]

function writeWalker(walker: Walker): void {
  for (let index = 0; index < WRITERS.length; index++) WRITERS[index]?.(walker)
}

/**
 * Clamps to the fields' ranges outside a motion, too. A game cannot foresee all results: a jump uphill starts faster
 * than the game has set, and may land faster.
 */
function writeClamped(walker: Walker, world: World): void {
  world.clamping = true
  try {
    writeWalker(walker)
  } finally {
    world.clamping = false
  }
}

function writePlace(walker: Walker): void {
  walker.x = characterController.x
  walker.y = characterController.y
  walker.z = characterController.z
}

function writeVelocity(walker: Walker): void {
  walker.vx = characterController.vx
  walker.vy = characterController.vy
  walker.vz = characterController.vz
}

function writeState(walker: Walker): void {
  walker.grounded = characterController.grounded
  if (has.height) walker.height = characterController.shape.height
  if (has.tick) walker.tick = characterController.tick + 1
}
