import { expect, it } from 'vitest'
import type { Build } from '../../src/supervisor/build-copies.ts'
import type { Fleet } from '../../src/supervisor/fleet.ts'
import { checkMemoryForRoll, rollInCluster, rollInTurn } from '../../src/supervisor/rolling-updates.ts'
import type { ShardProcess, ShardState } from '../../src/supervisor/shard-process.ts'

const [OLD, NEW] = ['old', 'new'].map((folder) => ({ folder })) as [Build, Build]

function shardOf(number: number, state: ShardState, build: Build): ShardProcess {
  return { number, name: `shard-${number}`, state, build, isReady: state === 'running' } as ShardProcess
}

const MEMORY = { name: 'the container', limitBytes: 512 * 2 ** 20, usedBytes: 362 * 2 ** 20 }
const LIMITED = { pulse: { limitsMemory: true } } as ShardProcess
const STARTING = shardOf(1, 'starting', OLD)

it('a roll whose new shards do not fit beside the old ones is refused', () => {
  expect(() => checkMemoryForRoll([LIMITED, LIMITED], MEMORY)).not.toThrow()
  expect(() => checkMemoryForRoll([STARTING, LIMITED, LIMITED], MEMORY)).toThrow('only 150 MB are free')
})

it.each([{ limitsMemory: false }, {}])('shards whose heartbeats say %o roll whatever memory is free', (pulse) => {
  const shard = { pulse } as ShardProcess
  expect(() => checkMemoryForRoll([STARTING, shard, shard], MEMORY)).not.toThrow()
})

it.each([
  ['runs', 'running', true, 'new'],
  ['is starting', 'starting', true, 'new'],
  ['has crashed and waits for its restart', 'dead', true, 'new'],
  ['was killed by the user', 'dead', false, 'old'],
  ['is drained by the user', 'draining', false, 'old'],
  ['is frozen', 'frozen', true, 'old'],
] as const)(
  'after a roll in turn, a shard that %s (%s, kept: %s) has the %s build',
  async (_, state, isKept, folder) => {
    const shards = [shardOf(0, 'running', OLD), shardOf(1, state, OLD)]
    const fleet: Fleet = {
      shards: () => [...shards],
      isStopping: () => false,
      isKept: ({ number }) => number === 0 || isKept,
      tryOut: (build, number = shards.length) => (shards[number] = shardOf(number, 'running', build)),
      keep() {},
      crashesOf: () => 0,
      drain: async () => {},
      forget() {},
      until: async () => {},
      say() {},
    }
    expect(await rollInTurn(fleet, NEW)).toBe(true)
    expect(shards.map(({ build }) => build.folder)).toEqual(['new', folder])
  },
)

it('a roll in a cluster without a quorum stops at the first shard, and leaves that running with its old build', async () => {
  const shards = [shardOf(0, 'running', OLD), shardOf(1, 'running', OLD)]
  const kept = new Set(shards)
  const fleet: Fleet = {
    shards: () => [...shards],
    isStopping: () => false,
    isKept: (shard) => kept.has(shard),
    tryOut: (build, number = shards.length) => (shards[number] = shardOf(number, 'starting', build)),
    keep: (shard) => void kept.add(shard),
    crashesOf: () => 0,
    drain: async (shard) => void kept.delete(shard),
    forget() {},
    until: async () => {},
    say() {},
  }
  expect(await rollInCluster(fleet, NEW)).toBe(false)
  expect(shards.map((shard) => [shard.state, shard.build.folder, kept.has(shard)])).toEqual([
    ['starting', 'old', true],
    ['running', 'old', true],
  ])
})
