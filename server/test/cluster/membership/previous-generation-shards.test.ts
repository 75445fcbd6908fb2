/** Tests which shards are awaited after a restart of the whole cluster, because they may still have matches. */
import { expect, it } from 'vitest'
import type { SavedMembership } from '../../../src/cluster/membership/api.ts'
import { parseSavedMembership } from '../../../src/cluster/membership/messages.ts'
import { PreviousGenerationShards } from '../../../src/cluster/membership/previous-generation-shards.ts'
import { membershipOf } from '../ownership/test-membership.ts'

const view = (generation: number, ...names: string[]) => {
  const { members, ...rest } = membershipOf([])
  const joined = names.map((name) => ({
    ...{ life: name, name, address: name, url: '', zone: '', weight: 1 },
    since: 1,
  }))
  return { ...rest, generation, members: [...members, ...joined.map((one) => ({ ...one, draining: false }))] }
}

it('a shard of the earlier cluster is missing until it has joined the new one', () => {
  const earlier = new PreviousGenerationShards()
  earlier.remember({ generation: 3, number: 9, voterNames: ['a', 'b', 'c'] })
  earlier.remember({ generation: 4, number: 0, voterNames: [], nextVoterNames: ['a', 'b'] })
  earlier.remember({ generation: 5, number: 1, voterNames: ['a', 'b'] })
  expect(earlier.areMissing(view(5, 'a', 'b'))).toBe(true)
  expect(earlier.areMissing(view(5, 'a', 'b', 'c'))).toBe(false)
})

it('none is missing in the first cluster, or for a shard that returns to its own', () => {
  const first = new PreviousGenerationShards()
  first.remember({ generation: 5, number: 1, voterNames: ['a', 'b'] })
  expect(first.areMissing(view(5, 'a'))).toBe(false)
  const back = new PreviousGenerationShards()
  back.remember({ generation: 5, number: 7, voterNames: ['a', 'b', 'c'] })
  back.remember({ generation: 5, number: 8, voterNames: ['a', 'b'] })
  expect(back.areMissing(view(5, 'a', 'b'))).toBe(false)
})

/** A shard of the cluster a, b, c. Each call of `restart` starts a new process on its disk. */
function shardOnDisk() {
  let saved: SavedMembership | undefined = { generation: 3, number: 9, voterNames: ['a', 'b', 'c'] }
  return {
    restart(generation: number, ...voterNames: string[]): PreviousGenerationShards {
      const earlier = new PreviousGenerationShards()
      earlier.open(saved, (memory) => {
        saved = parseSavedMembership(memory)
      })
      earlier.remember({ generation, number: voterNames.length === 0 ? 0 : 1, voterNames })
      return earlier
    },
  }
}

it.each([
  ['has started without it', ['a', 'b']],
  ['was only proposed', []],
])('a shard is still missing after further restarts, if the cluster before %s', (_, voters) => {
  const { restart } = shardOnDisk()
  restart(4, ...voters)
  restart(5, 'a', 'b')
  const earlier = restart(6, 'a', 'b')
  expect([view(6, 'a', 'b'), view(6, 'a', 'b', 'c')].map((one) => earlier.areMissing(one))).toEqual([true, false])
})

it('a shard that was given up is not awaited after the next restart', () => {
  const { restart } = shardOnDisk()
  restart(4, 'a', 'b').giveUp(view(4, 'a', 'b'))
  expect(restart(5, 'a', 'b').areMissing(view(5, 'a', 'b'))).toBe(false)
})

it('a shard that restarts alone does not prolong the wait of its cluster', () => {
  const { restart } = shardOnDisk()
  restart(4, 'a', 'b')
  expect(restart(4, 'a', 'b').areMissing(view(4, 'a', 'b'))).toBe(false)
})

it('the saved membership stays readable, however many shards have gone missing', () => {
  const { restart } = shardOnDisk()
  for (let generation = 4; generation < 30; generation++) restart(generation, 'a', `shard-${generation}`)
  expect(restart(30, 'a').areMissing(view(30, 'a', 'shard-29'))).toBe(true)
})
