/** Tests the search for rooms with a stand-in for the cluster node. */
import { expect, it } from 'vitest'
import type { SavedMembership } from '../../src/cluster/membership/api.ts'
import { PreviousGenerationShards } from '../../src/cluster/membership/previous-generation-shards.ts'
import type { Membership } from '../../src/core/membership.ts'
import type { LocateAnswer } from '../../src/core/room-location.ts'
import { type FinderRuntime, RoomFinder } from '../../src/shard/room-finder.ts'

function memberOf(name: string): Membership['members'][number] {
  return { life: name, name, address: `${name}:1`, url: `ws://${name}`, zone: '', weight: 1, draining: false, since: 1 }
}

function membershipOf(generation: number, names: readonly string[]): Membership {
  return { cluster: 'c', generation, number: 1, members: names.map(memberOf), voters: [...names] }
}

/** A shard in a cluster that was started anew. In the one before, there were the shards a and b. */
function started(answer: LocateAnswer | undefined, nowMs = () => 0) {
  const earlier = new PreviousGenerationShards()
  const saved: SavedMembership[] = []
  earlier.open({ generation: 3, number: 7, voterNames: ['a', 'b'] }, (memory) => saved.push(memory))
  earlier.remember({ generation: 4, number: 1, voterNames: ['a'] })
  const names = ['a']
  const locate = (_id: unknown, _nowMs: number, done: (answer: LocateAnswer) => void): void => {
    if (answer !== undefined) done(answer)
  }
  const node = {
    get view() {
      return membershipOf(4, names)
    },
    mayAct: () => true,
    rooms: { locate, create: locate, lateJournals: undefined },
    versions: { runsElsewhere: () => false, isCurrent: () => false },
  }
  const runtime: FinderRuntime = { node, call: (use) => use(node, 0) }
  const finder = new RoomFinder(() => runtime, earlier, { returnMs: 37_000, nowMs })
  finder.joined()
  return { finder, saved, join: (name: string) => names.push(name) }
}

it('a room counts as missing only when all shards of the earlier cluster are back', async () => {
  const { finder, join } = started({ kind: 'none' })
  expect(await finder.locate('match')).toMatchObject({ kind: 'unknown' })
  expect(await finder.create({ id: 'match' })).toMatchObject({ kind: 'unknown' })
  join('b')
  expect(await finder.locate('match')).toEqual({ kind: 'none' })
})

it('the name of a missing shard stays on disk until the wait for it is over', async () => {
  let nowMs = 0
  const { finder, saved } = started({ kind: 'none' }, () => nowMs)
  nowMs = 36_999
  finder.expire()
  expect(saved.map(({ missingNames }) => missingNames)).toEqual([['b']])
  for (nowMs of [37_000, 38_000]) finder.expire()
  expect(saved.map(({ missingNames }) => missingNames)).toEqual([['b'], undefined])
  expect(await finder.locate('match')).toEqual({ kind: 'none' })
})

it('a shard that leaves the cluster answers the requests that the cluster has not answered', async () => {
  const { finder } = started(undefined)
  const answers = [finder.locate('match'), finder.create({})]
  finder.left()
  for (const answer of answers) expect(await answer).toMatchObject({ kind: 'unknown' })
})

it('before the cluster port is open, no room can be found', async () => {
  const finder = new RoomFinder(() => undefined, new PreviousGenerationShards())
  expect(finder.mayAct()).toBe(false)
  expect(await finder.locate('match')).toMatchObject({ kind: 'unknown' })
})

it.each(['none', 'lost'] as const)('a shard that stores its matches does not pass on the answer "%s"', async (kind) => {
  const { finder, join } = started({ kind })
  join('b')
  finder.isStopping = true
  expect(await finder.locate('match')).toMatchObject({ kind: 'unknown' })
})
