/**
 * Walking in a level's mesh. The result depends only on the arguments and the room's revision of the physics, and is
 * the same in every engine.
 */

import { checkStepOptions } from '#check-options'
import { FULL_TEXTS } from '#texts'
import { NetError } from '../errors/error.ts'
import { RowView, type ViewHost } from '../fields/row-view.ts'
import { upOf } from '../fields/up.ts'
import { running, WALK_REVISION } from '../game/physics.ts'
import { tan } from '../math/trig.ts'
import { World } from '../world/world.ts'
import { noteRider } from './platform-riders.ts'
import { runOrRecall } from './recent-strides.ts'
import { type Solid, SolidMesh } from './solid-mesh.ts'
import { Stride } from './stride.ts'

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
   * of `vy` limits the result. Off by default for a plain object, which has no range, and in edition 1.
   */
  readonly jumpsUphill?: boolean
}

/** In radii. Both leave room for the rounding of positions. */
const INNER_RADIUS = 0.9
const SLACK = 1 / 64
/** In steps. The cylinder above the legs needs some height. */
const LEAST_HEIGHT = 1.5

const stride = /* @__PURE__ */ new Stride()
/** The option `slope` of this call, and the slope whose tangent the shape has. */
const slopes = /* @__PURE__ */ new Float64Array(2)

/**
 * A kinematic character controller: moves an entity by its velocity for one tick. The entity falls, slides along walls,
 * climbs stairs and slopes, and rides on platforms. To steer, to jump or to knock it back, change its velocity.
 *
 *     motion(player, { move }, dt, level) {
 *       player.vx = move.x * 6
 *       player.vz = move.y * 6
 *       walk(player, dt, solidMesh(level), { radius: 0.4, height: 1.8 })
 *     }
 */
export function walk(walker: Walker, dt: number, solid: Solid, options: WalkOptions): void {
  if (!(solid instanceof SolidMesh)) refuse('its third argument is no solid mesh', 'Pass solidMesh(level).')
  if (FULL_TEXTS && upOf(walker) === 'z')
    refuse("the game has up: 'z', but in a mesh y is up", "Declare up: 'y', and keep the height in y.")
  // `defineGame` tries each motion with an object that throws if a name is read that it lacks.
  if (FULL_TEXTS && 'world' in walker) checkInDevelopment(walker.world as ViewHost | undefined, solid, options)
  readOptions(options)
  stride.jumpsUphill = stride.isRevised && (options.jumpsUphill ?? jumpsUphillByDefault(walker))
  if (solid.platforms.length > 0) noteRider(walker, solid, options)
  stride.dt = dt
  readWalker(walker, solid)
  stride.vy -= stride.gravity * dt
  const { x, y, z, vx, vy, vz, tick, shape } = stride
  if (!(Number.isFinite(x + y + z + vx + vy + vz + tick + shape.height) && dt > 0 && 'grounded' in walker))
    refuse(
      'dt, gravity or a field of the entity is missing, or is no finite number',
      'The entity needs the public fields x, y, z, vx, vy, vz and grounded.',
    )
  runOrRecall(stride, solid)
  if (stride.isRevised && walker instanceof RowView && walker.world instanceof World && !walker.world.clamping)
    writeClamped(walker, walker.world)
  else writeWalker(walker)
}

function jumpsUphillByDefault(walker: Walker): boolean {
  return walker instanceof RowView && (!(walker.world instanceof World) || walker.world.game.defaults.jumpsUphill)
}

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', `walk: ${problem}.`, remedy)
}

function readOptions(options: WalkOptions): void {
  const { shape } = stride
  const { radius, height } = options
  shape.radius = radius
  shape.innerRadius = INNER_RADIUS * radius
  shape.slack = SLACK * radius
  shape.step = 1.25 * radius
  if (options.step !== undefined) shape.step = options.step
  shape.height = stride.wantedHeight = height
  stride.gravity = options.gravity ?? 20
  stride.isRevised = running.physicsRevision >= WALK_REVISION
  slopes[0] = options.slope ?? 0.8
  const isSlope = slopes[0] > 0 && slopes[0] <= 1.4
  if (!(radius > 0 && shape.step >= 0 && height >= Math.max(radius, LEAST_HEIGHT * shape.step) && isSlope))
    refuse(
      `the options are ${JSON.stringify(options)}`,
      `Give a radius above 0, a height of at least the radius and ${LEAST_HEIGHT} steps, and a slope above 0 and up to 1.4 radians.`,
    )
  if (slopes[0] === slopes[1]) return
  slopes[1] = slopes[0]
  shape.steepest = tan(slopes[0])
}

/**
 * This function asks with `in`, because the entities with which `defineGame` tries a motion throw if a missing field is
 * read.
 */
function readWalker(walker: Walker, { platforms }: SolidMesh): void {
  const { shape } = stride
  stride.x = walker.x
  stride.y = walker.y
  stride.z = walker.z
  stride.vx = walker.vx
  stride.vy = walker.vy
  stride.vz = walker.vz
  stride.grounded = walker.grounded
  if ('height' in walker) shape.height = Math.max(walker.height as number, shape.radius, LEAST_HEIGHT * shape.step)
  stride.tick = 0
  if ('tick' in walker) stride.tick = walker.tick as number
  else if (platforms.length > 0)
    refuse(
      'the level has platforms, but the entity has no field `tick`',
      'Declare tick: int(0, 2 ** 31 - 1), and set it to ctx.tick in the step, before ctx.move.',
    )
}

function checkInDevelopment(world: ViewHost | undefined, { platforms }: SolidMesh, options: WalkOptions): void {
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
  walker.x = stride.x
  walker.y = stride.y
  walker.z = stride.z
}

function writeVelocity(walker: Walker): void {
  walker.vx = stride.vx
  walker.vy = stride.vy
  walker.vz = stride.vz
}

function writeState(walker: Walker): void {
  walker.grounded = stride.grounded
  if ('height' in walker) walker.height = stride.shape.height
  if ('tick' in walker) walker.tick = stride.tick + 1
}
