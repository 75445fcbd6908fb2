/** One predicted tick of a rival whose step reads a button that the client lacks, beside the server's tick. */
import {
  bool,
  button,
  defineGame,
  fixed,
  grid,
  int,
  linear,
  type ShapeOf,
  type StepContext,
  type ViewOf,
} from '@tickmesh/shared'
import { SEAT_PRESENT, Simulation, SnapshotRing } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { RemoteInputs } from '../../src/prediction/remote-inputs.ts'

let step: (hero: object, block: boolean, ctx: object) => void
const place = fixed(-100, 100, 1 / 256)
const game = defineGame({
  id: 'trials',
  predict: 'all',
  input: { block: button() },
  events: { hit: { damage: int(0, 9) }, noise: {} },
  grids: { paint: grid(4, 4, bool()) },
  entities: {
    hero: { fields: { luck: int(0, 999) }, step: (hero, { block }, ctx): void => step(hero, block, ctx) },
    coin: { max: 4, fields: { x: place, vx: place }, motion: linear(['x', 'vx']), step() {} },
  },
})
type Shape = ShapeOf<typeof game>
type Step = (hero: ViewOf<Shape, 'hero'>, block: boolean, ctx: StepContext<Shape>) => void

/** The server's rival holds nothing. */
function tick(side: 'client' | 'server', code: Step) {
  const sim = new Simulation(game, { side, development: true, snapshots: new SnapshotRing(2, game) })
  const { world, events } = sim
  if (side === 'client') for (const table of world.tables) table.type.grid?.create(world, table)
  world.adopt()
  world.ints[game.seatBase + SEAT_PRESENT * game.seatRows + 2] = 1
  world.spawn(0, 1001, 2)
  world.assign(world.spawn(1, 1002, 0), { vx: 60 })
  if (side === 'client') new RemoteInputs(game, 1, [sim]).writeTo(world.ints)
  // The client notices in these ticks that the step reads what it lacks.
  step = () => {}
  sim.step(1)
  sim.step(2)
  const despawns: number[] = []
  world.onDespawn = (type) => void despawns.push(type)
  step = code as typeof step
  sim.step(3)
  sim.settle()
  const emitted = [...events.ints.subarray(events.at(3, 0), events.at(3, events.count(3)))]
  return { hash: world.hash(), emitted, despawns }
}

const ACTS: Record<string, Step> = {
  'a spawn': (_hero, _block, ctx) => void ctx.spawn('coin', { x: 5 }),
  'a despawn': (_hero, _block, ctx) => ctx.despawn(ctx.world.coin.at(0)),
  'an event': (_hero, _block, ctx) => ctx.emit('hit', { damage: 3 }),
  'a cell': (_hero, _block, ctx) => void ctx.world.paint.set(1, 1, true),
  'a move of another entity': (_hero, _block, ctx) => ctx.move(ctx.world.coin.at(0)),
  'a teleport': (hero) => hero.teleported(),
  'a new owner': (_hero, _block, ctx) => void Object.assign(ctx.world.coin.at(0), { owner: 2 }),
  'a random number': (hero, _block, ctx) => void Object.assign(hero, { luck: 1 + Math.floor(999 * ctx.random()) }),
}
const nothing: Step = () => {}

it.each(Object.entries(ACTS))('%s is predicted exactly if both values of the button cause it', (_, act) => {
  expect(tick('server', act)).not.toEqual(tick('server', nothing))
  expect(tick('client', act)).toEqual(tick('server', act))
})

it.each(Object.entries(ACTS))('%s is left to the server if only one value causes it', (_, act) => {
  for (const value of [false, true])
    expect(tick('client', (hero, block, ctx) => block === value && act(hero, block, ctx))).toEqual(
      tick('server', nothing),
    )
})

it('an event whose values depend on the button is left out, and the next one stays', () => {
  const both: Step = (_hero, block, ctx) => {
    ctx.emit('hit', { damage: block ? 1 : 5 })
    ctx.emit('noise')
  }
  expect(tick('client', both)).toEqual(tick('server', (_hero, _block, ctx) => ctx.emit('noise')))
})

it('a value with which the step throws does not count, and a throw with every value is reported', () => {
  const luckyIf =
    (value: boolean): Step =>
    (hero, block) =>
      void Object.assign(hero, { luck: block === value ? 7 : -1 })
  for (const value of [false, true]) expect(tick('client', luckyIf(value))).toEqual(tick('server', luckyIf(false)))
  expect(() => tick('client', (hero) => void Object.assign(hero, { luck: -1 }))).toThrow('OUT_OF_RANGE')
})
