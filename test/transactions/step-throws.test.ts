/** A tick whose step, motion, contact or command throws runs again without it. In virtual time. */
import { openJournal } from '@tickmesh/shared'
import { JournalVerifier } from '@tickmesh/shared/internal'
import {
  axis,
  button,
  circle,
  defineCharacter,
  defineGame,
  entityRef,
  fixed,
  int,
  list,
  parentRef,
  press,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { describe, expect, it } from 'vitest'
import { keepPast, pastOf } from '../../server/src/features/console/replay-buffer-controller.ts'
import { START, scriptedMatch } from '../netcode/late-inputs-rig.ts'

const LONG = { tags: ['long'] }
const count = int(-99_999, 99_999)
const place = fixed(-9_999, 9_999, 1 / 16)
const mistake = () => {
  throw new Error('a mistake')
}
const failures = ({ log }) =>
  log.filter(({ level }) => level === 'error').map(({ message }) => message.split(' threw')[0])

function recorder() {
  const chunks = []
  const record = () => ({ sink: { write: (bytes) => void chunks.push(bytes.slice()), end() {} }, startedAt: '' })
  /** Ends the match, and throws if a tick of its recording replays differently. */
  async function replay({ lab }, game) {
    lab.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: '' })
    await lab.run(100)
    const check = new JournalVerifier(openJournal(new Uint8Array(Buffer.concat(chunks)), game))
    while (check.step());
    expect(check.replay.tick).toBeGreaterThan(START)
  }
  return { record, replay }
}

describe('a match equals one in which the culprit did nothing', () => {
  /** Writes all that a step can write. */
  function rampage(imp, ctx) {
    const hero = ctx.world.hero.ownedBy(1)
    imp.mischief++
    hero.health -= 7
    hero.gold += 3
    hero.bag.push(1)
    hero.x += 100
    for (const bullet of ctx.world.bullet) ctx.despawn(bullet)
    ctx.spawn('bullet', { owner: 1 })
    ctx.emit('shot', {})
    ctx.command('pay', { gold: 1_000 })
  }

  /** The imps step before and after the hero, and are bad in every third tick. */
  function arena(culprit, { hasHat = false } = {}) {
    const isBad = (ctx) => !ctx.predicting && ctx.tick >= START - 5 && ctx.tick % 3 === 0
    const imp = (name) => ({
      fields: { mischief: count, x: place, y: place },
      step(one, _input, ctx) {
        if (!isBad(ctx) || !culprit.includes(name)) return
        rampage(one, ctx)
        if (culprit.includes('command')) ctx.command('fail', {})
        else mistake()
      },
    })
    const hero = {
      fields: { x: place, y: place, health: count, gold: count, bag: list(count, 16) },
      motion(one, { run }) {
        one.x += run
      },
      step(one, { fire }, ctx) {
        ctx.move(one)
        // Clients look at nothing, but a server that has once seen a step look is more careful.
        if (!ctx.predicting && ctx.world.hero.count === 0) return
        one.health++
        if (!fire) return
        one.bag.push(Math.floor(ctx.random() * 100))
        ctx.spawn('bullet', { x: one.x })
        ctx.emit('shot', {})
        ctx.command('pay', { gold: 1 })
      },
    }
    const bullet = { max: 32, fields: { x: place, y: place }, motion: (one) => void one.x++ }
    const hat = { fields: { x: place, y: place, ...(hasHat && { on: parentRef('hero') }) } }
    return defineGame({
      id: 'arena',
      input: { run: axis(), fire: press() },
      events: { shot: {}, bell: {}, paid: {} },
      commands: { pay: { gold: count }, fail: {} },
      entities: { early: imp('early'), hero, late: imp('late'), bullet, hat, bank: { fields: { gold: count } } },
      step(_world, ctx) {
        if (!isBad(ctx) || culprit !== 'game') return
        rampage({}, ctx)
        mistake()
      },
    })
  }

  const script = (tick) => ({
    run: tick < 0 || tick > 40 ? 0 : tick % 8 < 5 ? 1 : -1,
    fire: [3, 9, 21, 33].includes(tick),
  })

  async function play(culprit, { traits, rules: more, server, client } = {}) {
    const game = arena(culprit, traits)
    const rules = {
      rests: false,
      onCreate: (room) => ['early', 'late', 'bank'].map((type) => room.spawn(type)).length,
      onJoin(room, { seat }) {
        const { id } = room.spawn('hero', { owner: seat })
        if (traits?.hasHat) room.spawn('hat', { on: id })
      },
      onTick: (room) => void (room.tick >= START && room.tick % 6 === 0 && room.emit('bell', {})),
      commands: {
        pay(room, { gold }) {
          room.world.bank.at(0).gold += gold
          room.emit('paid', {})
        },
        fail: mistake,
      },
      ...more,
    }
    const { record, replay } = recorder()
    const match = await scriptedMatch(game, rules, script, { server: { record, ...server }, client })
    await match.stall(0, 12)
    await match.stall(26, 36)
    await match.until(70)
    const outcome = {
      world: JSON.parse(JSON.stringify(match.world)),
      played: [...match.played].sort(),
      withdrawn: match.withdrawn,
      corrections: match.corrections(),
      refused: match.player.stats.refusedPresses,
      isOpen: match.room.open,
    }
    await replay(match, game)
    return { outcome, failures: new Set(failures(match)) }
  }

  const saved = { character: defineCharacter({ initial: { gold: 10 } }), savedFields: { hero: ['gold'] } }
  const SET_UPS = {
    'late inputs': {},
    production: { server: { development: false } },
    'the sync test': { server: { syncTest: true } },
    attachments: { traits: { hasHat: true } },
    interest: { rules: { interest: { grid: { radius: 900, around: ['hero'] }, always: ['bank'] } } },
    'saved fields': { rules: saved },
  }
  const CULPRITS = {
    early: ["the game's entities.early.step"],
    'early and late': ["the game's entities.early.step", "the game's entities.late.step"],
    'early, by its command': ['rules.commands.fail'],
    'late, by its command': ['rules.commands.fail'],
    game: ["the game's step"],
  }

  async function compare(setUp, culprits) {
    const sound = await play('', SET_UPS[setUp])
    for (const culprit of culprits)
      expect(await play(culprit, SET_UPS[setUp]), culprit).toEqual({ ...sound, failures: new Set(CULPRITS[culprit]) })
  }

  it('for a step and a command, during a stall of a bystander', () => compare('late inputs', ['early, by its command']))

  it.each(Object.keys(SET_UPS))('for each kind of culprit, with %s', LONG, (setUp) =>
    compare(setUp, Object.keys(CULPRITS)),
  )
})

describe('a press', () => {
  /** A hero pays in its step for what a command delivers. Its pet counts the presses that reach it. */
  function shop({ inStep = () => {}, inPet = () => {}, deliver = () => {}, script, server }) {
    const game = defineGame({
      id: 'shop',
      input: { buy: press({ item: int(0, 9) }), dig: button() },
      events: { bought: {} },
      commands: { deliver: { to: entityRef(), item: int(0, 9) } },
      entities: {
        hero: {
          fields: { gold: count, items: count, age: count },
          step(hero, input, ctx) {
            const { buy } = input
            hero.age++
            if (buy) hero.gold--
            if (buy) ctx.emit('bought', {})
            if (buy) ctx.command('deliver', { to: hero.id, item: buy.item })
            inStep(input, ctx)
          },
        },
        pet: {
          fields: { presses: count },
          step(pet, input, ctx) {
            inPet(ctx, input)
            if (input.buy) pet.presses++
          },
        },
      },
    })
    const rules = {
      rests: false,
      onJoin: (room, { seat }) => ['hero', 'pet'].map((type) => room.spawn(type, { owner: seat })).length,
      commands: { deliver: (room, { to, item }) => deliver(item, () => room.find(to).items++, room) },
    }
    return scriptedMatch(game, rules, script, { server })
  }
  const buying = (items) => (tick) => ({ buy: items[tick] !== undefined && { item: items[tick] }, dig: false })
  const sells = (item, give) => (item === 9 ? give() + mistake() : give())
  function stateOf({ world, room, player, withdrawn }) {
    const { gold, items } = world.hero.at(0)
    const refused = [room.stats.refusedPresses, player.stats.refusedPresses]
    return { gold, items, presses: world.pet.at(0).presses, refused, withdrawn: withdrawn.length }
  }
  const ONE_OF_THREE_DROPPED = { gold: -2, items: 2, presses: 2, refused: [1, 1], withdrawn: 1 }

  it.each([
    ['in time', false],
    ['late', true],
  ])('that arrives %s, and whose command throws, is dropped alone, with its price', async (_, isLate) => {
    const match = await shop({ deliver: sells, script: buying({ 1: 1, 3: 9, 5: 2 }) })
    const lag = match.match.tick - match.world.hero.at(0).age
    if (isLate) await match.stall(-3, 12)
    await match.until(40)
    expect([stateOf(match), failures(match)]).toEqual([ONE_OF_THREE_DROPPED, ['rules.commands.deliver']])
    expect(match.match.tick - match.world.hero.at(0).age).toBe(lag)
  })

  it('is dropped if its `async` command writes before it returns', async () => {
    const deliver = (item, give) => (item === 9 ? (async () => give())() : give())
    const match = await shop({ deliver, script: buying({ 1: 1, 3: 9, 5: 2 }) })
    await match.until(40)
    expect([stateOf(match), failures(match)]).toEqual([ONE_OF_THREE_DROPPED, ['rules.commands.deliver']])
  })

  it('is delivered once by an `async` command whose tick runs again', async () => {
    let hasPress = false
    async function deliver(_item, give) {
      await undefined
      return give
    }
    const inPet = (ctx) => hasPress && !ctx.predicting && ctx.command('deliver', { item: 9 })
    const inStep = ({ buy }) => {
      hasPress = Boolean(buy)
    }
    const match = await shop({
      ...{ inStep, inPet, script: buying({ 1: 1 }) },
      deliver: (item, give) => (item === 9 ? mistake() : deliver(item, give)),
    })
    await match.until(40)
    expect([stateOf(match).gold, stateOf(match).items, failures(match)]).toEqual([-1, 1, ['rules.commands.deliver']])
  })

  it("reaches the player's other entities if a step throws without it, too", async () => {
    const inPet = (ctx, { buy }) => !ctx.predicting && ctx.tick === START + 3 && buy?.item !== 7 && mistake()
    const match = await shop({ inPet, deliver: sells, script: buying({ 3: 1 }) })
    await match.until(40)
    expect(stateOf(match)).toEqual({ gold: -1, items: 1, presses: 0, refused: [1, 1], withdrawn: 0 })
  })

  it('that keeps throwing makes its button wait, until one passes', async () => {
    const items = { ...Array(40).fill(9), 70: 1, 71: 9, 72: 1 }
    const match = await shop({ deliver: sells, script: buying(items) })
    await match.until(100)
    // The button is tried in the ticks 0, 1, 3, 7, 15 and 31.
    expect([stateOf(match), failures(match).length]).toMatchObject([{ gold: -2, items: 2, refused: [41, 41] }, 7])
  })

  it('whose step also throws on a production client does not stop that client', async () => {
    const inStep = ({ buy }) => buy?.item === 9 && mistake()
    const script = buying({ 1: 1, 3: 9, 20: 2 })
    const match = await shop({ inStep, deliver: sells, script, server: { development: false } })
    let shown: number | undefined
    match.room.onFrame((view) => {
      shown = view.hero.ownedBy(1).gold
    })
    await match.until(50)
    expect([stateOf(match), shown]).toEqual([ONE_OF_THREE_DROPPED, -2])
  })
})

it('the console records no shot that was undone', async () => {
  const hero = {
    fields: { x: place, y: place },
    hitbox: circle(10),
    step(one, { fire }, ctx) {
      if (!fire) return
      ctx.seenBy(one).raycast(one, 0)
      if (fire.isBad && !ctx.predicting) mistake()
    },
  }
  const game = defineGame({ id: 'range', input: { fire: press({ isBad: int(0, 1) }) }, entities: { hero } })
  const rules = { rests: false, onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }) }
  const script = (tick) => ({ fire: [3, 9].includes(tick) && { isBad: Number(tick === 3) } })
  const { lab, until } = await scriptedMatch(game, rules, script, { server: { keepPast } })
  await until(20)
  const { shots } = Reflect.get(pastOf(lab.host.runner.roomNamed('main').backup), 'shots')
  expect(shots.map(({ tick }) => tick - START)).toEqual([9])
})

describe('monsters', () => {
  /** `defineGame` tries a motion with a few values, but not with this one. */
  const BAD = 777
  async function horde(monster, spawns, commands = {}) {
    const runs = new Map()
    const clock = {
      fields: {},
      step: (_one, _input, ctx) => ctx.predicting || runs.set(ctx.tick, (runs.get(ctx.tick) ?? 0) + 1),
    }
    const fields = { age: count, isBad: int(0, 999) }
    const entities = { clock, monster: { max: 1_024, fields, ...monster }, chest: { fields: { gold: count } } }
    const game = defineGame({ id: 'horde', input: {}, commands: { fail: {} }, entities })
    const onCreate = (room) => ['clock', 'chest'].map((type) => room.spawn(type)).length
    const rules = { onCreate, commands: { fail: mistake, ...commands } }
    const match = await scriptedMatch(game, rules, () => ({}), { server: { development: false } })
    const room = match.lab.host.rooms.get('main')
    room.call(() => {
      for (const isBad of spawns) room.spawn('monster', { isBad: isBad * BAD })
    })
    const firstTick = match.match.tick + 1
    const ages = () => [...match.world.monster].map(({ age }) => age)
    const until = (ticks) => match.lab.runUntil(() => match.match.tick >= firstTick + ticks - 1, 60_000)
    const rerunTicks = () => [...runs].filter(([, n]) => n > 1).map(([tick]) => tick - firstTick)
    return { match, room, ages, until, rerunTicks, maxRuns: () => Math.max(...runs.values()) }
  }
  const ages = (one) => ++one.age && one.isBad && mistake()

  it('that always throw are tried after 1, 2, 4 and more ticks, and run again once they can', async () => {
    const { match, room, until, rerunTicks, ages: all } = await horde({ step: ages }, [1, 0])
    await until(40)
    expect([rerunTicks(), all()]).toEqual([
      [0, 1, 3, 7, 15, 31],
      [0, 40],
    ])
    room.call(() => (match.world.monster.at(0).isBad = 0))
    await until(70)
    room.call(() => (match.world.monster.at(0).isBad = 1))
    await until(74)
    expect([rerunTicks().slice(6), all()]).toEqual([
      [70, 71, 73],
      [7, 74],
    ])
  })

  it('wait for 10 s at most', LONG, async () => {
    const { until, rerunTicks } = await horde({ step: ages }, [1])
    await until(2_300)
    expect(rerunTicks().slice(-4)).toEqual([511, 1_023, 1_623, 2_223])
  })

  it.each([
    ['steps', { step: ages }],
    ['motions', { motion: (one) => void (++one.age && one.isBad === BAD && mistake()) }],
    ['commands', { step: (one, _input, ctx) => ++one.age && one.isBad && ctx.command('fail', {}) }],
  ])('whose %s throw by the thousand cost four runs, and stop no sound one', LONG, async (_, monster) => {
    const spawns = Array.from({ length: 1_010 }, (_, n) => Number(n % 101 !== 100))
    const { until, maxRuns, ages: all } = await horde(monster, spawns)
    await until(3)
    expect([maxRuns(), all()]).toEqual([4, spawns.map((isBad) => (isBad ? 0 : 3))])
  })

  it('that hide each other take their type out of a tick, and the sound ones soon run', LONG, async () => {
    function step(one, _input, ctx) {
      const chest = ctx.world.chest.at(0)
      one.age++
      if (one.isBad && chest.gold++ === 0) mistake()
    }
    const { match, until, maxRuns, ages: all } = await horde({ step }, [...Array(100).fill(1), 0])
    await until(120)
    expect([maxRuns(), match.world.chest.at(0).gold, all().at(-1) > 90]).toEqual([9, 0, true])
  })
})

describe('a contact', () => {
  async function pit(inContact) {
    const physics = physics2d({ unitsPerMetre: 50 })
    const game = defineGame({
      id: 'pit',
      input: {},
      commands: { fail: {} },
      entities: {
        ball: {
          fields: { ...physics.fields, points: count, isBad: int(0, 1) },
          body: physics.body({ shape: { kind: 'circle', radius: 5 } }),
        },
        zone: {
          fields: physics.fields,
          body: physics.body({ kind: 'fixed', sensor: true, shape: { kind: 'box', width: 400, height: 400 } }),
          onContact(_zone, { id }, ctx) {
            const ball = ctx.world.ball.get(id)
            if (ctx.predicting || ball === undefined || (ball.isBad && inContact === undefined)) return
            ball.points++
            if (ball.isBad) inContact(ctx)
          },
        },
      },
    })
    function onTick(room) {
      if (room.tick !== START) return
      room.spawn('zone')
      room.spawn('ball', { x: -30, vx: 90, isBad: 1 })
      room.spawn('ball', { x: 30, vx: -90 })
    }
    const { record, replay } = recorder()
    const rules = { rests: false, onTick, commands: { fail: mistake } }
    const match = await scriptedMatch(game, rules, () => ({}), { server: { record } })
    await match.until(39)
    const balls = JSON.parse(JSON.stringify(match.world.ball))
    await replay(match, game)
    return { balls, failures: failures(match) }
  }

  it('that throws is left out, while the bodies move and other contacts run', async () => {
    const { balls } = await pit(undefined)
    expect(balls.map(({ points }) => points)).toEqual([0, 40])
    expect(await pit(mistake)).toEqual({ balls, failures: Array(6).fill("the game's entities.zone.onContact") })
    expect(await pit((ctx) => ctx.command('fail', {}))).toEqual({
      balls,
      failures: Array(6).fill('rules.commands.fail'),
    })
  })
})
