/** The types that game code sees, derived from the game definition. No runtime code. */
import type { ItemInit, List, ReadonlyList } from '../blocks/collection-types.ts'
import type { Obstacle3 } from '../collision/ray-obstacles.ts'
import type { Wall } from '../collision/wall-collision.ts'
import type { EntityId, Field, Visibility } from '../fields/field.ts'
import type { HeldInput, InputDefinition, Press, PressWithValues } from './input.ts'
import type { MessageFields, Text } from './message-field.ts'

/** The fields of an entity, an event or a command, by name: `{ x: fixed(0, 800, 1 / 256), health: int(0, 100) }`. */
export type Fields = Record<string, Field<unknown, Visibility>>
/** The inputs of a player, by name: `{ move: stick(), jump: press(), aim: angle(12), weapon: int(0, 3) }`. */
export type Inputs = Record<string, InputDefinition>
/** Entities, events or commands with their fields, by name. */
export type Records = Record<string, Fields>
/**
 * Messages by name. Their values are fields, strings, bytes, lists or records:
 * `{ say: { line: text(200), to: int(0, 16) } }`.
 */
export type Messages = Record<string, MessageFields>
/** @internal Plain data: what JSON can express. */
export type Plain = null | boolean | number | string | readonly Plain[] | { readonly [key: string]: Plain }
/**
 * Attributes with their initial values, which also give the types: `{ score: 0, name: '', phase: 'waiting' as Phase }`.
 * They are plain data, and all players of the room get them.
 */
export type Attributes = Record<string, unknown>

/** The parts of a game definition from which all other types are derived. */
export interface Shape {
  readonly inputs: Inputs
  readonly events: Records
  readonly commands: Records
  readonly entities: Records
  readonly toServer: Messages
  readonly toClient: Messages
  readonly roomAttributes: Attributes
  readonly playerAttributes: Attributes
  readonly opaque: unknown
  readonly level?: unknown
  /** The private state, and a client's view of it. */
  readonly state?: unknown
  readonly view?: unknown
  /** By the name of the entity type. */
  readonly hitboxes?: unknown
  /** The grids by name, as seen by steps and rules, and by clients. */
  readonly grids?: unknown
  readonly readonlyGrids?: unknown
}

/** The type of a field's value: `type Tile = ValueOf<typeof tile>`. */
export type ValueOf<F> = F extends Field<infer Value, Visibility> ? Value : F extends Text ? string : never
export type RecordOf<R> = { -readonly [K in keyof R]: ValueOf<R[K]> }
/**
 * The values for `spawn` and `emit`. Fields that are left out get their declared initial values, and flags that are
 * left out stay off.
 */
export type InitOf<F> = {
  readonly [K in keyof F]?: F[K] extends Field<infer Value, Visibility>
    ? Value extends List<infer Item>
      ? Iterable<ItemInit<Item>>
      : ItemInit<Value>
    : never
}

/** A player's slot in a room: 1 to `maxPlayers`. 0 means no player. */
export type Seat = number & {
  /** @internal */
  readonly seat?: never
}

/** What every entity has besides its fields. */
export interface EntityBase<Name extends string = string> {
  /**
   * No new entity gets an id that a field, attribute, timer or effect still has. Elsewhere, the id of an entity that a
   * step spawned may return after 16,384 ticks or presses.
   */
  readonly id: EntityId
  readonly type: Name
  /** The seat of the player whose inputs control the entity, or 0. Writing it gives the entity to another player. */
  owner: Seat
  /** While this is true, the entity's `step` and `motion` do not run: it stands still, as players do in a countdown. */
  asleep: boolean
  /**
   * False once the entity is despawned.
   *
   * It is also false once the entity has left a client's view, the client's room has ended, or the room has migrated to
   * another shard. The object, with its lists, records and flags, keeps its last values. From the next tick on, a write
   * throws READ_ONLY in development, and does nothing in production. An entity that comes back has a new object.
   */
  readonly alive: boolean
  /**
   * Call this after teleporting the entity. Clients then snap it to the new position instead of interpolating. Call it
   * once per teleport: clients detect up to three calls between two snapshots, and four look like none.
   */
  teleported(): void
}

export type EntityView<Name extends string, F> = EntityBase<Name> & RecordOf<F>
export type ReadonlyEntityView<Name extends string, F> = Readonly<Omit<EntityBase<Name>, 'teleported'>> & {
  readonly [K in keyof F]: ReadonlyValue<ValueOf<F[K]>>
}
type ReadonlyValue<Value> = Value extends List<infer Item> ? ReadonlyList<Item> : Value

type PublicKeys<F> = {
  [K in keyof F]: F[K] extends { readonly block: object } ? never : F[K] extends Field<unknown, 'public'> ? K : never
}[keyof F]
/** What a `motion` can read and write: the public fields, except lists, records and strings. */
export type MotionView<F> = RecordOf<Pick<F, PublicKeys<F>>>

type PressValues<I, Otherwise> = I extends PressWithValues<infer F> ? Readonly<RecordOf<F>> | false : Otherwise
type PressValue<I> = I extends { readonly perTick: number }
  ? readonly Exclude<PressValues<I, never>, false>[]
  : PressValues<I, number>
type InputValue<I> = I extends Press ? PressValue<I> : I extends HeldInput<infer Value> ? Value : ValueOf<I>
/** TypeScript takes an `EntityId` for an object, so `Readonly` alone would make it something that is no number. */
type ReadonlyInput<Value> = Value extends number ? Value : Readonly<Value>
/** What `room.press` takes after the name: the values of a press that has some, and else how often it was pressed. */
export type PressArguments<I> = I extends PressWithValues<infer F> ? [values: Readonly<RecordOf<F>>] : [count?: number]
/** The names of the inputs that a game declares with `press()`. */
export type PressKeys<I> = Exclude<keyof I, HeldInputKeys<I>> & string
type HeldInputKeys<I> = { [K in keyof I]: I[K] extends Press ? never : K }[keyof I]
type HeldKeys<I> = {
  [K in keyof I]: I[K] extends Press
    ? never
    : I[K] extends HeldInput<unknown, infer P>
      ? true extends P
        ? never
        : K
      : K
}[keyof I]
/**
 * One player's inputs in one tick, as a `step` reads them. A press is a number: how often the player pressed in this
 * tick. A press with values is false, or the values of one press. With `perTick`, it is a list of such values.
 */
export type InputView<I> = { readonly [K in keyof I]: ReadonlyInput<InputValue<I[K]>> }
/**
 * The inputs that a `motion` can read: those that keep their value, such as held buttons and directions. Presses and
 * private inputs are left out.
 */
export type HeldView<I> = { readonly [K in HeldKeys<I>]: ReadonlyInput<InputValue<I[K]>> }
/**
 * What a client's `sample` function returns. For a held input, such as a direction or a held button, this is its
 * current value. For a press, it is how often the player pressed since the last call; true means once. For a press with
 * values, it is the values of one new press, or false.
 */
export type InputSample<I> = { readonly [K in HeldInputKeys<I>]?: ReadonlyInput<InputValue<I[K]>> } & {
  readonly [K in Exclude<keyof I, HeldInputKeys<I>>]?: PressValues<I[K], number | boolean> | undefined
}

/**
 * All entities of one type, such as `room.world.ball` or `view.ball`, in the order of their ids. For what steps spawn,
 * that is not the order of spawning: keep a number in a field if you need it. The entities of this tick come last.
 *
 *     for (const ball of world.ball) ball.x += 1
 *     const [first] = world.ball
 *     const fast = [...world.ball].filter(({ speed }) => speed > 10)
 */
export interface EntityTable<View> extends Iterable<View> {
  /**
   * How many entities there are. Entities that were despawned in this tick still count until it ends, but `get`, `ownedBy`
   * and loops leave them out.
   */
  readonly count: number
  /**
   * The entity at `index`, 0 to `count - 1`. Any other index throws BAD_ARGUMENT. Check `alive`, because it may have
   * been despawned in this tick. In later ticks another entity may have this index.
   */
  at(index: number): View
  /** The entity with this id; undefined if it was despawned, or is of another type. */
  get(id: EntityId): View | undefined
  /** The first entity that this player owns, such as its car: `view.car.ownedBy(room.seat)`. */
  ownedBy(seat: Seat): View | undefined
  /**
   * Calls `visit` for each entity whose `x` and `y` are at most `radius` from the point, in the order of a loop over the
   * table. `visit` may move, spawn and despawn entities. It stays quick among thousands, because the table indexes itself.
   * In a game with `up: 'y'`, it measures in `x` and `z`: `within(x, z, …)`.
   *
   *     room.world.hero.within(LAVA.x, LAVA.y, 5, (hero) => hero.health--)
   *
   * An entity is tested when its turn comes, and new ones are not visited.
   */
  within(x: number, y: number, radius: number, visit: (entity: View) => void): void
  /**
   * Like `within`, around an entity of any type. If its player catches up after a stall, this covers its whole path.
   *
   *     room.world.food.around(hero, 5, (food) => room.despawn(food))
   */
  around(entity: { readonly id: EntityId }, radius: number, visit: (entity: View) => void): void
}

export type EntityName<S extends Shape> = keyof S['entities'] & string
/** An entity that steps and rules may change. For several names that narrow by `type`, use `AnyView`. */
export type ViewOf<S extends Shape, Name extends EntityName<S>> = EntityView<Name, S['entities'][Name]>
/** An entity of any of these types, by default of all. Check its `type` to narrow it. */
export type AnyView<S extends Shape, Names extends EntityName<S> = EntityName<S>> = {
  [Name in Names]: ViewOf<S, Name>
}[Names]
export type ReadonlyViewOf<S extends Shape, Name extends EntityName<S>> = ReadonlyEntityView<Name, S['entities'][Name]>

/** Like `AnyView`, but read-only. */
export type ReadonlyAnyView<S extends Shape, Names extends EntityName<S> = EntityName<S>> = {
  [Name in Names]: ReadonlyViewOf<S, Name>
}[Names]

/** The grids of a game, by name: `{ ground: grid(600, 600, int(0, 100)) }`. */
export type Grids = Record<string, { readonly kind: 'grid'; readonly cellType?: unknown }>
export type GridName<S extends Shape> = keyof S['grids'] & string

/** All entities of the game by type, and its grids: `world.player` has the entities of type `player`. Steps can change them. */
export type WorldView<S extends Shape> = EntityTables<S> & S['grids']
/** TypeScript allows casts between the worlds of two shapes only if this part has a name. */
type EntityTables<S extends Shape> = { readonly [Name in EntityName<S>]: EntityTable<ViewOf<S, Name>> }
export type ReadonlyWorldView<S extends Shape> = {
  readonly [Name in EntityName<S>]: EntityTable<ReadonlyViewOf<S, Name>>
} & S['readonlyGrids']

/**
 * The world rewound to what a player saw, for lag compensation. It is read-only. The next call of `seenBy` overwrites
 * it, so do not keep it. On the server it also has the entities that `interest` hides, if they have a position.
 */
export interface SeenWorld<S extends Shape, Self = EntityBase> {
  readonly world: ReadonlyWorldView<S>
  /**
   * The entity that `seenBy` was called with, where its own client rendered it, between two ticks. Rays from that
   * entity start at this position. Use it for an `origin` of your own:
   * `{ x: self.x, y: self.y + self.eye, z: self.z }`. Angles, and fields that are not smooth, have their present
   * values.
   *
   * This works for the player's first entity with a `step`, and its further ones with a hitbox, for 12 fields in all. A
   * shooter that slides after a push may be rendered further from its server position than the server accepts, so its
   * shot can miss. A ray starts at the current position if:
   *
   * - a step has spawned the entity, as with a bullet;
   * - the client has chosen a longer `inputDelayTicks` than the game;
   * - only the server casts it, in a tick without a press.
   */
  readonly self: Readonly<Self>
  /**
   * The time that the client rendered, in fractional ticks: its `frame.viewTick`. A counter in `world` jumps from one
   * snapshot to the next. So store the tick of an attack in a field, and compare it with this.
   *
   * With `predict: 'all'`, it is the client's `frame.tick`.
   */
  readonly tick: number
  /**
   * Finds the nearest entity with a 2D hitbox that a ray hits. The ray starts at `from`, or at `options.origin`, and
   * never hits `from` itself. `angle` is in radians.
   */
  raycast<Name extends EntityName<S> = Hittable<S>, Stop extends readonly Wall[] | undefined = undefined>(
    from: EntityBase,
    angle: number,
    options?: RayOptions<S, Name, Stop>,
  ): EntityHit<S, Name> | WallHit<Stop> | undefined
  /** Finds the nearest entity with a 3D hitbox that a ray hits. The direction can have any length above 0. */
  raycast3<Name extends EntityName<S> = Hittable<S>, Stop extends Obstacle3 | undefined = undefined>(
    from: EntityBase,
    dx: number,
    dy: number,
    dz: number,
    options?: RayOptions<S, Name, Stop>,
  ): EntityHit<S, Name> | WallHit<Stop> | undefined
  /**
   * Calls `visit` for each entity whose hitbox touches the circle around (x, y). A 3D hitbox must touch the sphere
   * around (x, y, z) instead; `z` is 0 by default. Of the parts that touch it, `part` is the one that was declared first.
   * `teleported` is true if the entity has teleported since it was seen.
   */
  within(
    x: number,
    y: number,
    radius: number,
    visit: (id: EntityId, type: EntityName<S>, part: PartName<S, Hittable<S>>, teleported?: boolean) => void,
    z?: number,
  ): void
  /** For an entity that you have found in `world`: whether it has teleported since, like a hit's `teleported`. */
  hasTeleported(id: EntityId): boolean
}

type HitboxesOf<S extends Shape> = NonNullable<S['hitboxes']>
/** The entity types that have a hitbox. All types if the shape does not say. */
type Hittable<S extends Shape> = {
  [Name in EntityName<S>]: Name extends keyof HitboxesOf<S>
    ? unknown extends HitboxesOf<S>[Name]
      ? never
      : Name
    : Name
}[EntityName<S>]
type PartName<S extends Shape, Name> = Name extends keyof HitboxesOf<S>
  ? PartOf<HitboxesOf<S>[Name]>
  : string | undefined
type PartOf<H> = H extends { readonly parts: infer Parts } ? keyof Parts & string : undefined
type Seen<S extends Shape, Name extends EntityName<S>> = { [Each in Name]: ReadonlyViewOf<S, Each> }[Name]

export interface RayOptions<S extends Shape, Name extends EntityName<S> = EntityName<S>, Stop = undefined> {
  /** Length of the ray in world units. Unlimited by default. */
  readonly maxDistance?: number
  /** The entity types that the ray can hit. By default all that have a hitbox. */
  readonly types?: readonly Name[]
  /** The ray's origin. By default, where the client rendered `from`. Use `self` to compute a point on the shooter. */
  readonly origin?: { readonly x: number; readonly y: number; readonly z?: number }
  /**
   * The level: a list of walls for `raycast`, a solid mesh for `raycast3`. If the ray hits the level first, the hit has
   * that position, the id `NO_ENTITY`, and no `type`.
   */
  readonly stopAt?: Stop
  /** The ray goes through an entity for which this is true, such as a teammate. It gets the entity as it was seen. */
  skip?(entity: Seen<S, NoInfer<Name>>): boolean
  /**
   * Invincibility frames that apply immediately: `immune: (other) => other.dodging`. The ray goes through an entity for
   * which this is true as it was seen, or in the present. So the shooter's client may predict a hit that the server
   * then withdraws.
   *
   * In the present, only entities whose step has already run show this tick's values.
   */
  immune?(entity: Seen<S, NoInfer<Name>>): boolean
}

/** In a hit that a ray returns, `part` has the names of the game. A program may make a `RayHit` without it. */
type EntityHit<S extends Shape, Name> = RayHit<S> & { readonly part: PartName<S, Name> }

/** Where a ray with `stopAt` has met the level. */
type WallHit<Stop> = Stop extends undefined
  ? never
  : Omit<RayHit, 'type' | 'part'> & { readonly type: undefined; readonly part: undefined }

export interface RayHit<S extends Shape = Shape> {
  readonly id: EntityId
  readonly type: EntityName<S>
  /** The name in `parts` of the shape that was hit. Undefined if the hitbox is one shape. */
  readonly part?: string | undefined
  /** True if the entity has called `teleported()` since it was seen. After a respawn, such a hit should do no damage. */
  readonly teleported?: true | undefined
  readonly distance: number
  readonly x: number
  readonly y: number
  readonly z: number
}

/** What a step can use besides the entity and its input. */
export interface StepContext<S extends Shape> {
  /** The tick that is being simulated. Ticks are counted from the start of the room. */
  readonly tick: number
  /** Duration of a tick in seconds. */
  readonly dt: number
  readonly world: WorldView<S>
  /** True on a client, which predicts each tick ahead of the server. False on the server. */
  readonly predicting: boolean
  /** Game state that is not in entities, made by the game's `opaque` option. */
  readonly opaque: S['opaque']
  /** The room's level, as the rules have set it in `onCreate`. It is frozen. Undefined if the game declares none. */
  readonly level: S['level']
  /** Moves the entity by its type's `motion` for one tick. */
  move(entity: EntityBase): void
  /**
   * The inputs of any player in this tick. For seat 0 and for empty seats, the result is that of a player who does
   * nothing.
   */
  inputOf(seat: Seat): InputView<S['inputs']>
  /**
   * True if both players are in one team (`player.team`): `ctx.areTeammates(hero.owner, other.owner)`. A client knows only
   * its own team, so on a client it is false for two players of another team. Always false in a game without `teamOnly`.
   */
  areTeammates(a: Seat, b: Seat): boolean
  /**
   * Emits an event, such as a shot or an explosion, for clients to show and play. The player's own client plays it
   * immediately, and withdraws it if the server does not confirm it. It never plays twice. Clients predict the first 16
   * events of each kind per player and tick; further events arrive from the server. A tick has room for 1,024 events, and
   * the next one throws TOO_LARGE.
   */
  emit<Name extends keyof S['events'] & string>(name: Name, fields?: InitOf<S['events'][Name]>): void
  /**
   * Asks the game's server code to do something that only the server can decide, such as scoring. Does nothing on a
   * client. Throws for a value that does not fit its field, and beyond 4,096 commands in a tick.
   */
  command<Name extends keyof S['commands'] & string>(name: Name, fields?: InitOf<S['commands'][Name]>): void
  /**
   * Creates an entity, whose first step is in the next tick. Fields that you leave out get their initial values. By
   * default it has the owner of the entity being stepped, and no owner if the game's own `step` spawns it.
   *
   * To find the entity in a later step, store its `id` in an `entityRef()` field. Clients predict the first 16 spawns
   * per player and tick. If there are `max` entities of this type already, the server throws TOO_LARGE: ask `canSpawn`.
   */
  spawn<Name extends EntityName<S>>(
    type: Name,
    fields?: InitOf<S['entities'][Name]> & { readonly owner?: Seat },
  ): ViewOf<S, Name>
  /**
   * True if `count` more entities of this type fit below its `max`; 1 by default. One that was despawned in this tick still
   * takes its place. A client counts only the entities that it sees.
   *
   *     if (fire && ctx.canSpawn('bullet')) ctx.spawn('bullet', { x: ship.x, y: ship.y })
   */
  canSpawn(type: EntityName<S>, count?: number): boolean
  /**
   * Removes an entity. A client predicts that for any entity, such as a pellet that its hero eats.
   *
   * A later write to one of its saved fields throws READ_ONLY. On a screen, an `entityRef` to it may outlast it until
   * the next snapshot.
   */
  despawn(entity: EntityBase): void
  /**
   * Lag compensation: the world rewound to what the entity's owner saw when making this input. Use it for hit
   * detection: `ctx.seenBy(player).raycast(player, input.aim)`.
   */
  seenBy<Self extends EntityBase>(entity: Self): SeenWorld<S, Self>
  /**
   * A random number from 0 up to, but not including, 1. Server and client get the same one.
   *
   * A press keeps its numbers if the server applies it late, unless WebRTC has lost all of the client's packets for 12
   * ticks in a row. A modified client can compute them in advance, so use `secretRandom` for loot.
   */
  random(): number
  /** A random number from 0 up to, but not including, 1, that clients cannot know. Throws SERVER_ONLY on a client. */
  secretRandom(): number
}
