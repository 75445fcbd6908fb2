import { defineGame } from '@tickmesh/shared'
import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { mismatchOf } from '../../src/connections/version-mismatch.ts'

const FIRST_RELEASED = 4
const game = defineGame({ id: 'range', input: {}, entities: {} })
const answerTo = (protocol: number) => mismatchOf({ protocol, game: game.id, schema: game.schemaHash }, game)

it('a server takes clients of its own protocol, and of the released one before it', () => {
  expect(answerTo(PROTOCOL_VERSION)).toBeUndefined()
  expect(answerTo(Math.max(FIRST_RELEASED, PROTOCOL_VERSION - 1))).toBeUndefined()
})

it('a refusal says which side is too old', () => {
  expect(answerTo(PROTOCOL_VERSION + 1)?.message).toContain('Update the server')
  expect(answerTo(FIRST_RELEASED - 1)?.message).toContain('Reload the page')
})
