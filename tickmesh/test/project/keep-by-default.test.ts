import { defineGame } from 'tickmesh'
import { expect, it } from 'vitest'
import { keepByDefault } from '../../src/project/keep-by-default.ts'

const of = (edition) => ({ game: defineGame({ id: 'pond', edition, input: {}, entities: {} }), rules: {} })
const ON_DISK = { keepMatches: true, keepsOnDiskOnly: true }

it.each([
  [{}, false, ON_DISK],
  [{ deployment: 'live' }, false, { keepMatches: true, keepsOnDiskOnly: false }],
  [{ cluster: {} }, true, ON_DISK],
  [{ cluster: {} }, false, undefined],
  [{ cluster: { standby: { journalDir: 'matches' } } }, true, undefined],
  [{ keepMatches: false }, false, undefined],
  [{ keepMatches: true }, false, undefined],
  [{ agones: true }, false, undefined],
  [{ database: 'memory' }, false, undefined],
])('in edition 3, a start with %j (--shards: %s) gets %j', (options, isOneMachine, added) => {
  expect(keepByDefault(of(3), options, isOneMachine)).toEqual(added)
})

it('a server with a game of an earlier edition keeps no matches by default', () => {
  for (const module of [of(1), of(2), { ...of(3), games: [of(2)] }]) expect(keepByDefault(module, {})).toBeUndefined()
})
