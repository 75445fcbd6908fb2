/** After an outage, a client keeps the predicted events that have happened on the server, and withdraws the others. */
import type { Room } from '@tickmesh/client'
import { button, defineGame, int, type Predict, press } from '@tickmesh/shared'
import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import { defineRules } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { InterruptibleConnection } from '../../tickmesh/src/testing/interruptible-connection.ts'
import { Lab } from '../../tickmesh/src/testing/lab.ts'
import { MigratingMatch } from '../cluster/migrating-match.ts'

const count = int(0, 9_999)
/** A grenade explodes this many ticks after its throw, and needs no input for that. */
const FUSE = 40

/** Each event has a number, which the world counts. So the server's world says which events have happened. */
function rangeOf(predict: Predict = 'own') {
  const game = defineGame({
    id: 'range',
    predict,
    input: { fire: press(), lob: press(), trigger: button() },
    events: { shot: { n: count }, burst: { n: count }, blast: { n: count }, bell: { n: count } },
    entities: {
      hero: {
        fields: { shot: count, burst: count, blast: count, fuse: int(0, FUSE) },
        step(hero, { fire, lob, trigger }, ctx) {
          if (fire) ctx.emit('shot', { n: ++hero.shot })
          if (trigger && ctx.tick % 6 === 0) ctx.emit('burst', { n: ++hero.burst })
          if (lob) hero.fuse = FUSE
          else if (hero.fuse > 0 && --hero.fuse === 0) ctx.emit('blast', { n: ++hero.blast })
        },
      },
      target: {
        fields: { bell: count },
        step(target, _, ctx) {
          for (const { shot } of ctx.world.hero) if (shot > target.bell) ctx.emit('bell', { n: ++target.bell })
        },
      },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => void (predict === 'all' && room.spawn('target')),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
  })
  return { game, rules }
}

type Range = ShapeOf<ReturnType<typeof rangeOf>['game']>

function listenTo(room: Room<Range>) {
  const played: string[] = []
  const withdrawn: string[] = []
  for (const name of ['shot', 'burst', 'blast', 'bell'] as const) {
    room.onEvent(name, ({ n }) => void played.push(`${name} ${n}`))
    room.onEventWithdrawn(name, ({ n }) => void withdrawn.push(`${name} ${n}`))
  }
  return { played, withdrawn }
}

/** One player, whose datagrams or whole connection a test can drop. */
async function play({ game, rules } = rangeOf(), ordered = true) {
  const lab = new Lab({ game, rules, seed: 1 })
  const connection = new InterruptibleConnection({ rttMs: 60, ordered })
  const state = { trigger: false, losesUp: false, losesDown: false }
  const lossy =
    (way: 'losesUp' | 'losesDown') =>
    (link: Link): Link => ({
      ordered: link.ordered,
      bufferedBytes: 0,
      attach: (receiver) => link.attach(receiver),
      send: (lane, bytes) => void ((lane === 'datagram' && state[way]) || link.send(lane, bytes)),
      close: (reason) => link.close(reason),
    })
  const room = await lab.join({
    room: 'main',
    path: connection.path,
    redials: connection.redials,
    displayHz: 0,
    tapClient: (link) => lossy('losesUp')(connection.tapClient(link)),
    tapServer: lossy('losesDown'),
    sample: () => ({ trigger: state.trigger }),
  })
  const heard = listenTo(room)
  await lab.run(600)
  const hero = () => lab.host.rooms.get('main')?.world.hero.ownedBy(room.seat)
  return { lab, connection, state, room, hero, ...heard }
}

/** Fires a shot and throws a grenade that reach the server, and fires two shots during the outage. */
async function outage(match: Awaited<ReturnType<typeof play>>, ms: number) {
  const { lab, connection, room } = match
  room.press('lob')
  await lab.run(50)
  room.press('fire')
  // The input has arrived, but its snapshot has not.
  await lab.run(55)
  connection.cut()
  for (const _ of [2, 3]) {
    await lab.run(50)
    room.press('fire')
  }
  await lab.run(ms - 100)
  connection.mend()
  await lab.run(1_200)
}

describe('after a reconnect', () => {
  it.each([2_600, 5_000])('%d ms later, only the events of refused presses are withdrawn', async (ms) => {
    const match = await play()
    await outage(match, ms)
    expect(match.hero()).toMatchObject({ shot: 1, blast: 1 })
    expect(match.played).toEqual(['shot 1', 'shot 2', 'shot 3', 'blast 1'])
    expect(match.withdrawn).toEqual(['shot 2', 'shot 3'])
  })

  it.each([200, 1_200])('%d ms later, a press that still runs in its own tick plays once', async (ms) => {
    const match = await play()
    await outage(match, ms)
    expect(match.hero()).toMatchObject({ shot: 3, blast: 1 })
    expect([match.played, match.withdrawn]).toEqual([['shot 1', 'shot 2', 'shot 3', 'blast 1'], []])
  })

  it('what a lost shot has caused in an entity without an owner is withdrawn, too', async () => {
    const match = await play(rangeOf('all'))
    await outage(match, 3_000)
    expect(match.played.filter((event) => event.startsWith('bell'))).toEqual(['bell 1', 'bell 2', 'bell 3'])
    expect(match.withdrawn.sort()).toEqual(['bell 2', 'bell 3', 'shot 2', 'shot 3'])
  })

  it.each([1_000, 4_000])('%d ms later, the events of a held trigger are those of the server', async (ms) => {
    const { lab, connection, state, hero, played, withdrawn } = await play()
    state.trigger = true
    await lab.run(300)
    connection.cut()
    await lab.run(800)
    state.trigger = false
    await lab.run(ms - 800)
    connection.mend()
    await lab.run(1_200)
    expect(new Set(played).size).toBe(played.length)
    expect(played.length).toBeGreaterThan(9)
    expect(withdrawn).toEqual(played.slice(hero()?.burst))
  })
})

it.each([
  ['snapshots', false],
  ['snapshots and inputs', true],
])('a full snapshot on the same link, after %s were lost, leaves the events of the server', async (_, losesUp) => {
  const { lab, state, room, hero, played, withdrawn } = await play(rangeOf(), false)
  Object.assign(state, { losesUp, losesDown: true, trigger: true })
  await lab.run(600)
  state.trigger = false
  await lab.run(2_400)
  Object.assign(state, { losesUp: false, losesDown: false })
  await lab.run(1_200)
  expect(room.stats.eventTicksUntold).toBeGreaterThan(0)
  expect(played).toHaveLength(6)
  expect([hero()?.burst, withdrawn]).toEqual(losesUp ? [0, played] : [6, []])
})

/** A turret emits eight events in each tick, whatever its player does. Returns what a client hears of them around an outage. */
async function turretOutage(predict: Predict, ms: number) {
  const game = defineGame({
    id: 'turret',
    predict,
    input: {},
    events: { spark: { n: count } },
    entities: {
      turret: {
        fields: { sparks: count },
        step(turret, _, ctx) {
          for (let n = 0; n < 8; n++) ctx.emit('spark', { n: ++turret.sparks })
        },
      },
    },
  })
  const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('turret', { owner: seat }) })
  const lab = new Lab({ game, rules, seed: 1 })
  const connection = new InterruptibleConnection({ rttMs: 60 })
  const { path, tapClient, redials } = connection
  const room = await lab.join({ room: 'main', path, tapClient, redials, displayHz: 0 })
  const played: number[] = []
  room.onEvent('spark', ({ n }) => void played.push(n))
  await lab.run(200)
  connection.cut()
  await lab.run(ms)
  connection.mend()
  await lab.run(600)
  const { reconnects, eventsWithdrawn } = room.stats
  return { reconnects, eventsWithdrawn, repeats: played.length - new Set(played).size }
}

it('a list that is full withdraws nothing beyond its end', async () => {
  expect(await turretOutage('all', 2_000)).toEqual({ reconnects: 1, eventsWithdrawn: 0, repeats: 0 })
})

it('the events of late inputs that run in several bursts keep their keys, and play once', async () => {
  expect(await turretOutage('own', 1_000)).toEqual({ reconnects: 1, eventsWithdrawn: 0, repeats: 0 })
})

it('a player who is away during a failover learns from the next shard which events have happened', async () => {
  const match = new MigratingMatch({ ...rangeOf(), hands: () => () => ({}) }, { seed: 1, rttMs: 60, players: 1 })
  await match.join()
  const [room] = match.players
  if (room === undefined) throw new Error('the player has not joined')
  const { played, withdrawn } = listenTo(room)
  await match.run(600)
  room.press('lob')
  // The client is ahead, so the server has yet to run this tick.
  for (let ms = 0; ms < 1_000 && played.length === 0; ms++) await match.run(1)
  match.isReachable = false
  match.cut()
  room.press('fire')
  // Then the explosion is older than the event log.
  await match.run(3_000)
  await match.fail()
  match.isReachable = true
  await match.run(4_000)
  expect(match.room?.world.hero.ownedBy(room.seat)).toMatchObject({ shot: 0, blast: 1 })
  expect([played, withdrawn]).toEqual([['blast 1', 'shot 1'], ['shot 1']])
})

type Sight = 'no interest' | 'distance' | 'visible'

/** In every tick, a near and a hidden bird sing, and a near and a hidden egg burst and end. */
function aviaryOf(sight: Sight) {
  const place = { x: int(0, 4_000), y: int(0, 4_000) }
  const fields = { ...place, isCloaked: int(0, 1) }
  const game = defineGame({
    id: 'aviary',
    input: {},
    events: { song: { n: count, isSecret: int(0, 1) }, burst: { n: count, isSecret: int(0, 1) }, gong: { n: count } },
    entities: {
      hero: { fields: place },
      bird: { fields, step: (bird, _, ctx) => ctx.emit('song', { n: ctx.tick, isSecret: isSecret(bird) }) },
      egg: {
        fields: { ...fields, age: count },
        step(egg, _, ctx) {
          if (++egg.age < 10) return
          ctx.emit('burst', { n: ctx.tick, isSecret: isSecret(egg) })
          ctx.despawn(egg)
        },
      },
    },
  })
  const isSecret = ({ x, isCloaked }: { x: number; isCloaked: number }) => (x > 1_000 || isCloaked === 1 ? 1 : 0)
  const hidden = sight === 'visible' ? { isCloaked: 1 } : { x: 3_000 }
  const grid = { around: ['hero'], radius: 200 } as const
  const rules = defineRules(game, {
    ...(sight === 'distance' && { interest: { grid } }),
    ...(sight === 'visible' && {
      interest: { visible: (_room, _viewer, entity) => !('isCloaked' in entity && entity.isCloaked === 1) },
    }),
    onCreate: (room) => void [room.spawn('bird'), room.spawn('bird', hidden)],
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    onTick(room) {
      room.spawn('egg')
      room.spawn('egg', hidden)
      room.emit('gong', { n: room.tick })
    },
  })
  return { game, rules }
}

function listenToAviary(room: Room<ShapeOf<ReturnType<typeof aviaryOf>['game']>>) {
  const heard = { song: [] as number[], burst: [] as number[], gong: [] as number[] }
  let secrets = 0
  for (const name of ['song', 'burst', 'gong'] as const)
    room.onEvent(name, (event) => void ('isSecret' in event && event.isSecret ? secrets++ : heard[name].push(event.n)))
  /** The numbers that do not follow the one before them: after a loss, or as a repeat. */
  const breaks = (all: number[]) => all.slice(15).filter((n, at) => n !== (all[at + 14] ?? 0) + 1)
  return () => ({
    breaks: Object.values(heard).map(breaks),
    hasHeard: Object.values(heard).every((all) => all.length > 60),
    hasSecrets: secrets > 0,
  })
}

describe.each(['no interest', 'distance', 'visible'] as const)('the events of others, with %s,', (sight) => {
  const whole = { breaks: [[], [], []], hasHeard: true, hasSecrets: sight === 'no interest' }

  it.each(['move', 'fail'] as const)('play once each if the room must %s', async (how) => {
    const match = new MigratingMatch(
      { ...aviaryOf(sight), hands: () => () => ({}) },
      { seed: 1, rttMs: 60, players: 3 },
    )
    await match.join()
    const results = match.players.map(listenToAviary)
    await match.run(700)
    await match[how]()
    await match.run(2_000)
    for (const result of results) expect(result()).toEqual(whole)
  })

  it('play once each after a short reconnect', async () => {
    const lab = new Lab({ ...aviaryOf(sight), seed: 1 })
    const connection = new InterruptibleConnection({ rttMs: 60 })
    const { path, tapClient, redials } = connection
    const room = await lab.join({ room: 'main', path, tapClient, redials, displayHz: 60 })
    const result = listenToAviary(room)
    await lab.run(700)
    connection.cut()
    await lab.run(300)
    connection.mend()
    await lab.run(1_500)
    expect(room.stats.reconnects).toBe(1)
    expect(result()).toEqual(whole)
  })
})

it('a bird that comes into view during an outage keeps its earlier songs to itself', async () => {
  const lab = new Lab({ ...aviaryOf('visible'), seed: 1 })
  const connection = new InterruptibleConnection({ rttMs: 60 })
  const { path, tapClient, redials } = connection
  const room = await lab.join({ room: 'main', path, tapClient, redials, displayHz: 60 })
  const [songs, secrets]: [number[], number[]] = [[], []]
  room.onEvent('song', ({ n, isSecret }) => void (isSecret ? secrets : songs).push(n))
  await lab.run(700)
  connection.cut()
  await lab.run(250)
  const server = lab.host.rooms.get('main')
  for (const bird of server?.world.bird ?? []) server?.call(() => (bird.isCloaked = 0))
  const shownTick = server?.tick ?? Number.NaN
  await lab.run(100)
  connection.mend()
  await lab.run(1_000)
  expect(songs.filter((tick) => tick === shownTick + 2)).toHaveLength(2)
  // As without an outage, the songs since the previous snapshot are heard.
  expect(secrets.filter((tick) => !(tick > shownTick - 3))).toEqual([])
})
