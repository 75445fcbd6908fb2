import { defineGame, int } from '@tickmesh/shared'
import { describe, it } from 'vitest'
import type { Player, Room } from '../../src/index.ts'

type Phase = 'lobby' | 'round'
const game = defineGame({
  id: 'attributes',
  input: {},
  attributes: {
    room: { red: 0, blue: 0, phase: 'lobby' as Phase, scores: [] as number[], winner: undefined as string | undefined },
    player: { name: '' } as { name: string; team?: string },
  },
  entities: { dot: { fields: { x: int(0, 9) } } },
})
type Shape = typeof game extends { readonly shape?: infer S } ? Exclude<S, undefined> : never
declare const room: Room<Shape>
declare const player: Player<Shape>
declare const name: string | undefined
declare const side: 'red' | 'blue'

describe('setAttributes', () => {
  it('takes some or all attributes', () => {
    room.setAttributes({ phase: 'round', scores: [] })
    room.setAttributes({ ...room.attributes, red: 1 })
    room.setAttributes({ [side]: 1 })
    player.setAttributes(name === undefined ? {} : { name })
    const patch: Partial<Shape['playerAttributes']> = {}
    player.setAttributes(patch)
  })

  it('is not needed, because the rules may write attributes in place', () => {
    room.attributes.red++
    room.attributes.scores.push(1)
    player.attributes.team = 'red'
    // @ts-expect-error the game has no such phase
    room.attributes.phase = 'over'
  })

  it('removes only attributes that the game declares as optional', () => {
    room.setAttributes({ winner: undefined })
    player.setAttributes({ team: undefined })
    // @ts-expect-error every room has a phase
    room.setAttributes({ phase: undefined })
    // @ts-expect-error every player has a name
    player.setAttributes({ name })
  })

  it('refuses wrong names and values', () => {
    // @ts-expect-error the game has no such attribute
    room.setAttributes({ red: 1, green: 1 })
    // @ts-expect-error the game has no such phase
    room.setAttributes({ phase: 'over' })
    // @ts-expect-error scores are numbers
    room.setAttributes({ scores: ['1'] })
  })
})
