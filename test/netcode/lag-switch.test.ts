/** A player who holds its inputs back on purpose gains little, and is reported. */
import { axis, button, circle, defineGame, entityRef, fixed, int, press } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { loadTrace } from '../../tickmesh/src/traces/load-trace.ts'
import { START, scriptedMatch, TICK_MS } from './late-inputs-rig.ts'

const RELOAD_TICKS = 10
const count = int(0, 99_999)
const game = defineGame({
  id: 'switch',
  input: { run: axis(), trigger: button(), snipe: press() },
  commands: { shot: {}, hit: { target: entityRef() } },
  entities: {
    hero: {
      fields: { x: fixed(0, 100_000, 1 / 16), y: fixed(0, 100, 1), reload: count, steps: count, wounds: count },
      hitbox: circle(10),
      motion(hero, { run }) {
        hero.x += run
      },
      step(hero, { trigger, snipe }, ctx) {
        ctx.move(hero)
        hero.steps++
        if (hero.reload > 0) hero.reload--
        if (trigger && hero.reload === 0) {
          hero.reload = RELOAD_TICKS
          ctx.command('shot')
        }
        const hit = snipe && ctx.seenBy(hero).raycast(hero, 0, { maxDistance: 5_000 })
        if (hit) ctx.command('hit', { target: hit.id })
      },
    },
  },
})

/** The player runs and fires from the start. `ticks` has its state after each of the server's ticks from there. */
async function play(options = {}) {
  const [ticks, reports] = [[], []]
  let shots = 0
  const rules = {
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: seat === 1 ? 100 : 0 }),
    onTick(room) {
      const hero = room.world.hero.ownedBy(1)
      if (room.tick >= START) ticks.push({ x: hero.x - 100, steps: hero.steps, wounds: hero.wounds, shots })
    },
    onSuspicion(_room, _player, what) {
      if (what.kind === 'input-withheld') reports.push({ ...what })
    },
    commands: { shot: () => void shots++, hit: (room, { target }) => void room.world.hero.get(target).wounds++ },
  }
  const match = await scriptedMatch(game, rules, (tick) => ({ run: Number(tick >= 0), trigger: tick >= 0 }), options)
  return {
    ...match,
    ticks,
    reports,
    /** Holds the inputs back for the first `onTicks` of every two seconds. */
    async flip(times: number, onTicks: number) {
      for (let n = 0; n < times; n++) await match.stall(60 + 120 * n, 60 + 120 * n + onTicks)
      await match.until(60 + 120 * times)
    },
    /** For how many ms at a time the hero's step has not run. */
    waitsMs() {
      const ran = ticks.map(({ steps }, n) => (steps === ticks[n - 1]?.steps ? '.' : ' ')).join('')
      return (ran.match(/\.+/g) ?? []).map(({ length }) => length * TICK_MS)
    },
  }
}

describe.each(['ordered', 'delayed'])(
  'on a link that is %s, a player with a lag switch',
  { tags: ['long'] },
  (link) => {
    it('is never farther, and has never fired more often, than without it', async () => {
      const { flip, ticks } = await play({ link })
      await flip(3, 90)
      const honest = await play({ link })
      await honest.until(ticks.length)
      for (const [n, { x, shots }] of ticks.entries()) {
        expect(x).toBeLessThanOrEqual(honest.ticks[n].x)
        expect(shots).toBeLessThanOrEqual(honest.ticks[n].shots)
      }
      // One wait costs nothing, once the server has caught up with it.
      const once = await play({ link })
      await once.flip(1, 90)
      await once.until(260)
      expect(once.ticks[250]).toEqual(honest.ticks[250])
    })

    it('spends its credit, then gets only short waits, and is reported', async () => {
      const { flip, waitsMs, reports } = await play({ link })
      await flip(7, 90)
      // The credit pays for four of these waits, and for a part of the fifth.
      const [first] = waitsMs()
      const later = waitsMs().slice(-2)
      expect(first).toBeGreaterThan(1_400)
      // 300 ms are free, and two seconds return 100 ms of credit.
      expect(Math.max(...later)).toBeGreaterThanOrEqual(300)
      expect(Math.max(...later)).toBeLessThan(450)
      expect(reports.map(({ count }) => count)).toEqual([1, 2, 3])
    })
  },
)

it('a player is hit while the server waits for its inputs, and keeps the wound', async () => {
  const { lab, until, uplink, ticks, waitsMs } = await play()
  const rival = await lab.join({ path: { rttMs: 40 }, room: 'main' })
  await until(60)
  uplink.freeze()
  await until(90)
  rival.press('snipe')
  await until(120)
  expect(ticks.at(-1).wounds).toBe(1)
  expect(waitsMs().at(-1)).toBeGreaterThan(900)
  uplink.thaw()
  await until(190)
  expect(ticks[189]).toMatchObject({ x: 189, wounds: 1 })
})

it('three outages in a row do not get a player reported', { tags: ['long'] }, async () => {
  const { stall, until, reports } = await play()
  for (const from of [60, 300, 540]) await stall(from, from + 180)
  await until(800)
  expect(reports).toEqual([])
})

it('after a wait in vain, the player is drawn at its true place at once', { tags: ['long'] }, async () => {
  const { lab, room, until, uplink, corrections } = await play()
  await until(60)
  uplink.freeze()
  await lab.runUntil(() => corrections() > 0, 3_000)
  expect(room.stats.lastCorrection).toBeGreaterThan(100)
  expect(room.client.display.smoothing.size).toBe(0)
})

it('waits of under 300 ms are free, however often they come', async () => {
  const { stall, until, ticks, reports } = await play()
  for (let n = 0; n < 12; n++) await stall(60 + 25 * n, 76 + 25 * n)
  await until(380)
  expect(ticks[379]).toMatchObject({ x: 379, shots: 38 })
  expect(reports).toEqual([])
})

it.each([0, 100, 600])('no wait is longer than a maxInputWaitMs of %i', async (maxInputWaitMs) => {
  const { flip, waitsMs, reports } = await play({ server: { maxInputWaitMs } })
  await flip(1, 90)
  expect(Math.max(0, ...waitsMs())).toBeCloseTo(maxInputWaitMs, -1)
  // One outage is no abuse.
  expect(reports).toEqual([])
})

describe.each(['lte', 'wifi-poor'])('on %s', { tags: ['long'], timeout: 120_000 }, (profile) => {
  it.each([true, false])('an honest player is seldom reported (ordered: %s)', async (ordered) => {
    // A profile repeats after ten minutes.
    const minutes = rounds(0.5, 10)
    const path = { rttMs: 0, ordered, trace: loadTrace(profile) }
    const { lab, room, reports, waitsMs } = await play({ client: { path, redials: () => path, displayHz: 0 } })
    await lab.run(minutes * 60_000)
    expect(room.open).toBe(true)
    expect(waitsMs().length).toBeGreaterThan(0)
    expect(reports.length).toBeLessThanOrEqual(minutes / 5)
  })
})
