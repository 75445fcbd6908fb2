/** `tickmesh/physics3d`: bodies in 3D. It needs the package `@dimforge/rapier3d-deterministic-compat`. */
import type { EntityId, Field } from '@tickmesh/shared'
import type { Body, Contact } from '@tickmesh/shared/internal'
import { type BodyRayOptions, contacts, isResting, push, raycast, torque } from './physics/body-api.ts'
import type {
  BodyOptions,
  Joint3,
  Mesh3,
  PhysicsOptions,
  Scenery,
  Shape3,
  Vector3,
} from './physics/body-declarations.ts'
import type { BodyHit } from './physics/contact-record.ts'
import { PhysicsSetup } from './physics/physics-setup.ts'
import { loader } from './physics/rapier3d.ts'

export type { Body, BodyHit, BodyOptions, BodyRayOptions, Contact, Joint3, Mesh3, PhysicsOptions, Shape3, Vector3 }

/** A static collider in a 3D world: ground, walls, goals. */
export type Scenery3 = Scenery<Shape3 | Mesh3>

type FieldName = 'x' | 'y' | 'z' | 'qx' | 'qy' | 'qz' | 'qw' | 'vx' | 'vy' | 'vz' | 'spinX' | 'spinY' | 'spinZ' | 'calm'

/** An entity that has a body. */
export type BodyEntity3 = { readonly id: EntityId } & { readonly [Name in FieldName]: number }

/**
 * What `physics3d` returns. Its functions work on the entities of steps and of the server's rules. Read-only functions
 * also work in client code.
 */
export interface Physics3 {
  /**
   * The position `x`, `y`, `z`; the rotation as the quaternion `qx`, `qy`, `qz`, `qw`; the velocity `vx`, `vy`, `vz`; and
   * `spinX`, `spinY`, `spinZ` in radians per second.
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
    options: BodyOptions<Shape3, Joint3<To>, boolean | 'y' | 'z', While>,
  ): Body<FieldName | NoInfer<To | While>>
  /**
   * Changes the velocity instantly, by the impulse divided by the mass. Applied at a `point` in world space, it also
   * adds spin.
   */
  impulse(entity: BodyEntity3, x: number, y: number, z: number, point?: Vector3): void
  /**
   * Pushes the body for one tick. Call it in each tick for as long as the force acts.
   *
   * A force is an impulse in each tick, so friction does not hold a pushed body quite still. At 90 % of the force that
   * would move it, it creeps by 2 cm a second.
   */
  force(entity: BodyEntity3, x: number, y: number, z: number, point?: Vector3): void
  /** Turns the body for one tick. */
  torque(entity: BodyEntity3, x: number, y: number, z: number): void
  /**
   * Calls `visit` for each body and each piece of scenery that this body touches now, even while the body sleeps.
   *
   * Like `raycast` and `isResting`, it also works in client code, on rendered entities.
   */
  contacts(entity: BodyEntity3, visit: (contact: Contact) => void): void
  /**
   * Finds the nearest body or scenery that a ray hits. It never hits `from`. The direction can have any length.
   *
   * A ray that starts inside a shape hits it at distance 0, and its normal points back along the ray.
   */
  raycast(
    from: { readonly id: EntityId },
    dx: number,
    dy: number,
    dz: number,
    options?: BodyRayOptions<Vector3>,
  ): BodyHit | undefined
  /** True if the body is sleeping. It then costs no CPU time or bandwidth until something disturbs it. */
  isResting(entity: BodyEntity3): boolean
}

/**
 * Sets up the physics of a 3D game. Call it once, and use the result for all entities that are bodies.
 * Compiling Rapier briefly takes about 110 MB of a server's memory.
 *
 * ```ts
 * const physics = physics3d({
 *   scenery: [{ shape: { kind: 'box', width: 40, height: 1, depth: 40, at: { x: 0, y: -0.5, z: 0 } } }],
 * })
 * const crate = {
 *   fields: { ...physics.fields },
 *   body: physics.body({ shape: { kind: 'box', width: 1, height: 1, depth: 1 }, mass: 20 }),
 * }
 * ```
 */
export function physics3d<Level = never>(options: PhysicsOptions<Vector3, Shape3 | Mesh3, Level> = {}): Physics3 {
  const setup = new PhysicsSetup(loader, options)
  return {
    fields: setup.fields as Physics3['fields'],
    body: (body) => setup.body(body),
    impulse: (entity, x, y, z, point) => push('impulse', entity, x, y, z, point),
    force: (entity, x, y, z, point) => push('force', entity, x, y, z, point),
    torque,
    contacts,
    raycast,
    isResting,
  }
}
