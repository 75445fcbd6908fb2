/** The tests of undoing conversions, which every store must pass. */
import { expect, it } from 'vitest'
import { stateBefore, statesByRow, undoRows } from '../../server/src/database/undo-save-conversion.ts'
import type { Content, Store } from '../../server/src/store/store-api.ts'
import { askerOf } from './store-suite.ts'

export function undoSuite(store: () => Store): void {
  const { ask, room } = askerOf(store)
  const database = { request: ask }

  /** Takes a row, saves each content, and frees the row unless `stays`. Returns the row as it was taken. */
  async function visit(key: string, contents: readonly Content[] = [], stays = false) {
    const { run, save } = await room()
    const taken = await ask('take', { run, key, account: key.startsWith('player:') ? key.split(':')[2] : undefined })
    if (taken.kind !== 'taken') throw new Error(`${key} is ${taken.kind}`)
    const row = { key, hold: taken.hold, frees: false, mayBeFree: false }
    for (const content of contents)
      await save(content.data, ['', ...contents.map(({ data }) => data)], { ...row, content })
    const leave = (content?: Content) => save('left', [contents.at(-1)?.data ?? ''], { ...row, content, frees: true })
    if (!stays) await leave()
    return { ...taken, run, leave }
  }

  /** Each wait takes ten seconds of the undo's time, and none of the database's. */
  async function undo(
    cause: string,
    scope = {},
    { beforeMs = Number.POSITIVE_INFINITY, onWait = async () => {} } = {},
  ) {
    const keys: string[] = []
    for await (const states of statesByRow(database, scope))
      keys.push(...[stateBefore(states, { cause, beforeMs })?.key ?? []].flat())
    let nowMs = 0
    const wakeAt = (_ms: number, wake: () => void) => {
      nowMs += 10_000
      void onWait().then(wake)
      return () => {}
    }
    return { keys, held: await undoRows(database, { nowMs: () => nowMs, wakeAt }, keys, { cause, beforeMs }) }
  }

  const purse = (version: number, gold: number): Content => ({
    version,
    data: `${gold}`,
    boards: { name: 'Mia', scores: { [`purse-${version}`]: gold } },
  })

  it('an undo brings back data, version and scores, happens once, and can be undone', async () => {
    const [mia, ned, oli] = ['player:elf:mia', 'player:elf:ned', 'player:elf:oli'] as const
    await visit(mia, [purse(0, 1_000), purse(1, 100), purse(1, 105)])
    await visit(ned, [purse(0, 50), purse(2, 5)])
    await visit(oli, [purse(1, 7), purse(2, 8)])
    expect((await undo('elf@1', {}, { beforeMs: 0 })).keys).toEqual([])
    expect(await undo('elf@1', { account: 'mia' })).toEqual({ keys: [mia], held: [] })
    expect(await visit(mia)).toMatchObject({
      version: 0,
      data: '1000',
      scores: [{ board: 'purse-0', name: 'Mia', score: 1_000 }],
    })
    expect((await undo('elf@1')).keys).toEqual([ned])
    expect((await undo('undo:elf@1')).keys).toEqual([mia, ned])
    expect(await visit(mia)).toMatchObject({ version: 1, data: '105', scores: [{ board: 'purse-1', score: 105 }] })
    expect([(await undo('undo:elf@1')).keys, (await undo('elf@1')).keys]).toEqual([[], [mia, ned]])
    expect([(await visit(ned)).data, (await visit(oli)).data]).toEqual(['50', '8'])
  })

  it('a reset empties only a character without an earlier state, and is reversed once', async () => {
    const keys = ['player:imp:new', 'player:imp:old', 'player:imp:absent'] as const
    await visit(keys[0], [purse(1, 7)])
    await visit(keys[1], [purse(0, 50), purse(1, 5)])
    await visit(keys[2], [purse(0, 9)])
    const timer = { nowMs: () => 0, wakeAt: () => () => {} }
    await undoRows(database, timer, keys, { cause: 'imp@1', beforeMs: Number.POSITIVE_INFINITY, resets: true })
    const rows = await Promise.all(keys.map((key) => visit(key)))
    expect(rows.map(({ data, scores }) => `${data} ${scores?.length ?? 0}`)).toEqual(['null 0', '50 1', '9 1'])
    expect([(await undo('undo:imp@1')).keys, (await undo('undo:imp@1')).keys]).toEqual([keys.slice(0, 2), []])
    expect(await visit(keys[0])).toMatchObject({ version: 1, data: '7', scores: [{ score: 7 }] })
  })

  it('an undo waits until the room has saved and freed a character, and keeps that save', async () => {
    const key = 'player:orc:pia'
    const { run, leave } = await visit(key, [purse(0, 1), purse(1, 2)], true)
    const onWait = async () => {
      expect((await ask('renew', { runs: [run] })).wanted).toMatchObject([{ key }])
      expect(await leave(purse(1, 3))).toBe('saved')
    }
    expect(await undo('orc@1', {}, { onWait })).toEqual({ keys: [key], held: [] })
    const { characters, earlier } = await ask('exportAccount', { account: 'pia' })
    expect([characters[0]?.data, earlier?.at(-1)?.data]).toEqual(['1', '3'])
  })

  it('an undo leaves a world that runs as it is, and can be limited to one world', async () => {
    const world = [
      { version: 1, data: 'old' },
      { version: 1, data: 'new', conversion: 'isles@a' },
    ]
    const [north, south] = ['room:isles:north', 'room:isles:far:north'] as const
    const { leave } = await visit(north, world, true)
    await visit(south, world)
    expect(await undo('isles@a', { world: 'north' })).toEqual({ keys: [north], held: [north] })
    await leave()
    expect([(await visit(north)).data, (await visit(south)).data]).toEqual(['new', 'new'])
    await Promise.all([undo('isles@a'), undo('isles@a')])
    expect([(await visit(north)).data, (await visit(south)).data]).toEqual(['old', 'old'])
    await undo('undo:isles@a')
    expect([(await visit(north)).data, (await visit(south)).data]).toEqual(['new', 'new'])
  })
}
