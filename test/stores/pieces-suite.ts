/** What every store must do with the pieces of worlds. */
import { expect, it } from 'vitest'
import type { Content, Store } from '../../server/src/store/store-api.ts'
import { PIECE_LETTERS, rowOf } from '../../server/src/store/world-pieces.ts'
import { askerOf } from './store-suite.ts'

const [ONE, TWO, THREE] = ['1'.repeat(16), '2'.repeat(16), '3'.repeat(16)]

/** Opens a save session that holds this world. */
async function holdWorld({ ask, room }: Pick<ReturnType<typeof askerOf>, 'ask' | 'room'>, key: string) {
  const session = await room()
  const taken = await ask('take', { run: session.run, key, mayCut: true })
  if (taken.kind !== 'taken') throw new Error(`${key} is ${taken.kind}`)
  const held = { key, hold: taken.hold }
  let last = ''
  return {
    taken,
    session,
    row: { ...held, frees: false, mayBeFree: false },
    async add(chain: string, texts: readonly string[], from = 0) {
      for (const [at, text] of texts.entries()) await ask('addPiece', { ...held, chain, at: from + at, text })
    },
    read: (chain: string | undefined, from = 0, count = 9) => ask('readPieces', { ...held, chain, from, count }),
    async save(content: Content) {
      const answer = await session.save(`${last}s`, [last], { ...held, content, frees: false, mayBeFree: false })
      if (answer === 'saved') last += 's'
      return answer
    },
    end: () => ask('endRun', { run: session.run, save: last }),
  }
}

export function piecesSuite(store: () => Store): void {
  const asker = askerOf(store)
  const { ask, saved } = asker
  const hold = (room: string) => holdWorld(asker, `room:pieces:${room}`)

  it('a piece never changes, a chain has no gaps, and an answer has at most the letters of one piece', async () => {
    const { add, read } = await hold('chain')
    const long = 'x'.repeat(PIECE_LETTERS - 1)
    await add(ONE, ['a', long, '\nc', 'd'])
    await add(ONE, ['other'], 0)
    await add(ONE, ['late'], 5)
    await add(ONE, ['e'], 4)
    expect([await read(ONE), await read(ONE, 2), await read(ONE, 2, 1), await read(TWO)]).toEqual([
      ['a', long],
      ['\nc', 'd', 'e'],
      ['\nc'],
      [],
    ])
  })

  it('a save that names a missing piece writes nothing, not even its characters', async () => {
    const { add, session, row } = await hold('atomic')
    const character = { ...(await session.hold('in pieces')), content: { version: 0, data: 'rich' } }
    const save = () => session.save('a', [''], character, { ...row, content: rowOf({ chain: ONE, count: 2 }) })
    await add(ONE, ['a'])
    expect([await save(), await saved('in pieces'), await ask('hasWorld', row)]).toEqual([
      'incomplete',
      undefined,
      false,
    ])
    await add(ONE, ['b'], 1)
    expect([await save(), await saved('in pieces'), await ask('hasWorld', row)]).toEqual(['saved', 'rich', true])
  })

  it('a world and its earlier states are replaced even while a room holds it, and their chains go', async () => {
    const { add, save, row } = await hold('zz erased')
    const { key } = row
    await add(ONE, ['one'])
    await save(rowOf({ chain: ONE, count: 1 }))
    await add(TWO, ['two'])
    await save({ ...rowOf({ chain: TWO, count: 1 }), conversion: 'next' })
    await add(THREE, ['ahead'])
    const states = async () => (await ask('worldStates', { after: 'room:pieces:zz' })).filter((one) => one.key === key)
    const pieces = () => Promise.all([ONE, TWO, THREE].map((chain) => ask('worldPiece', { key, chain, at: 0 })))
    const before = await states()
    const content = { version: 2, data: 'anonymous' }
    const replace = () => Promise.all(before.map((state) => ask('replaceWorld', { ...state, content })))
    const { hold: held } = row
    const read = () => ask('readPieces', { key, hold: held, head: TWO, chain: TWO, from: 0, count: 1 })
    expect(await read()).toEqual(['two'])
    expect([await replace(), await pieces()]).toEqual([
      [true, true],
      [null, null, 'ahead'],
    ])
    // A room that is loading the world must not take it for damaged.
    expect([await read(), await replace()]).toEqual([null, [false, false]])
    expect(await states()).toEqual([0, 1].map((serial) => ({ key, serial, ...content })))
  })

  it('a save deletes the chains that neither its world nor the history names, and none of another world', async () => {
    const { add, read, save } = await hold('town')
    const others = [await hold('town 2'), await hold('Town'), await hold('to"wn')]
    for (const other of others) await other.add(ONE, ['theirs'])
    const chains = async () => [await read(ONE), await read(TWO), await read(THREE)].flat()
    await add(ONE, ['one'])
    await add(TWO, ['abandoned'])
    await save(rowOf({ chain: ONE, count: 1 }))
    expect(await chains()).toEqual(['one'])
    await add(THREE, ['converted'])
    await save({ ...rowOf({ chain: THREE, count: 1 }), conversion: 'pieces@2' })
    expect(await chains()).toEqual(['one', 'converted'])
    await save({ version: 2, data: 'whole' })
    expect(await chains()).toEqual(['one'])
    // An undo writes the earlier state back.
    expect([await save(rowOf({ chain: THREE, count: 1 })), await save(rowOf({ chain: ONE, count: 1 }))]).toEqual([
      'incomplete',
      'saved',
    ])
    for (const other of others) expect(await other.read(ONE)).toEqual(['theirs'])
  })

  it('an earlier holder can neither add nor read pieces, and a deleted world has none', async () => {
    const first = await hold('deleted')
    await first.add(ONE, ['a'])
    await first.save(rowOf({ chain: ONE, count: 1 }))
    await first.end()
    const second = await hold('deleted')
    await first.add(ONE, ['stale'], 1)
    expect([await first.read(ONE), await ask('deleteWorld', first.row), await second.read(ONE)]).toEqual([
      null,
      'busy',
      ['a'],
    ])
    await second.end()
    await ask('deleteWorld', first.row)
    await second.add(TWO, ['late'])
    const third = await hold('deleted')
    expect([await third.read(ONE), await third.read(TWO)]).toEqual([[], []])
  })

  it('a long whole world can be read piece by piece', async () => {
    const first = await hold('whole')
    const data = `${'a'.repeat(PIECE_LETTERS)}bc`
    await first.save({ version: 2, data })
    await first.end()
    const { taken, read, session, row } = await hold('whole')
    expect(taken.data + (taken.isCut ? 'bc' : '')).toBe(data)
    expect([await read(undefined, 1), await read(undefined, 2)]).toEqual([['bc'], ['']])
    expect(await ask('take', { run: session.run, key: row.key })).toMatchObject({ data })
  })
}
