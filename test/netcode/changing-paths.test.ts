/** Tests lead, interpolation delay, snapshot rate and lag compensation together, on paths that stall, step and queue. */
import type { Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { duelRules, makeDuel } from '../../bench/src/lab/duel.ts'
import { Lab } from '../../bench/src/lab/lab.ts'
import { LateServer } from './late-server.ts'

async function start(ordered: boolean, server: { maxInputWaitMs?: number } = {}) {
  /** Where the target was at each shot: on the shooter's screen, and in the server's rewound world. */
  const targetX = { drawn: [] as number[], rewound: [] as number[] }
  const game = makeDuel((shooter, predicting, seen) => {
    for (const { id, x } of seen) if (!predicting && id !== shooter.id) targetX.rewound.push(x)
  })
  const lab = new Lab({ game, rules: duelRules, seed: 5, development: false, ...server })
  const { scheduler } = lab
  const line = { up: 0, down: 0, stalledUntilMs: 0 }
  const queued = (link: Link, way: 'up' | 'down'): Link => {
    let freeMs = 0
    return {
      ordered,
      bufferedBytes: 0,
      attach: (receiver) => link.attach(receiver),
      close: (reason) => link.close(reason),
      send(lane, bytes) {
        freeMs = Math.max(freeMs, line.stalledUntilMs, scheduler.now() + line[way])
        scheduler.at(freeMs, link.send.bind(link, lane, bytes.slice()))
      },
    }
  }
  const mainThread = new LateServer()
  const sample = () => ({ move: { x: Math.cos(scheduler.now() / 300), y: 0 }, aim: Math.PI / 2 })
  const room = await lab.join({
    path: { rttMs: 50, ordered },
    sample,
    tapClient: (link) => mainThread.tapLink(queued(link, 'up')),
    tapServer: (link) => queued(link, 'down'),
    tapTimer: mainThread.tapTimer,
  })
  await lab.join({ path: { rttMs: 20 }, displayHz: 0, sample })
  let drawnX = 0
  room.onFrame((view) => {
    drawnX = view.player.ownedBy(2)?.x ?? 0
  })
  await lab.run(6_000)
  const latencyMs = () => room.stats.leadMs + room.stats.interpolationDelayMs
  const cleanMs = latencyMs()

  /** Shoots for `ms`. Nothing may be late or misjudged, and the buffers add little to the path's own delay. */
  async function expectNormalPlay(ms: number): Promise<void> {
    const { lateInputs, starvedFrames, frames } = room.stats
    expect(latencyMs()).toBeLessThan(cleanMs + line.up + line.down + 25)
    for (let shot = 0; shot < ms / 125; shot++) {
      room.press('fire')
      targetX.drawn.push(drawnX)
      await lab.run(125)
    }
    expect(room.stats.frames - frames).toBeGreaterThanOrEqual((19 * ms) / 1000)
    await lab.run(300)
    expect(room.stats).toMatchObject({ lateInputs, starvedFrames })
    expect(targetX.rewound).toEqual(targetX.drawn)
  }
  return { lab, room, line, mainThread, expectNormalPlay }
}

describe.each([
  ['a WebSocket', true],
  ['datagrams', false],
])('on %s, play is normal', (_, ordered) => {
  it.each([
    [1, 200],
    [1, 300],
    [4, 700],
    [1, 2_500],
  ])('2 s after %i stalls of %i ms', { tags: ['long'] }, async (stalls, ms) => {
    const { lab, line, expectNormalPlay } = await start(ordered)
    for (let stall = 0; stall < stalls; stall++) {
      line.stalledUntilMs = lab.scheduler.now() + ms
      await lab.run(ms + 1_000)
    }
    await lab.run(1_000)
    await expectNormalPlay(2_000)
  })

  it.each(['up', 'down'] as const)(
    "soon after another device's %sload begins, and after it ends",
    { tags: ['long'] },
    async (way) => {
      const { lab, line, expectNormalPlay } = await start(ordered)
      for (const queueMs of [140, 0]) {
        line[way] = queueMs
        // The lead takes a longer uplink for a stall for 2 s.
        await lab.run(way === 'up' ? 3_000 : 1_500)
        await expectNormalPlay(2_000)
      }
    },
  )

  it('while the clock follows a path that has become asymmetric', { tags: ['long'] }, async () => {
    const { lab, line, expectNormalPlay } = await start(ordered)
    line.down = 100
    await lab.run(9_000)
    await expectNormalPlay(5_000)
  })

  it('on a client whose frames take 30 ms', async () => {
    // A server that waits does not count an input that is only a little late.
    const { lab, room, mainThread } = await start(ordered, { maxInputWaitMs: 0 })
    const draw = async (frames: number) => {
      for (let frame = 0; frame < frames; frame++) {
        await mainThread.standsStill(() => lab.run(30))
        await lab.run(2)
      }
      return room.stats.lateInputs
    }
    const settled = await draw(50)
    expect(settled).toBeGreaterThan(0)
    // 250 frames take 480 ticks.
    expect((await draw(250)) - settled).toBeLessThan(0.01 * 480)
  })
})
