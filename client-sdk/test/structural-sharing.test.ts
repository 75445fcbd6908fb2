/** Pages compare old and new lists, for example in React's `memo`. */
import { diffAttributes } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { patched, shareUnchanged } from '../src/platform/structural-sharing.ts'

const line = (id: number) => ({ id, by: { seat: id % 3 } })
const lines = (...ids: readonly number[]) => ids.map(line)

/** Where the items of `after` were in `before`; -1: they are new objects. */
function places(before: readonly object[], after: readonly object[]): number[] {
  return shareUnchanged(before, structuredClone(after)).map((item) => before.indexOf(item))
}

describe('the items of a list that did not change are the same objects', () => {
  it.each([
    ['the oldest line goes and a new one comes', lines(2, 3, 4), [1, 2, -1]],
    ['an item comes first', lines(9, 1, 2, 3), [-1, 0, 1, 2]],
    ['an item goes from the middle', lines(1, 3), [0, 2]],
    ['the list is sorted anew', lines(3, 1, 2), [2, 0, 1]],
    ['an item changes while others move', [{ id: 3 }, line(1), line(2)], [-1, 0, 1]],
  ])('when %s', (_when, after, expected) => {
    expect(places(lines(1, 2, 3), after)).toEqual(expected)
  })

  it('also in a list within a list', () => {
    const before = [{ team: 'a', members: lines(1, 2) }]
    const after = shareUnchanged(before, [{ team: 'a', members: lines(2, 5) }])
    expect(after[0]?.members[0]).toBe(before[0]?.members[1])
  })

  it('but a second equal item is a new object, so that a page can tell that it has come', () => {
    expect(places([{ text: 'hi' }], [{ text: 'hi' }, { text: 'hi' }])).toEqual([0, -1])
    expect(places([{ text: 'hi' }, { text: 'oh' }], [{ text: 'oh' }, { text: 'hi' }, { text: 'hi' }])).toEqual([
      1, 0, -1,
    ])
  })

  it('and what the page has kept does not change', () => {
    const before = Object.freeze(lines(1, 2, 3).map((item) => Object.freeze(item)))
    expect(shareUnchanged(before, [line(2), line(3), { id: 1, by: { seat: 7 } }])[2]).toEqual({
      id: 1,
      by: { seat: 7 },
    })
    expect(before).toEqual(lines(1, 2, 3))
  })

  it('of thousands of items, too, without comparing each with each', () => {
    const before = Array.from({ length: 4_000 }, (_, id) => ({ id }))
    const after = shareUnchanged(before, structuredClone(before).reverse())
    expect(after.every((item, at) => item === before[3_999 - at])).toBe(true)
  })
})

describe('a patch of a list keeps the objects that did not change', () => {
  const list = Object.freeze(lines(0, 1, 2, 3, 4, 5, 6, 7))

  it.each([
    ['one item changes', list.with(2, { id: 9, by: { seat: 2 } }), [0, 1, -1, 3, 4, 5, 6, 7]],
    ['the oldest goes and a new one comes', [...list.slice(1), line(8)], [1, 2, 3, 4, 5, 6, 7, -1]],
    ['an item moves up', [...list.slice(5, 6), ...list.toSpliced(5, 1)], [5, 0, 1, 2, 3, 4, 6, 7]],
    ['two items swap', list.map((_, at) => list[at === 1 ? 6 : at === 6 ? 1 : at]), [0, 6, 2, 3, 4, 5, 1, 7]],
  ])('when %s', (_when, next, expected) => {
    const patch = diffAttributes({ list }, { list: next }) ?? {}
    const after = patched({ list }, patch).list as typeof list
    expect(patch.in?.list).toBeDefined()
    expect([after, after.map((item) => list.indexOf(item))]).toEqual([next, expected])
  })

  it('and one that does not fit changes nothing', () => {
    const before = { list }
    for (const patch of [{ splice: [[8, 1, 0]] }, { set: { 8: 1 } }] as const)
      expect(patched(before, { in: { list: patch } })).toBe(before)
  })
})
