/** Whatever notices a timely player at a single position of its path also notices a stalled one, and as often. */
import { axis, circle, defineGame, fixed, int, ownerOnly, press } from 'tickmesh'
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

const touches = (hero, trap) => hero.x === trap.x && hero.y === trap.y
const place = fixed(-4_000, 4_000, 1 / 16)
const count = int(0, 99_999)

function inspect({ world }) {
  for (const hero of world.hero) for (const trap of world.trap) if (touches(hero, trap)) trap.hits++
}

/** Each has the parts of a game that count in `trap.hits`, or in the room's attribute `hits`. */
const WATCHERS = {
  onTick: { rules: { onTick: inspect } },
  'an onTick that writes in each tick': {
    rules: {
      onTick(room) {
        room.world.clock.at(0).ticks++
        inspect(room)
      },
    },
  },
  'an onTick that follows the position, and counts in an attribute': {
    rules: {
      onTick(room) {
        room.world.clock.at(0).ticks++
        for (const hero of room.world.hero) {
          hero.progress = hero.x + hero.y
          room.world.trap.within(hero.x, hero.y, 1, () => room.setAttributes({ hits: room.attributes.hits + 1 }))
        }
      },
    },
  },
  'a timer': { rules: { timers: { inspect } } },
  "the game's step": { step: (world) => inspect({ world }) },
  "the trap's step": {
    trap(trap, _input, { world }) {
      for (const hero of world.hero) if (touches(hero, trap)) trap.hits++
    },
  },
  'a radius query': { trap: (trap, _input, { world }) => world.hero.within(trap.x, trap.y, 1, () => void trap.hits++) },
  'a ray': {
    trap(trap, _input, ctx) {
      if (ctx.seenBy(trap).raycast({ x: trap.x - 2, y: trap.y }, 0, { maxDistance: 4 })) trap.hits++
    },
  },
  'a command that is sent on a touch': {
    trap(trap, _input, ctx) {
      for (const hero of ctx.world.hero) if (touches(hero, trap)) ctx.command('touched', { id: trap.id })
    },
  },
  'a command that is sent in each tick': {
    clock(_clock, _input, ctx) {
      ctx.command('inspect')
    },
  },
  'a step that also chases the hero': {
    clock(clock, _input, ctx) {
      for (const hero of ctx.world.hero) clock.x += (hero.x + hero.y - clock.x) / 8
      inspect(ctx)
    },
  },
}

/** A trap lies on every fourth position of the path, from position `phase` on. */
async function start({ rules, step, trap, clock, ticks = count }, phase, options = {}) {
  const game = defineGame({
    id: 'traps',
    input: { east: axis(), south: axis(), dash: press() },
    attributes: { room: { hits: 0 } },
    commands: { touched: { id: count }, inspect: {} },
    entities: {
      hero: {
        fields: { x: place, y: place, progress: count },
        hitbox: circle(1),
        motion(hero, { east, south }) {
          hero.x += STRIDE * east
          hero.y += STRIDE * south
        },
        step(hero, { dash }, ctx) {
          ctx.move(hero)
          if (dash) hero.y += DASH
        },
      },
      trap: { fields: { x: place, y: place, hits: count }, ...(trap && { step: trap }) },
      clock: { fields: { x: place, ticks }, ...(clock && { step: clock }) },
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
  const hits = [...match.world.trap].map((trap) => trap.hits)
  if (match.room.attributes.hits > 0) expect(match.room.attributes.hits).toBe(traps.length)
  else expect(hits).toEqual(traps.map(() => 1))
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

it('an onTick that only reads sees each position, and the player is not corrected', async () => {
  const seen = new Set()
  const onTick = ({ world }) => [...world.hero].forEach(({ x, y }) => void seen.add(`${x} ${y}`))
  const { match } = await start({ rules: { onTick } }, 0)
  await match.stall(-8, 16)
  await match.stall(20, 50)
  await match.until(2 * RUN_TICKS)
  expect(timelyPath().filter(({ x, y }) => !seen.has(`${x} ${y}`))).toEqual([])
  expect(match.corrections()).toBe(0)
})

it('an onTick acts once in each tick, although it is called more often', async () => {
  const watcher = WATCHERS['an onTick that writes in each tick']
  const { match, world } = await expectEachTrapOnce(watcher, 0, [[-8, 36]])
  expect(world.clock.at(0).ticks).toBe(match.tick)
})

it("an onTick that acts now and then is never undone, so the author's own variables stay true", async () => {
  const paid = new Set()
  const onTick = ({ world }) => {
    for (const hero of world.hero)
      for (const trap of world.trap) {
        if (!touches(hero, trap) || paid.has(trap.id)) continue
        paid.add(trap.id)
        trap.hits++
      }
  }
  await expectEachTrapOnce({ rules: { onTick } }, 0, [[-8, 36]])
})

it('an onTick that draws a random number in each tick gets no further chances', async () => {
  const committedTicks = []
  const { match } = await start({ rules: { onTick } }, 0)
  function onTick(room) {
    room.random()
    if (room.tick > START) match.match.transaction.onCommit(() => committedTicks.push(room.tick))
  }
  await match.stall(-8, 36)
  await match.until(RUN_TICKS)
  expect(new Set(committedTicks).size).toBe(committedTicks.length)
})

it.each(['onTick', "the trap's step"])('%s notices two players who catch up at the same time', async (name) => {
  const { match, traps } = await start(WATCHERS[name], 0)
  const uplink = new FrozenLink(false)
  const sample = () => ({ east: Number(match.match.tick >= START + 4) })
  await match.lab.join({ path: { rttMs: 40 }, room: 'main', sample, tapClient: uplink.tap })
  await match.stall(-4, 30, [match.uplink, uplink])
  await match.until(2 * RUN_TICKS)
  // The second player does not turn.
  expect([...match.world.trap].map(({ hits }) => hits)).toEqual(traps.map(({ y }) => (y === 0 ? 2 : 1)))
})

it.each(['onTick', "the trap's step", 'an onTick that writes in each tick'])(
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

it('a hazard of ten positions hurts ten times', async () => {
  const step = (world) => {
    for (const { x } of world.hero) if (x > 4 * STRIDE && x <= 14 * STRIDE) world.clock.at(0).ticks++
  }
  const { match } = await start({ step }, 0)
  await match.stall(-8, 36)
  await match.until(RUN_TICKS)
  expect(match.world.clock.at(0).ticks).toBe(10)
})

it('the pace of a catch-up does not tell in which ticks onTick writes a secret', async () => {
  async function positions(everyTicks) {
    const onTick = ({ tick, world }) => void (tick % everyTicks === 0 && world.clock.at(0).ticks++)
    const { match } = await start({ rules: { onTick }, ticks: ownerOnly(count) }, 0)
    await match.stall(-8, 36)
    const found = []
    for (let tick = 37; tick < 80; tick++) {
      await match.until(tick)
      found.push(match.world.hero.at(0).x + match.world.hero.at(0).y)
    }
    return found
  }
  expect(await positions(3)).toEqual(await positions(1_000))
})

it.each(['a step that also chases the hero', 'an onTick that follows the position, and counts in an attribute'])(
  'a player who never stops catches up with %s',
  async (name) => {
    const { match } = await start(WATCHERS[name], 0)
    await match.stall(-8, 16)
    await match.until(70)
    expect(match.world.hero.at(0).y).toBe(timelyPath()[match.match.tick - START - 3].y)
  },
)
