/** A late step reads the world of its own tick, and what it takes from the world is taken once. */
import { axis, bool, defineGame, grid, int, list, placeIndex, ranOut, teamOnly, timer } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { START, scriptedMatch } from './late-inputs-rig.ts'

const count = int(-99_999, 99_999)
const LONG = { tags: ['long'] }
const nothing = () => {}

/** The hero runs to the right from tick 5 on, unless `step` returns false. Only the server runs `step`. */
async function play(design, stalled, server = {}) {
  const { step, at = {}, create = nothing, commands = {}, post = nothing, rival } = design
  const game = defineGame({
    id: 'past',
    maxPlayers: 2,
    input: { run: axis() },
    commands: { did: { id: int(0, 2 ** 31 - 1) } },
    grids: { floor: grid(200, 4, int(0, 9)) },
    entities: {
      post: { fields: { x: count, y: count }, step: post },
      hero: {
        fields: { x: count, y: count, gold: count, hurt: count, plan: teamOnly(count) },
        step(me, { run }, ctx) {
          if (ctx.predicting || me.owner !== 1 || step(me, ctx) !== false) me.x += run
        },
      },
      thing: {
        fields: { x: count, y: count, isOn: bool(), n: count, keys: list(count, 4), fuse: timer(9) },
        index: placeIndex(),
        max: 2,
      },
    },
  })
  const rules = {
    rests: false,
    onCreate(room) {
      room.spawn('post')
      create(room, room.spawn('thing', { x: 10, isOn: true, keys: [1] }))
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    onTick: (room) => void at[room.tick - START]?.(room, [...room.world.thing][0]),
    commands: { did: nothing, ...commands },
  }
  const end = Math.max(40, stalled + 15)
  const match = await scriptedMatch(game, rules, (tick) => ({ run: tick >= 5 && tick < end ? 1 : 0 }), {
    client: { displayHz: 0 },
    server: { development: false, ...server },
  })
  if (rival)
    await match.lab.join({
      path: { rttMs: 40 },
      room: 'main',
      displayHz: 0,
      sample: () => rival(match.match.tick - START),
    })
  if (stalled > 0) await match.stall(0, stalled)
  await match.until(2 * end + 10)
  expect(match.log.filter((line) => line.level === 'error')).toEqual([])
  const { x, gold, hurt } = match.world.hero.at(0)
  return { x, gold, hurt, ran: end - 5, things: match.world.thing.toJSON().map(({ n }) => n), floor: match.world.floor }
}

const first = (ctx) => ctx.world.thing.toJSON()[0]
const isNear = (ctx, x) => {
  let isFound = false
  ctx.world.thing.within(x, 0, 0.5, () => (isFound = true))
  return isFound
}
const write = (values) => (_room, thing) => Object.assign(thing, values)
const despawn = (room, thing) => thing && room.despawn(thing)

/** Each has what holds the hero back, what releases it, and how that is set up. */
const GATES = [
  ['a field', (ctx) => first(ctx).isOn, write({ isOn: false })],
  ['a despawn', (ctx) => ctx.world.thing.count > 0, despawn],
  ['a spawn', (ctx) => ctx.world.thing.count < 2, (room) => room.spawn('thing')],
  ['a move', (ctx) => isNear(ctx, 10), write({ x: 90 })],
  ['a list', (ctx) => first(ctx).keys.at(0) === 1, write({ keys: [2] })],
  ['a cell', (ctx) => ctx.world.floor.get(3, 1) === 0, (room) => room.world.floor.set(3, 1, 1)],
  ['a started timer', (ctx) => first(ctx).fuse === 0, write({ fuse: 9 })],
  ['a cancelled timer', (ctx) => first(ctx).fuse > 0, write({ fuse: 0 }), write({ fuse: 9 })],
  ['a team', (ctx) => !ctx.areTeammates(1, 1), (room) => Object.assign([...room.players.values()][0], { team: 1 })],
]

it('a gate that opens during a stall gives no head start', async () => {
  const { x, ran } = await play({ step: (_, ctx) => !first(ctx).isOn, at: { 20: write({ isOn: false }) } }, 25)
  expect(x).toBe(ran - 15)
})

describe.each([false, true])('with the sync test %s', LONG, (syncTest) => {
  it.each(GATES)('%s releases a stalled runner in the same tick as a timely one', async (_, isShut, open, create) => {
    const design = { step: (_me, ctx) => !isShut(ctx), at: { 20: open }, create }
    for (const stalled of [0, 25]) {
      const { x, ran } = await play(design, stalled, { syncTest })
      expect(x).toBe(ran - 15)
    }
  })
})

describe('a late step', LONG, () => {
  it('reads lists from further back than the history reaches', async () => {
    const at = Object.fromEntries(Array.from({ length: 110 }, (_, tick) => [tick, write({ keys: [tick] })]))
    const step = (_me, ctx) => first(ctx).keys.at(0) % 3 === 2
    const { x } = await play({ step, at }, 110)
    expect(x).toBe(35)
  })

  it('reads its own tick if that is the first in which any step has looked, and the history has lost it', async () => {
    const step = (_me, ctx) => ctx.tick >= START + 10 && !first(ctx).isOn
    const { x, ran } = await play({ step, at: { 20: write({ isOn: false }) } }, 110)
    expect(x).toBe(ran - 15)
  })

  it('is hurt by the hazard of its own tick, and by no other', async () => {
    const step = (me, ctx) => void (isNear(ctx, me.x) && me.hurt++)
    expect((await play({ step, at: { 20: despawn } }, 25)).hurt).toBe(1)
    expect((await play({ step, at: { 20: write({ x: 3 }) }, create: write({ x: 90 }) }, 25)).hurt).toBe(0)
  })

  it('is hurt by a command, although the hazard is gone', async () => {
    const step = (me, ctx) => void (isNear(ctx, me.x) && ctx.command('did'))
    const commands = { did: (room) => void room.world.hero.at(0).hurt++ }
    expect((await play({ step, commands, at: { 20: despawn } }, 25)).hurt).toBe(1)
  })

  it('sees an entity that steps before it after that step', async () => {
    const post = (me, _input, ctx) => Object.assign(me, { x: ctx.tick })
    const step = (me, ctx) => void (ctx.world.post.at(0).x !== ctx.tick && me.hurt++)
    expect((await play({ step, post }, 25)).hurt).toBe(0)
  })

  it('reads the input that a rival held in its tick', async () => {
    const design = { step: (_me, ctx) => ctx.inputOf(2).run === 1, rival: (tick) => ({ run: Number(tick >= 15) }) }
    const timely = await play(design, 0)
    expect(timely.x).toBeGreaterThan(0)
    expect((await play(design, 30)).x - 5).toBe(timely.x)
  })

  it('reads its own tick even if no step has read the world before', async () => {
    const step = (me, ctx) => me.x < 3 || !first(ctx).isOn
    const { x, ran } = await play({ step, at: { 20: write({ isOn: false }) } }, 25)
    // The history stands in, and it has a write of the rules one tick later.
    expect([ran - 13, ran - 12]).toContain(x)
  })

  it('finds its own entity as the same object, in its new place', async () => {
    const step = (me, ctx) => {
      me.y++
      ctx.world.hero.within(me.x, me.y, 0.5, (other) => other === me && me.gold++)
      me.hurt = me.y - me.gold
    }
    expect((await play({ step }, 25)).hurt).toBe(0)
  })

  it('does not get through a gate early by knocking on it', async () => {
    const step = (_me, ctx) => {
      const gate = first(ctx)
      if (gate.isOn && ctx.tick >= START + 5) gate.n++
      return !gate.isOn
    }
    const { x, ran } = await play({ step, at: { 20: write({ isOn: false }) } }, 25)
    expect(x).toBe(ran - 15)
  })

  it('does not get through a gate early by sending commands that write to it', async () => {
    const step = (_me, ctx) => {
      if (ctx.tick >= START + 5) ctx.command('did')
      return !first(ctx).isOn
    }
    const commands = { did: (room) => void room.world.thing.at(0).n++ }
    const design = { step, commands, at: { 20: write({ isOn: false }) } }
    const [timely, stalled] = [await play(design, 0), await play(design, 25)]
    expect([stalled.x, stalled.things]).toEqual([timely.x, timely.things])
  })

  it('adds its damage to what others have done since', async () => {
    const step = (me, ctx) => void (me.x >= 3 && me.x < 8 && first(ctx).n++)
    const { things } = await play({ step, at: { 20: (_room, thing) => (thing.n += 100) } }, 25)
    expect(things).toEqual([105])
  })

  it('sees the end of another entity’s timer once', async () => {
    const step = (me, ctx) => {
      if (ranOut(first(ctx), 'fuse')) me.gold += ctx.tick - START
    }
    const design = { step, at: { 2: write({ fuse: 0.2 }) } }
    expect((await play(design, 25)).gold).toBe((await play(design, 0)).gold)
  })

  it('spawns no second entity where the rules have spawned one since', async () => {
    const step = (me, ctx) => void (ctx.world.thing.count < 2 && me.x === 5 && ctx.spawn('thing', { owner: 0, n: 1 }))
    expect((await play({ step }, 25)).things).toEqual([0, 1])
    expect((await play({ step, at: { 20: (room) => room.spawn('thing', { n: 2 }) } }, 25)).things).toEqual([0, 2])
    const mint = (me, ctx) =>
      void (ctx.world.post.count < 2 && me.x === 5 && ctx.spawn('post', { owner: 0 }) && me.gold++)
    expect((await play({ step: mint, at: { 20: (room) => room.spawn('post') } }, 25)).gold).toBe(0)
  })
})

const reaches = (me) => me.x >= 8 && me.x <= 12
const takeThing = (take) => (me, ctx) => {
  for (const coin of ctx.world.thing) if (coin.isOn && reaches(me)) take(me, coin, ctx)
}
const takeOre = (take) => (me, ctx) => void (ctx.world.floor.get(10, 0) === 0 && reaches(me) && take(me, ctx))
const dig = ({ world }) => world.floor.set(10, 0, 1)
const command = (_me, { id }, ctx) => ctx.command('did', { id })
const paid =
  (take) =>
  (me, ...rest) => {
    me.gold++
    take(me, ...rest)
  }
const remove = (room, { id }) => despawn(room, room.find(id))
const award = (room, values) => {
  if (room.find(values.id)) room.world.hero.at(0).gold++
  remove(room, values)
}

/** Each has the step that takes a coin, its command, and how a rival takes it. */
describe.each([
  ['a despawn', takeThing(paid((_me, coin, ctx) => ctx.despawn(coin))), nothing, despawn],
  ['a field', takeThing(paid((_me, coin) => (coin.isOn = false))), nothing, write({ isOn: false })],
  ['a cell', takeOre(paid((_me, ctx) => dig(ctx))), nothing, dig],
  ['a command that pays', takeThing(command), award, despawn],
  ['a command that only despawns', takeThing(paid(command)), remove, despawn],
  ['a command that only digs', takeOre(paid((_me, ctx) => ctx.command('did'))), dig, dig],
])('a coin that a late step takes by %s', LONG, (_, step, did, rival) => {
  it('counts once', async () => {
    const { gold, x, ran, things, floor } = await play({ step, commands: { did } }, 25)
    expect([gold, x]).toEqual([1, ran])
    expect(things.length === 0 || floor.get(10, 0) === 1 || rival !== despawn).toBe(true)
  })

  it('does not count if a rival has taken it since', async () => {
    const { gold, x, ran } = await play({ step, commands: { did }, at: { 22: rival } }, 25)
    expect([gold, x]).toEqual([0, ran])
  })
})
