/** A query that finds a timely player at a single position of its path also finds a stalled one, and as often. */
import { axis, circle, defineGame, fixed, int, press } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { FrozenLink } from './frozen-link.ts'
import { START, scriptedMatch, TICK_MS } from './late-inputs-rig.ts'

const STRIDE = 8
const RUN_TICKS = 100
/** The hero runs east, turns south in this tick, and jumps ahead by a dash in that one. It never stops before the end. */
const [TURN_TICK, DASH_TICK, DASH] = [24, 33, 3 * STRIDE]
const script = (tick) => ({
  east: Number(tick >= 3 && tick < TURN_TICK),
  south: Number(tick >= TURN_TICK && tick < RUN_TICKS),
  dash: tick === DASH_TICK,
})

function timelyPath() {
  const at = { x: 0, y: 0 }
  return Array.from({ length: RUN_TICKS - 4 }, (_, n) => {
    const { east, south, dash } = script(n + 3)
    at.x += STRIDE * east
    at.y += STRIDE * south + DASH * Number(dash)
    return { ...at }
  })
}

const place = fixed(-4_000, 4_000, 1 / 16)
const count = int(0, 99_999)

const springAround = (trap, { hero }) => hero.within(trap.x, trap.y, 1, () => void trap.hits++)

function inspect({ world }) {
  for (const hero of world.hero) world.trap.around(hero, 1, (trap) => void trap.hits++)
}

/** Each has the parts of a game that count in `trap.hits`. */
const WATCHERS = {
  'onTick, around the hero': { rules: { onTick: inspect } },
  'onTick, around each trap': {
    rules: {
      onTick({ world }) {
        for (const trap of world.trap) world.hero.around(trap, 1, () => trap.hits++)
      },
    },
  },
  'a timer': { rules: { timers: { inspect } } },
  "the game's step": { step: (world) => inspect({ world }) },
  "the trap's step": { trap: (trap, _input, { world }) => springAround(trap, world) },
  'an overlap query': {
    trap: (trap, _input, ctx) => ctx.seenBy(trap).within(trap.x, trap.y, 1, () => void trap.hits++),
  },
  'a ray': {
    trap(trap, _input, ctx) {
      const hit = ctx.seenBy(trap).raycast({ x: trap.x - 2, y: trap.y }, 0, { maxDistance: 4 })
      if (hit?.x === trap.x - 1) trap.hits++
    },
  },
  'a command that is sent in each tick': { clock: (_clock, _input, ctx) => ctx.command('inspect') },
  // These two run in each late tick, and must not meet the path a second time.
  "a command of the hero's step": { hero: (hero, ctx) => hero.x > 0 && ctx.command('inspect') },
  "the hero's step, before it moves": {
    hero: (hero, ctx) => ctx.world.trap.around(hero, 1, ({ id }) => ctx.command('touched', { id })),
    isEarly: true,
  },
}

/** A trap lies on every fourth position of the path, from position `phase` on. */
async function start({ rules, step, trap, clock, hero: heroStep, isEarly }, phase, options = {}) {
  const game = defineGame({
    id: 'traps',
    input: { east: axis(), south: axis(), dash: press() },
    commands: { touched: { id: count }, inspect: {} },
    entities: {
      hero: {
        fields: { x: place, y: place },
        hitbox: circle(1),
        motion(hero, { east, south }) {
          hero.x += STRIDE * east
          hero.y += STRIDE * south
        },
        step(hero, { dash }, ctx) {
          if (isEarly) heroStep(hero, ctx)
          ctx.move(hero)
          if (dash) hero.y += DASH
          if (!isEarly) heroStep?.(hero, ctx)
        },
      },
      trap: { fields: { x: place, y: place, hits: count }, ...(trap && { step: trap }) },
      clock: { fields: { x: place }, ...(clock && { step: clock }) },
    },
    ...(step && { step }),
  })
  const traps = timelyPath().filter((_, n) => n % 4 === phase)
  const allRules = {
    ...rules,
    rests: false,
    groupsTicks: options.groupsTicks === true,
    onCreate(room) {
      room.spawn('clock', {})
      for (const at of traps) room.spawn('trap', at)
      if (rules?.timers) room.scheduleEvery('inspect', TICK_MS)
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    commands: { inspect, touched: (room, { id }) => void room.world.trap.get(id).hits++ },
  }
  return { traps, match: await scriptedMatch(game, allRules, script, options) }
}

/** The stalls must begin while the hero stands. A guess could lead over a trap, which the late ticks then cross again. */
async function expectEachTrapOnce(watcher, phase, stalls, options) {
  const { traps, match } = await start(watcher, phase, options)
  for (const [from, to] of stalls) await match.stall(from, to)
  await match.until(2 * RUN_TICKS)
  expect([...match.world.trap].map((trap) => trap.hits)).toEqual(traps.map(() => 1))
  expect(match.log.filter(({ level }) => level === 'error')).toEqual([])
  return match
}

describe.each(Object.entries(WATCHERS))('%s', (_name, watcher) => {
  it('notices a player who starts, turns and dashes in a stall', async () => {
    await expectEachTrapOnce(watcher, 0, [[-8, 36]])
  })

  it('does so for other stalls, phases and links, and with batched ticks', { tags: ['long'] }, async () => {
    await expectEachTrapOnce(watcher, 1, [[-8, 16]], { groupsTicks: true })
    await expectEachTrapOnce(watcher, 2, [[-8, 70]], { link: 'lost' })
    await expectEachTrapOnce(watcher, 3, [[-8, 7]], { link: 'delayed', server: { development: false } })
  })
})

it.each(['onTick, around the hero', 'an overlap query'])(
  '%s notices two players who catch up at the same time',
  async (name) => {
    const { match, traps } = await start(WATCHERS[name], 0)
    const uplink = new FrozenLink(false)
    const sample = () => ({ east: Number(match.match.tick >= START + 4) })
    await match.lab.join({ path: { rttMs: 40 }, room: 'main', sample, tapClient: uplink.tap })
    await match.stall(-4, 30, [match.uplink, uplink])
    await match.until(2 * RUN_TICKS)
    // The second player does not turn.
    expect([...match.world.trap].map(({ hits }) => hits)).toEqual(traps.map(({ y }) => (y === 0 ? 2 : 1)))
  },
)

it.each(['onTick, around the hero', "the trap's step"])(
  'a lag switch that keeps flipping passes no trap of %s',
  { tags: ['long'] },
  async (name) => {
    for (const onTicks of [2, 5, 11, 17]) {
      const { match } = await start(WATCHERS[name], onTicks % 4)
      for (let tick = -8; tick < RUN_TICKS; tick += onTicks + 1) await match.stall(tick, tick + onTicks)
      await match.until(2 * RUN_TICKS)
      expect([...match.world.trap].filter(({ hits }) => hits === 0).length).toBe(0)
    }
  },
)

it('onTick runs once in each tick, and the player catches up without a correction', async () => {
  const ticks = []
  const onTick = (room) => {
    ticks.push(room.tick)
    inspect(room)
  }
  const match = await expectEachTrapOnce({ rules: { onTick } }, 0, [[-8, 16]])
  expect(ticks).toEqual(ticks.map((_, n) => ticks[0] + n))
  expect(match.corrections()).toBe(0)
})

it('the pace of a catch-up does not tell whether there are hidden traps', async () => {
  const interest = { visible: (_room, _viewer, { type }) => type !== 'trap' }
  async function positions(phase) {
    const { match } = await start({ ...WATCHERS["the trap's step"], rules: { interest } }, phase)
    await match.stall(-8, 36)
    const found = []
    for (let tick = 37; tick < 80; tick++) {
      await match.until(tick)
      found.push(match.world.hero.at(0).x + match.world.hero.at(0).y)
    }
    return found
  }
  expect(await positions(1)).toEqual(await positions(-1))
})

it('a respawn leaves the path behind, so that two hazards in one place kill once', async () => {
  let deaths = 0
  const onTick = ({ world }) => {
    for (const _hazard of ['lava', 'spikes'])
      world.hero.within(STRIDE, 0, 1, (hero) => {
        deaths++
        hero.y = -3_000
        hero.teleported()
      })
  }
  const { match } = await start({ rules: { onTick } }, -1)
  await match.stall(-8, 16)
  await match.until(RUN_TICKS)
  expect(deaths).toBe(1)
})
