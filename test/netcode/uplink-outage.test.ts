/** Outages in which only the player's messages are held up. */
import { axis, defineGame, fixed, int, press } from 'tickmesh'
import { beforeAll, expect, it } from 'vitest'
import { Lab } from '../../tickmesh/src/testing/lab.ts'
import { FrozenLink } from './frozen-link.ts'
import { scriptedMatch } from './late-inputs-rig.ts'

const game = defineGame({
  id: 'walker',
  input: { run: axis(), mark: press({ at: int(0, 9_999) }) },
  entities: {
    hero: {
      fields: { x: fixed(-30_000, 30_000, 1) },
      motion(hero, { run }) {
        hero.x += run
      },
      step: (hero, _, ctx) => ctx.move(hero),
    },
  },
})
const rules = { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) }
const script = (tick) => ({ run: tick % 40 < 30 ? 1 : -1, ...(tick > 0 && tick % 6 === 0 && { mark: { at: tick } }) })
const stats = {}
const stalls = []

// One message gets through after 3 s, as on a weak radio link, and the rest after 13 s.
beforeAll(async () => {
  const match = await scriptedMatch(game, rules, script, { server: { development: false }, client: { displayHz: 0 } })
  const { room, uplink, until } = match
  room.onStall(({ kind }) => stalls.push(kind))
  const note = async (name, tick) => {
    await until(tick)
    stats[name] = { ...room.stats, clockSteps: room.client.timeline.clock.steps }
  }
  await note('before', 0)
  uplink.freeze()
  await note('begun', 60)
  await note('waiting', 120)
  await until(180)
  uplink.pass(1)
  await note('middle', 660)
  await note('end', 720)
  uplink.pass(1)
  await until(780)
  uplink.thaw()
  await note('after', 810)
  await until(900)
  stats.corrections = match.corrections()
})

it('corrects the player when the server stops waiting and when play resumes, and tells the page', () => {
  expect(stats.corrections).toBeLessThanOrEqual(3)
  expect(stalls).toEqual(['waiting', 'resynced'])
})

it('leaves the clock, the lead and the delay as they were', () => {
  const { before, after } = stats
  expect(after.clockSteps).toBe(before.clockSteps)
  expect(after.leadMs).toBeLessThan(before.leadMs + 10)
  expect(after.interpolationDelayMs).toBeLessThan(before.interpolationDelayMs + 10)
})

it('keeps the snapshots coming', () => {
  expect(stats.end.frames - stats.middle.frames).toBeGreaterThanOrEqual(19)
  expect(stats.after.starvedFrames).toBe(stats.before.starvedFrames)
})

it('does not repeat the values of all unanswered presses in each message', () => {
  const firstSecond = stats.begun.bytesOut - stats.before.bytesOut
  expect(stats.waiting.bytesOut - stats.begun.bytesOut).toBeLessThan(1.2 * firstSecond)
})

it.each([20, 40, 70])('a run in a stall counts if it wakes an idle room, at a round trip of %d ms', async (rttMs) => {
  const lab = new Lab({ game, rules, seed: 1, development: false })
  const [uplink, input] = [new FrozenLink(false), { run: 0 }]
  await lab.join({ path: { rttMs }, room: 'main', sample: () => input, tapClient: uplink.tap, displayHz: 0 })
  await lab.run(3_000)
  const { lifecycle, match } = lab.host.runner.roomNamed('main')
  expect(lifecycle.idle.isOn).toBe(true)
  uplink.freeze()
  input.run = 1
  await lab.run(100)
  input.run = 0
  await lab.run(200)
  uplink.thaw()
  await lab.run(500)
  expect(match.sim.world.byName.hero.ownedBy(1).x).toBe(6)
})
