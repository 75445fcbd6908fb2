/** Members and memberships for tests, and the hash function that shards use. */
import xxhash from 'xxhash-wasm'
import type { Member, Membership } from '../../../src/core/membership.ts'

const { h32 } = await xxhash()

export const hash = (text: string): number => h32(text)

export function lifeOf(number: number): string {
  return number.toString(16).padStart(16, '0')
}

export function memberOf(number: number, change: Partial<Member> = {}): Member {
  return {
    life: lifeOf(number),
    name: `shard-${number}`,
    address: `10.0.0.${number}:7946`,
    url: `ws://shard-${number}`,
    zone: '',
    weight: 100,
    draining: false,
    since: 1,
    ...change,
  }
}

export function membershipOf(members: readonly Member[], number = 1): Membership {
  const shardIds = members.map(({ life: shardId }) => shardId)
  return { cluster: 'test', generation: 1, number, members, voters: shardIds.slice(0, 7) }
}

export function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i)
}
