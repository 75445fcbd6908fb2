/** The deliveries of every store. The tests share one store, so each has an account of its own. */
import { expect, it } from 'vitest'
import { MAX_PENDING_DELIVERIES } from '../../server/src/store/delivery-api.ts'
import type { Content, Store } from '../../server/src/store/store-api.ts'
import { askerOf } from './store-suite.ts'

export function deliverySuite(store: () => Store): void {
  const { ask } = askerOf(store)

  function mailbox(account: string) {
    const owner = `player:main:${account}`
    const idOf = (id: string | number) => `${account}/${id}`
    const add = (id: string | number, more = {}) =>
      ask('addDelivery', {
        id: idOf(id),
        owner,
        account,
        handler: 'coins',
        data: '1',
        fingerprint: 'a',
        ...more,
      })
    async function join() {
      const run = await ask('openRun', null)
      const taken = await ask('take', { run, key: owner, account })
      if (taken.kind !== 'taken') throw new Error(taken.kind)
      let saves = 0
      return {
        run,
        ...taken,
        renew: () => ask('renew', { runs: [run] }),
        read: (more = {}) =>
          ask('readDeliveries', { run, keys: [owner], handlers: ['coins'], except: [], limit: 99, ...more }),
        save(changes: Partial<Content>, frees = false) {
          const content = { version: 0, data: '{}', ...changes }
          const rows = [{ key: owner, hold: taken.hold, content, frees, mayBeFree: false }]
          return ask('save', { run, known: ['', `s${saves}`], id: `s${++saves}`, rows })
        },
      }
    }
    const status = (id: string) => ask('deliveryStatus', { id: idOf(id), owner })
    const list = () => ask('listDeliveries', { account, skip: 0, limit: 9 })
    const applied = (id: number) => ({ settled: [{ id: idOf(id), state: 'applied' as const }] })
    return { list, applied, owner, idOf, add, join, status }
  }

  it('a delivery waits for an account that has never played, and its id counts once, also after its removal', async () => {
    const { add, join, applied } = mailbox('first-buyer')
    expect((await Promise.all([add(1), add(1), add(1)])).sort()).toEqual(['added', 'repeated', 'repeated'])
    const room = await join()
    expect(room).toMatchObject({ data: null, hasDeliveries: true })
    await room.save(applied(1), true)
    expect([await add(1), await add(1, { fingerprint: 'b' })]).toEqual(['repeated', 'conflict'])
    expect((await join()).hasDeliveries).toBeUndefined()
  })

  it('only the room that has the character learns of a delivery, and can read it', async () => {
    const { add, join, idOf, owner } = mailbox('online-buyer')
    const [room, other] = [await join(), await mailbox('bystander').join()]
    expect((await room.renew()).deliveries).toBeUndefined()
    for (const id of [3, 2, 1]) await add(id)
    await add(4, { handler: 'gems' })
    const { deliveries = [], wanted } = await room.renew()
    expect([deliveries.map(({ key, handler, count }) => `${key} ${handler} ${count}`).sort(), wanted]).toEqual([
      [`${owner} coins 3`, `${owner} gems 1`],
      [],
    ])
    expect(await room.read({ except: [idOf(3)], limit: 1 })).toEqual([
      { id: idOf(2), owner, handler: 'coins', data: '1' },
    ])
    expect((await other.renew()).deliveries).toBeUndefined()
    expect(await other.read({ keys: [owner] })).toEqual([])
  })

  it('a full mailbox refuses a delivery without using up its id, and a read gets only the oldest', {
    tags: ['long'],
    timeout: 60_000,
  }, async () => {
    const { add, join, idOf, applied } = mailbox('absent-buyer')
    for (let id = 0; id < MAX_PENDING_DELIVERIES; id++) await add(id)
    expect([await add('more'), await add(0)]).toEqual(['full', 'repeated'])
    const room = await join()
    expect((await room.read({ limit: 3 })).map(({ id }) => id)).toEqual([0, 1, 2].map(idOf))
    await room.save(applied(0))
    expect(await add('more')).toBe('added')
  })

  it('an erasure deletes pending deliveries, and a repeated one does not bring the account back', async () => {
    const { add, owner } = mailbox('erased-buyer')
    await add(1)
    expect(await ask('deleteAccount', { account: 'erased-buyer' })).toBe('deleted')
    expect(await add(1)).toBe('repeated')
    expect(await ask('listDeliveries', { skip: 0, limit: 9_999 })).not.toContainEqual(
      expect.objectContaining({ owner }),
    )
    expect(await ask('findAccounts', { text: 'erased-buyer', limit: 9 })).toEqual([])
  })

  it('an edit keeps its outcome for its caller, and only a refused one frees its id', async () => {
    const { add, join, idOf, status } = mailbox('edited')
    for (const id of ['good', 'bad']) await add(id, { handler: null })
    expect(await status('good')).toEqual({ state: 'pending', outcome: null, isHeld: false })
    const room = await join()
    const settled = [
      { id: idOf('good'), state: 'applied', outcome: 'yes' },
      { id: idOf('bad'), state: 'refused', outcome: 'no' },
    ] as const
    await room.save({ settled, receipt: idOf('restored') })
    await ask('forgetEdit', { id: idOf('bad'), outcome: 'an earlier refusal' })
    expect([await status('good'), await status('bad')]).toEqual([
      { state: 'applied', outcome: 'yes', isHeld: true },
      { state: 'refused', outcome: 'no', isHeld: true },
    ])
    await room.save({}, true)
    expect((await join()).hasDeliveries).toBeUndefined()
    for (const { id, outcome } of settled) await ask('forgetEdit', { id, outcome })
    expect(await Promise.all(['good', 'bad', 'restored'].map(status))).toMatchObject([
      { state: 'applied', outcome: null },
      { state: 'unknown' },
      { state: 'applied' },
    ])
  })

  it('a drop reaches the room, whose save decides it', async () => {
    const { add, join, idOf, status, list, applied } = mailbox('refunded')
    for (const id of [1, 2, 3]) await add(id)
    const room = await join()
    for (const id of [1, 2]) await ask('dropDelivery', { id: idOf(id) })
    expect((await list()).map(({ state }) => state)).toEqual(['dropping', 'dropping', 'pending'])
    const { deliveries = [] } = await room.renew()
    expect(new Set(deliveries.map(({ dropping }) => dropping))).toEqual(new Set([idOf(1), idOf(2), null]))
    expect(await room.read()).toMatchObject([{ id: idOf(3) }])
    await room.save({ settled: [...applied(1).settled, { id: idOf(2), state: 'dropped' }] })
    expect([await status('1'), await status('2')]).toMatchObject([{ state: 'applied' }, { state: 'dropped' }])
    expect([await list(), await add(2)]).toMatchObject([[{ id: idOf(3), handler: 'coins', data: '1' }], 'repeated'])
  })

  it('a repeated save of a freed character settles nothing', async () => {
    const { add, join, idOf, owner, status } = mailbox('returned')
    const { run, hold, save } = await join()
    await save({}, true)
    await add('a', { handler: null })
    const content = { version: 0, data: '{}', settled: [{ id: idOf('a'), state: 'refused' as const, outcome: 'old' }] }
    const rows = [{ key: owner, hold, content, frees: true, mayBeFree: true }]
    expect(await ask('save', { run, known: ['s1'], id: 's2', rows })).toBe('saved')
    expect(await status('a')).toMatchObject({ state: 'pending' })
  })

  it('a quiet request for a busy row does not remove its player', async () => {
    const { join, owner } = mailbox('undisturbed')
    const room = await join()
    const run = await ask('openRun', null)
    expect(await ask('take', { run, key: owner, isEdit: true, isQuiet: true })).toEqual({ kind: 'busy' })
    expect((await room.renew()).wanted).toEqual([])
  })
}
