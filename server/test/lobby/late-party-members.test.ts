/** Calls to party members who could not follow when their match began. */
import { expect, it } from 'vitest'
import { LatePartyMembers, type LatePartyMembersOptions } from '../../src/lobby/late-party-members.ts'

const placeOf = (ticket: string) => ({ room: 'den', url: 'ws://shard', ticket })
const present = (versions: Record<string, string>) => ({
  person: (id: string) =>
    versions[id] === undefined ? undefined : { id, name: id, where: 'lobby', version: versions[id] },
})

function matchOf(members: readonly string[]) {
  const calls: string[] = []
  const call: LatePartyMembersOptions['call'] = (_, places) => calls.push(...places.keys())
  const late = new LatePartyMembers({ call } as LatePartyMembersOptions)
  const places = new Map(members.map((id) => [id, placeOf(id)]))
  late.began('party', { place: placeOf('ada'), places, version: 'new' }, 0)
  return { late, calls }
}

it('a member whose shard was gone when the match began is called again, once, and one who goes later is not', () => {
  const { late, calls } = matchOf(['ada', 'bob', 'cy'])
  late.repeatCalls(present({ ada: 'new', cy: 'new' }), 100)
  expect(calls).toEqual([])
  late.repeatCalls(present({ ada: 'new', bob: 'new' }), 6_000)
  late.repeatCalls(present({ ada: 'new', bob: 'new', cy: 'new' }), 7_000)
  expect(calls).toEqual(['bob'])
})

it('a member who had another version when the match began is called again after its reload', () => {
  const { late, calls } = matchOf(['ada', 'bob'])
  for (const nowMs of [100, 200]) late.repeatCalls(present({ ada: 'new', bob: 'old' }), nowMs)
  expect(calls).toEqual([])
  late.repeatCalls(present({ ada: 'new', bob: 'new' }), 900)
  expect(calls).toEqual(['bob'])
})
