import { defineGame } from '@tickmesh/shared'
import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { mismatchOf } from '../../src/connections/version-mismatch.ts'

const game = defineGame({ id: 'range', input: {}, entities: {} })
const answerTo = (protocol: number) => mismatchOf({ protocol, game: game.id, schema: game.schemaHash }, game)

it('a server takes clients of its own protocol', () => {
  expect(answerTo(PROTOCOL_VERSION)).toBeUndefined()
})

it('a refusal says which side is too old', () => {
  expect(answerTo(PROTOCOL_VERSION + 1)?.message).toContain('Update the server')
  expect(answerTo(PROTOCOL_VERSION - 1)?.message).toContain('Reload the page')
})
