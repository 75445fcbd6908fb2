/** `tickmesh/physics2d`: bodies in 2D. It needs the package `@dimforge/rapier2d-deterministic-compat`. */
import type { EntityId, Field } from '@tickmesh/shared'
import type { Body, Contact } from '@tickmesh/shared/internal'
import { type BodyRayOptions, contacts, isResting, push, raycast, torque } from './physics/body-api.ts'
import type {
  BodyOptions,
  Joint2,
  Line2,
  PhysicsOptions,
  Scenery,
  Shape2,
  Vector2,
} from './physics/body-declarations.ts'
import type { BodyHit } from './physics/contact-record.ts'
import { PhysicsSetup } from './physics/physics-setup.ts'
import { loader } from './physics/rapier2d.ts'

export type { Body, BodyHit, BodyOptions, BodyRayOptions, Contact, Joint2, Line2, PhysicsOptions, Shape2, Vector2 }

/** A static collider in a 2D world: ground, walls, goals. */
export type Scenery2 = Scenery<Shape2 | Line2>

type FieldName = 'x' | 'y' | 'angle' | 'vx' | 'vy' | 'spin' | 'calm'

/** An entity that has a body. */
export type BodyEntity2 = { readonly id: EntityId } & { readonly [Name in FieldName]: number }

/**
 * What `physics2d` returns. Its functions work on the entities of steps and of the server's rules. Read-only functions
 * also work in client code.
 */
export interface Physics2 {
  /**
   * The position `x`, `y`; the `angle` in radians; the velocity `vx`, `vy`; and the `spin` in radians per second.
   * Game code may read and write them. `calm` belongs to Tickmesh.
   *
   * Positions have steps of 1/4,096 m, and velocities of 1/1,024 m/s. Smaller changes add up, to within 1 %, if they
   * come from forces, torques, impulses, gravity, drag or a body's own speed. In a pile of twelve or more loose bodies
   * under gravity, only the first three add up. Rapier limits the spin of a dynamic body to an eighth of a turn in a
   * tick: 47 radians a second at 60 Hz. With substeps for fast bodies, it allows more.
   */
  readonly fields: { readonly [Name in FieldName]: Field<number, 'public'> }
  /** The `body` of an entity type. */
  body<const To extends string = never, const While extends string = never>(
    options: BodyOptions<Shape2, Joint2<To>, boolean, While>,
  ): Body<FieldName | NoInfer<To | While>>
  /**
   * Changes the velocity instantly, by the impulse divided by the mass. Applied at a `point` in world space, it also
   * adds spin.
   */
  impulse(entity: BodyEntity2, x: number, y: number, point?: Vector2): void
  /**
   * Pushes the body for one tick. Call it in each tick for as long as the force acts.
   *
   * A force is an impulse in each tick, so friction does not hold a pushed body quite still. At 90 % of the force that
   * would move it, it creeps by 2 cm a second.
   */
  force(entity: BodyEntity2, x: number, y: number, point?: Vector2): void
  /** Turns the body for one tick. */
  torque(entity: BodyEntity2, torque: number): void
  /**
   * Calls `visit` for each body and each piece of scenery that this body touches now, even while the body sleeps.
   *
   * Like `raycast` and `isResting`, it also works in client code, on rendered entities.
   */
  contacts(entity: BodyEntity2, visit: (contact: Contact) => void): void
  /**
   * Finds the nearest body or scenery that a ray hits. It never hits `from`. The direction can have any length.
   *
   * A ray that starts inside a shape hits it at distance 0, and its normal points back along the ray.
   */
  raycast(
    from: { readonly id: EntityId },
    dx: number,
    dy: number,
    options?: BodyRayOptions<Vector2>,
  ): BodyHit | undefined
  /** True if the body is sleeping. It then costs no CPU time or bandwidth until something disturbs it. */
  isResting(entity: BodyEntity2): boolean
}

/**
 * Sets up the physics of a 2D game. Call it once, and use the result for all entities that are bodies.
 * Compiling Rapier briefly takes about 110 MB of a server's memory.
 *
 * ```ts
 * const physics = physics2d({ unitsPerMetre: 100 })
 * const ball = {
 *   fields: { ...physics.fields },
 *   body: physics.body({ shape: { kind: 'circle', radius: 12 }, mass: 0.4, bounce: 0.6, drag: 0.5 }),
 * }
 * ```
 */
export function physics2d<Level = never>(options: PhysicsOptions<Vector2, Shape2 | Line2, Level> = {}): Physics2 {
  const setup = new PhysicsSetup(loader, options)
  return {
    fields: setup.fields as Physics2['fields'],
    body: (body) => setup.body(body),
    impulse: (entity, x, y, point) => push('impulse', entity, x, y, 0, point),
    force: (entity, x, y, point) => push('force', entity, x, y, 0, point),
    torque: (entity, amount) => torque(entity, 0, 0, amount),
    contacts,
    raycast: (from, dx, dy, ray) => raycast(from, dx, dy, 0, ray),
    isResting,
  }
}
