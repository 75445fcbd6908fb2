/**
 * What the core knows of physics. The code is in `tickmesh/physics2d` and `tickmesh/physics3d`, and a game brings it
 * along with its bodies. So games without bodies load none of it.
 */
import type { AnyField, EntityId } from '../fields/field.ts'

/**
 * The newest revision of the physics. A fix that changes what a step computes applies only from a revision
 * on, so that older recordings still replay. A file that names no revision has revision 1.
 */
export const PHYSICS_REVISION = 5
/** From this revision on, `walk` walks in creases, gets out of triangles, and jumps uphill. */
export const WALK_REVISION = 4

/** The revision of the world whose step or motion is running, and otherwise the newest. `walk` may get any object. */
export const running = { physicsRevision: PHYSICS_REVISION }

/** The revision that a game's rooms use. Revision 5 changes only rigid bodies. */
export function revisionOf(game: { readonly physics?: unknown }): number {
  return game.physics ? PHYSICS_REVISION : WALK_REVISION
}

/** What the head of a journal says of how a world's ticks are computed. */
export function revisionNote(world: { readonly physicsRevision: number; readonly mixesKeys?: boolean | undefined }) {
  const { physicsRevision, mixesKeys } = world
  return { physicsRevision, ...(mixesKeys === true && { mixesKeys }) }
}

/** What `physics.body({ … })` returns. `Needs` has the names of the fields that its entity must have. */
export interface Body<Needs extends string = string> {
  /** @internal Never set at run time. */
  readonly needs?: Needs
  /** @internal Checks all bodies of a game, and returns the definition with what they need. */
  prepare(definition: object): object
}

/** Where a body touches something. The object is reused, so copy what you want to keep. In 2D, `z` is always 0. */
export interface Contact {
  /**
   * The other entity, or `NO_ENTITY` for scenery. `ctx.world.ball.get(contact.id)` gives the ball, if the other entity
   * is a ball.
   */
  readonly id: EntityId
  /** The type of the other entity, or the `name` of the scenery. */
  readonly type: string
  /** True if one of the two is a sensor, so that they pass through each other. */
  readonly isSensor: boolean
  readonly x: number
  readonly y: number
  readonly z: number
  /** A direction of length 1, out of the other's surface. For a body on flat ground, it points up. */
  readonly normalX: number
  readonly normalY: number
  readonly normalZ: number
  /** The impact speed, in units per second. Near 0 for a resting contact, and negative if the two move apart. */
  readonly speed: number
}

interface Column {
  readonly field: AnyField
  readonly offset: number
}

export interface CompiledBody {
  readonly kind: 'dynamic' | 'kinematic' | 'fixed'
  readonly isSensor: boolean
  /** No point of the shape is further than this from the body's position. */
  readonly radius: number
  /** True if the shape is a circle or a sphere around the body's position. */
  readonly isRound: boolean
  /** How far the shape reaches from the body's position, along each of its own axes. */
  readonly extent: { readonly half: Float64Array }
  /** x and y, and z in 3D. */
  readonly position: readonly Column[]
  readonly velocity: readonly Column[]
  readonly joints: readonly object[]
}

export interface BodyStepper {
  step(): void
  /** If game code has teleported a body since the last call, moves the bodies that are joined to it along. */
  closeJoints(): void
}

export interface CompiledPhysics {
  /** By the index of the entity type. Undefined for types without a body. */
  readonly bodies: readonly (CompiledBody | undefined)[]
  /** The `onContact` of each entity type, whose source text the checks read. */
  readonly code: readonly unknown[]
  /** The code for `predict: 'near'`: a `NearPrediction`. */
  readonly near: object
  /** Undefined once Rapier has loaded. Until this promise resolves, `bodies`, `near` and `stepperFor` throw. */
  loading(): Promise<unknown> | undefined
  /** Builds the scenery of a room's level, unless that was done before. Throws BAD_DEFINITION for a mistake in it. */
  prepare(level: object): void
  /** Has a box around each piece of a level's scenery: the least x, y and z, then the greatest. */
  stageOf(level: object | undefined): {
    readonly model: { readonly scenery: readonly { readonly box: Float64Array }[] }
  }
  /** Returns what moves the bodies of a `World` by one tick. */
  stepperFor(world: object, context: object): BodyStepper
}
