/** Plays each match twice: with distant bodies that coast on the client, and with all of them solved. */
import { defineGame, defineRules, stick } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it, vi } from 'vitest'
import type { GamePhysics } from '../../tickmesh/src/physics/game-physics.ts'
import { PerBodyInterpolation } from '../../tickmesh/src/physics/near-prediction/per-body-interpolation.ts'

interface Setup {
  readonly crates?: number
  /** Where the pile begins. The player walks from 0 to about 12, and pushes a crate of its own. */
  readonly pileX?: number
  readonly loss?: number
  readonly development?: boolean
}

function yard() {
  const physics = physics2d({ gravity: { x: 0, y: -10 }, scenery: [{ shape: { kind: 'box', width: 200, height: 1 } }] })
  const { fields } = physics
  const body = physics.body({ shape: { kind: 'box', width: 1, height: 1 }, friction: 0.2, sleeps: false })
  return defineGame({
    id: 'coasting',
    tickRate: 60,
    snapshotRate: 20,
    input: { move: stick() },
    entities: {
      crate: { fields, body },
      player: {
        fields,
        body: physics.body({ shape: { kind: 'circle', radius: 0.5 }, turns: false }),
        step(player, { move }) {
          player.vx = 5 * move.x
        },
      },
    },
  })
}

async function play({ crates = 16, pileX = 40, loss = 0, development = false }: Setup) {
  const game = yard()
  const server: number[] = []
  const rules = defineRules(game, {
    onJoin(room, { seat }) {
      room.spawn('player', { owner: seat, y: 1 })
      room.spawn('crate', { x: 3, y: 1 })
      for (let n = 0; n < crates; n++) room.spawn('crate', { x: pileX + (n % 4), y: 1 + Math.floor(n / 4) })
    },
    // No client foresees these pushes, so each snapshot causes a rollback.
    onTick(room) {
      for (const crate of room.world.crate) {
        if (crate.x > pileX - 1) crate.vx += room.tick % 40 < 20 ? 0.1 : -0.1
        server.push(crate.x, crate.y)
      }
    },
  })
  let [isServer, solved, x] = [false, 0, 0]
  const { solver } = (game.physics as GamePhysics).stageOf(undefined)
  const solve = solver.solve.bind(solver)
  solver.solve = (job, result) => {
    if (!isServer) solved += job.ints[0] ?? 0
    solve(job, result)
  }
  const tapTimer = (run: () => void) => () => {
    isServer = true
    run()
    isServer = false
  }
  const lab = new Lab({ game, rules, seed: 1, development, tapTimer })
  const path = { rttMs: 200, jitterMs: 20, loss }
  const room = await lab.join({ path, syncTestTicks: development ? 4 : 0, sample: () => ({ move: { x, y: 0 } }) })
  const own: number[] = []
  const others: number[] = []
  room.onFrame((view) => {
    own.push(view.player.ownedBy(room.seat)?.x ?? 0)
    for (const crate of view.crate) others.push(crate.x, crate.y)
  })
  await lab.run(700)
  const pressedFrame = own.length
  x = 1
  await lab.run(2_500)
  const framesToReact = own.findIndex((drawn) => drawn > 0) - pressedFrame + 1
  return { server, solved, own, others, framesToReact, corrections: room.stats.ownCorrections }
}

/** Without a plan, the client solves every body. */
async function playExactly(setup: Setup) {
  const plan = vi.spyOn(PerBodyInterpolation.prototype, 'partialFor').mockReturnValue(undefined as never)
  return play(setup).finally(() => plan.mockRestore())
}

const furthest = (a: number[], b: number[]) => Math.max(...a.map((value, at) => Math.abs(value - (b[at] ?? 0))))

const SETUPS: [string, Setup, number][] = [
  ['a distant pile', {}, 0.3],
  ['a distant pile, while snapshots stall', { loss: 0.1 }, 0.7],
  ['a pile that the player runs into', { pileX: 11 }, 0.9],
  ['a distant pile, under the sync test', { development: true }, 0.5],
]

it.each(SETUPS)(
  'a client solves less of %s, and shows the same match',
  { tags: ['long'] },
  async (_name, setup, share) => {
    const [exact, coasting] = [await playExactly(setup), await play(setup)]
    expect.soft(coasting.solved / exact.solved).toBeLessThan(share)
    expect.soft(furthest(coasting.server, exact.server)).toBe(0)
    expect.soft(coasting.framesToReact).toBe(1)
    expect.soft(coasting.corrections).toBeLessThanOrEqual(exact.corrections)
    expect.soft(furthest(coasting.own, exact.own)).toBeLessThan(0.001)
    expect.soft(furthest(coasting.others, exact.others)).toBeLessThan(0.02)
  },
)

it('a client solves all of a few bodies', { tags: ['long'] }, async () => {
  expect(await play({ crates: 4 })).toEqual(await playExactly({ crates: 4 }))
})
