/** A game with every kind of state that a call can change. A `Script` decides what its steps and rules do. */
import {
  angle,
  bool,
  defineCharacter,
  defineGame,
  defineState,
  entityRef,
  enumeration,
  fixed,
  flags,
  float32,
  grid,
  int,
  level,
  list,
  ownerOnly,
  parentRef,
  press,
  record,
  request,
  type Shape,
  type ShapeOf,
  type StepContext,
  saturates,
  serverOnly,
  stateOf,
  teamOnly,
  text,
  textField,
  timer,
  watchable,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'

export const TICK_MS = 50
/** The grid has several chunks. */
export const CELLS = { width: 40, height: 3 }

export type StepPlace = 'step' | 'press' | 'game step' | 'contact'
type StepHandler = (place: StepPlace, ctx: StepContext<Shape>, id?: number, call?: number) => void

/** The script of the running scenario sets this. Clients run none of it. */
export const steps: { run: StepHandler | undefined } = { run: undefined }

function inStep(place: StepPlace, context: object, id?: number, call?: number): void {
  const ctx = context as StepContext<Shape>
  if (!ctx.predicting) steps.run?.(place, ctx, id, call)
}

export const physics = physics2d()
export const character = defineCharacter({
  initial: { gold: 50, bag: [1, 2], fame: 0, quests: { done: [] as number[], open: {} as Record<string, number> } },
})

const place = () => fixed(-200, 200, 1 / 16)
const small = () => int(0, 100)
const call = { call: int(0, 1_000) }

export const table = defineState({
  initial: () => ({ deck: [{ card: 0 }], hands: {} as Record<string, number> }),
  view: (state) => state,
})

export const game = defineGame({
  id: 'transactions',
  state: stateOf<typeof table>(),
  tickRate: 1_000 / TICK_MS,
  snapshotRate: 1_000 / TICK_MS,
  maxPlayers: 5,
  input: { act: press(call), mash: press() },
  level: level<{ readonly name: string }>(),
  watch: watchable({ maxMsAgo: 200 }),
  grids: { ground: grid(CELLS.width, CELLS.height, small()) },
  events: { rang: { value: small() } },
  commands: { run: call, count: { value: small() } },
  messages: {
    toServer: { run: call, start: call, ask: request(call, { value: small() }) },
    toClient: { told: { line: text(20) } },
  },
  attributes: {
    room: {
      round: 0,
      winner: undefined as string | undefined,
      top: [{ name: 'ann', score: 1 }],
      finished: [] as number[],
    },
    player: { score: 0, badges: [] as number[] },
  },
  entities: {
    hero: {
      max: 8,
      fields: {
        x: place(),
        y: place(),
        gold: small(),
        bag: list(small(), 6),
        secret: ownerOnly(small()),
        plan: teamOnly(small()),
      },
      step(hero, { act }, ctx) {
        if (act) inStep('press', ctx, hero.id, act.call)
      },
    },
    chest: {
      max: 6,
      fields: {
        x: place(),
        y: place(),
        coins: small(),
        health: saturates(small()),
        weight: float32(),
        lid: angle(8),
        isOpen: bool(),
        metal: enumeration('tin', 'iron', 'gold'),
        marks: flags('cursed', 'wet'),
        key: entityRef(),
        carrier: parentRef(),
        trap: serverOnly(small()),
        fuse: timer(5),
        label: textField(8),
        lock: record({ pins: small(), isRusty: bool() }),
        slots: list(record({ item: small(), count: small() }), 6),
      },
      motion(chest) {
        chest.x = (chest.x + 1) % 100
      },
      step: (chest, _input, ctx) => inStep('step', ctx, chest.id),
    },
    ball: {
      max: 5,
      fields: { ...physics.fields, tiedTo: entityRef() },
      body: physics.body({
        shape: { kind: 'circle', radius: 0.5 },
        drag: 2,
        spinDrag: 2,
        joints: [{ kind: 'rope', to: 'tiedTo', length: 3 }],
      }),
    },
    zone: {
      max: 1,
      fields: physics.fields,
      body: physics.body({ kind: 'fixed', sensor: true, shape: { kind: 'circle', radius: 100 } }),
      onContact: (_zone, { id }, ctx) => inStep('contact', ctx, id),
    },
  },
  step: (_world, ctx) => inStep('game step', ctx),
})

export type Game = ShapeOf<typeof game>
