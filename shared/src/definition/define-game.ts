/**
 * `defineGame` and the types of a game definition. A game has only this one definition, which server and client share.
 */
import type { Grid, ReadonlyGrid } from '../blocks/collection-types.ts'
import type { Hitbox } from '../collision/hitbox.ts'
import type { HitboxParts } from '../collision/hitbox-parts.ts'
import type { CompiledGame, PlaceIndex } from '../game/compiled-game.ts'
import type {
  Attributes,
  EntityView,
  Fields,
  Grids,
  Inputs,
  InputView,
  Messages,
  ReadonlyAnyView,
  ReadonlyWorldView,
  Records,
  Seat,
  Shape,
  StepContext,
  WorldView,
} from '../game/inferred-types.ts'
import type { WatchDeclaration } from '../game/kill-cam-declaration.ts'
import type { LinearMotion, MotionFunction } from '../game/motion.ts'
import type { Body, Contact } from '../game/physics.ts'
import type { StateDeclaration } from '../game/private-state.ts'
import type { LevelDeclaration } from '../level/level.ts'
import { compileGame } from './compile.ts'

export interface GameShape<
  I extends Inputs,
  E extends Records,
  Ev extends Records,
  C extends Records,
  Ts extends Messages,
  Tc extends Messages,
  Ra extends Attributes,
  Pa extends Attributes,
  O = undefined,
  L = undefined,
  G extends Grids = None,
  H = unknown,
  St = unknown,
  V = unknown,
> extends Shape {
  readonly inputs: I
  readonly entities: E
  readonly events: Ev
  readonly commands: C
  readonly toServer: Ts
  readonly toClient: Tc
  readonly roomAttributes: Ra
  readonly playerAttributes: Pa
  readonly opaque: O
  readonly level: L
  readonly state: St
  readonly view: V
  readonly hitboxes?: H
  /** `unknown` without grids: with `{}`, TypeScript would refuse to cast a `Room<Shape>` to this game's `Room`. */
  readonly grids: keyof G extends never ? unknown : { readonly [Name in keyof G]: Grid<CellOf<G[Name]>> }
  readonly readonlyGrids: { readonly [Name in keyof G]: ReadonlyGrid<CellOf<G[Name]>> }
}
type CellOf<Declared> = Declared extends { readonly cellType?: infer Cell } ? Cell : never

/** Creates, saves and loads game state that is not in the fields of entities. */
export interface OpaqueState<O> {
  create(): O
  save(state: O): Uint8Array
  load(state: O, bytes: Uint8Array): void
}

export interface EntityDefinition<Name extends string, F extends Fields, S extends Shape> {
  /** At most 60 fields. */
  readonly fields: F
  /**
   * The maximum number of entities of this type at the same time: 1 to 16,384, 256 by default. Memory for all of them
   * is reserved at the start.
   */
  readonly max?: number
  /**
   * The fields with the entity's position, if they are not `x`, `y` and `z`: `{ x: 'left', y: 'top' }`. `false` if the
   * type has no position, whatever its fields are called. Hitboxes, `within`, interest and rays use the position, and it
   * slides after a correction.
   */
  readonly position?: false | { readonly [Axis in 'x' | 'y' | 'z']?: keyof F & string }
  /**
   * The shape that rays and area queries can hit. Its centre is at the entity's position, unless the
   * hitbox names other fields. For several shapes, such as a head and a body, use `parts`.
   */
  readonly hitbox?: Hitbox | HitboxParts
  /**
   * For a parent that players jump off: how far it reaches horizontally from its position, or the name of a field with
   * that distance. A jump is rendered relative to the parent only within this radius. Unlimited by default.
   */
  readonly platformRadius?: number | (keyof F & string)
  /** Makes `within` measure in other fields than the position. It is not needed for speed. */
  readonly index?: PlaceIndex
  /** How the entity moves by itself in one tick: `linear(['x', 'vx'])`, or a function. */
  readonly motion?: MotionFunction<F, S['inputs'], S['level']> | LinearMotion<keyof F & string>
  /** Advances the entity by one tick. Without it, `motion` moves the entity. */
  step?(entity: EntityView<Name, F>, input: InputView<S['inputs']>, ctx: StepContext<S>): void
  /**
   * Makes the entity a rigid body that falls, rolls and collides: `physics.body({ shape: … })`, with
   * `...physics.fields` among its fields. Bodies move after the steps of all entities, and before the game's own
   * `step`.
   */
  readonly body?: Body<keyof F & string>
  /**
   * Called after the bodies have moved, for each thing that this body pushed or was pushed by in this tick. A sleeping
   * body gets no calls. A sensor gets a call in each tick for each body in it.
   */
  onContact?(entity: EntityView<Name, F>, contact: Contact, ctx: StepContext<S>): void
}

/**
 * Client-side prediction: which entities react to a client's inputs without delay. The client interpolates all others,
 * slightly in the past. Predicted code can read interpolated entities, but cannot change them.
 *
 * - `'own'` (default without bodies): the entities that the player owns. This is the cheapest, and shots hit what the
 * player saw.
 * - `'near'` (default with bodies, and only for them): the client simulates everything, as with `'all'`. It draws the
 *   player's own entities and the bodies that it can reach soon in the present, distant bodies in the past, and the
 *   others in between. So a ball responds immediately, and does not jump when others kick it. `ctx.seenBy` follows the
 *   same rule.
 * - `'all'`: all entities, as if the other players kept holding the same inputs. Collisions between players look right.
 *   When another player's input changes, that player slides to the corrected position. `ctx.seenBy` returns the
 *   present, because the screen shows it, so shots can miss a player who has just turned. After each snapshot, the
 *   client must roll back and resimulate the whole world for every tick since, unless its prediction was right. In this
 *   mode and with `'near'`, the game's own `step` also runs on clients.
 * - a function `(entity, seat, world, level) => boolean`, for example to predict the player's entities and the ball.
 *   `world` has the client's entities, read-only, for a result that depends on another entity. The function runs for
 *   each entity in each tick, so it must be fast, and depend only on its arguments. When its result changes, the entity
 *   slides to its new position within a quarter of a second. If several unowned entities emit events or spawn others,
 *   predict all of them or none.
 */
export type Predict<S extends Shape = Shape> =
  | 'own'
  | 'near'
  | 'all'
  | ((entity: ReadonlyAnyView<S>, seat: Seat, world: ReadonlyWorldView<S>, level: S['level']) => boolean)

export interface GameDefinition<
  I extends Inputs,
  E extends Records,
  Ev extends Records,
  C extends Records,
  Ts extends Messages,
  Tc extends Messages,
  Ra extends Attributes,
  Pa extends Attributes,
  O,
  S extends Shape = GameShape<I, E, Ev, C, Ts, Tc, Ra, Pa, O>,
  L = undefined,
  G extends Grids = None,
  St = unknown,
  V = unknown,
> {
  /** A short name that never changes: a to z, 0 to 9 and `-`. Client and server must have the same. */
  readonly id: string
  /**
   * Names this version of the steps, in at most 64 characters. A client can join only servers with the same name.
   * `tickmesh build` sets a name from the game's code, unless you do. It hashes this file with its imports, the
   * files that they read, the versions of their packages, and the values of `import.meta.env` that they use. The file
   * of a private state counts too, but no other `import type` does. `build: undefined` turns the name off.
   */
  readonly build?: string | undefined
  /** Simulation steps per second, 1 to 240; 60 by default. */
  readonly tickRate?: number
  /**
   * Snapshots per second that the server sends. Must divide `tickRate`. The default is 20, or the next lower divisor.
   *
   * At most 32 ticks may lie between two snapshots. If an entity spawns and despawns between two snapshots, the server
   * sends an extra one, unless the server is overloaded.
   */
  readonly snapshotRate?: number
  /** The maximum number of players in a room: 1 to 1,000, 16 by default. */
  readonly maxPlayers?: number
  /**
   * The vertical axis of a 3D game: `'y'` as in three.js and glTF, or `'z'`. The other two are the ground. Interest and
   * `within` measure on the ground. Hitboxes and bodies stand on it, and bodies fall towards it.
   * Without this option, distances are measured in `x` and `y`, while 3D hitboxes and bodies have `y` upwards.
   */
  readonly up?: 'y' | 'z'
  /** The inputs of a player, at most 32. `stick()` and `axis2()` count as two. None by default. */
  readonly input?: I
  /** The types of networked objects, by name. None by default, as in a card game. */
  readonly entities?: { readonly [Name in keyof E]: EntityDefinition<Name & string, E[Name], S> }
  /** Gives each room constant data of its own, such as a map: `level<Arena>()`. The rules set it in `onCreate`. */
  readonly level?: LevelDeclaration<L>
  /** Grids of cells that steps and rules change: `{ ground: grid(600, 600, int(0, 100)) }`. They are part of `world`. */
  readonly grids?: G
  /** What steps and rules can emit for clients to show, such as a shot, with the fields of each. */
  readonly events?: Ev
  /** What steps can ask the rules to do on the server, such as damage, with the fields of each. */
  readonly commands?: C
  /** Reliable messages and requests between a client and the rules, with the fields of each. */
  readonly messages?: { readonly toServer?: Ts; readonly toClient?: Tc }
  /**
   * Replicated data that rarely changes, such as names and scores. The initial values given here also define the types.
   */
  readonly attributes?: { readonly room?: Ra; readonly player?: Pa }
  /** Gives each room private state on the server, and each client a view of it: `stateOf<typeof table>()`. */
  readonly state?: StateDeclaration<St, V>
  /**
   * Which entities a client predicts. By default `'own'`, those that the player owns; `'near'` if there are bodies.
   *
   * An entity that stops being predicted plays at 75 % speed until it is as far in the past as the others. Meanwhile,
   * the player's shots are tested against its fully interpolated position.
   *
   * With `'near'`, an event without a position plays once the client draws, at the event's tick, a body of the player
   * who caused it, or else an unowned one. A body that jumps without `teleported()` slides for spectators.
   */
  readonly predict?: NoInfer<Predict<S>>
  /**
   * Delays the effect of a player's inputs by this many ticks, also on the player's own screen: 0 to 30, 0 by default.
   * Clients then predict less, and need fewer corrections. Three ticks at 60 Hz are hardly noticeable. A client can
   * choose another delay when it joins.
   */
  readonly inputDelayTicks?: number
  /** Lets the rules show one player the screen of another, live or as a kill cam: `watchable({ maxMsAgo: 3_000 })`. */
  readonly watch?: WatchDeclaration
  /**
   * Simulates whatever is not part of any entity's `step`, such as the rules of a round. It runs after the steps of the
   * entities: on the server, and with `predict: 'near'` or `'all'` also on clients.
   */
  step?(world: WorldView<S>, ctx: StepContext<S>): void
  /**
   * Statistics about your game that make its snapshots smaller. Most games need none: without them, the server
   * learns its own while it runs, unless the rules have `interest`. In Tickmesh's repository, `npm run bench -- train`
   * computes them. Client and server must have the same ones.
   */
  readonly prior?: string
  /**
   * State that is not in the fields of entities. For physics, give entities a `body` instead. A rollback does not
   * restore this state. So predicted steps must rebuild it from the entities' fields.
   */
  readonly opaque?: OpaqueState<O>
}

/** A checked game definition, as `defineGame` returns it. */
export interface Game<S extends Shape = Shape> extends CompiledGame {
  /** @internal Never set at run time. TypeScript reads the game's types from it. */
  readonly shape?: S
}

/** The types of a game, for code outside its definition: `type Arena = ShapeOf<typeof arena>`. */
export type ShapeOf<G> = G extends Game<infer S> ? S : never

/**
 * From this, TypeScript infers the hitbox of each entity type, and so the names of the parts. No definition matches it.
 * It is part of a union, because in an intersection TypeScript 5.5 loses the types of the arguments of steps.
 */
type WithHitboxes<H> = {
  readonly id: never
  readonly entities: { readonly [Name in keyof H]: { readonly hitbox?: H[Name] } }
}

type None = Record<never, never>

/**
 * Defines a game: its inputs, its entities and how they move. Server and client import the same definition. A mistake
 * in it throws BAD_DEFINITION with its location and a fix.
 *
 *     export const game = defineGame({
 *       id: 'hello',
 *       input: { move: stick() },
 *       entities: {
 *         hero: {
 *           fields: { x: fixed(0, 800, 1 / 256), y: fixed(0, 600, 1 / 256) },
 *           motion(hero, { move }, dt) {
 *             hero.x += move.x * 200 * dt
 *             hero.y += move.y * 200 * dt
 *           },
 *         },
 *       },
 *     })
 *
 * `motion` changes the entity, and returns nothing. It gets the inputs of the entity's owner, so the rules spawn the
 * entity with `owner: player.seat`. For presses, events and other entities, add a `step` that calls `ctx.move(hero)`.
 *
 * A name of an entity type, field, input, event, command or message begins with a letter, and has up to 40 letters and
 * digits.
 */
export function defineGame<
  const I extends Inputs = None,
  const E extends Records = None,
  const Ev extends Records = None,
  const C extends Records = None,
  const Ts extends Messages = None,
  const Tc extends Messages = None,
  Ra extends Attributes = None,
  Pa extends Attributes = None,
  O = undefined,
  L = undefined,
  G extends Grids = None,
  H = unknown,
  St = unknown,
  V = unknown,
>(
  definition:
    | GameDefinition<
        I,
        E,
        Ev,
        C,
        Ts,
        Tc,
        Ra,
        Pa,
        O,
        GameShape<I, E, Ev, C, Ts, Tc, Ra, Pa, O, L, G, H, St, V>,
        L,
        G,
        St,
        V
      >
    | WithHitboxes<H>,
): Game<GameShape<I, E, Ev, C, Ts, Tc, Ra, Pa, O, L, G, H, St, V>> {
  return compileGame(definition as unknown as Parameters<typeof compileGame>[0])
}
