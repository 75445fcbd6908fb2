/**
 * Tests what screens show between two snapshots: angles turn the shorter way, and what jumps is never seen on the way,
 * also after a reconnect, and if it comes back into view.
 */
import { type EntityOf, entityObjects } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server'
import { angle, axis, defineGame, fixed } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const TURN = 0.11
const PLACES = [100, 5_000] as const

const game = defineGame({
  id: 'jumps',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 4,
  input: { move: axis() },
  entities: {
    /** Turns at a constant speed, and jumps once in 25 ticks. */
    top: {
      max: 8,
      fields: { x: fixed(0, 8_000, 1 / 256), y: fixed(0, 8_000, 1 / 256), aim: angle(16) },
      step(top, _input, ctx) {
        top.aim += TURN
        if (ctx.tick % 25 !== 0) return
        top.x = top.x === PLACES[0] ? PLACES[1] : PLACES[0]
        top.teleported()
      },
    },
  },
})
type Jumps = ShapeOf<typeof game>

const rules: Rules<Jumps> = {
  onJoin(room, { seat }) {
    room.spawn('top', { owner: seat, x: PLACES[0] })
    if (seat === 1) room.spawn('top', { x: PLACES[0], aim: 3 })
  },
}
const nearby: Rules<Jumps> = { ...rules, interest: { grid: { x: 'x', y: 'y', radius: 500 } } }

/** Returns the change of an angle, from -PI to PI. */
const turnOf = (from: number, to: number) => Math.atan2(Math.sin(to - from), Math.cos(to - from))

describe('screens', () => {
  for (const [name, which] of [
    ['that show everything', rules],
    ['that show what is near', nearby],
  ] as const)
    for (const ordered of [true, false])
      it(`${name}, ${ordered ? 'over a WebSocket' : 'over datagrams'}, show no jump as a slide, and no angle that turns back`, {
        tags: ['long'],
      }, async () => {
        const lab = new Lab({ game, rules: which, seed: 3, graceMs: 10_000 })
        const path = { rttMs: 80, jitterMs: 30, ordered, loss: ordered ? 0 : 0.05 }
        const page = await lab.join({ path, redials: () => path })
        await lab.join({ path })
        const places = new Set<number>()
        const aims = new Map<number, number>()
        let turnsBack = 0
        let frames = 0
        page.onFrame((view) => {
          frames++
          for (const { id, x, aim } of view.top) {
            places.add(x)
            const before = aims.get(id)
            aims.set(id, aim)
            if (before !== undefined && turnOf(before, aim) < -TURN) turnsBack++
          }
        })
        await lab.run(3_000)
        for (const outageMs of [300, 1_500]) {
          const player = lab.host.runner.roomNamed('main')?.seats.players[0]
          player?.connection.link.close({ code: 'CONNECTION_LOST', message: '' })
          await lab.run(outageMs + 2_000)
        }
        expect(page.stats.reconnects).toBe(2)
        expect(frames).toBeGreaterThan(400)
        expect([...places].sort((a, b) => a - b)).toEqual(PLACES)
        // After a while without snapshots, the picture of each of the three may jump to the present once.
        expect(turnsBack).toBeLessThanOrEqual(2 * 3)
      })
})

it('entityObjects makes new objects in another room, also for a list that the page has filtered', async () => {
  const made: number[] = []
  const tops = entityObjects({ create: ({ id }: EntityOf<typeof game, 'top'>) => made.push(id) })
  const lab = new Lab({ game, rules, seed: 3 })
  for (const room of ['first', 'second']) {
    const page = await lab.join({ room, path: { rttMs: 80, ordered: true } })
    await lab.run(300)
    page.onFrame((view, frame) =>
      tops.show(
        [...view.top].filter(({ owner }) => owner === frame.own),
        frame,
      ),
    )
    await lab.run(100)
    void page.leave()
  }
  expect(made).toEqual([made[0], made[0]])
})
