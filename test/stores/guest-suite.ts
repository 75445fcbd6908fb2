/** The tests of guests' retention that both databases must pass. */
import { expect, it } from 'vitest'
import { pruneGuests } from '../../server/src/database/prune-guests.ts'
import { AuditLog } from '../../server/src/store/audit-log.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { askerOf, written } from './store-suite.ts'

export const MONTH_MS = 30 * 86_400_000
/** Lets two months pass for all guests. */
export const AGE_GUESTS = [
  `UPDATE tickmesh_decisions SET at_ms = at_ms - ${2 * MONTH_MS} WHERE kind = 'guest'`,
  `UPDATE tickmesh_scores SET reached_ms = reached_ms - ${2 * MONTH_MS}`,
]

const timer = {
  nowMs: () => 0,
  wakeAt(_ms: number, run: () => void) {
    queueMicrotask(run)
    return () => {}
  },
}

/** `open` gives an empty database with the real clock. */
export function guestSuite(open: () => Promise<{ store: Store; sql(text: string): unknown }>): void {
  async function rig() {
    const { store, sql } = await open()
    const { ask, room, saved } = askerOf(() => store)
    const record = new AuditLog(
      () => {},
      () => 1,
    )
    record.database = { request: ask }
    return {
      ...{ ask, room, saved, sql },
      age: () => Promise.all(AGE_GUESTS.map(sql)),
      prune: (isDryRun: boolean, request = ask) =>
        pruneGuests({ database: { request }, timer, record }, { days: 30, isDryRun, by: 'Olga' }),
      async play(account: string, isGuest = true, scores = {}) {
        await ask('seeGuests', { guests: isGuest ? [account] : [], others: [account] })
        const { hold, save } = await room()
        const row = await hold(account)
        await save('a', [''], written(row, 'first', scores))
        await save('b', ['a'], written({ ...row, frees: true }, account, scores))
        return row
      },
    }
  }

  it('only a recorded guest who stays away, and whom nothing else protects, is deleted', async () => {
    const { ask, room, saved, play, age } = await rig()
    const kept = [
      'undeclared',
      'logged in',
      'anonymous',
      'banned',
      'removed',
      'seated',
      'just left',
      'in lobby',
      'rated',
    ]
    const { hold } = await play('gone', true, { gold: 1 })
    for (const account of kept) await play(account, account !== 'undeclared', { gold: 1 })
    await ask('logIn', { issuer: 'i', subject: 'a', guest: 'logged in', fresh: 'a' })
    await ask('logIn', { issuer: 'i', subject: 'b', guest: 'anonymous', fresh: 'b', isAnonymous: true })
    await ask('ban', { subject: 'banned', ms: null, reason: '' })
    await ask('removeScore', { board: 'gold', account: 'removed', isRemoved: true })
    const [stored, ending] = [await room(), await room()]
    await stored.hold('seated')
    await ending.hold('just left')
    await age()
    await ask('endRun', { run: ending.run, save: '' })
    await ask('seeGuests', { guests: [], others: ['in lobby'] })
    const changes = [{ account: 'rated', name: '', mu: 1, sigma: 0 }]
    await ask('rate', { match: 'm', board: 'duel', places: [1], initial: { mu: 25, sigma: 8 }, changes })

    const { absent } = await ask('absentGuests', { after: '', limit: 99, absentMs: MONTH_MS })
    expect(absent).toEqual([{ account: 'gone', boards: ['gold'] }])
    expect(await ask('exportAccount', { account: 'gone' })).toMatchObject({
      earlier: [{}],
      lastSeenMs: expect.any(Number),
    })
    expect(await ask('deleteGuests', { accounts: ['gone', ...kept], absentMs: MONTH_MS })).toEqual(['gone'])
    expect(await ask('exportAccount', { account: 'gone' })).toEqual({
      characters: [],
      scores: [],
      logins: [],
      ban: null,
    })
    expect(await Promise.all(kept.map(saved))).toEqual(kept)
    expect((await play('gone')).hold).toBeGreaterThan(hold)
  })

  it("pruning spares a leaderboard's top and a guest who returns meanwhile, and its dry run deletes nothing", async () => {
    const { ask, sql, age, prune } = await rig()
    await ask('seeGuests', { guests: Array.from({ length: 300 }, (_, at) => `${at}`), others: [] })
    await sql(`INSERT INTO tickmesh_scores (board, account, name, score)
               SELECT 'gold@1', hash, '', CAST(hash AS integer) FROM tickmesh_decisions`)
    await age()
    const board = () => ask('board', { board: 'gold@1', limit: 100, account: '0' })
    const before = await board()
    expect(await prune(true)).toContain('Would delete 200 of 300')
    const withReturn: typeof ask = async (name, given) => {
      if (name === 'deleteGuests') await ask('seeGuests', { guests: ['0'], others: [] })
      return ask(name, given)
    }
    expect(await prune(false, withReturn)).toContain('Deleted 199 of 300')
    expect([await board(), await prune(false)]).toEqual([before, expect.stringContaining('Deleted 0 of 101')])
    expect(await ask('record', { account: null, skip: 0, limit: 9 })).toMatchObject([
      { by: 'Olga', action: 'prune-guests' },
    ])
  })

  it('a join that races with the deletion keeps all of its guest, or starts afresh', async () => {
    const { ask, room, play, age } = await rig()
    const accounts = Array.from({ length: 12 }, (_, at) => `racer ${at}`)
    for (const account of accounts) await play(account, true, { gold: 1 })
    await age()
    const { take } = await room()
    for (const [at, account] of accounts.entries()) {
      const early = at % 2 === 0 ? take(account) : undefined
      const [deleted, taken] = await Promise.all([
        ask('deleteGuests', { accounts: [account], absentMs: MONTH_MS }),
        early ?? take(account),
      ])
      const { scores } = await ask('exportAccount', { account })
      expect([taken, scores]).toMatchObject(deleted.length > 0 ? [{ data: null }, []] : [{ data: account }, [{}]])
    }
  })

  it('erasing a guest who has saved nothing erases its last visit', async () => {
    const { ask } = await rig()
    await ask('seeGuests', { guests: ['ann'], others: [] })
    await ask('deleteAccount', { account: 'ann' })
    expect(await ask('absentGuests', { after: '', limit: 9, absentMs: 0 })).toMatchObject({ examined: 0 })
  })
}
