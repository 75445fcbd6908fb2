/** Calls to party members who were between two shards when their match began. */
import { expect, it } from 'vitest'
import { LateFriends, type LateFriendsOptions } from '../../src/lobby/late-friends.ts'

const placeOf = (ticket: string) => ({ room: 'den', url: 'ws://shard', ticket })
const present = (...ids: string[]) => new Map(ids.map((id) => [id, { id, name: id, where: 'lobby' }]))

it('a member whose shard was gone when the match began is called again, once, and one who goes later is not', () => {
  const calls: string[] = []
  const call: LateFriendsOptions['call'] = (_, places) => calls.push(...places.keys())
  const late = new LateFriends({ call } as LateFriendsOptions)
  late.began('party', placeOf('ada'), new Map(['ada', 'bob', 'cy'].map((id) => [id, placeOf(id)])), 0)
  late.repeatCalls(present('ada', 'cy'), 100)
  expect(calls).toEqual([])
  late.repeatCalls(present('ada', 'bob'), 6_000)
  late.repeatCalls(present('ada', 'bob', 'cy'), 7_000)
  expect(calls).toEqual(['bob'])
})
