import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { nameOf } from '../src/waiting-room/player-name.ts'

const player = (options?: unknown) => ({ seat: 3, options })

describe('the name of a player', () => {
  it.each([
    ['Ada', 'Ada'],
    ['  Ada \n Lovelace ', 'Ada Lovelace'],
    ['a name with more than sixteen letters', 'a name with more'],
    ['Zoë 👩‍🚀', 'Zoë 👩‍🚀'],
    ['👩‍🚀'.repeat(20), '👩‍🚀'.repeat(16)],
    ['half an emoji \ud83d', 'half an emoji'],
    ['\u202eadA\u200b', 'adA'],
    [' \u200b ', 'Player 3'],
    [42, 'Player 3'],
    [undefined, 'Player 3'],
  ])('of %j is %j', (name, shown) => {
    expect(nameOf(player({ name }))).toBe(shown)
  })

  it('is cut by characters in a browser without Intl.Segmenter', () => {
    vi.stubGlobal('Intl', {})
    onTestFinished(() => void vi.unstubAllGlobals())
    expect(nameOf(player({ name: '🚀'.repeat(20) }))).toBe('🚀'.repeat(16))
  })

  it('does not need options, and can come from elsewhere', () => {
    expect(nameOf(player())).toBe('Player 3')
    expect(nameOf(player(null), { fallback: 'Racer' })).toBe('Racer 3')
    expect(nameOf(player({ name: 'Ada' }), { given: 'Grace Hopper', length: 5 })).toBe('Grace')
  })
})

it('a name for a text field loses whole letters until it fits', () => {
  const player = { seat: 12, options: { name: 'Ann 😀😀😀' } }
  expect([9, 5].map((maxLength) => nameOf(player, { maxLength }))).toEqual(['Ann 😀😀', 'Ann'])
  expect(nameOf({ seat: 12, options: {} }, { maxLength: 6 })).toBe('Player')
})

it('a name may fill its text field, unless `length` allows fewer letters', () => {
  const long = player({ name: 'x'.repeat(50) })
  const limits = [{ maxLength: 24 }, { maxLength: 24, length: 20 }, { maxLength: Number.POSITIVE_INFINITY }]
  expect(limits.map((options) => nameOf(long, options).length)).toEqual([24, 20, 16])
})
