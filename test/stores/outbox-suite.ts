/** The outbox of every store. The tests share one store, so each has a game of its own. Leases of 0 ms stand for time. */
import { expect, it } from 'vitest'
import { type Claim, type OutboxEffect, PARK_REASONS, type Settlement } from '../../server/src/store/outbox-api.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { askerOf, written } from './store-suite.ts'

export function outboxSuite(store: () => Store): void {
  const { ask, room, saved } = askerOf(store)

  function outboxOf(game: string) {
    const idOf = (name: string) => `${game}/${name}`
    const short = ({ id }: { id: string }) => id.slice(game.length + 1)
    const effect = (name: string, more?: Partial<OutboxEffect>) => ({
      id: idOf(name),
      game,
      room: 'main',
      name: 'pay',
      data: JSON.stringify(`${name} "ü'\0`),
      ...more,
    })
    const own = { claimer: 'one', leaseMs: 60_000 }
    const claimAll = (more?: Partial<Claim>) =>
      ask('claimEffects', { games: [game], ...own, limit: 99, takesSuspect: true, ...more })
    const settle = (more: Partial<Settlement>) =>
      ask('settleEffects', { ...own, done: [], failed: [], running: [], ...more })
    const list = () => ask('listEffects', { game, skip: 0, limit: 99 })
    return {
      games: [game],
      idOf,
      effect,
      claimAll,
      settle,
      list,
      add: (...effects: OutboxEffect[]) => ask('addEffects', { effects }),
      claim: async (more?: Partial<Claim>) => (await claimAll(more)).effects.map(short),
      done: (name: string, answer?: string) => settle({ done: [{ id: idOf(name), answer }] }),
      fail: (name: string, retryInMs: number, claimer = 'one') =>
        settle({ claimer, failed: [{ id: idOf(name), retryInMs, error: 'away' }] }),
      states: async () => (await list()).map((entry) => `${short(entry)} ${entry.state}`),
      count: async () => (await ask('countEffects', null)).find((count) => count.game === game),
    }
  }

  it('a save and its effects commit together, or neither does', async () => {
    const { effect, states, idOf } = outboxOf('together')
    const { run, hold } = await room()
    const rows = [written(await hold('banker'), '0')]
    expect(await ask('save', { run, id: 'b', known: ['a'], rows, effects: [effect('refused')] })).toBe('lost')
    expect([await saved('banker'), await states()]).toEqual([undefined, []])
    await ask('save', { run, id: 'a', known: [''], rows, effects: [effect('z'), effect('a')] })
    expect([await saved('banker'), await states()]).toEqual(['0', ['z waiting', 'a waiting']])
    const removing = (name: string) =>
      rows.map((row) => ({ ...row, content: { version: 0, data: '0', outbox: { added: [], removed: [idOf(name)] } } }))
    await ask('save', { run, id: 'c', known: ['b'], rows: removing('a') })
    await ask('save', { run, id: 'b', known: ['a'], rows: removing('z') })
    expect(await states()).toEqual(['a waiting'])
  })

  it('an effect goes to one claimer of its game, and comes back after a failure until it is done', async () => {
    const { effect, add, claim, claimAll, fail, done, list, count, games, idOf } = outboxOf('retries')
    await add(effect('a', { account: 'ann' }), effect('b'))
    await add(effect('a', { data: '1' }))
    const nowMs = expect.any(Number)
    expect(await claimAll({ games: ['another'] })).toEqual({ effects: [], parked: [], nextInMs: null, nowMs })
    const first = { ...effect('a', { account: 'ann' }), attempts: 1, crashes: 0 }
    expect(await claimAll({ limit: 1 })).toEqual({ effects: [first], parked: [], nextInMs: 0, nowMs })
    expect([await claim({ claimer: 'two' }), await claim()]).toEqual([['b'], []])
    await fail('b', 0)
    await fail('a', 30_000)
    expect(await claimAll()).toMatchObject({ effects: [], nextInMs: expect.closeTo(30_000, -4) })
    expect(await list()).toMatchObject([{ state: 'waiting', error: 'away' }, { state: 'running' }])
    expect(await count()).toMatchObject({ pending: 2, parked: 0, oldestAgeMs: expect.closeTo(0, -4) })
    expect(await ask('hurryEffects', { games, ids: [idOf('a'), 'none'], keys: [] })).toEqual([{ id: idOf('a') }])
    expect(await claim()).toEqual(['a'])
    await Promise.all([done('a'), done('b')])
    expect([await list(), await count(), (await claimAll()).nextInMs]).toEqual([[], undefined, null])
  })

  it('claimers that race get each effect once', async () => {
    const { effect, add, claim } = outboxOf('race')
    const names = Array.from({ length: 40 }, (_, at) => `${at}`)
    await add(...names.map((name) => effect(name)))
    const claims = await Promise.all([...'abcdef'].map((claimer) => claim({ claimer, limit: 10 })))
    expect([...claims.flat(), ...(await claim())].sort()).toEqual(names.sort())
  })

  it('effects with one name and key run one at a time, and no older write follows a newer one', async () => {
    const { effect, add, claim, fail, done, states, games, idOf } = outboxOf('keys')
    const letters = [...Array(1_023).keys()].map((at) => String.fromCharCode(0x4e00 + ((at * 7919) % 20_000)))
    const key = `\0${letters.join('')}`
    const write = (name: string) => effect(name, { key })
    await add(write('z'), effect('other', { key, name: 'log' }))
    expect(await claim()).toEqual(['z', 'other'])
    await add(write('y'), write('x'))
    expect([await claim(), await states()]).toEqual([[], ['z running', 'other running', 'x waiting']])
    await Promise.all([fail('z', 30_000), done('other')])
    expect([await claim(), await ask('keyedEffects', { games, origin: '', limit: 9 })]).toEqual([
      ['x'],
      [{ id: idOf('x'), name: 'pay', key, version: expect.any(Number) }],
    ])
    expect(await ask('replaceEffects', { ids: [idOf('x')] })).toEqual([idOf('x')])
    await done('x')
    // A journal is finished twice.
    await add(write('z'), write('y'))
    expect(await states()).toEqual([])
    // A match was set back, and has ended again.
    await add({ ...write('z'), data: '2' })
    expect(await ask('hurryEffects', { games, ids: [], keys: [key] })).toMatchObject([{ key }])
    expect([await ask('replaceEffects', { ids: [idOf('z')] }), await states()]).toEqual([[], []])
  })

  it('the writes of a running room leave no row behind, whether they are done or replaced', async () => {
    const { effect, add, claim, done, states, idOf } = outboxOf('transient')
    const write = (name: string) => effect(name, { key: 'ann', isTransient: true })
    await add(write('a'), write('b'))
    expect(await claim()).toEqual(['b'])
    await done('b')
    await add(write('c'))
    await ask('replaceEffects', { ids: [idOf('c')] })
    await add(write('a'), write('b'), write('c'))
    expect((await states()).sort()).toEqual(['a waiting', 'b waiting', 'c waiting'])
  })

  it('a version is kept to the last digit, also for a retry, and a write that is added late replaces no newer one', async () => {
    const { effect, add, claimAll, fail, done } = outboxOf('versions')
    const versions = async () => (await claimAll()).effects.map(({ version }) => version)
    const [old, newer] = [2_999_999_999_999_997, 2_999_999_999_999_999]
    await add(effect('new', { key: 'ann', version: newer }))
    await add(effect('old', { key: 'ann', version: old }))
    expect(await versions()).toEqual([newer])
    await fail('new', 0)
    expect(await versions()).toEqual([newer])
    await done('new')
    expect(await versions()).toEqual([old])
  })

  it('the writes of different shards replace nothing, and are delivered in turn', async () => {
    const { effect, add, claim, fail, done, games, idOf } = outboxOf('origins')
    for (const origin of ['one', 'two', 'three']) await add(effect(origin, { key: 'ann', origin }))
    expect(await ask('keyedEffects', { games, origin: 'two', limit: 9 })).toMatchObject([{ id: idOf('two') }])
    expect(await claim()).toEqual(['one'])
    await done('one')
    expect(await claim()).toEqual(['two'])
    await fail('two', 30_000)
    expect(await claim()).toEqual([])
  })

  it('an effect can be parked at once, and then neither replaces nor holds up others with its key', async () => {
    const { effect, add, claim, settle, list, idOf } = outboxOf('parking')
    await add(effect('a', { key: 'ann' }), effect('b', { key: 'ann', parkedBecause: 'stale' }))
    expect(await claim()).toEqual(['a'])
    await settle({ failed: [{ id: idOf('a'), retryInMs: 0, error: 'crashed', parks: true }] })
    await add(effect('c'))
    await add(effect('c', { parkedBecause: 'unsaved' }))
    const parked = ['crashed', PARK_REASONS.stale, PARK_REASONS.unsaved].map((error) => ({ state: 'parked', error }))
    expect([await claim(), await list()]).toMatchObject([[], parked])
  })

  it('an effect can be added as claimed, and a claim can ask for some ids only', async () => {
    const { effect, add, claim, claimAll, idOf } = outboxOf('claimed')
    const [own, lost] = [60_000, 0].map((leaseMs) => ({ claim: { claimer: 'adder', leaseMs } }))
    await add(effect('own', own), effect('lost', lost), effect('a'), effect('b'))
    expect(await claim({ only: [idOf('own'), idOf('b')] })).toEqual(['b'])
    expect((await claimAll()).effects).toEqual([{ ...effect('lost'), attempts: 2, crashes: 1 }])
  })

  it('an effect that keeps crashing its process is parked, and its neighbours are delivered', async () => {
    const { effect, add, claim, claimAll, done, settle, states, count, idOf } = outboxOf('poison')
    await add(effect('good'), effect('bad'))
    await claim({ leaseMs: 0 })
    // A process that finds its own lease expired has not crashed.
    expect(await claim({ leaseMs: 0 })).toEqual(['good', 'bad'])
    await add(effect('fresh'))
    expect(await claim({ claimer: 'two', takesSuspect: false, leaseMs: 0 })).toEqual(['fresh'])
    await settle({ claimer: 'two', running: [idOf('fresh')] })
    expect(await claim({ claimer: 'two' })).toEqual(['good'])
    await done('good')
    for (const claimer of ['two', 'three']) expect(await claim({ claimer, leaseMs: 0 })).toEqual(['bad'])
    const parked = [{ id: idOf('bad'), room: 'main', name: 'pay' }]
    expect(await claimAll({ claimer: 'four' })).toMatchObject({ effects: [], parked })
    expect([await states(), await count()]).toMatchObject([['bad parked', 'fresh running'], { pending: 2, parked: 1 }])
    expect(await ask('retryEffects', { ids: [idOf('bad'), idOf('fresh')] })).toEqual([idOf('bad')])
    expect(await claim({ takesSuspect: false })).toEqual(['bad'])
    expect(await ask('dropEffects', { ids: [idOf('bad'), 'none'] })).toEqual([idOf('bad')])
    await add(effect('bad'))
    expect(await states()).toEqual(['fresh running'])
  })

  it('a retry of all effects releases only those that are parked for crashes. The others need their ids', async () => {
    const { effect, add, claim, settle, list, idOf } = outboxOf('reverted')
    await add(effect('blamed'), effect('killer'), effect('failing'))
    await claim({ only: [idOf('blamed'), idOf('failing')] })
    // An error's text decides nothing.
    const failure = { retryInMs: 60_000, error: PARK_REASONS.unsaved }
    await settle({
      failed: [
        { ...failure, id: idOf('blamed'), parks: true },
        { ...failure, id: idOf('failing') },
      ],
    })
    for (const claimer of ['one', 'two', 'three', 'four']) await claim({ claimer, leaseMs: 0 })
    await add(effect('crash', { parkedBecause: 'crash' }), effect('unsaved', { parkedBecause: 'crash' }))
    const others = ['stale', 'unknown', 'unsaved'] as const
    await add(...others.map((parkedBecause) => effect(parkedBecause, { parkedBecause })))
    const reasons = async () => (await list()).flatMap(({ parkedBecause }) => parkedBecause ?? []).sort()
    expect(await reasons()).toEqual(['crash', 'crash', 'crash', ...others])
    const retried = (await ask('retryEffects', {})).filter((id) => id.startsWith(idOf('')))
    expect([retried.sort(), await reasons()]).toEqual([['blamed', 'crash', 'failing', 'killer'].map(idOf), others])
    expect(await ask('retryEffects', { ids: others.map(idOf) })).toHaveLength(3)
  })

  it('the room that holds a character runs its effects, and otherwise their answers wait for the next room', async () => {
    const { effect, claim, done, count, states, idOf } = outboxOf('answers')
    const [first, second] = [await room(), await room()]
    const row = await first.hold('buyer')
    const effects = ['a', 'b', 'c'].map((name) => effect(name, { owner: row.key, account: 'buyer' }))
    await ask('save', { run: first.run, id: 'a', known: [''], rows: [], effects })
    expect(await claim()).toEqual([])
    await first.save('b', ['a'], { ...row, frees: true })
    expect(await claim()).toEqual(['a', 'b', 'c'])
    await done('a', 'yes')
    await done('a', 'again')
    await ask('dropEffects', { ids: [idOf('b')], answer: 'no' })
    expect((await count())?.pending).toBe(1)
    const [a, b, c] = effects
    expect(await second.take('buyer')).toEqual(
      expect.objectContaining({ effects: [{ ...a, answer: 'yes' }, { ...b, answer: 'no' }, c] }),
    )
    await ask('endRun', { run: second.run, save: '' })

    // An erased account's effects are still delivered, but a new character gets none of their answers.
    expect(await ask('deleteAccount', { account: 'buyer' })).toBe('deleted')
    expect(await ask('listEffects', { account: 'buyer', skip: 0, limit: 9 })).toMatchObject([{ id: idOf('c') }])
    await done('c', 'late')
    expect([await states(), await first.take('buyer')]).toEqual([[], expect.not.objectContaining({ effects })])
  })

  it('an answer whose handler has thrown stays parked until an operator retries or drops it', async () => {
    const { effect, done, list, states, idOf } = outboxOf('failed')
    const { hold, save, run } = await room()
    const row = await hold('unlucky')
    const added = ['a', 'b', 'c'].map((name) => effect(name, { owner: row.key, account: 'unlucky' }))
    const failed = added.map(({ id }) => ({ id, answer: 'paid', error: 'threw' }))
    await save('a', [''], { ...row, content: { version: 0, data: '{}', outbox: { added, removed: [], failed } } })
    await done('a', 'late')
    expect(await list()).toMatchObject(failed.map((entry) => ({ ...entry, state: 'parked' })))
    await ask('retryEffects', { ids: [idOf('a')] })
    // The backend has accepted it, so the rules must get no refusal.
    await ask('dropEffects', { ids: [idOf('b')], answer: 'refused' })
    expect(await states()).toEqual(['a answered', 'c parked'])
    await ask('endRun', { run, save: 'a' })
    await ask('deleteAccount', { account: 'unlucky' })
    expect(await states()).toEqual([])
  })

  it("a character's effects change with its content, and a late copy brings none back that the next room has removed", async () => {
    const { effect, states, idOf } = outboxOf('late')
    const [first, second] = [await room(), await room()]
    const withEffects = (added: OutboxEffect[], removed: string[]) => ({
      version: 0,
      data: '{}',
      outbox: { added, removed },
    })
    const row = await first.hold('late-buyer')
    const buying = { ...row, frees: true, content: withEffects([effect('a', { owner: row.key })], []) }
    expect(await first.save('a', [''], buying)).toBe('saved')
    expect(await states()).toEqual(['a waiting'])
    await second.save('a', [''], { ...(await second.hold('late-buyer')), content: withEffects([], [idOf('a')]) })
    expect(await first.save('b', ['', 'a'], { ...buying, mayBeFree: true })).toBe('saved')
    expect(await states()).toEqual([])
  })
}
