/** Tests shots in a game with `predict: 'all'`, whose screens show others in the present: they hit what the player saw. */
import type { Rules } from '@tickmesh/server'
import { atan2, axis, circle, defineGame, entityRef, fixed, press, privateInput } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

/** What each shot has hit on the server; 0: nothing. */
const judged: number[] = []
const place = () => fixed(-4_000, 4_000, 1 / 256)
const game = defineGame({
  id: 'gallery',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 4,
  predict: 'all',
  input: { move: axis(), aim: privateInput(fixed(-4, 4, 1 / 1024)), fire: press() },
  events: { shot: { hit: entityRef() } },
  entities: {
    runner: {
      max: 4,
      fields: { x: place(), y: place() },
      hitbox: circle(8),
      motion(runner, { move }, dt) {
        runner.x += move * 200 * dt
      },
      step(runner, input, ctx) {
        ctx.move(runner)
        if (input.fire === 0) return
        const hit = ctx.seenBy(runner).raycast(runner, input.aim, { maxDistance: 3_000 })
        ctx.emit('shot', { hit: hit?.id ?? 0 })
        if (!ctx.predicting) judged.push(hit?.id ?? 0)
      },
    },
  },
})
type Gallery = ShapeOf<typeof game>

const rules: Rules<Gallery> = {
  onJoin: (room, { seat }) => void room.spawn('runner', { owner: seat, x: 0, y: seat * 400 }),
}

describe("with predict: 'all'", () => {
  it('a shot hits the player that the screen showed there, however long the way to the server is', async () => {
    // On a long way, some shots miss, because the target has turned and the shooter could not know it yet.
    for (const [rttMs, share] of [
      [40, 0.95],
      [200, 0.6],
    ] as const) {
      const lab = new Lab({ game, rules, seed: 2 })
      judged.length = 0
      let aim = 0
      const page = await lab.join({ path: { rttMs }, sample: () => ({ aim }) })
      let ticks = 0
      // The target runs to and fro, and turns once in two seconds.
      await lab.join({ path: { rttMs }, sample: () => ({ move: ticks++ % 240 < 120 ? 1 : -1 }) })
      let frames = 0
      let fired = 0
      page.onFrame((view) => {
        const own = [...view.runner].find(({ owner }) => owner === page.seat)
        const target = [...view.runner].find(({ owner }) => owner !== page.seat)
        if (own === undefined || target === undefined) return
        aim = atan2(target.y - own.y, target.x - own.x)
        if (++frames % 20 !== 0) return
        page.press('fire')
        fired++
      })
      await lab.run(20_000)
      expect(fired).toBeGreaterThan(50)
      expect(judged.filter((hit) => hit !== 0).length / judged.length).toBeGreaterThan(share)
    }
  })
})
