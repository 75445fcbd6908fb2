import { describe, expect, it } from 'vitest'
import { isCount } from '../../../src/wire/messages/message-checks.ts'
import {
  flag,
  is,
  kindsOf,
  listOf,
  oneOf,
  optional,
  readerOf,
  record,
  where,
} from '../../../src/wire/messages/message-validators.ts'

const COUNT = is(isCount)
const read = readerOf(
  record({ name: oneOf('a', 'b'), sizes: listOf(COUNT, 2), isOpen: flag, more: optional(record({ at: COUNT })) }),
)
const sound = { name: 'a', sizes: [1, 2], isOpen: false }

describe('the form of a message', () => {
  it('returns a copy with only the declared fields', () => {
    const value = { ...sound, more: { at: 3, else: 1 }, unknown: true }
    expect(read(value)).toEqual({ ...sound, more: { at: 3 } })
    expect(read(value)?.sizes).not.toBe(value.sizes)
  })

  it('leaves out an optional field that is missing or null', () => {
    expect(Object.keys(read({ ...sound, more: null }) ?? {})).toEqual(['name', 'sizes', 'isOpen'])
  })

  it.each([undefined, null, [], 'text', {}, { ...sound, name: 'c' }, { ...sound, sizes: [1, -1] }])(
    'refuses %j',
    (value) => expect(read(value)).toBeUndefined(),
  )

  it('refuses lists with too many items', () => {
    expect(read({ ...sound, sizes: [1, 2, 3] })).toBeUndefined()
  })

  it('reads each kind by its own fields, and refuses unknown kinds', () => {
    const either = readerOf(kindsOf('t', { a: { x: COUNT }, b: {} }))
    expect(either({ t: 'a', x: 1 })).toEqual({ t: 'a', x: 1 })
    expect(either({ t: 'b', x: 1 })).toEqual({ t: 'b' })
    for (const t of ['c', 'constructor', '__proto__', undefined]) expect(either({ t, x: 1 })).toBeUndefined()
  })

  it('can have a condition about several fields', () => {
    const range = readerOf(where(record({ from: COUNT, to: COUNT }), ({ from, to }) => from <= to))
    expect(range({ from: 1, to: 2 })).toEqual({ from: 1, to: 2 })
    expect(range({ from: 2, to: 1 })).toBeUndefined()
  })
})
