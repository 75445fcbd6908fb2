/** The deliveries of every store. The tests share one store, so each has an account of its own. */
import { expect, it } from 'vitest'
import { APPLIED, DELIVERIES_AT_JOIN, EDIT, MAX_PENDING_DELIVERIES } from '../../server/src/store/delivery-api.ts'
import type { OwnedChanges } from '../../server/src/store/outbox-api.ts'
import type { Store } from '../../server/src/store/store-api.ts'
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
        name: 'coins',
        data: '1',
        answer: '{}',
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
          ask('readDeliveries', { run, keys: [owner], names: ['coins'], except: [], limit: 99, ...more }),
        save(changes: Partial<OwnedChanges>, frees = false) {
          const content = { version: 0, data: '{}', outbox: { added: [], removed: [], ...changes } }
          const rows = [{ key: owner, hold: taken.hold, content, frees, mayBeFree: false }]
          return ask('save', { run, known: ['', `s${saves}`], id: `s${++saves}`, rows })
        },
      }
    }
    const status = (id: string) => ask('editStatus', { id: idOf(id), owner, silentMs: 60_000 })
    return { owner, idOf, add, join, status }
  }

  it('a delivery waits for an account that has never played, and its id counts once, also after its removal', async () => {
    const { add, join, idOf } = mailbox('first-buyer')
    expect((await Promise.all([add(1), add(1), add(1)])).sort()).toEqual(['added', 'repeated', 'repeated'])
    const room = await join()
    expect(room).toMatchObject({
      data: null,
      effects: [{ id: idOf(1), game: '*', name: 'coins', data: '1', answer: '{}' }],
    })
    await room.save({ removed: [idOf(1)] }, true)
    expect([await add(1), await add(1, { fingerprint: 'b' })]).toEqual(['repeated', 'conflict'])
    expect((await join()).effects).toBeUndefined()
  })

  it('only the room that has the character learns of a delivery, and can read it', async () => {
    const { add, join, idOf, owner } = mailbox('online-buyer')
    const [room, other] = [await join(), await mailbox('bystander').join()]
    expect((await room.renew()).deliveries).toBeUndefined()
    for (const id of [3, 2, 1]) await add(id)
    await add(4, { name: 'gems' })
    const { deliveries = [], wanted } = await room.renew()
    expect([deliveries.map(({ key, name, count }) => `${key} ${name} ${count}`).sort(), wanted]).toEqual([
      [`${owner} coins 3`, `${owner} gems 1`],
      [],
    ])
    expect(await room.read({ except: [idOf(3)], limit: 1 })).toEqual([
      { id: idOf(2), owner, game: '*', room: '', name: 'coins', data: '1', answer: '{}' },
    ])
    expect((await other.renew()).deliveries).toBeUndefined()
    expect(await other.read({ keys: [owner] })).toEqual([])
  })

  it('a full mailbox refuses a delivery without using up its id, and a join gets only the oldest', {
    tags: ['long'],
    timeout: 60_000,
  }, async () => {
    const { add, join, idOf } = mailbox('absent-buyer')
    for (let id = 0; id < MAX_PENDING_DELIVERIES; id++) await add(id)
    expect([await add('more'), await add(0)]).toEqual(['full', 'repeated'])
    const room = await join()
    expect(room.effects?.map(({ id }) => id)).toEqual(Array.from({ length: DELIVERIES_AT_JOIN }, (_, id) => idOf(id)))
    await room.save({ removed: [idOf(0)] })
    expect(await add('more')).toBe('added')
  })

  it('an erasure deletes pending deliveries, and a repeated one does not bring the account back', async () => {
    const { add } = mailbox('erased-buyer')
    await add(1)
    expect(await ask('deleteAccount', { account: 'erased-buyer' })).toBe('deleted')
    expect(await add(1)).toBe('repeated')
    expect(await ask('listEffects', { account: 'erased-buyer', skip: 0, limit: 9 })).toEqual([])
    expect(await ask('findAccounts', { text: 'erased-buyer', limit: 9 })).toEqual([])
  })

  it('an edit keeps its outcome for its caller, and only a refused one frees its id', async () => {
    const { add, join, idOf, status } = mailbox('edited')
    for (const id of ['good', 'bad']) await add(id, { name: EDIT })
    expect(await status('good')).toEqual({ state: 'pending', outcome: null, isHeld: false })
    const room = await join()
    const failed = [
      { id: idOf('good'), answer: 'yes' },
      { id: idOf('bad'), answer: 'no', error: 'refused' },
    ]
    await room.save({ failed, receipts: [idOf('restored')] })
    await ask('forgetEdit', { id: idOf('bad'), outcome: 'an earlier refusal' })
    expect([await status('good'), await status('bad')]).toEqual([
      { state: 'applied', outcome: 'yes', isHeld: true },
      { state: 'refused', outcome: 'no', isHeld: true },
    ])
    await room.save({}, true)
    expect((await join()).effects).toBeUndefined()
    for (const { id, answer } of failed) await ask('forgetEdit', { id, outcome: answer })
    expect(await Promise.all(['good', 'bad', 'restored'].map(status))).toMatchObject([
      { state: 'applied', outcome: null },
      { state: 'unknown' },
      { state: 'applied' },
    ])
  })

  it('an applied edit that a shard of 0.8.0 has parked still counts as applied', async () => {
    const { add, join, idOf, status } = mailbox('rolled-back')
    const [id, answer] = [idOf('a'), `${APPLIED}}`]
    await add('a', { name: EDIT })
    await (await join()).save({ failed: [{ id, answer, error: 'threw' }] })
    expect(await status('a')).toMatchObject({ state: 'applied', outcome: answer })
    await ask('forgetEdit', { id, outcome: answer })
    expect(await status('a')).toMatchObject({ state: 'applied', outcome: null })
  })

  it('a quiet request for a busy row does not remove its player', async () => {
    const { join, owner } = mailbox('undisturbed')
    const room = await join()
    const run = await ask('openRun', null)
    expect(await ask('take', { run, key: owner, isEdit: true, isQuiet: true })).toEqual({ kind: 'busy' })
    expect((await room.renew()).wanted).toEqual([])
  })
}
