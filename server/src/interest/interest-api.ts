/** Types for the `interest` option of a game's rules. */
import type { EntityName, ReadonlyViewOf, Shape } from '@tickmesh/shared'
import type { AnyView, GridName } from '@tickmesh/shared/internal'

/** A point around which a player sees. An entity with the fields `x` and `y` is such a point, too. */
export interface Centre {
  readonly x: number
  readonly y: number
  /** How far the player sees from here. Default: the grid's `radius`. `leaveRadius` changes by the same factor. */
  readonly viewRadius?: number | undefined
}

/** What `center` may return: a point on the ground, or an entity. */
type Lookout<S extends Shape> =
  Centre | (Omit<Centre, 'y'> & { readonly z: number }) | { readonly id: number; readonly type: EntityName<S> }

/** The box that an entity covers. It already contains the entity's position, if the entity has one. */
export interface ExtentBox {
  /** Widens the box so that it contains this point on the ground, or a circle around it. With `up: 'y'`, give x and z. */
  add(x: number, y: number, radius?: number): void
}

/** Written as a method, so that the rules of one game count as rules of any game. */
type ExtentFunction<Entity> = { extent(entity: Entity, box: ExtentBox): void }['extent']

/** The size of a box around an entity's position. Each side is the name of a numeric field, or a number. */
type ExtentSize<Name extends string> =
  | { readonly width: Name | number; readonly height: Name | number; readonly depth?: undefined }
  // With `up: 'y'`.
  | { readonly width: Name | number; readonly depth: Name | number; readonly height?: undefined }

/**
 * Decides what each player and the spectators see of the world, and how many bytes that may take. Clients get no data of hidden entities.
 * Players always see their own entities, and those of their teammates that have `teamOnly` fields.
 *
 * If a client sees none of another player's entities, it does not get that
 * player's buttons and directions, either.
 *
 * Some things cannot be hidden. Every client can find out who is in the room, and all attributes of the room and its
 * players. Only distance hides the cells of a grid, in whole chunks.
 *
 * The functions below run within the tick, for each viewer and snapshot. They must be quick, and can only read. All
 * spectators count as one viewer, `undefined`. If a function throws for them, they do not get that entity or event.
 *
 * In development, the server warns if a predicted step needs a hidden entity (HIDDEN_READ), once in a room for each
 * type or private field. It examines up to four players in a tick, so it can miss a single read. It reports no hit,
 * which is a tick in which the hidden entity causes a command or a despawn, and no entity that is more than half the
 * radius from the player.
 *
 * A client learns of an event, a spawn or a despawn only if its viewer saw the entity at that moment.
 */
export interface InterestOf<S extends Shape, Room, Player> {
  /**
   * Players see what is near them: `{ radius: 900, around: ['hero'] }`. Set `grid`, `visible`, or both.
   *
   * An entity without a position is visible only to its owner, unless `always` or `extents` lists its type.
   */
  readonly grid?: {
    /**
     * The entity types that give their owner vision. A player sees around all such entities that it owns. Set
     * this or `center` if several types have a position.
     */
    readonly around?: readonly EntityName<S>[]
    /** The numeric field with an entity's first coordinate on the ground. Default: the x of its type's `position`. */
    readonly x?: string
    /** The field with its second coordinate. Default: the position's y, or its z in a game with `up: 'y'`. */
    readonly y?: string
    /** Entities within this distance become visible. In the units of the position fields. */
    readonly radius: number
    /**
     * Entities beyond this distance become hidden again. It must be at least `radius`. Default: 1.15 times `radius`, so
     * that entities at the edge do not flicker.
     */
    readonly leaveRadius?: number
    /**
     * Side length of a grid cell. It changes only the speed, not what is visible. At least a sixteenth of `radius`.
     * Default: half of `leaveRadius`.
     */
    readonly cell?: number
    /**
     * Whether distance hides entities from spectators, too. Default: true, so they see only around the points that
     * `center` returns for them. Set it to false if the radius only saves bandwidth, or if spectators may see through
     * the fog of war. `visible` still applies.
     */
    readonly limitsSpectators?: boolean
  }
  /**
   * The boxes that large entities cover, by type. Players see such an entity when a part of its box is near.
   * Needs `grid`. A function is called for each entity of its type, once per tick.
   *
   *     extents: {
   *       wall: { width: 'width', height: 20 },
   *       snake(snake, box) {
   *         for (const { x, y } of snake.trail) box.add(x, y)
   *       },
   *     },
   *
   * A type with a function needs no position, such as a laser between two points. With `up: 'y'`, the sides are `width`
   * and `depth`.
   */
  readonly extents?: {
    readonly [Name in EntityName<S>]?:
      | ExtentSize<keyof S['entities'][Name] & string>
      | ExtentFunction<ReadonlyViewOf<S, Name>>
  }
  /** Entity types and grids that are visible to every player, at any distance. */
  readonly always?: readonly (EntityName<S> | GridName<S>)[]
  /**
   * Returns the point around which a player sees, or a list of up to 65,535, instead of `grid.around`. A point has
   * the same position fields as an entity. Without any point, the player sees only its own entities and those of
   * the types in `always`. Entries of the list that are undefined are skipped. `viewer` is undefined for spectators.
   *
   *     center: (room, viewer) => [viewer && room.world.hero.ownedBy(viewer.seat), { x: 900, y: 40, viewRadius: 200 }]
   */
  center?(room: Room, viewer: Player | undefined): Lookout<S> | readonly (Lookout<S> | undefined)[] | undefined
  /**
   * Returns whether a player sees this entity. It is not called for the player's own entities and for the types in
   * `always`, which the player sees anyway. If `grid` is set, it is called only for entities near the player. Otherwise
   * it is called for all others, for each player and snapshot.
   *
   * `viewer` is undefined for spectators, who all see the same. They get the answer of the tick that they are shown. A
   * player is a `Viewer`, so one function can serve `visible`, `hears` and the private state's `view`:
   *
   *     visible: (room, viewer, entity) => !isGhost(room.state, entity.owner) || isGhost(room.state, viewer?.seat)
   *
   * It is not asked about the cells of a grid, which show even if a hidden player has changed them. It can hide a child
   * of a visible parent, but no ancestor of the player's own entities.
   */
  visible?(room: Room, viewer: Player | undefined, entity: AnyView<S>): boolean
  /**
   * Whether `ctx.seenBy` on the server includes entities that are hidden from the shooter, so that shots hit them. Default:
   * true, as for a player in a bush. Set it to false if `visible` separates floors or instances.
   *
   * This does not stop cheats: a modified client can send an input for which the server cannot rewind, and `ctx.seenBy`
   * then has the whole current world. So also check the floor in the command that deals damage.
   */
  readonly hitsHidden?: boolean
  /**
   * Returns how important updates of this entity are to a player: a number above 0. Without this function the
   * importance is 1, and up to 2 for near entities. The longer an update has to wait, the more important it becomes.
   * The server asks only if the player's budget is too small for all updates.
   */
  priority?(room: Room, viewer: Player, entity: AnyView<S>): number
  /**
   * Returns whether a player gets this event. `viewer` is undefined for spectators. Without this function, a viewer
   * gets these events:
   * - its own events, and those of the steps of entities that it sees
   * - other events, such as those of the rules, if it sees an entity that they name
   * - if they name no entity: those without a position, and in a game without `visible` those within `radius`
   *
   * An event has a position if it has the same position fields as an entity. `isSeen` is the answer of that list.
   *
   *     hears: (_room, _viewer, event, _fields, isSeen) => isSeen || event === 'thunder'
   *
   * The server chooses the recipients during the call of `emit`, and runs `visible` and `center` for that. If a step emits
   * and then hides its entity, the players who saw the entity get the event. If it hides the entity first, they do not.
   *
   * In an `entityRef` field, a viewer gets `NO_ENTITY` for an entity that it does not see, unless it gets that id in a field
   * of the emitter anyway. A recently despawned entity counts as it was at its despawn.
   */
  hears?(
    room: Room,
    viewer: Player | undefined,
    event: keyof S['events'] & string,
    fields: Readonly<Record<string, unknown>>,
    isSeen: boolean,
  ): boolean
  /**
   * Bytes per second that snapshots to one player may take on average: at least 100, or `Infinity`. Updates that do
   * not fit have to wait, and the most important ones go first. Some are sent even if they exceed the budget, such as
   * updates of the player's own entities, changes of owner, and updates that have waited for `maxStalenessMs`.
   *
   * The default is 4,000. That default does not delay the entities that a client predicts, so it sets no limit with
   * `predict: 'all'` or `'near'`. Nor does it delay movement that a client cannot extrapolate, such as that of a type
   * without `motion`. Set a number to delay these, too.
   */
  readonly budgetBytesPerSecond?: number
  /**
   * How old the state of an entity on a player's screen may become, in ms, not counting the delay of the connection.
   * Default: 200. The server cannot go below the time between two snapshots.
   */
  readonly maxStalenessMs?: number
}

/** The `interest` option for the server's own code, which does not know the game's types. */
export interface UntypedInterest extends Omit<InterestOf<Shape, object, object>, 'visible' | 'priority' | 'extents'> {
  readonly extents?: Readonly<Record<string, ExtentSize<string> | ExtentFunction<object> | undefined>>
  visible?(room: object, viewer: object | undefined, entity: object): boolean
  priority?(room: object, viewer: object, entity: object): number
}
