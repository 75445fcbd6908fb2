import { expect, it } from 'vitest'
import type { OwnershipCallbacks } from '../../../src/cluster/ownership/api.ts'
import { Ownership } from '../../../src/cluster/ownership/ownership.ts'
import { hash, lifeOf, memberOf, membershipOf, numbers } from './test-membership.ts'

/** A checksum of the coordinators and standby candidates of many rooms, while members join, drain and leave. */
function placements(): number {
  const [self, nothing] = [lifeOf(0), () => {}]
  const versionOf = (shard: string) => (shard.endsWith('7') ? 'other' : 'same')
  const callbacks = { holds: () => [], lost: nothing } as unknown as OwnershipCallbacks
  const rooms = new Ownership({ life: self, hash, random: () => 0, mayAct: () => true, versionOf }, callbacks, {
    send: nothing,
  })
  const all = numbers(40).map((i) => memberOf(i, { zone: i < 30 ? `zone-${i % 7}` : '', weight: 10 + ((i * 37) % 91) }))
  const steps = [
    all.slice(0, 3),
    all.slice(0, 30),
    all,
    all.map((member, i) => ({ ...member, draining: i % 3 === 1 })),
    all.filter((_, i) => i % 3 !== 1),
    all.map((member) => ({ ...member, draining: versionOf(member.life) === 'same' })),
    all.map((member) => ({ ...member, draining: true })),
  ]
  const found = steps.map((members, at) => {
    rooms.viewInstalled(membershipOf(members, at + 1), undefined, 0, 0)
    return [rooms.sampleRing(200), numbers(200).map((room) => [...rooms.eachCandidate(`room-${room}`)])]
  })
  return hash(JSON.stringify(found))
}

it('places rooms and standbys as shards of the release 22f92827 do', () => {
  // That release has computed this number. If shards disagree on a room's coordinator, the room can get two owners.
  expect(placements()).toBe(837529129)
})
