/** A client predicts only what does not depend on a held input that it lacks. The rest shows as the server has sent it. */
import type { Link } from '@tickmesh/shared/internal'
import {
  angle,
  axis,
  bool,
  button,
  cos,
  defineGame,
  defineRules,
  enumeration,
  fixed,
  flags,
  float32,
  int,
  level,
  linear,
  list,
  type Predict,
  press,
  privateInput,
  publicInput,
  stick,
  timer,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

const place = fixed(-4000, 4000, 1 / 256)
const NETWORK = { network: { rttMs: 100 } }
/** A snapshot is at most this many ticks behind the server, and the prediction at least `AHEAD` ticks ahead of it. */
const BEHIND = 8
const AHEAD = 2

function dojo(predict: Predict = 'all') {
  return defineGame({
    id: 'dojo',
    predict,
    input: {
      run: publicInput(axis()),
      block: button(),
      duck: privateInput(button()),
      jump: button(),
      draw: button(),
      weapon: int(0, 9),
      dash: press(),
    },
    events: { shot: {}, beat: {} },
    entities: {
      fighter: {
        max: 3,
        fields: {
          ...{ x: place, y: place, vy: place, glide: float32(), age: int(0, 9999), dashes: int(0, 99) },
          ...{ guards: bool(), rolls: bool(), hasBow: bool(), pose: enumeration('idle', 'guard'), charge: int(0, 999) },
          ...{ marks: flags('guards', 'isOdd'), shield: timer(1), hands: list(int(0, 9), 2) },
        },
        step(me, input, ctx) {
          const { run, block, jump, draw } = input
          me.age += 1
          me.guards = block
          me.pose = block ? 'guard' : 'idle'
          me.marks = { guards: block, isOdd: me.age % 2 === 1 }
          me.hands.clear()
          if (block) me.hands.push(1)
          if (block) me.shield = 0.05
          me.rolls = block && input.duck
          me.x += run * (block ? 1 : 3)
          me.glide += block ? 0.5 : 1.5
          me.vy = me.y > 0 ? me.vy - 1 / 64 : jump ? 2 : 0
          me.y = Math.max(0, me.y + me.vy)
          me.dashes += input.dash
          if (!draw && me.charge > 0) {
            ctx.spawn('arrow', { vx: 60 })
            ctx.emit('shot')
          }
          me.charge = draw ? me.charge + 1 : 0
          if (me.age % 30 === 0) ctx.emit('beat')
        },
      },
      pet: {
        max: 3,
        fields: { hasBow: bool(), age: int(0, 9999) },
        step(pet, { weapon }) {
          pet.hasBow = weapon === 7
          pet.age += 1
        },
      },
      arrow: { max: 8, fields: { x: place, vx: place }, motion: linear(['x', 'vx']) },
      lamp: {
        max: 1,
        fields: { isLit: bool(), isSeen: bool() },
        step(lamp, _input, ctx) {
          lamp.isLit = ctx.inputOf(2).block
          lamp.isSeen = ctx.world.fighter.ownedBy(2)?.guards === true
        },
      },
    },
    step(world, ctx) {
      for (const me of world.fighter) me.hasBow = ctx.inputOf(me.owner).weapon === 7
    },
  })
}

function dojoWithRules(predict?: Predict) {
  const game = dojo(predict)
  const rules = defineRules(game, {
    onCreate: (room) => void room.spawn('lamp'),
    onJoin(room, { seat }) {
      room.spawn('fighter', { owner: seat })
      room.spawn('pet', { owner: seat })
    },
  })
  return { game, rules }
}

/** Ann watches Bob, who sits in seat 2. */
async function startDojo(predict?: Predict) {
  const { game, rules } = dojoWithRules(predict)
  const match = testMatch(game, rules, NETWORK)
  const [ann, bob] = [await match.join(), await match.join()]
  type View = Parameters<Parameters<typeof ann.room.onFrame>[0]>[0]
  const bobIn = (view: Pick<View, 'fighter'>) =>
    view.fighter.ownedBy(2) as NonNullable<ReturnType<View['fighter']['ownedBy']>>
  /** Returns what `read` gives in each of Ann's frames. */
  async function watch<T>(
    ms: number,
    read: (shown: ReturnType<typeof bobIn>, real: ReturnType<typeof bobIn>, view: View) => T,
  ) {
    const seen: T[] = []
    const stop = ann.room.onFrame((view) => void seen.push(read(bobIn(view), bobIn(match.room.world), view)))
    await match.run(ms)
    stop()
    expect(seen.length).toBeGreaterThan(ms / 20)
    return seen
  }
  await match.run(400)
  return { match, ann, bob, watch }
}

describe("a rival's step that reads inputs which are not public", () => {
  it.each<Predict>(['all', () => true])('shows a held guard in every frame, and its end: %s', async (predict) => {
    const { match, bob, watch } = await startDojo(predict)
    const states = async () =>
      new Set(
        await watch(300, ({ guards, pose, marks, hands, shield, rolls }, _, { lamp, pet }) =>
          [
            guards,
            pose,
            marks.guards,
            hands.length,
            shield > 0,
            rolls,
            lamp.at(0).isLit,
            lamp.at(0).isSeen,
            pet.ownedBy(2)?.hasBow,
          ].join(),
        ),
      )
    bob.hold({ block: true, duck: true, weapon: 7 })
    await match.run(300)
    expect(await states()).toEqual(new Set(['true,guard,true,1,true,true,true,true,true']))
    bob.hold({ block: false, duck: false, weapon: 0 })
    await match.run(300)
    expect(await states()).toEqual(new Set(['false,idle,false,0,false,false,false,false,false']))
  })

  it("keeps what the game's own step derives from them, and predicts the player's own part", {
    tags: ['long'],
  }, async () => {
    const { match, ann, bob, watch } = await startDojo()
    bob.hold({ weapon: 7 })
    await match.run(300)
    expect(await watch(200, ({ hasBow }) => hasBow)).not.toContain(false)
    ann.hold({ weapon: 7 })
    expect((await watch(50, (_shown, _real, { fighter }) => fighter.ownedBy(1)?.hasBow)).at(-1)).toBe(true)
  })

  it('still predicts counters, flags, a fall and events that do not depend on them', { tags: ['long'] }, async () => {
    const { match, ann, bob, watch } = await startDojo()
    const beats: boolean[] = []
    ann.room.onEvent('beat', (_, { own, predicted }) => void (own || beats.push(predicted)))
    bob.hold({ jump: true, block: true })
    await match.run(300)
    const errors = await watch(1200, ({ age, marks, y }, real) => {
      const ahead = age - real.age
      expect(ahead).toBeGreaterThanOrEqual(AHEAD)
      expect(marks.isOdd).toBe(age % 2 === 1)
      return Math.abs(y - (real.y + ahead * real.vy - (ahead * (ahead + 1)) / 128))
    })
    // A frame lies up to one tick before its counters, and the first correction of the jump still fades.
    expect(Math.max(...errors.slice(20))).toBeLessThan(2)
    expect(beats).toEqual([true, true, true])
  })

  it('moves by the public input, and never faster than a guard allows', { tags: ['long'] }, async () => {
    const { match, bob, watch } = await startDojo()
    bob.hold({ run: 1, block: true })
    await match.run(1000)
    const leads = await watch(300, (shown, real) => {
      const ahead = shown.age - real.age
      return [shown.x - real.x - ahead, 2 * (shown.glide - real.glide) - ahead]
    })
    for (const lead of leads.flat()) expect(Math.abs(lead + 0.5)).toBeLessThan(0.6)
    bob.hold({ block: false })
    await match.run(500)
    const xs = await watch(300, ({ x }, real) => [x, real.x - x] as const)
    for (const [n, [x, lag]] of xs.entries()) {
      expect(x).toBeGreaterThan(xs[n - 1]?.[0] ?? 0)
      expect(lag).toBeLessThan(3 * BEHIND)
    }
  })

  it('shows a charge rise, and its one shot only after the release', { tags: ['long'] }, async () => {
    const { match, ann, bob, watch } = await startDojo()
    const told: string[] = []
    ann.room.onEvent('shot', () => void told.push('shot'))
    ann.room.onEventWithdrawn('shot', () => void told.push('withdrawn'))
    bob.hold({ draw: true })
    await match.run(300)
    const frames = await watch(500, ({ charge }, real, { arrow }) => ({
      lag: real.charge - charge,
      arrows: arrow.count,
    }))
    expect(frames.filter(({ lag, arrows }) => lag < 0 || lag > BEHIND || arrows > 0)).toEqual([])
    expect(told).toEqual([])
    bob.hold({ draw: false })
    await match.run(300)
    expect(new Set(await watch(100, ({ charge }, _, { arrow }) => `${charge} ${arrow.count}`))).toEqual(
      new Set(['0 1']),
    )
    expect(told).toEqual(['shot'])
  })

  it('shows a spectator the guard', { tags: ['long'] }, async () => {
    const { game, rules } = dojoWithRules()
    const lab = new Lab({ game, rules, seed: 1, development: false, spectators: {} })
    const path = { rttMs: 100 }
    await lab.join({ path, sample: () => ({ block: true }) })
    const spectator = await lab.join({ path, spectateMs: 0 })
    await lab.run(600)
    const shown = new Set<boolean | undefined>()
    spectator.onFrame(({ fighter }) => void shown.add(fighter.ownedBy(1)?.guards))
    await lab.run(300)
    expect([...shown]).toEqual([true])
  })

  it("keeps the result of a rival's press", { tags: ['long'] }, async () => {
    const { bob, watch } = await startDojo()
    bob.press('dash')
    expect((await watch(400, ({ dashes }) => dashes)).join('')).toMatch(/^0+1+$/)
  })
})

describe('an input with too many values to try', () => {
  const game = defineGame({
    id: 'turrets',
    predict: 'all',
    input: { run: publicInput(axis()), aim: angle(12), move: stick() },
    events: { lost: {} },
    entities: {
      tank: {
        fields: {
          x: place,
          z: place,
          vz: place,
          aim: angle(12),
          reach: place,
          lean: place,
          locksOn: bool(),
          lock: int(0, 999),
          reload: int(0, 9),
          age: int(0, 9999),
        },
        step(tank, { run, aim, move }, ctx) {
          tank.age += 1
          tank.reload = (tank.reload + 1) % 10

          tank.x += run
          tank.aim = aim
          tank.reach = 100 * cos(aim - 1)
          tank.lean = move.x
          const locksOn = Math.abs(aim - 1) < 0.01
          if (tank.locksOn && !locksOn) ctx.emit('lost')
          tank.locksOn = locksOn
          tank.lock = locksOn ? tank.lock + 1 : 0
          tank.vz = 0.9 * tank.vz + 0.2 * move.x
          tank.z += tank.vz
        },
      },
    },
  })
  const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('tank', { owner: seat }) })

  it('keeps what only one of its values causes, and predicts movement and counters', async () => {
    const match = testMatch(game, rules, NETWORK)
    const [ann, bob] = [await match.join(), await match.join()]
    bob.hold({ run: 1, aim: 1, move: { x: 1, y: 0 } })
    await match.run(1500)
    let frames = 0
    const losses: boolean[] = []
    ann.room.onEvent('lost', () => void losses.push(true))
    const stop = ann.room.onFrame(({ tank }) => {
      const [shown, real] = [tank.ownedBy(2), match.room.world.tank.ownedBy(2)]
      if (!shown || !real) return
      expect([shown.locksOn, shown.lean]).toEqual([true, 1])
      expect(real.lock - shown.lock).toBeLessThan(BEHIND)
      expect(shown.age - real.age).toBeGreaterThanOrEqual(AHEAD)
      expect(shown.reload).toBe(shown.age % 10)
      expect(shown.aim).toBeCloseTo(real.aim, 2)
      expect(shown.reach).toBeCloseTo(real.reach, 1)
      const ahead = shown.x - real.x
      expect(ahead).toBeGreaterThan(1)
      // At its top speed of 2, the rival is drawn between the server and its true present.
      expect(shown.z - real.z).toBeGreaterThan(-2 * AHEAD)
      expect(shown.z - real.z).toBeLessThan(2 * ahead)
      frames++
    })
    await match.run(500)
    stop()
    expect([frames > 25, losses]).toEqual([true, []])
    bob.hold({ aim: 0 })
    await match.run(300)
    const ends = new Set<string>()
    ann.room.onFrame(({ tank }) => void ends.add(`${tank.ownedBy(2)?.locksOn} ${tank.ownedBy(2)?.lock}`))
    await match.run(100)
    expect([[...ends], losses]).toEqual([['false 0'], [true]])
  })
})

describe('a public input', () => {
  const game = defineGame({
    id: 'switches',
    predict: 'all',
    input: { on: publicInput(button()) },
    entities: {
      hero: { fields: { x: place, y: place } },
      lamp: {
        max: 1,
        fields: { isLit: bool() },
        step(lamp, _input, ctx) {
          lamp.isLit = ctx.inputOf(1).on
        },
      },
    },
  })

  it.each([
    ['before its first value has arrived', undefined],
    ['while interest hides its player', { grid: { radius: 100 }, always: ['lamp'] } as const],
  ])('does not count as neutral %s', async (_, interest) => {
    const rules = defineRules(game, {
      ...(interest && { interest }),
      onCreate: (room) => void room.spawn('lamp'),
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 1000 * seat }),
    })
    const match = testMatch(game, rules, NETWORK)
    const bob = await match.join()
    bob.hold({ on: true })
    await match.run(300)
    const ann = await match.join()
    const shown = new Set<string>()
    ann.room.onFrame(({ lamp, hero }) => void shown.add(`${lamp.at(0).isLit} ${hero.count}`))
    await match.run(500)
    expect([...shown]).toEqual([interest ? 'true 1' : 'true 2'])
  })
})

it('a guard and a lock stay while the room is idle, and through a reconnect', { tags: ['long'] }, async () => {
  const game = defineGame({
    id: 'standoff',
    predict: 'all',
    input: { block: button(), cell: int(0, 9999) },
    entities: {
      guard: { fields: { isOn: bool() }, step: (me, { block }) => void Object.assign(me, { isOn: block }) },
      lock: { fields: { isOn: bool() }, step: (me, { cell }) => void Object.assign(me, { isOn: cell === 4711 }) },
    },
  })
  const rules = defineRules(game, {
    rests: true,
    onJoin(room, { seat }) {
      room.spawn('guard', { owner: seat })
      room.spawn('lock', { owner: seat })
    },
  })
  const lab = new Lab({ game, rules, seed: 1, development: false })
  const path = { rttMs: 100 }
  const links: Link[] = []
  const tapClient = (link: Link) => {
    links.push(link)
    return link
  }
  const ann = await lab.join({ path, redials: () => path, tapClient })
  let held = { block: false, cell: 0 }
  await lab.join({ path, sample: () => held })
  const shown = new Set<string>()
  ann.onFrame(({ guard, lock }) => void shown.add(`${guard.ownedBy(2)?.isOn} ${lock.ownedBy(2)?.isOn}`))
  const watch = async (next: typeof held) => {
    held = next
    await lab.run(500)
    shown.clear()
    await lab.run(4000)
    links.at(-1)?.close({ code: 'CONNECTION_LOST', message: 'the test cut the link.' })
    await lab.run(1500)
    return [...shown]
  }
  expect(await watch(held)).toEqual(['false false'])
  expect(await watch({ block: true, cell: 4711 })).toEqual(['true true'])
  expect(await watch({ block: false, cell: 4712 })).toEqual(['false false'])
  expect(ann.stats.reconnects).toBe(3)
})

it('a motion that reads an input after the level keeps its result', async () => {
  const game = defineGame({
    id: 'ice',
    predict: 'all',
    level: level<{ isOpen: boolean }>(),
    input: { block: button() },
    entities: {
      hero: {
        fields: { guards: bool() },
        motion(hero, held, _dt, map) {
          hero.guards = map.isOpen && held.block
        },
      },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => room.setLevel({ isOpen: true }),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
  })
  const match = testMatch(game, rules, NETWORK)
  const [ann, bob] = [await match.join(), await match.join()]
  bob.hold({ block: true })
  await match.run(400)
  const shown = new Set<boolean | undefined>()
  ann.room.onFrame(({ hero }) => void shown.add(hero.ownedBy(2)?.guards))
  await match.run(300)
  expect([...shown]).toEqual([true])
})

it.each(['all', 'near'] as const)(
  'a body keeps its guard, and is pushed at once, with %s',
  { tags: ['long'] },
  async (predict) => {
    const physics = physics2d({ unitsPerMetre: 1, reach: 100, topSpeed: 50 })
    const game = defineGame({
      id: 'sumo',
      predict,
      input: { run: publicInput(axis()), block: button() },
      entities: {
        wrestler: {
          max: 2,
          fields: { ...physics.fields, guards: bool(), hasFlinched: bool() },
          body: physics.body({ shape: { kind: 'circle', radius: 0.5 }, mass: 1, drag: 2, turns: false }),
          step(me, { run, block }) {
            me.guards = block
            physics.force(me, run * (block ? 2 : 10), 0)
          },
          onContact(me, _contact, ctx) {
            if (!ctx.inputOf(me.owner).block) me.hasFlinched = true
          },
        },
      },
    })
    const rules = defineRules(game, {
      onJoin: (room, { seat }) => void room.spawn('wrestler', { owner: seat, x: 2 * seat }),
    })
    const match = testMatch(game, rules, NETWORK)
    const [ann, bob] = [await match.join(), await match.join()]
    bob.hold({ block: true })
    await match.run(600)
    const shown = new Set<string>()
    let lead = 0
    ann.room.onFrame(({ wrestler }) => {
      const { guards, hasFlinched, x = 0 } = wrestler.ownedBy(2) ?? {}
      shown.add(`${guards} ${hasFlinched}`)
      lead = x - (match.room.world.wrestler.ownedBy(2)?.x ?? 0)
    })
    ann.hold({ run: 1 })
    await match.run(1500)
    expect([...shown]).toEqual(['true false'])
    expect(lead).toBeGreaterThan(0.05)
  },
)
