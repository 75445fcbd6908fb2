/** What each feature declares in the simulated game. Its steps, rules, players and checks are in `features`. */
import {
  angle,
  axis2,
  bool,
  circle,
  clamp,
  entityRef,
  enumeration,
  fixed,
  grid,
  groundedFlag,
  int,
  level,
  list,
  moveBox,
  ownerOnly,
  parentRef,
  press,
  type ReadonlyWorldView,
  record,
  request,
  saturates,
  stateOf,
  teamOnly,
  timer,
  watchable,
} from '@tickmesh/shared'
import { WAITING_ROOM_PLAYER, waitingRoomMessages } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import type { GameShape } from '../../../../shared/src/definition/define-game.ts'
import { COIN_PARTS } from '../../../restart/coin-game.ts'
import type { Build } from './builds.ts'

export interface Level {
  readonly room: string
  readonly floor: number
  readonly tiles: readonly number[]
}

interface Confider {
  readonly index: number
  readonly team: number
  note: number
}

export interface SimState {
  presses: number
  loot: number
  readonly recent: number[]
  readonly players: Record<string, Confider>
  readonly lines: { readonly team: number; readonly secret: number }[]
  readonly dropped: Record<string, SimState['lines'][number]>
}

export interface SimView extends Pick<SimState, 'presses' | 'loot' | 'recent'> {
  readonly me: Confider | undefined
  readonly chat: readonly { readonly team: number; readonly text: string }[]
}

export const TICK_RATE = 20
/** Two more than the players, because a failure can leave a seat kept for a player who never comes. */
const SEATS = 6
export const SIZE = 600
export const FUSE = 14
export const BADGE = 9
export const TOTEMS = 2
export const PELLETS = 32
export const WATCH_MS = 600
/** The lists keep this many of the newest presses. */
export const KEPT = 5
/** Steps count presses in line 0 of the grid, and the rules in line 1. The lines cross a border between chunks. */
export const CELLS = 40

/** Lasers cross the arena at each multiple of this x. */
export const LASER_GAP = 100
export const LASERS = (2 * SIZE) / LASER_GAP + 1

/** Hoppers live in a grid of this many cells on each side, whose border is solid. */
export const CAGE = 8
export const BRICK = 16
export const HOPPER = {
  width: 12,
  height: 12,
  gravity: 600,
  arcade: { dragX: 200, maxSpeed: 250 },
  solidGrid: 'bricks',
}
export const NO_WALLS = [] as const

/** The town gets this many things of each metal. */
export const RELICS = 3
export const namesIn = ({ hasGems }: Build) =>
  hasGems ? { relic: 'idol', floor: 'tiles' } : { relic: 'relic', floor: 'floor' }

/** The team of a player, wherever there are teams. */
export const teamOf = (index: number): number => 1 + (index % 2)

const count = () => int(0, 1_000_000)
const place = () => int(-SIZE, SIZE)
const fine = () => fixed(-SIZE, SIZE, 1 / 256)
const secret = () => int(0, 1_023)
/** `gateTick` is the tick in which the gate last opened or closed. */
const gate = () => ({ isGateOpen: bool(), gateTick: count() })
/** `joined` tells the events of a seat's players apart. */
const EVENT = { seat: int(0, SEATS), joined: count(), number: count() }
/** Nothing reads this field, so all builds have one type. */
const addedBy = ({ hasMana }: Build): object => (hasMana ? { mana: int(0, 9, { initial: 3 }) } : {})
const floorAt = (y: number) => [{ shape: { kind: 'box', width: 400, height: 1, at: { x: 0, y: y - 0.5 } } as const }]

const coreOf = (build: Build) => ({
  maxPlayers: SEATS,
  input: { move: axis2(), fire: press() },
  events: { fired: EVENT },
  commands: { pressed: { by: int(0, SEATS), number: count() } },
  messages: {
    /** `after`: the message that the room must have applied before. After a reload, those in between may be lost. */
    toServer: { say: { number: count(), after: count() }, wave: {} },
    toClient: { told: { number: count(), said: count() } },
  },
  attributes: { room: { presses: 0, recent: [] as number[] }, player: { fires: 0, waves: 0 } },
  entities: {
    hero: {
      max: SEATS,
      fields: {
        ...addedBy(build),
        x: place(),
        y: place(),
        luck: int(0, 9_999),
        /** See `indexOf`. */
        index: int(0, 9),
        /** The tick in which the player got its seat. */
        joined: count(),
        fires: count(),
        /** The last of this player's messages that the room has applied. */
        said: count(),
        /** The number of messages that the room has sent to this player. */
        told: count(),
      },
      motion(hero: { x: number; y: number }, { move }: { readonly move: { x: number; y: number } }) {
        hero.x = clamp(hero.x + move.x * build.speed, -SIZE, SIZE)
        hero.y = clamp(hero.y + move.y * build.speed, -SIZE, SIZE)
      },
    },
    table: {
      max: 1,
      fields: {
        /** The presses of all players, also of those who have left. */
        presses: count(),
        /** Counts them, too, until it is full. */
        badge: saturates(int(0, BADGE)),
        dice: int(0, 9_999),
        /** Which build has made or converted this state: see `markOf`. */
        mark: int(0, 9),
      },
    },
  },
})

function savesOf(build: Build) {
  const { relic, floor } = namesIn(build)
  const gem = build.hasGems ? ['gem'] : []
  const thing = { max: 2 * RELICS, fields: { metal: enumeration('none', 'tin', ...gem) } }
  const things: object = { [relic]: thing, ...(build.hasGems && { statue: thing }) }
  const grids: object = { grids: { [floor]: grid(RELICS, 2, thing.fields.metal) } }
  const hero = { fields: { gold: count(), charm: enumeration('tin', 'iron', ...gem) } }
  /** The table counts what was built of each metal. */
  const table = { fields: { tin: count(), gem: count() } }
  const messages = { toServer: { ...COIN_PARTS.messages.toServer, hoard: {} } }
  return { messages, ...grids, entities: { ...COIN_PARTS.entities, ...things, hero, table } }
}

const stallsOf = () => ({
  entities: {
    hero: {
      fields: {
        /** Lasers count from 1. The rules note which one burns the hero, and the last tick in which each one did. */
        laser: int(0, LASERS),
        burnTicks: list(count(), LASERS),
        /** The step notes where it has left the hero, and the last laser whose middle it has crossed. */
        steppedX: place(),
        crossed: int(0, LASERS),
        crossedTick: count(),
        ...gate(),
        /** The hero to which the gate was written. */
        gateHero: entityRef(),
        climbed: count(),
        earlyGates: count(),
      },
      motion(hero: { isGateOpen: boolean; climbed: number }, { move }: { readonly move: { y: number } }) {
        if (hero.isGateOpen && move.y > 0) hero.climbed++
      },
    },
    table: { fields: gate() },
  },
})

const waitingRoomOf = () => ({
  attributes: { room: { game: 'none' as 'none' | 'runs' | 'refused' }, player: { ...WAITING_ROOM_PLAYER } },
  messages: { toServer: { ...waitingRoomMessages(), start: {} } },
})

export function declarationsOf(build: Build, hasLevels: boolean) {
  const kept = build.hasMoreRoom ? 2 * KEPT : KEPT
  const plan = { plan: teamOnly(secret()) }
  const physics = physics2d({
    gravity: { x: 0, y: -10 },
    substeps: 4,
    scenery: hasLevels ? ({ floor }: Level) => floorAt(floor) : floorAt(0),
  })
  const body = physics.body({ shape: { kind: 'box', width: 1, height: 1 }, turns: false })
  return {
    core: coreOf(build),
    interest: {
      events: { wailed: { by: entityRef(), isOut: bool() }, haunted: { near: count() } },
      commands: { haunted: { near: count() } },
      entities: {
        ghost: { max: 1, fields: { x: place(), y: place(), mood: secret(), haunts: bool(), isOut: bool() } },
      },
    },
    secrets: {
      entities: { hero: { fields: { secret: ownerOnly(secret()), ...((build.hasPlans ? plan : {}) as typeof plan) } } },
      messages: { toServer: { whisper: { number: count() } } },
    },
    levels: { level: level<Level>() },
    bodies: { entities: { crate: { max: 1, fields: physics.fields, body } } },
    lists: {
      grids: { marks: build.hasMoreRoom ? grid(2 * CELLS, 40, int(-9, 65_000)) : grid(CELLS, 2, int(0, 60_000)) },
      entities: {
        hero: { fields: { recent: list(count(), kept) } },
        table: {
          fields: {
            log: list(record({ ...addedBy(build), press: count(), tick: count() }), kept),
            hand: list(count(), kept),
            pile: list(count(), kept),
          },
        },
      },
    },
    spectators: { messages: { toClient: { news: { number: count() } } } },
    requests: {
      entities: { hero: { fields: { asked: count() } } },
      messages: { toServer: { ask: request({ number: count() }, { number: count() }) } },
    },
    timers: { entities: { table: { fields: { beats: count(), beatTick: count() } } } },
    spawns: {
      events: { faded: EVENT },
      commands: { spawned: { id: entityRef() } },
      attributes: { room: { sparks: [] as number[] } },
      entities: {
        spark: { max: 64, fields: { x: place(), y: place(), fuse: int(0, FUSE), joined: count(), number: count() } },
      },
    },
    saves: savesOf(build),
    bank: { messages: { toServer: { ferry: COIN_PARTS.messages.toServer.travel, buy: {} } } },
    // A hero may be replaced twice in a tick, and despawned entities keep their rows until it ends.
    deaths: { entities: { hero: { max: 3 * SEATS } } },
    culprits: {
      events: { boasted: { seat: int(0, SEATS) } },
      commands: { reward: { seat: int(0, SEATS) } },
      messages: { toServer: { cheat: {}, haggle: request({ awaits: bool() }) }, toClient: { boast: {} } },
      /** `burns` has the ticks that have started a timer which has yet to run. */
      attributes: { room: { burns: [] as number[], loot: [] as number[] } },
      entities: {
        hero: { fields: { emptyUntil: count() } },
        table: { fields: { bugTick: count(), leftSeat: int(0, SEATS), loot: count() } },
        booty: { max: 2, fields: { x: place(), y: place() } },
        totem: { max: 2 * TOTEMS, fields: { fuse: int(0, FUSE), friend: int(0, SEATS) } },
      },
    },
    fuses: {
      entities: {
        hero: { fields: { wick: timer(1), isLit: bool(), wrongEnds: count() } },
        table: { fields: { wick: timer(10), wickEndTick: count() } },
      },
    },
    growth: { attributes: { room: { firstDeed: 0, nextDeed: 0 } } },
    'saved-seats': { attributes: { room: { seated: [] as string[] } } },
    'waiting-room': waitingRoomOf(),
    views: { state: stateOf(), messages: { toServer: { confide: { number: count() } } } },
    stalls: stallsOf(),
    watch: { watch: watchable({ maxMsAgo: WATCH_MS }) },
    shots: {
      entities: {
        hero: { fields: { sighted: count() } },
        dart: { max: 64, fields: { x: fixed(0, SIZE, 1), y: place() }, hitbox: circle(1) },
      },
    },
    boxes: {
      grids: { bricks: grid(CAGE, CAGE, bool(), { cellSize: BRICK }) },
      entities: {
        hopper: {
          max: 2,
          fields: { x: fine(), y: fine(), vx: fine(), vy: fine(), push: int(-1, 1) },
          motion: (hopper: Record<'x' | 'y' | 'vx' | 'vy' | 'push', number>, _held: object, dt: number) =>
            void moveBox(hopper, dt, NO_WALLS, HOPPER, 400 * hopper.push),
        },
      },
    },
    pellets: {
      events: { ate: { pellet: entityRef() } },
      commands: { ate: { x: place(), y: place() } },
      entities: { pellet: { max: 2 * PELLETS, fields: { x: place(), y: place() } } },
    },
    attachments: {
      entities: {
        hero: { fields: { on: parentRef(), grounded: groundedFlag() } },
        cart: { max: 1, fields: { x: place(), y: place(), heading: angle(12) } },
        load: { max: 1, fields: { x: place(), y: place(), on: parentRef({ turns: true }) } },
      },
    },
  }
}

type Declarations = ReturnType<typeof declarationsOf>
/** The intersection of all declarations. */
type All = { [Name in keyof Declarations]: (one: Declarations[Name]) => void }[keyof Declarations] extends (
  all: infer Both,
) => void
  ? Both
  : never
type Flat<Parts> = { [Name in keyof Parts]: Parts[Name] }

/** The game with all features. A feature must ask whether the run has another one, before it uses what that declares. */
export type Sim = GameShape<
  All['input'],
  { [Name in keyof All['entities']]: Flat<All['entities'][Name]['fields']> },
  Flat<All['events']>,
  Flat<All['commands']>,
  Flat<All['messages']['toServer']>,
  Flat<All['messages']['toClient']>,
  Flat<All['attributes']['room']>,
  Flat<All['attributes']['player']>,
  undefined,
  Level,
  All['grids'],
  unknown,
  SimState,
  SimView
>

export type SimWorld = ReadonlyWorldView<Sim>
