/** A predicted step despawns entities that the client otherwise only interpolates. */
import { defineGame, defineRules, fixed, int, parentRef, placeIndex, press, SeededRandom, stick } from 'tickmesh'
import { entityObjects } from 'tickmesh/client'
import { physics2d } from 'tickmesh/physics2d'
import { syncTest, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { FrozenLink } from '../netcode/frozen-link.ts'

const LONG = { tags: ['long'] }
const place = fixed(0, 1000, 1 / 256)
const REACH = 5
const RIGHT = { move: { x: 1, y: 0 } }

function eat(hero, food, ctx) {
  ctx.despawn(food)
  hero.score += 1
  ctx.emit('ate', { food: food.id })
}

function pelletGame({ bite = eat, food = {}, entities = {}, ...options } = {}) {
  return defineGame({
    id: 'pellets',
    tickRate: 30,
    snapshotRate: 15,
    input: { move: stick(), spit: press() },
    events: { ate: { food: int(0, 2 ** 31 - 1) } },
    ...options,
    entities: {
      hero: {
        fields: { x: place, y: place, score: int(0, 9_999) },
        motion(hero, { move }, dt) {
          hero.x += move.x * 100 * dt
          hero.y += move.y * 100 * dt
        },
        step(hero, { spit }, ctx) {
          ctx.move(hero)
          if (spit) ctx.spawn('food', { x: 100, y: 0 })
          ctx.world.food.within(hero.x, hero.y, REACH, (food) => bite(hero, food, ctx))
        },
      },
      food: { max: 1_000, index: placeIndex(), ...food, fields: { x: place, y: place, ...food.fields } },
      ...entities,
    },
  })
}

/** What each frame of a client shows, and the callbacks that its page gets. */
function watch(room) {
  const seen = { room, frames: [], calls: [] }
  const objects = entityObjects({
    create: () => seen.calls.push('create'),
    update() {},
    remove: () => seen.calls.push('remove'),
  })
  room.onEvent('ate', () => seen.calls.push('ate'))
  room.onEventWithdrawn('ate', () => seen.calls.push('withdrawn'))
  room.onFrame((view, frame) => {
    const { x, score } = view.hero.ownedBy(room.seat || 1) ?? {}
    objects.show(view.food, frame)
    seen.frames.push({ x, score, food: view.food.count, tick: frame.tick, viewTick: frame.viewTick })
  })
  return seen
}

const changesOf = ({ frames }, name) => frames.map((frame) => frame[name]).filter((now, n, all) => now !== all[n - 1])
const firstWithout = ({ frames }) => frames.findIndex(({ food }, n) => food === 0 && frames[n - 1]?.food > 0)

/** Heroes start at these x, and one pellet lies at 100. */
async function race(game, starts, { rules = {}, development = true, displayHz = 60 } = {}) {
  const errors = []
  const lab = new Lab({
    game,
    rules: {
      onCreate: (room) => void room.spawn('food', { x: 100 }),
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: starts[seat - 1] }),
      ...rules,
    },
    seed: 1,
    development,
    spectators: {},
    log: ({ level, event }) => void (level === 'error' && errors.push(event)),
  })
  const join = (options) => lab.join({ path: { rttMs: 150 }, room: 'main', displayHz, ...options })
  const race = { lab, join, errors, input: {}, players: [] }
  for (const _ of starts) {
    const uplink = new FrozenLink(false)
    race.players.push({ uplink, room: await join({ sample: () => race.input, tapClient: uplink.tap }) })
  }
  await lab.run(1_500)
  race.players = race.players.map(({ uplink, room }) => Object.assign(watch(room), { uplink }))
  race.world = lab.host.runner.roomNamed('main').match.sim.world.byName
  race.run = (ms) => {
    race.input = RIGHT
    return lab.run(ms)
  }
  return race
}

describe('a pellet that a predicted hero eats', () => {
  it('vanishes when the hero reaches it, for good, and counts once', async () => {
    const { players, run, world } = await race(pelletGame(), [50], { displayHz: 0 })
    await run(1_500)
    const [ann] = players
    expect(firstWithout(ann)).toBe(ann.frames.findIndex(({ x }) => x >= 100 - REACH))
    expect([changesOf(ann, 'food'), changesOf(ann, 'score')]).toEqual([
      [1, 0],
      [0, 1],
    ])
    expect(ann.calls).toEqual(['create', 'ate', 'remove'])
    expect([world.food.count, world.hero.at(0).score, ann.room.stats.ownCorrections]).toEqual([0, 1, 0])
  })

  const physics = physics2d({ gravity: { x: 0, y: 0 } })
  const crate = { fields: physics.fields, body: physics.body({ shape: { kind: 'box', width: 1, height: 1 } }) }
  it.each([
    ["'own'", {}, {}],
    ["'own', in production", {}, { development: false }],
    ["'own', and interest", {}, { rules: { interest: { grid: { around: ['hero'], radius: 70 } } } }],
    ['a function', { predict: (entity) => entity.type === 'hero' }, {}],
    ["'near'", { entities: { crate } }, {}],
    ['a parentRef', { food: { fields: { on: parentRef() } } }, {}],
  ])('vanishes between two ticks just as a predicted one does, with %s', LONG, async (_, options, setup) => {
    const [{ players, run }, control] = [
      await race(pelletGame(options), [50], setup),
      await race(pelletGame({ predict: 'all' }), [50]),
    ]
    await run(1_500)
    await control.run(1_500)
    const [ann] = players
    const xOf = (player) => player.frames[firstWithout(player)].x
    // A frame moves the hero by 1.7.
    expect(Math.abs(xOf(ann) - xOf(control.players[0]))).toBeLessThan(1.7)
    expect(xOf(ann)).toBeLessThan(100)
    expect(ann.calls).toEqual(['create', 'ate', 'remove'])
  })

  it.each([
    ["'own'", {}],
    ["'near'", { entities: { crate } }],
  ])('stays on other screens until they show the bite, with %s', LONG, async (_, options) => {
    const { players, run, join, lab } = await race(pelletGame(options), [50, 500])
    const spectator = watch(await join({ spectateMs: 0 }))
    await lab.run(1_000)
    await run(2_000)
    const biteTick = Math.floor(players[0].frames[firstWithout(players[0])].tick)
    for (const other of [players[1], spectator]) {
      expect(other.frames[firstWithout(other)].viewTick - biteTick).toSatisfy((ticks) => ticks > -0.1 && ticks < 2)
      expect(other.calls.toSorted()).toEqual(['ate', 'create', 'remove'])
    }
  })

  it('does not blink if a rival got it first, and the score and the event are taken back', LONG, async () => {
    const { players, run, world } = await race(pelletGame(), [50, 57])
    await run(1_500)
    const [ann, bob] = players
    expect([...world.hero].map(({ score }) => score)).toEqual([0, 1])
    expect(changesOf(ann, 'score')).toEqual([0, 1, 0])
    expect(ann.calls.toSorted()).toEqual(['ate', 'ate', 'create', 'remove', 'withdrawn'])
    expect(bob.calls).toEqual(['create', 'ate', 'remove'])
  })

  it('comes back if the server has moved the hero away, and then goes with the bite of a rival', LONG, async () => {
    const onTick = ({ world }) => {
      const ann = world.hero.ownedBy(1)
      if (ann?.x > 90) ann.y = 300
    }
    const { players, run } = await race(pelletGame(), [50, 0], { rules: { onTick } })
    await run(2_000)
    const [ann, bob] = players
    expect(changesOf(ann, 'food')).toEqual([1, 0, 1, 0])
    expect(changesOf(ann, 'score')).toEqual([0, 1, 0])
    expect(ann.calls.filter((call) => call !== 'ate')).toEqual(['create', 'remove', 'withdrawn', 'create', 'remove'])
    const biteTick = Math.floor(bob.frames[firstWithout(bob)].tick)
    expect(ann.frames.findLast(({ food }) => food > 0).viewTick).toBeGreaterThan(biteTick - 1)
  })

  it('counts once if the server undoes the first bite, because it throws', LONG, async () => {
    let serverBites = 0
    const bite = (hero, food, ctx) => {
      eat(hero, food, ctx)
      if (!ctx.predicting && ++serverBites === 1) throw new Error('a bug')
    }
    const { players, run, world, errors } = await race(pelletGame({ bite }), [50], { development: false })
    await run(1_500)
    expect([errors.length, serverBites, world.food.count, world.hero.at(0).score]).toEqual([1, 2, 0, 1])
    expect(changesOf(players[0], 'food')).toEqual([1, 0])
    expect(changesOf(players[0], 'score')).toEqual([0, 1])
  })

  it('stays away while the uplink stalls, and the late input eats it', LONG, async () => {
    const { players, run, world } = await race(pelletGame(), [50])
    const [ann] = players
    ann.uplink.freeze()
    await run(1_200)
    expect(world.food.count).toBe(1)
    ann.uplink.thaw()
    await run(2_500)
    expect(ann.calls).toEqual(['create', 'ate', 'remove'])
    expect(changesOf(ann, 'score')).toEqual([0, 1])
    expect([world.food.count, world.hero.at(0).score]).toEqual([0, 1])
  })

  it('is not eaten again by a late input, if a rival has eaten it meanwhile', LONG, async () => {
    const { players, run, world } = await race(pelletGame(), [50, 20])
    const [ann] = players
    ann.uplink.freeze()
    await run(1_200)
    ann.uplink.thaw()
    await run(2_500)
    expect([...world.hero].map(({ score }) => score)).toEqual([0, 1])
    expect([changesOf(ann, 'food'), changesOf(ann, 'score')]).toEqual([
      [1, 0],
      [0, 1, 0],
    ])
  })

  it("may be a rival's entity", LONG, async () => {
    const { players, run, lab, world } = await race(pelletGame(), [50, 500], { rules: { onCreate() {} } })
    const [ann, bob] = players
    bob.room.press('spit')
    await lab.run(1_000)
    expect(world.food.at(0).owner).toBe(2)
    await run(1_500)
    expect(ann.frames[firstWithout(ann)].x).toBeLessThan(100)
    expect(ann.calls).toEqual(['create', 'ate', 'remove'])
    expect(bob.calls.toSorted()).toEqual(['ate', 'create', 'remove'])
  })

  it('leaves what was attached to it in its place', LONG, async () => {
    const entities = { flag: { fields: { x: place, y: place, on: parentRef() } } }
    const onCreate = (room) => void room.spawn('flag', { x: 110, y: 30, on: room.spawn('food', { x: 100 }).id })
    const { players, run } = await race(pelletGame({ entities }), [50], { rules: { onCreate } })
    const places = new Set()
    players[0].room.onFrame(({ flag }) => places.add(`${flag.at(0).x} ${flag.at(0).y}`))
    await run(1_500)
    expect(players[0].calls).toEqual(['create', 'ate', 'remove'])
    expect([...places]).toEqual(['110 30'])
  })

  it('cannot be written, and the error names the despawn', async () => {
    const { run } = await race(pelletGame({ bite: (_hero, food) => Object.assign(food, { x: 0 }) }), [90])
    await expect(run(500)).rejects.toThrow(/READ_ONLY: food\.x was written.*call ctx\.despawn/)
  })
})

describe('a field of pellets', LONG, () => {
  const PELLETS = 600
  const fieldRules = (game, more) =>
    defineRules(game, {
      onCreate(room) {
        const layout = new SeededRandom(1_623_921_383)
        for (let n = 0; n < PELLETS; n++) room.spawn('food', { x: 200 * layout.next(), y: 200 * layout.next() })
      },
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 40 * seat, y: 100 }),
      ...more,
    })
  const interest = { grid: { around: ['hero'], radius: 60 }, budgetBytesPerSecond: 300 }

  it.each([
    ['a clean network', { rttMs: 150 }, {}],
    ['lost datagrams', { rttMs: 200, jitterMs: 50, loss: 0.05, ordered: false }, {}],
    ['a stalling stream', { rttMs: 100, jitterMs: 20, loss: 0.02 }, {}],
    ['a stalling stream, and interest with a small budget', { rttMs: 100, jitterMs: 20, loss: 0.02 }, { interest }],
  ])('gives each to one eater, and never shows an eaten one again, on %s', async (_, path, more) => {
    const game = pelletGame()
    const lab = new Lab({ game, rules: fieldRules(game, more), seed: 2, development: false })
    const random = new SeededRandom(3)
    const counts = { bites: 0, shownAgain: 0 }
    let isPlaying = false
    for (let n = 0; n < 3; n++) {
      let [target, me] = [{ x: 100, y: 100 }, undefined]
      const sample = () => {
        const [x, y] = [target.x - me?.x, target.y - me?.y]
        const way = Math.hypot(x, y)
        if (way < 10) target = { x: 200 * random.next(), y: 200 * random.next() }
        return { move: isPlaying && way > 0 ? { x: x / way, y: y / way } : { x: 0, y: 0 } }
      }
      const room = await lab.join({ path, room: 'main', sample })
      const eaten = new Set()
      room.onEvent('ate', ({ food }, { own }) => void (own && eaten.add(food) && counts.bites++))
      room.onFrame((view) => {
        me = view.hero.ownedBy(room.seat)
        for (const id of eaten) if (view.food.get(id) && eaten.delete(id)) counts.shownAgain++
      })
    }
    await lab.run(1_500)
    isPlaying = true
    await lab.run(5_000)
    isPlaying = false
    await lab.run(3_000)
    const { hero, food } = lab.host.runner.roomNamed('main').match.sim.world.byName
    expect([...hero].reduce((sum, { score }) => sum + score, food.count)).toBe(PELLETS)
    expect(counts.bites).toBeGreaterThan(100)
    expect(counts.shownAgain).toBe(0)
  })

  it.each([true, false])('feeds bots (direct: %s)', async (direct) => {
    const game = pelletGame()
    const match = testMatch(game, fieldRules(game), { bots: { fill: 2, direct, play: () => RIGHT } })
    await match.join()
    await match.run(2_000)
    const scores = match.state('hero').map(({ score }) => score)
    expect(scores[1]).toBeGreaterThan(5)
    expect(scores[0] + scores[1] + match.state('food').length).toBe(PELLETS)
  })

  it('passes the sync test', async () => {
    const game = pelletGame()
    const { difference, unreached } = await syncTest(game, fieldRules(game), { seconds: 2, players: 2 })
    expect([difference, unreached]).toEqual([undefined, []])
  })
})
