/** What authors declare: shapes, bodies, joints and scenery. No runtime code. All lengths are in the game's own units. */

export interface Vector2 {
  readonly x: number
  readonly y: number
}

export interface Vector3 extends Vector2 {
  readonly z: number
}

export interface Quaternion extends Vector3 {
  readonly w: number
}

/** Moves and turns a shape, from the position of its body. For scenery: from the origin of the world. */
interface Placed2 {
  readonly at?: Vector2
  /** In radians, from +x towards +y. */
  readonly angle?: number
}

interface Placed3 {
  readonly at?: Vector3
  /** In radians about the axis that is `up`: by default y, as in three.js. For any other turn, give `rotation` instead. */
  readonly angle?: number
  readonly rotation?: Quaternion
}

interface Round<Kind> {
  readonly kind: Kind
  readonly radius: number
}

/** Stands along y, or along z in 3D with `up: 'z'`. `height` is from end to end, with the round caps of a capsule. */
interface Upright<Kind> extends Round<Kind> {
  readonly height: number
}

/** The convex hull of the points. */
interface Hull<V> {
  readonly kind: 'hull'
  readonly points: readonly V[]
}

export type Shape2 = Placed2 &
  (
    | Round<'circle'>
    | { readonly kind: 'box'; readonly width: number; readonly height: number }
    | Upright<'capsule'>
    | Hull<Vector2>
  )

export type Shape3 = Placed3 &
  (
    | Round<'sphere'>
    | { readonly kind: 'box'; readonly width: number; readonly height: number; readonly depth: number }
    | Upright<'capsule'>
    | Upright<'cylinder'>
    | Hull<Vector3>
  )

/** A thin line through the points. Only scenery can have this shape. */
export type Line2 = Placed2 & { readonly kind: 'line'; readonly points: readonly Vector2[] }

/** Triangles, each given by three indexes into `points`. Only scenery can have this shape. */
export type Mesh3 = Placed3 & {
  readonly kind: 'mesh'
  readonly points: readonly Vector3[]
  readonly triangles: readonly number[]
}

export interface Surface {
  /** 0 is ice, 1 is rubber; 0.5 by default. Between two surfaces, the lower value counts. */
  readonly friction?: number
  /**
   * 0 to 1: the part of the speed that is left after a bounce; 0 by default. The higher value of two counts.
   *
   * A rolling ball with `bounce` keeps a small vertical speed that changes its sign.
   */
  readonly bounce?: number
  /** A sensor stops nothing. It only shows up in contacts. */
  readonly sensor?: boolean
  /** The name by which others ignore it. By default the type of the entity, or the name of the scenery. */
  readonly group?: string
  /**
   * The body passes through these groups. It is enough if one of two sides says so.
   *
   * A game can ignore 15 different groups.
   */
  readonly ignores?: readonly string[]
}

/**
 * A static collider that is not replicated, such as the ground, a wall or a goal.
 *
 * Bodies cross the seams between scenery, fixed bodies and kinematic bodies without ghost collisions, and each part
 * keeps its own surface. A part that stands out by more than 2 mm is a step, and stops a box. One long box costs less
 * CPU time than many tiles. Seams between dynamic bodies get no such treatment.
 */
export interface Scenery<S> extends Surface {
  readonly shape: S
  /** What contacts and rays give as its `type`; 'scenery' by default. */
  readonly name?: string
}

interface Anchored<V, To> {
  /**
   * The name of an `entityRef()` field that holds the other body. While it holds none, there is no joint.
   *
   * If you teleport a body, the joined bodies come along in the same tick, with their own speeds. Nothing checks whether
   * they land in a wall. A teleporter should part the joint, or skip joined bodies: a body that follows into the
   * teleporter would be sent again. A move of less than 10 cm only pulls at the joint.
   *
   * Of two joined bodies that are far apart, the lighter body goes to the other. A body that hangs on a `fixed` or
   * `kinematic` body cannot leave it, and a chain between two such bodies breaks.
   */
  readonly to: To
  /** Where the joint is fixed to this body, from its position. */
  readonly at?: V
  /** Where the joint is fixed to the other body. */
  readonly atOther?: V
}

/** The least and the greatest angle of a hinge in radians, or distance of a slider. */
type Limits = readonly [least: number, most: number]

type AnyJoint<V> =
  | { readonly kind: 'fixed' }
  | { readonly kind: 'slider'; readonly axis: V; readonly limits?: Limits }
  | { readonly kind: 'rope'; readonly length: number }
  | { readonly kind: 'spring'; readonly length: number; readonly stiffness: number; readonly damping?: number }

/** A joint between two bodies. The two pass through each other, unless the joint is a rope or a spring. */
export type Joint2<To extends string = string> = Anchored<Vector2, To> &
  (AnyJoint<Vector2> | { readonly kind: 'hinge'; readonly limits?: Limits })

export type Joint3<To extends string = string> = Anchored<Vector3, To> &
  (
    | AnyJoint<Vector3>
    | { readonly kind: 'hinge'; readonly axis: Vector3; readonly limits?: Limits }
    | { readonly kind: 'ball' }
  )

export interface BodyOptions<S, J, Turns, While extends string = string> extends Surface {
  /** One shape, or several that are fixed to each other. */
  readonly shape: S | readonly S[]
  /**
   * - `'dynamic'` (default): falls, and is pushed.
   * - `'kinematic'`: moves by its velocity fields, turns about its position, and nothing stops it: a lift, a paddle.
   * - `'fixed'`: stays where its fields say: a door, a wall that players build.
   *
   * Rapier computes the bodies near a fast kinematic body in up to 32 substeps per tick, which costs CPU time. If a
   * kinematic body presses a ball against a wall, it passes through the ball. A hull, a body of several shapes or one
   * with joints may be pressed through the wall.
   *
   * A body whose entity is `asleep` is fixed, even when it is hit.
   */
  readonly kind?: 'dynamic' | 'kinematic' | 'fixed'
  /** In kilograms; 1 by default. */
  readonly mass?: number
  /**
   * Slows the body down: with 0.5, it loses about half a percent of its speed in 10 ms. 0 by default.
   *
   * `drag` acts after the move. So a body goes further than its speed says, by `drag / tickRate`: 7 % for a drag of 4
   * at 60 Hz.
   */
  readonly drag?: number
  /** The same for its spin. */
  readonly spinDrag?: number
  /** Gravity is multiplied by this; 1 by default. */
  readonly gravity?: number
  /**
   * `false` locks rotation, as for a player who stays upright. In 3D, 'y' or 'z' allows rotation around that axis only.
   */
  readonly turns?: Turns
  /**
   * `false` keeps the body from sleeping, however slowly it moves.
   *
   * A body never sleeps while it falls or drifts, or while your code holds it up. If gravity is below 1.2 m/s², the
   * speed threshold for sleeping is lower in proportion. Without gravity, a body sleeps only if its drag would stop it
   * within 25 cm.
   */
  readonly sleeps?: boolean
  /** More groups that it passes through while a field is true or not 0: `{ flying: ['player'] }`. */
  readonly ignoresWhile?: { readonly [Field in While]: readonly string[] }
  readonly joints?: readonly J[]
}

export interface PhysicsOptions<V, S, L = never> {
  /**
   * In units per second squared. By default there is none in 2D, and Earth's gravity in 3D, against the game's `up`.
   */
  readonly gravity?: V
  /** How many of the game's units are a metre: 100 for centimetres, about 50 for pixels. 1 by default. */
  readonly unitsPerMetre?: number
  /**
   * Bodies stop at this distance from the origin along each axis. By default 500 metres.
   *
   * It can be at most about 4 km.
   */
  readonly reach?: number
  /** The greatest speed along each axis, in units per second. By default 200 metres per second. */
  readonly topSpeed?: number
  /** Steps of the solver per tick, 1 to 32. More make tall stacks and long chains firmer. At 60 Hz, 8 with gravity, else 4. */
  readonly substeps?: number
  /**
   * Static colliders: the ground, walls, goals. In a game with a `level`, give a function of it. That runs once for
   * each level, on the server and on each client, and must have the same result everywhere.
   *
   * If the scenery is a function, Tickmesh does not check the names in `ignores`, because another level may have
   * scenery of that group.
   */
  readonly scenery?: readonly Scenery<S>[] | ((level: L) => readonly Scenery<S>[])
}

/** The same declarations for code that serves both 2D and 3D. It reads a missing `z` as 0. */
export type AnyVector = Vector2 & { readonly z?: number }
export type AnyShape = Shape2 | Shape3 | Line2 | Mesh3
export type AnyBodyOptions = BodyOptions<AnyShape, Joint2 | Joint3, boolean | 'y' | 'z'>
export type AnyPhysicsOptions = PhysicsOptions<AnyVector, AnyShape>
