/** The tests of a character's earlier saves, and of taking its row for an operator, which every store must pass. */
import { expect, it } from 'vitest'
import { type Content, EDIT_WAIT_MS, type Store } from '../../server/src/store/store-api.ts'
import { askerOf } from './store-suite.ts'

const MINUTE_MS = 60_000
const DAY_MS = 86_400_000

/** `pass` moves the store's clock on. A real PostgreSQL has none. */
export function historySuite(store: () => Store, pass?: (ms: number) => Promise<void>): void {
  const { ask, room } = askerOf(store)
  const historyOf = (account: string) => ask('history', { key: `player:main:${account}` })
  const statesOf = async (account: string) => (await historyOf(account))?.states ?? []

  /** Takes the row, saves the contents one by one, and frees it. */
  async function visit(account: string, contents: readonly Partial<Content>[], apartMs = 0): Promise<void> {
    const { run, hold, save } = await room()
    const row = await hold(account)
    for (const [at, content] of contents.entries()) {
      await save(`${at}`, ['', `${at - 1}`], { ...row, content: { version: 0, data: '', ...content } })
      await pass?.(apartMs)
    }
    await ask('endRun', { run, save: `${contents.length - 1}` })
  }

  it('ordinary saves in quick succession keep one state, which is no conversion, and is erased with its account', async () => {
    expect(await historyOf('una')).toBeNull()
    await visit('una', [{ data: 'a' }, { data: 'b' }, { data: 'c' }])
    expect(await historyOf('una')).toEqual({
      now: { version: 0, data: 'c' },
      isHeld: false,
      states: [{ serial: 1, cause: 'save', atMs: expect.any(Number), version: 0, data: 'a', edit: '' }],
    })
    expect((await ask('earlierStates', { from: 'player:main:una', limit: 1 }))[0]?.key).not.toBe('player:main:una')
    await ask('deleteAccount', { account: 'una' })
    await visit('una', [{ data: 'new' }])
    expect(await statesOf('una')).toEqual([])
  })

  it('a row without data has a history only while a room holds it', async () => {
    const { run, hold } = await room()
    await hold('unsaved')
    expect(await historyOf('unsaved')).toEqual({ now: { version: 0, data: null }, isHeld: true, states: [] })
    await ask('endRun', { run, save: '' })
    expect(await historyOf('unsaved')).toBeNull()
  })

  it('the 20 newest edits keep their states and ids, and crowd out neither a conversion nor a save', async () => {
    await visit('vic', [{ data: 'first' }, { data: 'old' }])
    await visit('vic', [{ version: 1, edit: 'migrating' }])
    for (let at = 0; at < 21; at++) await visit('vic', [{ version: 1, data: `${at}`, edit: `id ${at}` }])
    const states = await statesOf('vic')
    expect(states.map(({ cause }) => cause)).toEqual(['save', 'main@1', ...Array(20).fill('edit')])
    expect([states[1], states.at(-1)]).toMatchObject([
      { data: 'old', edit: 'migrating' },
      { data: '19', edit: 'id 20' },
    ])
    expect(await ask('earlierStates', { from: 'player:main:vic', limit: 1 })).toMatchObject([{ cause: 'main@1' }])
  })

  it('a row for which an operator waits goes to that operator first, and its room learns who wants it', async () => {
    const [town, cave, operator] = [await room(), await room(), await room()]
    const wes = await town.hold('wes')
    const edit = () => ask('take', { run: operator.run, key: wes.key, account: 'wes', isEdit: true })
    expect([await edit(), await cave.take('wes')]).toEqual([{ kind: 'busy' }, { kind: 'busy' }])
    expect((await ask('renew', { runs: [town.run] })).wanted).toMatchObject([{ key: wes.key, isEdit: true }])
    await town.save('a', [''], { ...wes, frees: true })
    expect([(await town.take('wes')).kind, (await edit()).kind]).toEqual(['busy', 'taken'])
    await ask('endRun', { run: operator.run, save: '' })
    expect((await town.take('wes')).kind).toBe('taken')
  })

  it.skipIf(!pass)(
    'an operator who has gone keeps no player out, and a second tab still replaces the first',
    async () => {
      const [town, cave, operator] = [await room(), await room(), await room()]
      const row = await town.hold('xia')
      const edit = () => ask('take', { run: operator.run, key: row.key, isEdit: true }).then(() => pass?.(EDIT_WAIT_MS))
      await edit()
      await cave.take('xia')
      expect((await ask('renew', { runs: [town.run] })).wanted).toEqual([
        { run: town.run, key: row.key, hold: row.hold },
      ])
      await edit()
      await town.save('a', [''], { ...row, frees: true })
      expect((await cave.take('xia')).kind).toBe('taken')
    },
  )

  it.skipIf(!pass)(
    'a character keeps a save of each of its last 12 five minutes, 24 hours and 14 days of play',
    async () => {
      const session = (day: number, count: number) =>
        Array.from({ length: count }, (_, at) => ({ data: `${day}.${at}` }))
      await visit('yan', session(0, 2))
      // Each day then begins at midnight.
      await pass?.(DAY_MS - (((await statesOf('yan'))[0]?.atMs ?? 0) % DAY_MS))
      for (let day = 1; day <= 16; day++) {
        const count = day < 16 ? 5 : 15
        await visit('yan', session(day, count), 15 * MINUTE_MS)
        await pass?.(DAY_MS - count * 15 * MINUTE_MS)
      }
      const states = await statesOf('yan')
      const keptOn = (day: number) => {
        const today = Math.floor((states.at(-1)?.atMs ?? 0) / DAY_MS)
        return states.filter(({ atMs }) => Math.floor(atMs / DAY_MS) === today - 16 + day).map(({ data }) => data)
      }
      expect([2, 3, 5, 6, 15].map(keptOn)).toEqual([[], ['2.4'], ['4.4'], ['5.4', '6.3'], ['14.4', '15.3']])
      expect(keptOn(16)).toEqual([
        '15.4',
        ...session(16, 14)
          .slice(2)
          .map(({ data }) => data),
      ])
    },
  )
}
