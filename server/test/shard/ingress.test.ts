/** Tests where players are sent, without sockets. */
import { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { expect, it } from 'vitest'
import type { Member } from '../../src/core/membership.ts'
import { Ingress } from '../../src/shard/ingress.ts'

function memberOf(name: string, url = `ws://${name}`, draining = false): Member {
  return { life: name, name, address: `${name}:1`, url, zone: '', weight: 1, draining, since: 1 }
}

function ingressOf(others: readonly Member[], isProxy = false): Ingress {
  const ingress = new Ingress({
    isProxy,
    signedAddresses: { issue: () => '' },
    streams: { open: async () => new TLSSocket(new Socket()) },
    member: (shard) => others.find(({ life }) => life === shard),
  })
  ingress.url = 'ws://own'
  ingress.membersChanged([memberOf('own'), ...others], 'own:1')
  return ingress
}

const placeOn = (shard: string, url: string) => ({ room: 'match', url, shard, epoch: [1, 1, 1] as const })

it('players of a shard that stops are spread over the other shards, but not sent to one that stops, too', () => {
  const ingress = ingressOf([memberOf('a'), memberOf('b', 'ws://b', true), memberOf('c')])
  expect([1, 2, 3].map(() => ingress.otherShard()?.url)).toEqual(['ws://a', 'ws://c', 'ws://a'])
  expect(ingressOf([memberOf('b', 'ws://b', true)]).otherShard()).toBeUndefined()
})

it('players behind a load balancer get no address of another shard', () => {
  expect(ingressOf([memberOf('a')], true).otherShard()).toEqual({ url: undefined })
  expect(ingressOf([memberOf('a', 'ws://own')]).otherShard()).toEqual({ url: undefined })
})

it('asks whether another shard answers only if players cannot find that out themselves', async () => {
  const ingress = ingressOf([memberOf('a', 'ws://own'), memberOf('b')])
  expect(ingress.sharesUrl).toBe(true)
  expect(ingress.answers(placeOn('b', 'ws://b'))).toBeUndefined()
  expect(await ingress.answers(placeOn('a', 'ws://own'))).toBe(true)
  expect(await ingress.answers(placeOn('gone', 'ws://own'))).toBe(false)
})
