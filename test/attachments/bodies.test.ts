/** Tests that bodies which joints or a `parentRef` connect are drawn together, with `predict: 'near'`. */
import { clamp, defineGame, entityRef, NO_ENTITY, parentRef, press, publicInput, stick } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { wayBack } from './kitchen.ts'

const physics = physics2d({})
const ball = (radius: number, options = {}) => physics.body({ shape: { kind: 'circle', radius }, ...options })

function porterGame(kind: 'fixed' | 'hinge') {
  const joints = [{ kind, to: 'held', at: { x: 0, y: -0.7 }, atOther: { x: 0, y: 0.7 } }]
  return defineGame({
    id: 'porter',
    input: { move: publicInput(stick()), grab: press(), hurl: press() },
    entities: {
      porter: {
        fields: { ...physics.fields },
        body: ball(0.4, { mass: 20, turns: false }),
        step(porter, { move, grab, hurl }, ctx) {
          porter.vx += clamp(move.x * 6 - porter.vx, -1, 1)
          for (const crate of ctx.world.crate) {
            if (grab) Object.assign(crate, { carrier: porter.id, x: porter.x + 0.3, y: porter.y })
            if (hurl) Object.assign(crate, { carrier: NO_ENTITY, x: porter.x + 0.8, vx: 12 })
          }
        },
      },
      pot: { fields: { ...physics.fields, held: entityRef() }, body: ball(0.2, { mass: 2, joints }) },
      crate: { fields: { ...physics.fields, carrier: parentRef() }, body: ball(0.3) },
    },
  })
}

/** Two players, of whom the first moves. `measure` gets each frame of both screens. */
async function play(kind: 'fixed' | 'hinge', rttMs: number, onJoin, measure) {
  const lab = new Lab({ game: porterGame(kind), rules: { onJoin }, seed: 1 })
  const move = { x: 0, y: 0 }
  const ann = await lab.join({ path: { rttMs }, sample: () => ({ move }) })
  const bob = await lab.join({ path: { rttMs } })
  await lab.run(600)
  for (const room of [ann, bob]) room.onFrame((view) => measure(view, room === ann))
  return { lab, ann, move }
}

describe.each([20, 200])('at a round trip of %i ms', (rttMs) => {
  it.each(['fixed', 'hinge'] as const)('a %s joint is closed on both screens', { tags: ['long'] }, async (kind) => {
    const gaps: number[] = []
    const onJoin = (room, { seat }) => {
      const { id } = room.spawn('porter', { owner: seat, y: seat === 1 ? 0 : -1.5 })
      if (seat === 1) room.spawn('pot', { y: 1.4, held: id })
    }
    const { lab, move } = await play(kind, rttMs, onJoin, ({ pot, porter }) => {
      const [{ x, y, angle }, hand] = [pot.at(0), porter.at(0)]
      gaps.push(Math.hypot(x + 0.7 * Math.sin(angle) - hand.x, y - 0.7 * Math.cos(angle) - hand.y - 0.7))
    })
    for (move.x of [1, -1, 0]) await lab.run(500)
    expect(gaps.length).toBeGreaterThan(150)
    expect(Math.max(...gaps)).toBeLessThan(0.01)
  })

  it('a body with a parent touches nothing, stays on it, and flies on when it is thrown', {
    tags: ['long'],
  }, async () => {
    const gaps: number[] = []
    const xs: number[] = []
    const onJoin = (room, { seat }) => {
      room.spawn('porter', { owner: seat, y: seat === 1 ? 0 : -1.5 })
      if (seat === 1) room.spawn('crate', { y: 1 })
    }
    const { lab, ann, move } = await play('fixed', rttMs, onJoin, ({ crate, porter }, isAnn) => {
      const { x, carrier } = crate.at(0)
      if (carrier !== NO_ENTITY) gaps.push(Math.abs(x - porter.at(0).x - 0.3))
      if (isAnn) xs.push(x)
    })
    ann.press('grab')
    move.x = 1
    await lab.run(800)
    ann.press('hurl')
    await lab.run(1_000)
    expect(gaps.length).toBeGreaterThan(80)
    expect(Math.max(...gaps)).toBeLessThan(0.01)
    expect(wayBack(xs)).toBeLessThan(0.01)
    expect(xs.at(-1)).toBeGreaterThan(12)
  })
})

/** A porter runs with a pot on a long pole. Returns how far the pot trails on its screen, and how far from there a shot finds it. */
async function shootAtPot() {
  const joints = [{ kind: 'fixed', to: 'held', at: { x: 0, y: -4 }, atOther: { x: 0, y: 4 } }]
  let judged = Number.NaN
  const game = defineGame({
    id: 'pole',
    input: { shoot: press() },
    entities: {
      porter: {
        fields: { ...physics.fields },
        body: ball(0.4, { mass: 20, turns: false }),
        step(porter, { shoot }, ctx) {
          porter.vx = 6
          if (shoot && !ctx.predicting) judged = ctx.seenBy(porter).world.pot.at(0).x
        },
      },
      pot: { fields: { ...physics.fields, held: entityRef() }, body: ball(0.2, { mass: 2, turns: false, joints }) },
    },
  })
  const onCreate = (room) => {
    room.spawn('pot', { y: 8 })
  }
  const onJoin = (room, { seat }) => {
    room.world.pot.at(0).held = room.spawn('porter', { owner: seat }).id
  }
  const lab = new Lab({ game, rules: { onCreate, onJoin }, seed: 1 })
  const ann = await lab.join({ path: { rttMs: 200 } })
  let last = { pot: Number.NaN, porter: Number.NaN }
  ann.onFrame(({ pot, porter }) => {
    last = { pot: pot.at(0)?.x, porter: porter.at(0)?.x }
  })
  await lab.run(1_500)
  const drawn = last
  ann.press('shoot')
  await lab.run(300)
  return { trail: drawn.porter - drawn.pot, error: Math.abs(drawn.pot - judged) }
}

it('a joined body is drawn and judged in the present of its holder', async () => {
  const { trail, error } = await shootAtPot()
  expect(Math.abs(trail)).toBeLessThan(0.05)
  expect(error).toBeLessThan(0.2)
})
