import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defineGame } from 'tickmesh'
import { expect, it, onTestFinished } from 'vitest'
import { gameModule } from '../../src/project/game-module.ts'
import { keepByDefault, withKeptMatches } from '../../src/project/restart-persistence-default.ts'
import { sharingOptions, withEditionDefaults } from '../../src/supervisor/port-sharing.ts'

const of = (edition: number) =>
  gameModule({ game: defineGame({ id: 'pond', edition, input: {}, entities: {} }), rules: {} }, 'game.ts')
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
  expect(keepByDefault(of(3), options as never, isOneMachine)).toEqual(added)
})

it.each([
  [3, [], true, [true, 0]],
  [3, ['--keep-matches'], true, [true, 0]],
  [3, ['--standby=1'], true, [true, 1]],
  [3, ['--no-keep-matches'], true, [false, undefined]],
  [3, [], false, [false, undefined]],
  [3, ['--keep-matches'], false, [false, undefined]],
  [2, ['--keep-matches'], true, [true, undefined]],
  [4, ['--join=127.0.0.1'], true, [undefined, undefined]],
  [5, ['--join=127.0.0.1'], true, [true, undefined]],
  [5, ['--join=127.0.0.1'], false, [false, undefined]],
])(
  'in edition %i, shards with %j (folder usable: %s) have keepMatches and holders %j',
  async (edition, flags, isUsable, expected) => {
    const options = await withEditionDefaults(sharingOptions({}, flags, {}), of(edition), {
      ask: async () => isUsable,
    } as never)
    expect([options.keepMatches, options.cluster?.standby?.holders]).toEqual(expected)
  },
)

it('a server with a game of an earlier edition keeps no matches by default', () => {
  for (const module of [of(1), of(2), { ...of(3), games: [of(2)] }]) expect(keepByDefault(module, {})).toBeUndefined()
})

it.each([
  [4, {}, undefined],
  [5, {}, { ...ON_DISK, matchesDir: join('a', 'journals') }],
  [5, { matchesDir: 'mine' }, { ...ON_DISK, matchesDir: 'mine' }],
  [5, { keepMatches: true }, { matchesDir: join('a', 'journals') }],
  [4, { keepMatches: true }, undefined],
  [5, { keepMatches: false }, undefined],
  [5, { agones: true }, undefined],
])('in edition %i, a shard with a data folder and %j gets %j', (edition, options, added) => {
  expect(keepByDefault(of(edition), { cluster: { cluster: 'c', dataDir: 'a' }, ...options })).toEqual(added)
})

it('a shard whose folder is in use, unusable or not named warns, and keeps no matches', {
  tags: ['long'],
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-kept-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'file'), '')
  const outcomes = []
  for (const name of ['a', 'b', 'a', 'file', undefined]) {
    const cluster = { cluster: 'c', ...(name && { dataDir: join(folder, name) }) }
    const { keepMatches } = await withKeptMatches(of(5), { cluster, log: ({ message }) => outcomes.push(message) })
    if (keepMatches) outcomes.push('kept')
  }
  const warnings = ['another server uses it', 'cannot use', 'no data folder']
  expect(outcomes).toEqual(['kept', 'kept', ...warnings.map((text) => expect.stringContaining(text))])
})
