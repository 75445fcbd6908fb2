/** Types for the `interest` option of a game's rules. */
import type { EntityName, Shape } from '@tickmesh/shared'
import type { AnyView } from '@tickmesh/shared/internal'

/**
 * Decides what each player sees of the world, and how many bytes that may take. Clients get no data of hidden entities.
 * Players always see their own entities. If a client sees none of another player's entities, it does not get that
 * player's buttons and directions, either.
 *
 * Some things cannot be hidden. Every client can find out who is in the room, and all attributes of the room and its
 * players. Entity ids are counted up, so gaps between them show how many hidden entities were created. If a player
 * creates an entity by pressing a button, each client that sees the entity can find out how often the player has
 * pressed that button.
 *
 * The functions below run within the tick, for each player and snapshot. They must be quick, and must not change the
 * game's state.
 */
export interface InterestOf<S extends Shape, Room, Player> {
  /**
   * Players see what is near their own entities, or near the point that `center` returns. Set `grid`, `visible`, or
   * both.
   */
  readonly grid?: {
    /**
     * The name of the numeric field that is an entity's x coordinate. Entities without the `x` and `y` fields are seen
     * only by their owners, unless `always` lists their type.
     */
    readonly x: string
    /** The name of the numeric field that is an entity's y coordinate. */
    readonly y: string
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
  }
  /** Entity types that everybody sees, wherever they are. */
  readonly always?: readonly EntityName<S>[]
  /**
   * Returns the point around which a player sees. Without this function, players see around their own entities, but
   * around at most 64 of them. If it returns undefined, the player sees only its own entities and those of the types in
   * `always`.
   */
  center?(room: Room, viewer: Player): { readonly x: number; readonly y: number } | undefined
  /**
   * Returns whether a player sees this entity. It is not called for the player's own entities and for the types in
   * `always`, which the player sees anyway. If `grid` is set, it is called only for entities near the player. Otherwise
   * it is called for all others, for each player and snapshot.
   */
  visible?(room: Room, viewer: Player, entity: AnyView<S>): boolean
  /**
   * Returns how important updates of this entity are to a player: a number above 0. Without this function the
   * importance is 1, and up to 2 for near entities. The longer an update has to wait, the more important it becomes.
   * The server asks only if the player's budget is too small for all updates.
   */
  priority?(room: Room, viewer: Player, entity: AnyView<S>): number
  /**
   * Returns whether a player gets this event. Without this function, a player gets these events:
   * - its own events, and those of players whose entities it sees
   * - events within `leaveRadius`, and events that name an entity that the player sees
   * - events from your server code that have neither a position nor an entity
   *
   * An event has a position if it has number fields with the same names as the grid's `x` and `y`.
   */
  hears?(
    room: Room,
    viewer: Player,
    event: keyof S['events'] & string,
    fields: Readonly<Record<string, unknown>>,
  ): boolean
  /**
   * Bytes per second that snapshots to one player may take on average: at least 100, by default 4,000. Updates that do
   * not fit have to wait, and the most important ones go first. Some are sent even if they exceed the budget, such as
   * updates of the player's own entities, changes of owner, and updates that have waited for `maxStalenessMs`.
   */
  readonly budgetBytesPerSecond?: number
  /**
   * How old the state of an entity on a player's screen may become, in ms, not counting the delay of the connection.
   * Default: 200. The server cannot go below the time between two snapshots.
   */
  readonly maxStalenessMs?: number
}

/** The `interest` option for the server's own code, which does not know the game's types. */
export interface UntypedInterest extends Omit<InterestOf<Shape, object, object>, 'visible' | 'priority'> {
  visible?(room: object, viewer: object, entity: object): boolean
  priority?(room: object, viewer: object, entity: object): number
}
