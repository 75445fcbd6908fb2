/** A press that reaches the server late does what its page has shown. */
import { defineGame, fixed, int, list, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { FrozenLink } from './frozen-link.ts'

const number = int(0, 999)
const game = defineGame({
  id: 'late-presses',
  input: { aim: number, fire: press(), pen: press({ x: number }) },
  entities: {
    hero: {
      max: 1,
      fields: { x: fixed(0, 9_999, 1 / 256), aim: number, shots: list(number, 200), points: list(number, 200) },
      step(hero, { aim, fire, pen }, ctx) {
        hero.x += 1
        hero.aim = aim
        if (fire) hero.shots.push(aim)
        if (!pen) return
        hero.points.push(pen.x)
        ctx.spawn('dot')
      },
    },
    dot: { fields: {} },
  },
})

async function start(ordered: boolean, page = {}) {
  const lab = new Lab<ShapeOf<typeof game>>({
    game,
    rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) },
    seed: 1,
  })
  const held = { aim: 0, fire: false }
  const uplink = new FrozenLink(!ordered)
  const room = await lab.join({
    path: { rttMs: 60, ordered },
    ...page,
    sample: () => held,
    tapClient: (link) => uplink.tap(link),
  })
  await lab.run(1_000)
  return { lab, room, held, uplink, onServer: () => lab.host.rooms.get('main')?.world.hero.at(0) }
}

describe.each([
  ['a WebSocket', true],
  ['datagrams', false],
])('after a stall of %s', (_link, ordered) => {
  it('shots have the aim of their own tick, on the server and on the screen, and then the newest aim holds', async () => {
    const { lab, room, held, uplink, onServer } = await start(ordered)
    const drawn = new Set<string>()
    room.onFrame((view) => void drawn.add([...view.hero.at(0).shots].join()))
    uplink.freeze()
    for (const aim of [1, 2, 3]) {
      held.aim = aim
      room.press('fire')
      await lab.run(40)
    }
    held.aim = 4
    await lab.run(40)
    uplink.thaw()
    await lab.run(120)
    expect(onServer()?.aim).toBe(4)
    await lab.run(300)
    expect([...(onServer()?.shots ?? [])]).toEqual([1, 2, 3])
    expect([...drawn].filter(Boolean)).toEqual(['1', '1,2', '1,2,3'])
  })

  it('a player who presses in each tick does not steer with a delay', async () => {
    const { lab, held, uplink, onServer } = await start(ordered)
    held.fire = true
    await lab.run(100)
    uplink.freeze()
    await lab.run(300)
    uplink.thaw()
    await lab.run(100)
    held.aim = 7
    await lab.run(200)
    expect(onServer()?.aim).toBe(7)
  })

  const pages: object[] = ordered ? [{}, { displayHz: 0 }] : [{ inputDelayTicks: 2 }]
  it.each(pages)('nothing that a pen drew vanishes, and nothing jumps ahead: %o', { tags: ['long'] }, async (page) => {
    const { lab, room, uplink, onServer } = await start(ordered, page)
    const frames: { points: number; dots: number; x: number }[] = []
    room.onFrame(
      ({ hero, dot }) => void frames.push({ points: hero.at(0).points.length, dots: dot.count, x: hero.at(0).x }),
    )
    for (let x = 0; x < 70; x++) {
      if (x === 10) uplink.freeze()
      if (x === 28) uplink.thaw()
      room.press('pen', { x })
      await lab.run(1_000 / 60)
    }
    await lab.run(700)
    expect([...(onServer()?.points ?? [])]).toEqual(Array.from({ length: 70 }, (_, x) => x))
    const growth = (name: 'points' | 'dots' | 'x') =>
      frames.slice(1).map((frame, n) => frame[name] - (frames[n]?.[name] ?? 0))
    expect(Math.min(...growth('points'), ...growth('dots'))).toBe(0)
    expect(Math.max(...growth('x'))).toBeLessThan(3)
  })
})
