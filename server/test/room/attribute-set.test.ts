import { describe, expect, it } from 'vitest'
import { AttributeSet } from '../../src/room/match/attribute-set.ts'

describe('attributes', () => {
  it('refuses attributes that are too large for a welcome message, and keeps the old ones', () => {
    const attributes = new AttributeSet({ name: '' })
    expect(() => attributes.merge({ name: 'x'.repeat(7_000) })).toThrow(
      /BAD_ARGUMENT.*"name".*Send large data as messages/,
    )
    const ofRoom = new AttributeSet({ name: '' }, 'room')
    expect(() => ofRoom.merge({ name: 'x'.repeat(17_000) })).toThrow(
      /room\.attributes\.name contains a string of more than/,
    )
    expect(attributes.now).toEqual({ name: '' })
    expect(attributes.changed).toBe(false)
  })

  it('gives rules a copy to which they may write', () => {
    const attributes = new AttributeSet({ list: [1] })
    attributes.adopt({ list: [1, 2] })
    const { list } = attributes.forRules as { list: number[] }
    list.push(3)
    expect(attributes.now).toEqual({ list: [1, 2] })
    attributes.merge({ list })
    expect(attributes.now).toEqual({ list: [1, 2, 3] })
    expect(attributes.known).toEqual({ list: [1, 2] })
  })
})
