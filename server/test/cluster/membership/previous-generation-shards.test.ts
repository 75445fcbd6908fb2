/** Tests which shards are awaited after a restart of the whole cluster, because they may still have matches. */
import { expect, it } from 'vitest'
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
  first.remember(undefined)
  first.remember({ generation: 5, number: 1, voterNames: ['a', 'b'] })
  expect(first.areMissing(view(5, 'a'))).toBe(false)
  const back = new PreviousGenerationShards()
  back.remember({ generation: 5, number: 7, voterNames: ['a', 'b', 'c'] })
  back.remember({ generation: 5, number: 8, voterNames: ['a', 'b'] })
  expect(back.areMissing(view(5, 'a', 'b'))).toBe(false)
})
