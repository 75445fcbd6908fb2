/** Each function of a game throws, with a journal and with standbys. The process and the other rooms go on. In virtual time. */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { axis, circle, defineBots, defineCharacter, defineGame, fixed, int, press, request, watchable } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { DevMatches } from '../../server/src/dev/dev-matches.ts'
import { RoomHost } from '../../server/src/host/room-host.ts'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'
import { hostsRig } from '../restart/hosts-rig.ts'

const ALWAYS = Number.POSITIVE_INFINITY
const MISTAKES = {
  throws(place) {
    throw new Error(`a mistake in ${place}`)
  },
  'throws an object without a text'() {
    throw Object.create(null)
  },
  rejects: (place) => Promise.reject(new Error(`a mistake in ${place}`)),
}

/** `at(place, result)` stands in each function. The room `other` has no trap and no walkers, and its rules never throw. */
function gameWith(
  at,
  { hasInterest = true, hasOpaque = false, isPersistent = false, walkers = 3, isInTick = () => true } = {},
) {
  const place = fixed(-999, 999, 1 / 4)
  const walker = {
    fields: { x: place, y: place, noise: int(0, 999_999) },
    motion(one) {
      one.x = one.x < 50 ? one.x + 1 : 0
      at(isInTick() ? 'motion' : 'motion in a snapshot')
    },
  }
  const opaque = {
    create: () => at('opaque.create', Uint8Array.of(0)),
    save(hasTrap) {
      if (hasTrap[0]) at(isInTick() ? 'opaque.save' : 'opaque.save in a keyframe')
      return hasTrap.slice()
    },
    load(hasTrap, bytes) {
      hasTrap.set(bytes)
      if (hasTrap[0]) at('opaque.load')
    },
  }
  const game = defineGame({
    id: 'faulty',
    tickRate: 10,
    snapshotRate: 10,
    maxPlayers: 4,
    input: { run: axis(), poke: press() },
    events: { rang: {} },
    commands: { poked: {} },
    watch: watchable(),
    ...(hasOpaque && { opaque }),
    predict: (entity, seat) => at('predict', entity.owner === seat),
    entities: {
      hero: {
        fields: { x: place, y: place },
        step(_hero, { poke }, ctx) {
          if (poke) ctx.command('poked', {})
        },
      },
      walker,
      trap: {
        fields: {},
        step(_trap, _input, ctx) {
          ctx.opaque?.fill(1)
          at('step')
        },
      },
    },
    messages: { toServer: { say: {}, ask: request({}, { tick: int(0, 999_999) }), ping: request({}) } },
  })
  const inMain = (room, name, result) => (room.id === 'other' ? result : at(name, result))
  const hook = (name) => (room) => inMain(room, name)
  const hooks = ['onLeave', 'onDisconnect', 'onReconnect', 'onDispose', 'onUnload', 'onRestore']
  const interest = {
    grid: { radius: 500 },
    center(room) {
      const point = Object.defineProperty({ y: 0 }, 'x', { get: () => inMain(room, 'a getter of a center', 0) })
      return inMain(room, 'center', point)
    },
    visible: (room) => inMain(room, 'visible', true),
    priority: (room) => inMain(room, 'priority', 1),
    hears: (room) => inMain(room, 'hears', true),
    extents: { walker: () => at('extents') },
  }
  const rules = {
    ...Object.fromEntries(hooks.map((name) => [name, hook(name)])),
    ...(hasInterest && { interest }),
    character: defineCharacter({ initial: { gold: 0 }, boards: () => at('boards', { name: '', scores: {} }) }),
    lasting: (id) => inMain({ id }, 'lasting', isPersistent && id !== 'other'),
    ...(isPersistent && { homeRegion: (id) => inMain({ id }, 'homeRegion') }),
    onCreate(room) {
      for (let n = 0; room.id !== 'other' && n < walkers; n++) room.spawn('walker', { x: n % 50, y: n })
      if (room.id !== 'other') room.spawn('trap', {})
      room.scheduleEvery('bell', 300)
      return inMain(room, 'onCreate')
    },
    onJoin(room, player) {
      room.spawn('hero', { owner: player.seat })
      if (player.seat > 1) player.watch(room.players.get(1))
      return inMain(room, 'onJoin')
    },
    onTick(room) {
      for (const one of room.world.walker) one.noise = (one.noise * 31 + room.tick + one.id) % 999_983
      return inMain(room, 'onTick')
    },
    timers: {
      bell(room) {
        room.emit('rang', {})
        room.effect('post', { id: room.id })
        return inMain(room, 'timers')
      },
    },
    effects: { post: ({ data }) => inMain(data, 'effects') },
    answers: { post: hook('answers') },
    commands: { poked: hook('commands') },
    messages: {
      ping() {},
      say: hook('messages'),
      ask: (room) =>
        inMain(
          room,
          'a request',
          Object.defineProperty({}, 'tick', { enumerable: true, get: () => inMain(room, 'a getter of an answer', 1) }),
        ),
    },
  }
  const bots = defineBots(game, {
    fill: 3,
    options: () => at('bots.options', {}),
    mayChange: () => at('bots.mayChange', true),
    play: () => at('bots.play', { poke: true }),
  })
  return { game, rules, bots }
}

const SET_UPS = {
  'a journal'({ game, rules }, clientGame, options) {
    const rig = hostsRig()
    const start = () => rig.start({ game, rules, ...options })
    const servers = [start()]
    return {
      time: rig.time,
      hosts: () => servers.map(({ host }) => host),
      run: (ms) => rig.run(ms),
      until: (promise) => rig.finish(promise),
      join: (auth, room) => rig.join(auth, room, clientGame),
      lines: () => rig.lines,
      cut: () => servers[0].links.at(-1).close({ code: 'CONNECTION_LOST', message: '' }),
      async move() {
        await servers[0].stop()
        servers.push(start())
      },
    }
  },
  standbys({ game, rules }, clientGame, options) {
    const store = new MemoryStore(() => cluster.nowMs)
    const version = { game, rules, store, rebalance: false, options: () => options }
    let cluster = { nowMs: 0 }
    cluster = new SpectatedCluster(clientGame, Array(3).fill(version))
    const { rig } = cluster
    return {
      time: rig.time,
      hosts: () => rig.shards.map(({ server }) => server.host),
      run: (ms) => cluster.run(ms),
      until: (promise) => cluster.until(promise),
      async join(auth, id) {
        if (id !== 'main')
          cluster.shard(0).call((node, nowMs) => node.rooms.create({ id, version: node.versions.own }, nowMs, () => {}))
        await cluster.run(200)
        return cluster.join({ auth, room: id, retryMs: 1_000 })
      },
      watch: () => cluster.watch(200),
      lines: () => rig.shards.flatMap(({ server }) => server.lines),
      cut: () => cluster.cut(),
      async move() {
        if (rig.shards.some(({ rooms }) => rooms.epochOf('main'))) await cluster.move()
      },
    }
  },
}

async function faultyMatch(setUpName, place, mistake, times, { development = false, ...traits } = {}) {
  const bug = { left: 0, count: 0 }
  const at = (name, result) => {
    if (name !== place || bug.left-- <= 0) return result
    bug.count++
    return MISTAKES[mistake](name)
  }
  const main = () => setUp.hosts().flatMap(({ runner }) => runner.roomNamed('main') ?? [])[0]
  const isInTick = () => bug.left <= 0 || main()?.match.inTick === true
  const made = gameWith(at, { ...traits, isInTick })
  const options = { development, rewindsRooms: true, authenticate: ({ auth }) => at('authenticate', auth) }
  const setUp = SET_UPS[setUpName](made, gameWith((_name, result) => result, traits).game, options)
  const setting = { scheduler: setUp.time, random: () => 0.5, report() {} }
  if (place.startsWith('bots')) for (const { bots } of setUp.hosts()) keepBots(made.game, bots, made.bots, setting)
  return { ...setUp, main, bug, begin: () => Object.assign(bug, { left: times }) }
}

/** Place, whether its function may return a promise, and what the game needs for it. */
const PLACES = [
  ...['visible', 'center', 'hears', 'extents', 'onCreate', 'lasting'].map((place) => [place, true]),
  ['homeRegion', true, { isPersistent: true }],
  // So many change that the budget is too small.
  ['priority', true, { walkers: 150 }],
  ['predict', false, { walkers: 150 }],
  ...['onJoin', 'onLeave', 'onDisconnect', 'onReconnect', 'onDispose', 'onUnload', 'onRestore'].map((place) => [
    place,
    true,
  ]),
  ...['onTick', 'timers', 'effects', 'answers', 'commands', 'messages', 'a request'].map((place) => [place, true]),
  ...['authenticate', 'boards', 'bots.play', 'bots.options', 'bots.mayChange'].map((place) => [place, true]),
  ...['a getter of a center', 'a getter of an answer', 'step', 'motion'].map((place) => [place, false]),
  ['motion in a snapshot', false, { walkers: 150 }],
  ['motion in a snapshot', false, { hasInterest: false }],
  ...['opaque.create', 'opaque.save', 'opaque.save in a keyframe', 'opaque.load'].map((place) => [
    place,
    false,
    { hasOpaque: true },
  ]),
]

describe('other rooms go on', { tags: ['long'] }, () => {
  /** Each place meets both set-ups. An object without a text is the harder thing to catch, so each place throws one. */
  const rows = PLACES.flatMap(([place, mayReject, traits = {}], at) => {
    const [one, other] = at % 2 === 0 ? Object.keys(SET_UPS) : Object.keys(SET_UPS).reverse()
    return [
      [one, place, 'throws an object without a text', ALWAYS, traits],
      [other, place, mayReject ? 'rejects' : 'throws', mayReject ? ALWAYS : 1, traits],
    ]
  })
  it.each(rows)('with %s, if %s %s, %d times (%o)', async (setUpName, place, mistake, times, traits) => {
    const match = await faultyMatch(setUpName, place, mistake, times, traits)
    const tryTo = (promise) => promise?.catch(() => {})
    const join = async (name, room = 'main') => tryTo((async () => match.join(name, room))())
    const bob = await match.join('bob', 'other')
    const ann = await join('ann')
    await match.run(500)
    match.begin()
    await tryTo((async () => match.watch?.())())
    await join('dan', 'new')
    const cid = await join('cid')
    for (const act of [
      () => ann.press('poke'),
      () => tryTo(ann.request('ask', {})),
      () => cid.send('say', {}),
      match.cut,
    ]) {
      if (ann?.open && cid?.open) act()
      await match.run(500)
    }
    // These are not about one room, and would keep the next server from starting, or from restoring any room.
    if (['boards', 'opaque.create'].includes(place)) match.bug.left = 0
    await match.move()
    await match.run(1_000)
    for (const { runner } of match.hosts()) runner.closeRoom('main', { code: 'ROOM_CLOSED', message: '' })
    await match.run(500)
    expect(match.bug.count).toBeGreaterThan(0)
    match.bug.left = 0
    if (bob.open) await match.until(bob.request('ping', {}))
    expect(bob.open).toBe(true)
  })
})

it.each([
  ['a journal', 'visible', false],
  ['a journal', 'center', false],
  ['standbys', 'visible', true],
])(
  'with %s, a %s that keeps throwing hides what it decides, and is logged once (development: %s)',
  { tags: ['long'] },
  async (setUpName, place, development) => {
    const match = await faultyMatch(setUpName, place, 'throws', ALWAYS, { development })
    const ann = await match.join('ann', 'main')
    await match.run(500)
    const before = match.main()
    expect(ann.debug.server.walker.count).toBeGreaterThan(0)
    match.begin()
    await match.run(700)
    const { hero, walker } = ann.debug.server
    const errors = match.lines().flatMap(({ level, event }) => (level === 'error' ? [event] : []))
    expect([match.main() === before, hero.count, walker.count, errors]).toEqual([true, 1, 0, ['interest-failed']])
  },
)

it.each(
  ['a migration', 'upgrade.entities', 'upgrade.back'].flatMap((place) =>
    Object.keys(MISTAKES).map((how) => [place, how]),
  ),
)('the server goes on through a deploy and its rollback if %s %s', { tags: ['long'] }, async (place, mistake) => {
  let count = 0
  const at = (name, result) => (name === place && ++count ? MISTAKES[mistake](name) : result)
  const rig = hostsRig()
  const gameOf = (build, max) =>
    defineGame({
      id: 'deploy',
      build,
      tickRate: 10,
      input: {},
      entities: { hero: { fields: { hp: int(0, max) } } },
    })
  const onJoin = (room, { seat }) => void room.spawn('hero', { owner: seat })
  const character = (migrations) => defineCharacter({ initial: { gold: 0 }, migrations })
  const earlier = { game: gameOf('earlier', 9), rules: { onJoin, character: character([]) } }
  const upgrade = {
    entities: { hero: () => at('upgrade.entities') },
    back: { to: 'earlier', entities: { hero: () => at('upgrade.back') } },
  }
  const migrations = place === 'a migration' ? [(old) => at(place, old)] : []
  const later = { game: gameOf('later', 99), rules: { onJoin, upgrade, character: character(migrations) } }
  for (const [n, version] of [earlier, later, earlier].entries()) {
    const server = rig.start(version)
    await rig.run(1_000)
    await rig.join('ann', `ann-${n}`, version.game).catch(() => {})
    const guest = await rig.join(`guest ${n}`, `room-${n}`, version.game)
    for (const room of server.host.rooms.values())
      room.call(() => {
        for (const player of room.players.values()) version.rules.character.change(player, (saved) => void saved.gold++)
      })
    await rig.run(3_000)
    expect(guest.open).toBe(true)
    if (n === 0) server.host.runner.closeRoom('ann-0', { code: 'ROOM_CLOSED', message: '' })
    await server.stop()
  }
  expect(count).toBeGreaterThan(0)
})

it('a throw in `visible` for one entity hides only that one', async () => {
  const { game, rules } = gameWith((_name, result) => result)
  const visible = (_room, _player, { type, y }) => type !== 'walker' || y !== 1 || MISTAKES.throws('visible')
  const match = SET_UPS['a journal']({ game, rules: { ...rules, interest: { visible } } }, game, { development: false })
  const ann = await match.join('ann', 'main')
  await match.run(500)
  expect([...ann.debug.server.walker].map(({ y }) => y).sort()).toEqual([0, 2])
})

it.each(Object.keys(SET_UPS))(
  'with %s, an error in `visible` is counted, and has a crash file that leaves the copies intact',
  { tags: ['long'] },
  async (setUpName) => {
    let isBroken = true
    const { game, rules } = gameWith((name, result) =>
      name === 'visible' && isBroken ? MISTAKES.throws(name) : result,
    )
    const files = []
    const crashFolder = { keep: (_room, _cause, report) => files.push(packCrash(report())) }
    const match = SET_UPS[setUpName]({ game, rules }, game, { development: false, rewindsRooms: true, crashFolder })
    const ann = await match.join('ann', 'main')
    await match.run(700)
    expect(files.map((file) => unpackCrash(file, 'match.crash').cause)).toEqual([expect.stringContaining('in visible')])
    expect(match.hosts().reduce((sum, { counts }) => sum + counts.interestErrors, 0)).toBeGreaterThan(3)
    isBroken = false
    await match.move()
    await match.run(2_000)
    const errors = match.lines().flatMap(({ level, event }) => (level === 'error' ? [event] : []))
    expect([ann.debug.server.walker.count, errors]).toEqual([3, ['interest-failed']])
  },
)

it('a throw in a snapshot that a standby has released costs its room one retry', { tags: ['long'] }, async () => {
  const match = await faultyMatch('standbys', 'nowhere', 'throws', 0)
  const ann = await match.join('ann', 'main')
  await match.run(500)
  const { match: failing, parts } = match.main()
  parts.replication.send = () => (failing.inTick ? undefined : MISTAKES.throws('a snapshot'))
  for (let n = 0; n < 100 && !failing.isOver; n++) await match.run(5)
  await match.until(ann.request('ping', {}))
  expect(match.lines().filter(({ level }) => level === 'error')).toMatchObject([
    { event: 'room-failed', message: expect.stringContaining('resumes from its last good tick') },
  ])
})

it('a release whose `visible` throws in many rooms is held for its rollback', { tags: ['long'] }, async () => {
  let isBroken = false
  const { game, rules } = gameWith((name, result) => (name === 'visible' && isBroken ? MISTAKES.throws(name) : result))
  const rig = hostsRig()
  const start = (codeHash) => rig.start({ game, rules, codeHash, development: false, rewindsRooms: true })
  const good = start('good')
  const clients = []
  for (const name of ['ann', 'bob', 'cid']) clients.push(await rig.join(name, name, game))
  await rig.run(500)
  await good.stop()
  const bad = start('bad')
  await rig.run(2_000)
  isBroken = true
  await rig.run(3_000)
  expect(rig.events()).toContain('room-held')
  isBroken = false
  await bad.stop()
  start('good')
  await rig.run(4_000)
  expect(clients.map(({ debug }) => debug.server.walker.count)).toEqual([3, 3, 3])
})

it.each([
  ['that is sent with each snapshot', 1, { hitsHidden: false }],
  ['whose update waits for the budget', 150, { budgetBytesPerSecond: 300, maxStalenessMs: 600 }],
])(
  'with interest, a crash file repeats what the shooter saw of a target %s',
  { tags: ['long'] },
  async (_, count, more) => {
    const place = fixed(-9_000, 9_000, 1 / 4)
    const step = (hero, { fire }, ctx) => {
      if (!fire || ctx.predicting) return
      const seen = [...ctx.seenBy(hero).world.bird].map(({ x }) => x)
      throw new Error(`saw ${seen.length} birds, at ${seen.join()}.`)
    }
    const bird = { fields: { x: place, y: place }, hitbox: circle(8), motion: (one) => void one.x++ }
    const entities = { hero: { fields: { x: place, y: place }, step }, bird }
    const game = defineGame({ id: 'birds', tickRate: 20, input: { fire: press() }, entities })
    const rules = {
      interest: { grid: { radius: 900, around: ['hero'] }, ...more },
      onJoin(room, { seat }) {
        room.spawn('hero', { owner: seat })
        for (let n = 0; n <= count; n++) room.spawn('bird', { y: n === 0 ? 5_000 : n })
      },
      onTick(room) {
        for (const one of room.world.bird) one.x += (room.tick * one.id) % 7
      },
    }
    const files = []
    const crashFolder = { keep: (_room, _cause, report) => files.push(packCrash(report())) }
    const rig = hostsRig()
    rig.start({ game, rules, crashFolder, development: false })
    const ann = await rig.join('ann', 'main', game)
    await rig.run(2_000)
    ann.press('fire')
    await rig.run(1_000, () => files.length > 0)
    const report = unpackCrash(files[0], 'match.crash')
    expect(report.cause).toMatch(/saw .*/)
    const [seen] = report.cause.match(/saw .*/)
    expect(seen).toContain(`saw ${more.hitsHidden === false ? count : count + 1} birds`)

    const lines = []
    const log = (line) => lines.push(line.message)
    const dev = new DevMatches(report)
    const time = new VirtualScheduler()
    const timer = { nowMs: () => time.now(), wakeAt: (ms, run) => time.at(ms, run) }
    const { hostOptions } = dev.keep({ host: () => host, database: undefined, timer, log })
    const host = new RoomHost(game, rules, { timer, log, seed: 2, ...hostOptions })
    await dev.replay.open()
    void dev.replay.play()
    time.runUntil(300)
    expect(lines.join()).toContain(seen)
  },
)
