/** A player stalls in a room that uses another feature. */
import { openJournal } from '@tickmesh/shared'
import { JournalVerifier } from '@tickmesh/shared/internal'
import { axis, circle, defineBots, defineCharacter, defineGame, fixed, int, press, watchable } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { keepPast, pastOf } from '../../server/src/features/console/replay-buffer-controller.ts'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { FrozenLink } from './frozen-link.ts'
import { START, scriptedMatch } from './late-inputs-rig.ts'

const place = fixed(-9_999, 9_999, 1 / 16)
const count = int(0, 9_999)

function minerGame(more = {}) {
  return defineGame({
    id: 'miner',
    input: { run: axis(), dig: press({ gold: int(0, 99) }) },
    events: { dug: { gold: count } },
    commands: { dug: { gold: count } },
    entities: {
      hero: {
        fields: { x: place, y: place, gold: count },
        motion(hero, { run }) {
          hero.x += run
        },
        step(hero, { dig }, ctx) {
          ctx.move(hero)
          if (!dig || !ctx.world.mine.at(0).open) return
          hero.gold += dig.gold
          ctx.emit('dug', dig)
          ctx.command('dug', dig)
        },
      },
      mine: { max: 1, fields: { open: int(0, 1) } },
    },
    ...more,
  })
}

const miner = minerGame()
const DIGS = { 1: 1, 3: 2, 4: 4 }
/** All of it happens in six ticks. */
const script = (tick) => ({
  run: tick >= 0 && tick < 4 ? 1 : tick === 5 ? -1 : 0,
  dig: tick in DIGS && { gold: DIGS[tick] },
})
const EXACT = { x: 3, gold: 7, dug: [1, 2, 4], played: 3, withdrawn: 0, corrections: 0, problems: [] }
const OPEN = { path: { rttMs: 40 }, room: 'main' }

async function play({ game = miner, rules = {}, inputs = script, ...options } = {}) {
  const dug = []
  const all = {
    rests: false,
    onCreate: (room) => void room.spawn('mine', { open: 1 }),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    commands: { dug: (_room, { gold }) => void dug.push(gold) },
    ...rules,
  }
  const match = await scriptedMatch(game, all, inputs, options)
  let drawnX = 0
  match.room.onFrame((view) => {
    drawnX = view.hero.ownedBy(1)?.x
  })
  const ticksOf = (ms) => Math.round((ms * game.tickRate) / 1000)
  return {
    ...match,
    drawnX: () => drawnX,
    core: match.lab.host.runner.roomNamed('main'),
    /** Holds up the whole script, which begins in tick `at`. */
    stallScript: (at = 0) => match.stall(at - ticksOf(100), at + ticksOf(330)),
    async result(ms = 600) {
      await match.lab.run(ms)
      const { x, gold } = match.world.hero.ownedBy(1)
      const problems = match.log.filter(({ level }) => level !== 'info').map(({ message }) => message)
      const [played, withdrawn] = [match.played.length, match.withdrawn.length]
      return { x, gold, dug, played, withdrawn, corrections: match.corrections(), problems }
    },
  }
}

describe('a stall costs nothing', () => {
  const interest = { grid: { x: 'x', y: 'y', radius: 100 } }
  it.each([
    ['at 20 ticks a second', { game: minerGame({ tickRate: 20 }) }],
    ['at 120 ticks a second', { game: minerGame({ tickRate: 120 }) }],
    ['with input delay', { game: minerGame({ inputDelayTicks: 3 }) }],
    ['with batches of ticks', { server: { groupsTicks: true } }],
    ['with both sync tests', { server: { syncTest: true }, client: { syncTestTicks: 4 } }],
    ['with interest', { rules: { interest: { ...interest, always: ['mine'] } } }],
  ])('%s', async (_, options) => {
    const { stallScript, result, player } = await play(options)
    await stallScript()
    expect([await result(), player.stats.lateInputs > 0]).toEqual([EXACT, true])
  })

  it('development names undeclared global state, also after a late press was the first to read it', async () => {
    const game = minerGame({
      entities: {
        hero: {
          fields: { x: place, y: place, gold: count },
          step(hero, { dig }, ctx) {
            if (dig && ctx.world.mine.ownedBy(0)?.open) hero.gold += dig.gold
          },
        },
        mine: { max: 1, fields: { open: int(0, 1) } },
      },
    })
    const inputs = (tick) => script(tick % 60)
    const { stallScript, result } = await play({ game, rules: { interest }, inputs })
    await stallScript()
    expect(await result(900)).toMatchObject({
      gold: 14,
      problems: [expect.stringContaining("add 'mine' to interest.always")],
    })
  })

  it.each([true, false])('beside bots (direct: %s)', async (direct) => {
    const { lab, until, stallScript, result, world } = await play({ inputs: (tick) => script(tick - 90) })
    const bots = defineBots(miner, { fill: 2, direct, play: () => ({ run: 1 }) })
    keepBots(miner, lab.host.bots, bots, { scheduler: lab.scheduler, random: () => 0.5, report: expect.unreachable })
    await until(80)
    const { x } = world.hero.ownedBy(2)
    await stallScript(90)
    await until(130)
    expect([world.hero.ownedBy(2).x - x, await result()]).toEqual([50, EXACT])
  })

  it.each([
    ['a reconnect', false],
    ['a switch to WebRTC', true],
  ])('across %s', async (_, isSwitch) => {
    const links = []
    const dialled = withResolvers()
    const tapClient = (inner) => {
      const frozen = new FrozenLink(false)
      links.push({ frozen, inner })
      return Object.assign(frozen.tap(inner), { kind: inner.ordered ? 'websocket' : 'webrtc' })
    }
    const client = {
      tapClient,
      link: isSwitch ? 'auto' : 'websocket',
      preferWebRtc: true,
      redials: () => dialled.promise,
    }
    const { until, result, player } = await play({ client })
    await until(-6)
    links[0].frozen.freeze()
    await until(8)
    if (!isSwitch) links[0].inner.close({ code: 'CONNECTION_LOST', message: '' })
    dialled.resolve({ rttMs: 40, ordered: !isSwitch })
    await until(22)
    if (isSwitch) links[0].frozen.thaw()
    const { problems, ...exact } = EXACT
    expect(await result()).toMatchObject(exact)
    expect([links.map(({ inner }) => inner.ordered), player.stats.lateInputs > 0]).toEqual([[true, !isSwitch], true])
  })
})

function withResolvers() {
  const made = {}
  made.promise = new Promise((resolve) => Object.assign(made, { resolve }))
  return made
}

it('a recording, a spectator and a kill cam show the late presses once', async () => {
  const chunks = []
  const record = () => ({ sink: { write: (bytes) => void chunks.push(bytes.slice()), end() {} }, startedAt: '' })
  const game = minerGame({ watch: watchable() })
  const inputs = (tick) => script(tick - 80)
  const match = await play({ game, inputs, server: { record, spectators: { maxDelayMs: 1_000 } } })
  const viewers = [await match.lab.join(OPEN), await match.lab.join({ ...OPEN, spectateMs: 200 })]
  const seen = viewers.map((viewer) => {
    const shown = { dug: [] }
    viewer.onEvent('dug', ({ gold }) => shown.dug.push(gold))
    viewer.onFrame((view, { watching }) => Object.assign(shown, { x: view.hero.ownedBy(1)?.x, of: watching?.seat }))
    return shown
  })
  match.core.forRules.call(() => match.core.forRules.players.get(2).watch(match.player))
  await match.stallScript(80)
  expect(await match.result(1_000)).toEqual(EXACT)
  expect(seen).toEqual([
    { dug: [1, 2, 4], x: 3, of: 1 },
    { dug: [1, 2, 4], x: 3, of: undefined },
  ])
  match.core.forRules.call(() => match.core.forRules.close())
  await match.lab.run(100)
  const check = new JournalVerifier(openJournal(new Uint8Array(Buffer.concat(chunks)), game))
  let gold = 0
  while (check.step()) gold = check.replay.world.byName.hero.ownedBy(1)?.gold ?? gold
  expect(gold).toBe(7)
})

it('saved fields get the late presses once, although the room has saved during the stall', async () => {
  const rules = { character: defineCharacter({ initial: { gold: 10, x: 0 } }), savedFields: { hero: ['gold', 'x'] } }
  const { lab, room, core, until, uplink, world } = await play({ rules, client: { auth: 'ann' } })
  await until(2)
  uplink.freeze()
  await until(15)
  core.forRules.save()
  await until(22)
  uplink.thaw()
  await lab.join(OPEN)
  room.leave()
  await lab.run(500)
  const { seat } = await lab.join({ ...OPEN, auth: 'ann' })
  expect({ ...world.hero.ownedBy(seat) }).toMatchObject({ gold: 17, x: 3 })
})

it('shots in late ticks start and hit where they were drawn, and the console records each', async () => {
  const shots = { server: [], client: [] }
  const game = defineGame({
    id: 'gallery',
    input: { run: axis(), fire: press() },
    events: { bang: {} },
    entities: {
      hero: {
        fields: { x: place, y: place },
        motion(hero, { run }) {
          hero.y += run
        },
        step(hero, { fire }, ctx) {
          ctx.move(hero)
          const seen = ctx.seenBy(hero)
          if (!fire) return
          const { x, y } = seen.raycast(hero, 0)
          shots[ctx.predicting ? 'client' : 'server'].push({ tick: ctx.tick, x, y })
          ctx.emit('bang')
        },
      },
      target: { fields: { x: place, y: place }, hitbox: circle(100), step: (target) => void target.x++ },
    },
  })
  const rules = { onCreate: (room) => void room.spawn('target', { x: 200 }), commands: {} }
  const inputs = (tick) => ({ run: tick < 2 ? 0 : tick < 8 ? 1 : -1, fire: [4, 7, 10].includes(tick) })
  const match = await play({ game, rules, inputs, server: { keepPast }, client: { displayHz: 144 } })
  await match.stall(-4, 16)
  await match.until(40)
  expect(shots.server.map(({ tick }) => tick - START)).toEqual([4, 7, 10])
  expect(shots.client).toEqual(expect.arrayContaining(shots.server))
  expect(shots.server.some(({ y }) => !Number.isInteger(y))).toBe(true)
  expect([match.player.stats.clampedStamps, match.corrections()]).toEqual([0, 0])
  expect(Reflect.get(pastOf(match.core.backup), 'shots').shots).toHaveLength(3)
})

it.each(['lazy', 'whole'])("a %s rewind has a player's own grenades as it has predicted them", async (rewind) => {
  const seen = { server: new Map(), client: new Map() }
  const game = defineGame({
    id: 'grenades',
    input: { toss: press() },
    entities: {
      hero: {
        fields: {},
        step(hero, { toss }, ctx) {
          if (toss) ctx.spawn('grenade')
          if (ctx.tick < START) return
          const places = [...ctx.seenBy(hero).world.grenade].map(({ x }) => x)
          seen[ctx.predicting ? 'client' : 'server'].set(ctx.tick, toss ? [] : places.sort())
        },
      },
      grenade: {
        fields: { x: place, y: place },
        hitbox: circle(1),
        step: (grenade, _input, ctx) => void (++grenade.x === 10 && ctx.despawn(grenade)),
      },
    },
  })
  const inputs = (tick) => ({ toss: [0, 5, 16].includes(tick) })
  const match = await play({ game, rules: { onCreate() {}, commands: {} }, inputs })
  if (rewind === 'whole') match.match.sim.context.past = undefined
  await match.stall(-4, 19)
  await match.until(40)
  expect(seen.server.get(START + 8)).toEqual([2, 7])
  expect([...seen.client]).toEqual(expect.arrayContaining([...seen.server]))
})

it('lag compensation can hold the results of all recent late ticks at once', async () => {
  const match = await play({ inputs: (tick) => ({ run: tick >= 0 ? 1 : 0 }) })
  await match.stall(-4, 12)
  await match.lab.runUntil(() => match.world.hero.ownedBy(1).x > 12, 1_000)
  const { game, gate } = match.match.sim
  const { offset, field } = game.entities[0].fields[0]
  const ticks = [4, 3, 2, 1].map((age) => match.match.tick - START - age)
  const held = ticks.map((tick) => gate.predictedTicks.find(START + tick))
  expect(held.map((ints) => ints[offset] * field.step)).toEqual(ticks.map((tick) => tick + 1))
})

describe('an idle room', () => {
  it('runs a late input after its idle period, and goes idle again', async () => {
    const input = { run: 0 }
    const { lab, room, core, uplink, result, drawnX } = await play({
      rules: { rests: true },
      client: { sample: () => input },
    })
    await lab.run(4_000)
    expect(core.lifecycle.idle.isOn).toBe(true)
    uplink.freeze()
    input.run = 1
    await lab.run(100)
    room.press('dig', { gold: 7 })
    input.run = 0
    await lab.run(200)
    const x = drawnX()
    uplink.thaw()
    expect([x > 3, await result(2_000)]).toEqual([true, { ...EXACT, x, dug: [7], played: 1 }])
    expect(core.lifecycle.idle.isOn).toBe(true)
  })

  it('goes idle with a player who has lost its connection in a stall', async () => {
    const { lab, core, uplink, until, player } = await play({ rules: { rests: true }, inputs: () => ({ run: 1 }) })
    uplink.freeze()
    await until(0)
    core.seats.leave(core.seats.players[0], { code: 'CONNECTION_LOST', message: '' })
    await lab.run(3_000)
    expect([player.connected, core.lifecycle.idle.isOn]).toEqual([false, true])
  })
})

describe('late inputs are guessed for good, and their presses count once,', () => {
  it('with maxInputWaitMs: 0', async () => {
    const uplink = new FrozenLink(false)
    const client = { tapClient: uplink.tap }
    const { stall, result, drawnX } = await play({ server: { maxInputWaitMs: 0 }, client })
    await stall(-6, 20, [uplink])
    const { x, corrections, ...rest } = await result(1_000)
    expect(rest).toMatchObject({ gold: 7, dug: [1, 2, 4], problems: [] })
    expect([drawnX(), corrections > 0]).toEqual([x, true])
  })
})
