/** Without a database, what a server cannot deliver waits in a file for the next one. */
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { type Effect, type ServeOptions, serve } from 'tickmesh/server'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { OutboxFile } from '../../server/src/database/outbox-file.ts'
import { keepsOutboxFile, outboxFileOf } from '../../server/src/settings/journal-dir.ts'
import type { Answer, Given, Operation } from '../../server/src/store/store-api.ts'
import * as effects from '../../tickmesh/src/cli/effects.ts'

const game = defineGame({ id: 'mint', input: {}, entities: {} })

function newFolder() {
  const root = fs.mkdtempSync(`${tmpdir()}/tickmesh-outbox-`)
  onTestFinished(() => fs.rmSync(root, { recursive: true, force: true }))
  return { root, dir: `${root}/journals`, path: `${root}/journals/effects.outbox` }
}

function machine() {
  const { root, dir, path } = newFolder()
  const backend = { isDown: false, refused: '', calls: [] as Effect[], got: [] as unknown[] }
  const events: string[] = []
  function pay(effect: Effect) {
    backend.calls.push(effect)
    if (backend.isDown || effect.data === backend.refused) throw new Error('503')
    backend.got.push(effect.data)
  }
  async function start(options: ServeOptions = {}) {
    const log = ({ event }: { event: string }) => void events.push(event)
    const server = await serve(game, { effects: { pay } }, { host: '127.0.0.1', log, matchesDir: dir, ...options })
    onTestFinished(() => server.close())
    async function room() {
      const client = await join(game, server.url, { link: 'websocket' })
      onTestFinished(() => client.leave())
      return server.rooms.get(client.id) ?? expect.unreachable()
    }
    async function queuePay(data: string | number, options?: { key: string }) {
      const joined = await room()
      joined.call(() => joined.effect('pay', data, options))
    }
    return { server, room, queuePay }
  }
  return { root, dir, path, backend, events, start }
}

describe('a server that stops while its backend is away', () => {
  it.each([
    ['the next server', undefined, undefined],
    ['the next server, if the database is in memory', 'memory', 'memory'],
    ['a next server that has got a database', undefined, 'game.db'],
  ])('leaves its effects to %s', { timeout: 60_000 }, async (_, before, after) => {
    const { root, dir, path, backend, events, start } = machine()
    const first = await start(before === undefined ? {} : { database: before })
    backend.isDown = true
    const room = await first.room()
    room.call(() => {
      room.effect('pay', 'prize')
      room.effect('pay', 'old', { key: 'ann' })
    })
    await expect.poll(() => backend.calls.length).toBeGreaterThan(1)
    expect(fs.existsSync(dir)).toBe(false)
    await first.server.close()
    expect(events.filter((event) => event.startsWith('effects-'))).toEqual(['effects-left'])
    expect(fs.statSync(path).mode & 0o777).toBe(0o600)

    // The next server tries each effect at once. After one more failure, the prize would wait for up to 30 s.
    Object.assign(backend, { isDown: false, refused: 'old' })
    const next = await start(after === undefined ? {} : { database: after === 'memory' ? after : `${root}/${after}` })
    const loaded = (await next.room()).effectsDone('ann').then(() => [...backend.got])
    expect(backend.got).not.toContain('old')
    backend.refused = ''
    expect(await loaded).toContain('old')
    await expect.poll(() => fs.readdirSync(dir), { timeout: 10_000 }).toEqual([])
    expect(backend.got.sort()).toEqual(['old', 'prize'])
    expect(new Set(backend.calls.map((call) => JSON.stringify(call))).size).toBe(2)
  })

  it('never lets its write land after a newer one of the next server', { timeout: 60_000 }, async () => {
    const { path, backend, start } = machine()
    const first = await start()
    backend.isDown = true
    await first.queuePay('old', { key: 'ann' })
    await first.server.close()
    await (await start()).queuePay('new', { key: 'ann' })
    await expect.poll(() => backend.calls.at(-1)?.data, { timeout: 10_000 }).toBe('new')
    backend.isDown = false
    await expect.poll(() => backend.got, { timeout: 10_000 }).toEqual(['new'])
    expect(fs.existsSync(path)).toBe(false)
  })

  it('does not start with a file that it cannot read, and leaves the file as it is', async () => {
    const { dir, path, start } = machine()
    fs.mkdirSync(dir, { recursive: true })
    fs.writeFileSync(path, '{"format":2}\n')
    await expect(start()).rejects.toThrow(/of a later Tickmesh.*move it away/)
    expect(fs.readFileSync(path, 'utf8')).toBe('{"format":2}\n')
  })

  it('gives an effect up only if it cannot write the file', { timeout: 60_000 }, async () => {
    const { dir, backend, events, start } = machine()
    const { server, queuePay } = await start()
    backend.isDown = true
    await queuePay(1)
    fs.writeFileSync(dir, '')
    await server.close()
    expect([events.includes('outbox-file-failed'), events.at(-1)]).toEqual([true, 'effects-given-up'])
  })
})

it('the effects of an ended match move into the file with their running calls', { timeout: 60_000 }, async () => {
  const { dir, path } = newFolder()
  const answers: (() => void)[] = []
  const pay = () => new Promise<void>((resolve) => answers.push(resolve))
  const server = await serve(game, { effects: { pay } }, { host: '127.0.0.1', log() {}, matchesDir: dir })
  onTestFinished(() => server.close())
  const room = server.rooms.get((await join(game, server.url, { link: 'websocket' })).id)
  room?.call(() => {
    room.effect('pay', 1)
    room.close()
  })
  await expect.poll(() => open(path).list(), { timeout: 10_000 }).toEqual([expect.stringMatching(/ running$/)])
  answers[0]?.()
  await expect.poll(() => fs.existsSync(path), { timeout: 10_000 }).toBe(false)
  expect(answers).toHaveLength(1)
})

const ROW = { game: 'mint', room: 'r', name: 'pay', data: '1' }
const CLAIM = { games: ['mint'], claimer: 'a', leaseMs: 15_000, limit: 64, takesSuspect: true }

function open(path: string, clock = { ms: 0 }) {
  const file = new OutboxFile(path, () => clock.ms)
  const answer = <Name extends Operation>(name: Name, given: Given<Name>) =>
    new Promise<Answer<Name>>((resolve) => file.ask(name, given, resolve))
  async function ask<Name extends Operation>(name: Name, given: Given<Name>) {
    const answered = await answer(name, given)
    return answered.ok ? answered.result : expect.unreachable(answered.problem)
  }
  return {
    ...{ answer, ask },
    add: (...ids: string[]) => answer('addEffects', { effects: ids.map((id) => ({ ...ROW, id })) }),
    list: async () => (await ask('listEffects', { skip: 0, limit: 9 })).map(({ id, state }) => `${id} ${state}`),
  }
}

it('an operator lists, retries and drops the effects in the file while its server runs', {
  timeout: 60_000,
}, async () => {
  const { dir, path, backend, start } = machine()
  const parked = ['a', 'b'].map((id) => ({ ...ROW, id, data: `"${id}"`, parkedBecause: 'crash' as const }))
  await open(path, { ms: Date.now() }).ask('addEffects', { effects: parked })
  const { server } = await start()
  expect(await (await fetch(`http://127.0.0.1:${server.port}/metrics`)).text()).toContain('tickmesh_effects_parked 2')
  const [log] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockImplementation(() => {}))
  onTestFinished(() => void vi.restoreAllMocks())
  const run = (line: string) =>
    effects.run([...line.split(' '), '--matches-dir', dir]).then(() => log?.mock.lastCall?.[0])
  expect(JSON.parse(await run('list --json'))).toMatchObject([{ id: 'a', state: 'parked' }, { id: 'b' }])
  expect(JSON.parse(await run('drop a'))).toMatchObject({ data: 'a' })
  expect(await run('retry')).toBe('1 effect is due now.')
  await expect.poll(() => fs.existsSync(path), { timeout: 15_000 }).toBe(false)
  expect(backend.got).toEqual(['b'])
})

describe('the outbox file', () => {
  it('parks an effect during whose call three processes in a row have died', async () => {
    const [{ path }, clock] = [newFolder(), { ms: 0 }]
    await open(path).add('bad')
    for (const claimer of 'abcd') {
      await open(path, clock).ask('claimEffects', { ...CLAIM, claimer })
      clock.ms += 16_000
    }
    expect(await open(path).list()).toEqual(['bad parked'])
  })

  it('shows each process what the others have changed, also after it was deleted and rewritten', async () => {
    const { path } = newFolder()
    const [a, b] = [open(path), open(path)]
    await a.add('1')
    await b.add('2')
    expect((await a.ask('claimEffects', CLAIM)).effects).toHaveLength(2)
    expect((await b.ask('claimEffects', { ...CLAIM, claimer: 'b' })).effects).toEqual([])
    await a.ask('settleEffects', { ...CLAIM, done: [{ id: '1' }, { id: '2' }], failed: [], running: [] })
    await a.add('3', '4', '5')
    await a.ask('settleEffects', { ...CLAIM, done: [{ id: '4' }], failed: [], running: [] })
    for (let n = 0; n < 600; n++) {
      await a.ask('claimEffects', CLAIM)
      const failed = ['3', '5'].map((id) => ({ id, retryInMs: 0, error: '503' }))
      await a.ask('settleEffects', { ...CLAIM, done: [], failed, running: [] })
    }
    expect(await b.list()).toEqual(['3 waiting', '5 waiting'])
    expect(fs.readFileSync(path, 'utf8').split('\n').length).toBeLessThan(1_020)
  })

  it('survives a process that was killed while it wrote', async () => {
    const { path } = newFolder()
    await open(path).add('1')
    fs.appendFileSync(path, '{"id":"2","sta')
    fs.mkdirSync(`${path}.lock`)
    expect(await open(path).answer('claimEffects', CLAIM)).toMatchObject({ problem: expect.stringMatching(/locked/) })
    fs.utimesSync(`${path}.lock`, 0, 0)
    await open(path).add('3')
    expect(await open(path).list()).toEqual(['1 waiting', '3 waiting'])
  })

  it.each([
    ['is of a later release', (text: string) => text.replace('"format":1', '"format":2')],
    ['has a damaged line', (text: string) => `${text}?\n`],
  ])('stays as it is if it %s', async (_, change) => {
    const { path } = newFolder()
    await open(path).add('1')
    const text = change(fs.readFileSync(path, 'utf8'))
    fs.writeFileSync(path, text)
    expect([(await open(path).add('2')).ok, fs.readFileSync(path, 'utf8')]).toEqual([false, text])
  })

  it('opens as its first format was written', async () => {
    const { root } = newFolder()
    const state = '"origin":"","addedMs":0,"dueMs":0,"attempts":0,"crashes":0'
    const effect = '{"id":"1","game":"mint","room":"r","name":"pay","data":"7"}'
    const lines = [
      '{"format":1,"file":"x"}',
      `{"id":"1","state":"parked",${state},"effect":${effect}}`,
      `{"id":"1","state":"waiting",${state}}`,
    ]
    fs.writeFileSync(`${root}/a`, `${lines.join('\n')}\n`)
    expect((await open(`${root}/a`).ask('claimEffects', CLAIM)).effects).toMatchObject([JSON.parse(effect)])
  })

  it('is shared by the shards of a machine, but not with `dev` or a test', () => {
    const shard = { keepMatches: true, matchesDir: 'data/journals/shard-2' }
    expect([{}, shard, { isUnderDev: true }].map(outboxFileOf)).toEqual([
      'data/journals/effects.outbox',
      'data/journals/effects.outbox',
      'data/journals/dev.outbox',
    ])
    expect([{}, shard].map(keepsOutboxFile)).toEqual([false, true])
  })
})
