import { expect, it } from 'vitest'
import type { Build } from '../../src/shards/builds.ts'
import { type Fleet, rollInTurn } from '../../src/shards/rolls.ts'
import type { ShardProcess, ShardState } from '../../src/shards/shard-process.ts'

const [OLD, NEW] = ['old', 'new'].map((folder) => ({ folder })) as [Build, Build]

function shardOf(number: number, state: ShardState, build: Build): ShardProcess {
  return { number, name: `shard-${number}`, state, build, isReady: state === 'running' } as ShardProcess
}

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
      drain: async () => {},
      forget() {},
      until: async () => {},
      say() {},
    }
    expect(await rollInTurn(fleet, NEW)).toBe(true)
    expect(shards.map(({ build }) => build.folder)).toEqual(['new', folder])
  },
)
