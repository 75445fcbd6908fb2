/** What others do to a stalled player, and what its own steps do beyond it, happens exactly once. */
import { axis, button, defineGame, grid, int, list, press, textField } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { START, scriptedMatch } from './late-inputs-rig.ts'

const count = int(-99_999, 99_999)
const LONG = { tags: ['long'] }
const nothing = () => {}

/** `hero`, `pet`, `trap` and `world` add to the steps. The pet has no motion, and the trap no owner. */
function gameWith({ hero = nothing, pet = nothing, trap = nothing, world = nothing } = {}) {
  return defineGame({
    id: 'others',
    input: { run: axis(), hold: button(), use: press({ kind: int(0, 99) }) },
    events: { rang: { n: count } },
    commands: { did: { kind: count } },
    grids: { floor: grid(4, 4, int(0, 9_999)) },
    entities: {
      trap: { fields: { n: count }, step: (...all) => trap(...all) },
      hero: {
        fields: { x: count, vx: count, hp: count, steps: count, bag: list(count, 4), name: textField(8) },
        motion(me, { run }) {
          me.x += run + me.vx
        },
        step(me, input, ctx) {
          ctx.move(me)
          hero(me, input, ctx)
        },
      },
      pet: { fields: { n: count }, step: (...all) => pet(...all) },
      diary: { fields: { n: count } },
    },
    step: (...all) => world(...all),
  })
}

async function play(steps, script, { rules, server } = {}) {
  const did = []
  const all = {
    rests: false,
    onCreate: (room) => void room.spawn('trap'),
    onJoin(room, { seat }) {
      room.spawn('hero', { owner: seat, hp: 100, bag: [1], name: 'ann' })
      for (const type of ['pet', 'diary']) room.spawn(type, { owner: seat })
    },
    commands: { did: (_room, { kind }) => void did.push(kind) },
    ...rules,
  }
  const match = await scriptedMatch(gameWith(steps), all, script, {
    client: { displayHz: 0 },
    server: { development: false, ...server },
  })
  const [trap, hero, pet, diary] = ['trap', 'hero', 'pet', 'diary'].map((type) => match.world[type].at(0))
  return { ...match, did, trap, hero, pet, diary }
}

/** The player runs 10 to the right and 4 back, and the server learns of it only in tick 25. */
const zigzag = (tick) => ({ run: tick >= 5 && tick < 15 ? 1 : tick >= 15 && tick < 19 ? -1 : 0 })
const hurt = (hero) => Object.assign(hero, { hp: hero.hp - 7 })
const isDue = (tick) => tick === START + 12

describe.each([false, true])('with the sync test %s', LONG, (syncTest) => {
  it.each([
    ['rules', {}, { onTick: ({ tick, world }) => isDue(tick) && hurt(world.hero.at(0)) }],
    [
      'a command',
      { trap: (_trap, _input, ctx) => isDue(ctx.tick) && ctx.command('did') },
      { commands: { did: ({ world }) => hurt(world.hero.at(0)) } },
    ],
    ['another step', { trap: (_trap, _input, ctx) => isDue(ctx.tick) && hurt(ctx.world.hero.at(0)) }, {}],
    ['game.step', { world: (world, ctx) => isDue(ctx.tick) && hurt(world.hero.at(0)) }, {}],
  ])('damage by %s counts once, and the late inputs still run', async (_, steps, rules) => {
    const { stall, until, hero, corrections } = await play(steps, zigzag, { rules, server: { syncTest } })
    await stall(0, 25)
    await until(50)
    expect([hero.x, hero.hp, corrections()]).toEqual([6, 93, 1])
  })

  it('a guessed step is undone at its first effect, even if it catches errors', async () => {
    const effects = [
      (pet, ctx) => ctx.emit('rang', { n: pet.n }),
      (_pet, ctx) => ctx.command('did'),
      (_pet, ctx) => ctx.spawn('diary', { owner: 0 }),
      (pet, ctx) => ctx.despawn(pet),
      (pet) => Object.assign(pet, { owner: 0 }),
      (_pet, ctx) => ctx.world.trap.at(0).n++,
      (_pet, ctx) => ctx.world.floor.set(0, 0, 1),
    ]
    // The player never lets go, but the server's guess does.
    const pet = (me, { hold }, ctx) => {
      if (hold || ctx.tick < START) return
      me.n++
      try {
        effects[ctx.tick % effects.length](me, ctx)
      } catch {
        me.n++
      }
    }
    const match = await play({ pet }, () => ({ hold: true }), { server: { syncTest } })
    const state = () => [JSON.stringify(match.world), match.world.floor.get(0, 0), match.did, match.played]
    const before = structuredClone(state())
    await match.until(0)
    match.uplink.freeze()
    await match.until(28)
    expect([match.match.sim.world.inputView(1).hold, state()]).toEqual([false, before])
    match.uplink.thaw()
    await match.until(50)
    expect([state(), match.corrections()]).toEqual([before, 0])
  })

  it('an entity that a step has spawned waits once it has read the input', async () => {
    const hero = (_me, { use }, ctx) => use && ctx.spawn('pet')
    // The first pet, which the rules have spawned, teaches the server nothing.
    const pet = (me, input) => me.id > 99 && Object.assign(me, { n: me.n + input.run })
    const script = (tick) => ({ ...zigzag(tick), ...(tick === 2 && { use: { kind: 1 } }) })
    const { stall, until, world } = await play({ hero, pet }, script, { server: { syncTest } })
    await stall(2, 25)
    await until(50)
    expect(world.pet.at(1).n).toBe(6)
  })

  it('such an entity may first read the input in a guessed tick', async () => {
    const hero = (_me, { use }, ctx) => use && ctx.spawn('pet')
    const pet = (me, input, ctx) => me.id > 99 && ctx.tick === START + 24 && !input.hold && ctx.command('did')
    const script = (tick) => (tick === 0 ? { use: { kind: 1 } } : {})
    const { stall, until, did, log } = await play({ hero, pet }, script, { server: { syncTest } })
    await stall(2, 27)
    await until(50)
    expect([did, log]).toEqual([[0], []])
  })
})

describe('during a stall', LONG, () => {
  /** Calls `changes[tick]` in the rules. */
  async function change(changes, steps = {}) {
    const onTick = (room) => changes[room.tick - START]?.(room.world.hero.at(0), room)
    const match = await play(steps, zigzag, { rules: { onTick } })
    await match.stall(0, 25)
    await match.until(60)
    return match
  }

  it('a push moves the hero once', async () => {
    const slows = { hero: (me) => Object.assign(me, { vx: Math.max(0, me.vx - 1) }) }
    const { hero, corrections } = await change({ 10: (me) => Object.assign(me, { vx: 4 }) }, slows)
    expect([hero.x, corrections()]).toEqual([6 + 4 + 3 + 2 + 1, 1])
  })

  it('a push does not act in the ticks in which the player was idle before', async () => {
    const { lab, uplink, hero, match } = await play({}, () => ({}), { rules: { rests: true } })
    await lab.run(500)
    uplink.freeze()
    lab.host.rooms.get('main').call(() => (hero.vx = 100))
    const { tick } = match
    await lab.run(700)
    uplink.thaw()
    await lab.run(200)
    expect(hero.x).toBe(100 * (match.tick - tick))
  })

  it('a teleport stays, and only later inputs run from the new place', async () => {
    const { hero, corrections } = await change({ 15: (me) => Object.assign(me, { x: 1_000 }).teleported() })
    expect(hero.x).toBe(1_000 - 3)
    expect(corrections()).toBeLessThanOrEqual(1)
  })

  it('a despawned hero stays gone, and its successor runs only its own ticks', async () => {
    const respawn = (me, room) => {
      room.despawn(me)
      room.spawn('hero', { owner: 1, x: 1_000 })
    }
    const { world } = await change({ 15: respawn })
    expect([...world.hero].map(({ x }) => x)).toEqual([1_000 - 4])
  })

  it.each([
    ['had another owner', { owner: 0 }, { owner: 1 }],
    ['was asleep', { asleep: true }, { asleep: false }],
  ])('a hero does not make up for the ticks in which it %s', async (_, begin, end) => {
    const { hero } = await change({ 6: (me) => Object.assign(me, begin), 14: (me) => Object.assign(me, end) })
    // It misses at least 8 of the 10 ticks to the right.
    expect(hero.x).toBeLessThanOrEqual(6 - 8)
  })

  it.each([
    ['another entity', ({ trap }) => trap.at(0).n++, ({ trap }) => trap.at(0).n],
    ['a grid', ({ floor }) => floor.set(0, 0, floor.get(0, 0) + 1), ({ floor }) => floor.get(0, 0)],
    ['its second entity', ({ diary }) => diary.at(0).n++, ({ diary }) => diary.at(0).n],
  ])('a held tick whose step writes to %s counts once', async (_, write, read) => {
    const hero = (me, { hold }, ctx) => {
      if (!hold || ctx.predicting) return
      me.steps++
      write(ctx.world)
    }
    const match = await play({ hero }, (tick) => ({ ...zigzag(tick - 8), hold: tick >= 0 && tick < 30 }))
    await match.stall(4, 28)
    await match.until(50)
    expect([match.hero.steps, read(match.world)]).toEqual([30, 30])
  })
})

it('lists and strings go back after the longest wait', LONG, async () => {
  // Only the guess lets go. Other lists keep the store recycling.
  const hero = (me, { hold }, ctx) => !hold && ctx.tick > START && Object.assign(me, { bag: [2], name: 'guess' })
  const motionless = { pet: (_pet, input, ctx) => hero(ctx.world.hero.at(0), input, ctx) }
  const onTick = ({ tick, world }) => world.floor.set(0, 0, tick)
  const match = await play(motionless, () => ({ hold: true }), { rules: { onTick } })
  await match.until(0)
  match.uplink.freeze()
  await match.until(112)
  expect(match.hero.name).toBe('guess')
  match.uplink.thaw()
  await match.until(150)
  expect([[...match.hero.bag], match.hero.name]).toEqual([[1], 'ann'])
})

it('a burst with more events than a tick holds loses none', LONG, async () => {
  const hero = (me, { run }, ctx) => {
    for (let n = 0; run !== 0 && n < 30; n++) ctx.emit('rang', { n: me.steps++ })
  }
  const { stall, until, match, hero: me, played, withdrawn, corrections } = await play({ hero }, zigzag)
  await stall(0, 25)
  await until(60)
  expect([me.steps, match.writes.overflows.event, played.length, withdrawn, corrections()]).toEqual([
    420,
    0,
    420,
    [],
    0,
  ])
})

describe('late presses', () => {
  const kinds = { 3: 11, 4: 12, 9: 13, 24: 14, 28: 15 }
  const script = (tick) => (tick in kinds ? { use: { kind: kinds[tick] } } : {})
  const report = (input, ctx) => input.use && ctx.command('did', input.use)

  it.each([
    ['a command', { hero: (_me, input, ctx) => report(input, ctx) }],
    ['ctx.inputOf of an unowned entity', { trap: (_trap, _input, ctx) => report(ctx.inputOf(1), ctx) }],
    ['ctx.inputOf of game.step', { world: (_world, ctx) => report(ctx.inputOf(1), ctx) }],
  ])('reach the rules once and in order, with their values, by %s', async (_, steps) => {
    const { stall, until, did } = await play(steps, script, { server: { syncTest: true } })
    await stall(-2, 25)
    await until(50)
    expect(did).toEqual([11, 12, 13, 14, 15])
  })

  it('run with the movement, even if they are older than maxRewindMs', async () => {
    const steps = { hero: (_me, input, ctx) => report(input, ctx) }
    const { stall, until, did, hero, player } = await play(steps, (tick) => ({ ...script(tick), ...zigzag(tick) }))
    await stall(-2, 45)
    await until(80)
    expect([did, player.stats.refusedPresses, hero.x]).toEqual([[11, 12, 13, 14, 15], 0, 6])
  })

  it('do not reach the next player of the seat', async () => {
    const steps = { hero: (_me, input, ctx) => report(input, ctx) }
    const match = await play(steps, (tick) => ({ ...script(tick), run: 1 }))
    await match.until(-2)
    match.uplink.freeze()
    await match.until(10)
    const room = match.lab.host.rooms.get('main')
    room.call(() => room.kick(match.player, 'Goodbye.'))
    await match.until(12)
    const next = await match.lab.join({ path: { rttMs: 40 }, room: 'main' })
    match.uplink.thaw()
    await match.until(60)
    expect([next.seat, match.did, [...match.world.hero].map(({ x }) => x)]).toEqual([1, [], [0]])
  })
})
