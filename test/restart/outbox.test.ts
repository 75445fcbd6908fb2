/** An ended match's effects wait in the database, for as long as it takes. In virtual time. */
import { describe, expect, it } from 'vitest'
import { goldRig, KINDS } from './gold-rig.ts'

const LONG = { tags: ['long'] }
const NO_JOURNALS = { keepsMatches: false }

/** Ann is in the room "den", with 100 gold that `onLeave` banks. `fails` picks the requests that never arrive. */
async function playing({ host = NO_JOURNALS, rules = {}, ...options } = {}) {
  const gold = goldRig({ host, rules })
  const wire = { names: [], fails: (_name) => false }
  const line = (store) => ({
    ask(name, given, done) {
      wire.names.push(name)
      if (wire.fails(name)) done({ ok: false, problem: 'it is refused' })
      else store.ask(name, given, done)
    },
  })
  wire.fails = options.fails ?? wire.fails
  const start = (changes) => gold.start({ line, ...changes })
  const first = start()
  const ann = await gold.enter('ann')
  const { rig } = gold
  const store = rig.database.link({ index: 0, accept: (run) => run() })
  const ask = async (name, given) => (await rig.finish(new Promise((done) => store.ask(name, given, done)))).result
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

it('an effect after an await in an ended room goes into the outbox, and is called once', async () => {
  const [calls, waiting] = [[], []]
  const wait = () => new Promise((resolve) => waiting.push(resolve))
  const onDispose = (room) => wait().then(() => room.effect('report', 'late'))
  const report = ({ data }) => calls.push(data) && wait()
  const { rig, win, rows } = await playing({ rules: { onLeave() {}, onDispose, effects: { report } } })
  await win()
  waiting.pop()()
  await rig.run(20_000)
  expect(await rows()).toMatchObject([{ state: 'running', crashes: 0 }])
  waiting.pop()()
  await rig.run(500)
  expect([calls, await rows()]).toEqual([['late'], []])
})

describe('an effect with a key', () => {
  async function writing() {
    const backend = { isDown: true, writes: [] }
    const write = ({ data }) => {
      if (backend.isDown && data === 'old') throw new Error('503')
      backend.writes.push(data)
    }
    const onDispose = (room) => room.id === 'den' && room.effect('write', 'old', { key: 'ann' })
    const match = await playing({ rules: { onLeave() {}, onDispose, effects: { write } } })
    await match.win()
    await match.first.stop()
    const { host } = match.start()
    await match.enter('bob', 'inn')
    return { ...match, backend, inn: host.rooms.get('inn') }
  }

  it('keeps effectsDone waiting, also in the next process', async () => {
    const { rig, inn, backend } = await writing()
    const loaded = inn.effectsDone('ann').then(() => [...backend.writes])
    await rig.run(1_500)
    backend.isDown = false
    expect(await rig.finish(loaded)).toEqual(['old'])
  })

  it('never lands after the newer write of a running room', async () => {
    const { rig, inn, backend, rows } = await writing()
    inn.effect('write', 'new', { key: 'ann' })
    await rig.run(1_000)
    backend.isDown = false
    expect([backend.writes, await rows()]).toEqual([['new'], []])
  })
})

it('an effect that keeps crashing the process is parked, and its neighbour is delivered', LONG, async () => {
  const [done, state] = [[], { server: undefined, crashes: 0, isFixed: false }]
  const effects = {
    good: ({ id }) => new Promise((resolve) => rig.time.at(rig.time.now() + 50, () => resolve(done.push(id)))),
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

it('a server whose database has no outbox says so, and delivers from its rooms', async () => {
  const { rig, win, banked } = await playing({ fails: (name) => name.endsWith('Effects') })
  await rig.run(3_000)
  await win()
  expect([banked(), rig.events()]).toEqual([100, ['outbox-missing']])
})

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
})
