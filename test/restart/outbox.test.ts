/** An ended match's effects wait in the database, for as long as it takes. In virtual time. */
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { ALWAYS, KINDS } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

const LONG = { tags: ['long'] }
const NO_JOURNALS = { keepsMatches: false }

/** Ann is in the room "den", with 100 gold that `onLeave` banks. `fails` picks the requests that never arrive. */
async function playing({ host = NO_JOURNALS, rules = {}, ...options } = {}) {
  const gold = goldRig({ host, rules })
  const wire = { names: [], claimMs: 0, fails: (_name) => false }
  const line = (store) => ({
    ask(name, given, done) {
      wire.names.push(name)
      if (wire.fails(name)) done({ ok: false, problem: 'it is refused' })
      else if (name !== 'claimEffects' || wire.claimMs === 0) store.ask(name, given, done)
      else store.ask(name, given, (answer) => gold.rig.time.at(gold.rig.time.now() + wire.claimMs, () => done(answer)))
    },
  })
  wire.fails = options.fails ?? wire.fails
  const start = (changes) => gold.start({ line, ...changes })
  const first = start()
  const ann = await gold.enter('ann')
  const { rig } = gold
  const { ask } = rig
  return {
    ...{ ...gold, start, first, ann, wire, ask },
    rows: () => ask('listEffects', { skip: 0, limit: 99 }),
    async win() {
      ann.client.send('win', {})
      await rig.run(500)
    },
  }
}

describe.each(Object.entries(KINDS))('with %s', (_, rules) => {
  it('no payout runs before its save, and another server delivers it without a journal or a player', async () => {
    const { rig, first, start, wire, bugs, win, rows, banked, bagOf } = await playing({ rules })
    wire.fails = (name) => name === 'save'
    await win()
    expect([banked(), await rows()]).toEqual([0, []])
    bugs.bankIsDown = true
    wire.fails = () => false
    await rig.run(1_000)
    expect(await rows()).toMatchObject([{ name: 'deposit', data: '100', account: 'ann' }])
    expect([wire.names.includes('addEffects'), first.host.runner.unfinished.isEmpty]).toEqual([false, true])
    await first.stop()
    bugs.bankIsDown = false
    start()
    await rig.run(500)
    expect([banked(), await rows(), await bagOf('ann')]).toEqual([100, [], 0])
    expect(rig.events().filter((event) => event.startsWith('effects-'))).toEqual(['effects-left'])
  })

  it('no payout runs before its save while a new server has yet to read its outbox', LONG, async () => {
    const { rig, wire, win, banked, bagOf } = await playing({ rules, fails: (name) => name === 'keyedEffects' })
    wire.fails = () => true
    await win()
    await rig.run(4_000)
    expect(banked()).toBe(0)
    wire.fails = () => false
    await rig.run(10_000)
    expect([banked(), await bagOf('ann')]).toEqual([100, 0])
  })
})

it.each(['characters', 'a persistent world'])(
  'with %s, a payout is paid once although the outbox refuses its requests for a while',
  async (kind) => {
    let isRefusing = true
    const fails = (name) => isRefusing && name.endsWith('Effects')
    const { rig, win, enter, banked } = await playing({ rules: KINDS[kind], fails })
    await win()
    await rig.run(10_000)
    isRefusing = false
    await enter('bob')
    await rig.run(30_000)
    expect([banked(), rig.events()]).toEqual([100, ['outbox-stalled', 'outbox-back']])
  },
)

it.each([
  ['the end of a match', (match) => match.win()],
  ['a leave', ({ rig, ann }) => rig.finish(ann.client.leave())],
])('the save after %s carries the payout before a new server has read its outbox', async (_, end) => {
  const match = await playing({ fails: (name) => name === 'keyedEffects' })
  const { rig, first, start, wire, bugs, banked, bagOf } = match
  wire.fails = () => true
  bugs.bankIsDown = true
  await end(match)
  await rig.run(4_000)
  wire.fails = (name) => name === 'keyedEffects'
  await rig.run(600)
  first.kill()
  bugs.bankIsDown = false
  start({ line: undefined })
  const gold = await bagOf('ann')
  // The killed server's claim must expire.
  await rig.run(60_000)
  expect([gold, banked()]).toEqual([0, 100])
})

it('a stop gives back a claim that is under way', LONG, async () => {
  const { rig, first, wire, bugs, win, rows } = await playing()
  bugs.bankIsDown = true
  await win()
  await rig.run(1_000)
  wire.claimMs = 400
  first.host.close()
  // A stopping server claims its effects once a second.
  await rig.finish(first.host.finished(5_200))
  first.kill()
  await rig.run(1_000)
  expect((await rows()).map(({ state }) => state)).toEqual(['waiting'])
})

it('a world that wakes does not run the effects of its last save again', async () => {
  let calls = 0
  const rules = { ...KINDS['a persistent world'], effects: { deposit: async () => void calls++ } }
  const { rig, win, enter } = await playing({ rules })
  await win()
  await enter('bob')
  await rig.run(1_000)
  expect(calls).toBe(1)
})

it('a backend that is away for half an hour gets its payout, and then the database can sleep', LONG, async () => {
  const { rig, bugs, wire, win, banked } = await playing()
  bugs.bankIsDown = true
  await win()
  rig.time.runUntil(rig.time.now() + 1_800_000)
  bugs.bankIsDown = false
  await rig.run(45_000)
  wire.names.length = 0
  rig.time.runUntil(rig.time.now() + 600_000)
  expect([banked(), wire.names, rig.events().includes('effects-given-up')]).toEqual([100, [], false])
})

it('an idle server delivers what its predecessor leaves after its start', async () => {
  const { rig, first, start, bugs, win, banked } = await playing()
  start()
  rig.time.runUntil(rig.time.now() + 25_000)
  bugs.bankIsDown = true
  await win()
  await first.stop()
  bugs.bankIsDown = false
  rig.time.runUntil(rig.time.now() + 40_000)
  expect(banked()).toBe(100)
})

describe('the version of an effect with a key', () => {
  function backendOf() {
    const backend = { isDown: true, calls: [], stored: { version: 0 } }
    function write({ data, version }) {
      backend.calls.push({ data, version })
      if (backend.isDown && data === 'old') throw new Error('503')
      if (version >= backend.stored.version) backend.stored = { data, version }
    }
    const versionsOf = (wanted) =>
      new Set(backend.calls.flatMap(({ data, version }) => (data === wanted ? version : [])))
    return { backend, versionsOf, rules: { onLeave() {}, effects: { write } } }
  }

  it('rises across two servers whose clocks are an hour off, and stays the same in the outbox', async () => {
    const { backend, versionsOf, rules } = backendOf()
    const { rig, start, enter } = goldRig({ host: NO_JOURNALS, rules: { ...rules, character: undefined } })
    async function write(data, offMs) {
      const server = start({ wallMs: () => rig.time.now() + offMs })
      await enter(data, data)
      const room = server.host.rooms.get(data)
      room.call(() => room.effect('write', data, { key: 'ann' }))
      await rig.run(500)
      return room
    }
    const first = await write('old', 3_600_000)
    await write('new', -3_600_000)
    first.call(() => first.close())
    await rig.run(2_000)
    backend.isDown = false
    await rig.run(5_000)
    expect([backend.calls.at(-1).data, backend.stored.data, versionsOf('old').size]).toEqual(['old', 'new', 1])
  })

  it('stays the same after a crash', async () => {
    const { backend, versionsOf, rules } = backendOf()
    const { rig, first, start } = await playing({ host: {}, rules })
    const den = first.host.rooms.get('den')
    den.call(() => den.effect('write', 'old', { key: 'ann' }))
    await rig.run(500)
    first.kill()
    backend.isDown = false
    start()
    await rig.run(3_000)
    expect([backend.calls.length, backend.stored.data, versionsOf('old').size]).toEqual([2, 'old', 1])
  })
})

describe('an effect with a key', () => {
  async function writing({ key = 'ann', overlaps = false } = {}) {
    const backend = { isDown: true, writes: [] }
    const write = ({ data }) => {
      if (backend.isDown && data === 'old') throw new Error('503')
      backend.writes.push(data)
    }
    const onDispose = (room) => room.id === 'den' && room.effect('write', 'old', { key })
    const match = await playing({ rules: { onLeave() {}, onDispose, effects: { write } } })
    const early = overlaps && match.start()
    await match.rig.run(100)
    await match.win()
    await match.first.stop()
    const { host } = early || match.start()
    await match.enter('bob', 'inn')
    if (overlaps) await match.rig.run(6_000)
    return { ...match, backend, inn: host.rooms.get('inn') }
  }

  it('keeps effectsDone waiting, also in the next process', async () => {
    const { rig, inn, backend } = await writing()
    const loaded = inn.effectsDone('ann').then(() => [...backend.writes])
    await rig.run(1_500)
    backend.isDown = false
    expect(await rig.finish(loaded)).toEqual(['old'])
  })

  it.each([
    ['after a restart', {}],
    ['after a rolling deploy', { overlaps: true }],
    ['if the key has a NUL', { key: 'ann\0bag' }],
  ])('never lands after the newer write of a running room, %s', async (_, setting) => {
    const { rig, inn, backend, rows } = await writing(setting)
    inn.call(() => inn.effect('write', 'new', { key: setting.key ?? 'ann' }))
    await rig.run(1_000)
    backend.isDown = false
    expect([backend.writes, await rows()]).toEqual([['new'], []])
  })

  /** The next server starts while the outbox has an old write, and the database answers no request about the outbox. */
  async function startedBlind({ isRunning = false } = {}) {
    const writes = []
    const rules = { onLeave() {}, effects: { write: ({ data }) => void writes.push(data) } }
    const match = await playing({ rules })
    await match.first.stop()
    const claim = isRunning ? { claimer: 'dead', leaseMs: 15_000 } : undefined
    const row = { game: 'gold', room: 'den', name: 'write', origin: '' }
    const old = { ...row, id: 'x', data: '"old"', key: 'ann', claim }
    await match.ask('addEffects', { effects: [old, { ...row, id: 'y', data: '"other"', key: 'bob' }] })
    match.wire.fails = (name) => name.endsWith('Effects')
    const next = match.start()
    await match.enter('bob', 'inn')
    match.wire.fails = () => true
    const inn = next.host.rooms.get('inn')
    void inn.save().catch(() => {})
    inn.call(() => inn.effect('write', 'new', { key: 'ann' }))
    return { ...match, writes }
  }

  it.each([
    ['waits', false],
    ['a dead server has claimed', true],
  ])(
    'waits for a database that is away at the start, and then follows an older write that %s',
    LONG,
    async (_, isRunning) => {
      const { rig, wire, writes, rows } = await startedBlind({ isRunning })
      await rig.run(8_000)
      expect(writes).toEqual([])
      wire.fails = () => false
      await rig.run(isRunning ? 25_000 : 3_000)
      expect([writes.filter((write) => write !== 'other'), writes.length, await rows()]).toEqual([
        ['old', 'new'],
        3,
        [],
      ])
    },
  )

  it("is not replaced by another server's write that may be older", async () => {
    const [writes, state] = [[], { isDown: true }]
    const write = ({ data }) => (state.isDown ? Promise.reject(new Error('503')) : void writes.push(data))
    const { rig, first, ask } = await playing({ rules: { character: undefined, effects: { write } } })
    const room = first.host.rooms.get('den')
    room.call(() => room.effect('write', 'old', { key: 'ann' }))
    const row = { id: 'x', game: 'gold', room: 'inn', name: 'write', data: '"new"', key: 'ann' }
    await ask('addEffects', { effects: [row] })
    await rig.run(8_000)
    state.isDown = false
    await rig.run(10_000)
    expect(writes.sort()).toEqual(['new', 'old'])
  })
})

it('an effect that keeps crashing the process is parked, and its neighbour is delivered', LONG, async () => {
  const [done, state] = [[], { server: undefined, crashes: 0, isFixed: false }]
  const effects = {
    good: ({ id }) => rig.sleep(50).then(() => done.push(id)),
    bad() {
      if (state.isFixed) return void done.push('bad')
      state.crashes++
      state.server.kill()
    },
  }
  const onDispose = (room) => ['good', 'bad'].map((name) => room.effect(name))
  const { rig, first, start, win, rows, ask } = await playing({ rules: { onLeave() {}, onDispose, effects } })
  state.server = first
  await win()
  for (let seconds = 0; seconds < 70; seconds++) {
    if (!state.server.isAlive) state.server = start()
    await rig.run(1_000)
  }
  expect([state.crashes, await rows()]).toMatchObject([3, [{ name: 'bad', state: 'parked' }]])
  expect(rig.events()).toContain('effect-parked')
  state.isFixed = true
  await ask('retryEffects', {})
  await rig.run(6_000, () => done.includes('bad'))
  expect([done.at(-1), await rows()]).toEqual(['bad', []])
})

it.each(['claimEffects', 'settleEffects'])(
  'a server says so if only %s keeps failing, and again when its outbox works',
  async (request) => {
    const { rig, win, wire, bugs, banked } = await playing()
    const told = () => rig.events().filter((event) => event.startsWith('outbox-'))
    bugs.bankIsDown = true
    wire.fails = (name) => name === request
    await win()
    bugs.bankIsDown = false
    await rig.run(15_000)
    expect([banked(), told()]).toEqual([0, ['outbox-stalled']])
    wire.fails = () => false
    await rig.run(20_000, () => banked() > 0)
    expect([banked(), told()]).toEqual([100, ['outbox-stalled', 'outbox-back']])
  },
)

describe('a server that stops while the database is away', () => {
  it.each([
    ['leaves a payout to the journal', {}, ['effects-left'], 100],
    ['asks for no payout by hand whose save is unconfirmed', NO_JOURNALS, ['effects-stale'], 0],
  ])('%s', async (_, host, events, paid) => {
    const { rig, first, start, wire, win, banked, bagOf } = await playing({ host })
    wire.fails = (name) => name === 'save'
    await win()
    await first.stop()
    wire.fails = () => false
    start()
    expect([await bagOf('ann'), rig.events().filter((event) => event.startsWith('effects-'))]).toEqual([
      100 - paid,
      events,
    ])
    await rig.run(1_000)
    expect(banked()).toBe(paid)
  })

  it('points to the outbox before it asks for a payout by hand', async () => {
    const { rig, first, wire, bugs } = await playing({
      rules: { character: undefined, onLeave: (room) => room.effect('deposit', 7) },
    })
    bugs.bankIsDown = true
    wire.fails = () => true
    await first.stop()
    expect(rig.lines.find(({ event }) => event === 'effects-given-up').message).toContain('tickmesh effects list')
  })
})

it("a lab on an earlier lab's database runs its own effects, although they have the same ids", async () => {
  const writes = []
  const onLeave = (room) => room.effect('write', 'same', { key: 'ann' })
  const gold = goldRig()
  const rules = { ...gold.rules, onLeave, effects: { write: async ({ data }) => void writes.push(data) } }
  const sellAndLeave = async (database) => {
    const lab = new Lab({ seed: 1, game: gold.game, rules, database })
    const { id } = await lab.join({ auth: 'ann', path: { rttMs: 20 }, displayHz: 0 })
    await lab.run(100)
    const room = lab.host.rooms.get(id)
    room.call(() => gold.rules.character.change(room.players.get(1), (own) => void own.gold--))
    lab.host.close()
    await lab.run(500)
    return lab.database
  }
  await sellAndLeave(await sellAndLeave())
  expect(writes).toEqual(['same', 'same'])
})

describe('a player who leaves a running match', () => {
  const WORLD = KINDS['a persistent world']
  const KIND = Object.keys(KINDS)
  const kinds = KIND.slice(0, rounds(1, KIND.length))

  /** Ann leaves, and Bob stays. `fails` picks the requests that never arrive from then on. */
  async function leaving(fails, setting) {
    const match = await playing(setting)
    await match.enter('bob')
    await match.rig.run(500)
    match.wire.fails = fails
    await match.rig.finish(match.ann.client.leave())
    await match.rig.run(500)
    return match
  }

  it.each(kinds)('is not paid if another server takes her character, with %s', async (kind) => {
    const { rig, start, wire, banked, bagOf } = await leaving(() => true, { rules: KINDS[kind] })
    start({ line: undefined })
    const gold = await bagOf('ann')
    wire.fails = () => false
    await rig.run(2_000)
    expect([gold, banked(), rig.events().includes('effects-dropped')]).toEqual([100, 0, true])
  })

  it.each(kinds)('is not paid by a journal that resumes after her character was taken, with %s', async (kind) => {
    const setting = { host: { hasVolume: false }, rules: KINDS[kind] }
    const { rig, first, start, enter, banked, bagOf } = await leaving(() => true, setting)
    first.kill()
    start({ line: undefined })
    const gold = await bagOf('ann')
    start({ line: undefined, volumeOf: first })
    await enter('bob').catch(() => {})
    await rig.run(2_000)
    expect([gold, banked(), rig.events().includes('effects-dropped')]).toEqual([100, 0, true])
  })

  it('is paid once after a kill without a journal, and not again when the world wakes', async () => {
    const state = { isDown: true, calls: [] }
    const deposit = async ({ data }) => (state.isDown ? Promise.reject(new Error('503')) : state.calls.push(data))
    const { rig, first, start, enter } = await leaving(() => false, { rules: { ...WORLD, effects: { deposit } } })
    first.kill()
    state.isDown = false
    start()
    await rig.run(16_000)
    expect(state.calls).toEqual([100])
    await enter('bob')
    await rig.run(500)
    expect(state.calls).toEqual([100])
  })

  it.each(['a throw', 'a kill'])('is paid with the first save after %s', async (fault) => {
    const { rig, first, start, wire, bugs, banked, bagOf } = await leaving((name) => name === 'save', { host: {} })
    if (fault === 'a kill') first.kill()
    if (fault === 'a kill') start()
    bugs.tick = fault === 'a throw' ? ALWAYS : 0
    await rig.run(100)
    bugs.tick = 0
    await rig.run(1_000)
    expect(banked()).toBe(0)
    wire.fails = () => false
    await rig.run(1_000)
    expect([banked(), await bagOf('ann')]).toEqual([100, 0])
  })

  it('finds her last write when she rejoins, and no older one follows it', async () => {
    const backend = { isDown: true, writes: [] }
    const write = async ({ data }) => (backend.isDown ? Promise.reject(new Error('503')) : backend.writes.push(data))
    const writing = (data) => (room, player) => void room.effect('write', data, { key: player.identity })
    const onJoin = (room, player) => void (player.identity === 'ann' && writing('old')(room, player))
    const rules = { onJoin, onLeave: writing('last'), effects: { write } }
    const { rig, first, wire, rows } = await leaving((name) => name === 'save', { rules })
    backend.isDown = false
    const loaded = first.host.rooms.get('den').effectsDone('ann')
    await rig.run(1_000)
    expect(backend.writes).not.toContain('last')
    wire.fails = () => false
    await rig.finish(loaded)
    expect([backend.writes.at(-1), await rows()]).toEqual(['last', []])
  })
})
