import { createLinkPair, decodeControl, type HelloMessage, VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { ClientProxy } from '../../../src/cluster/net/client-proxy.ts'

const HELLO: HelloMessage = { t: 'hello', protocol: 5, game: 'walkers', schema: 1, room: 'den' }
const [OURS, OTHER] = ['0000000000000001', '0000000000000002'] as const
const URL = 'ws://game.example/tickmesh'

it.each([
  ['new', 'NOT_READY', HELLO],
  ['returning', 'CONNECTION_LOST', { ...HELLO, resume: 'token' }],
])("a %s player gets %s when the room's shard is removed, although the others have the same URL", (_, code, hello) => {
  const scheduler = new VirtualScheduler()
  const [near, far] = createLinkPair(scheduler, { delayMs: 1 }, { delayMs: 1 })
  const codes: string[] = []
  near.attach({ onMessage: () => {}, onClose: ({ code }) => codes.push(code) })
  const proxy = new ClientProxy(
    hello,
    far,
    { room: 'den', url: URL, shard: OURS, epoch: [1, 1, 1] },
    { voucher: () => '', reach: () => new Promise(() => {}) },
  )
  proxy.keep([{ life: OURS }, { life: OTHER }])
  scheduler.runUntil(10)
  expect(codes).toEqual([])
  proxy.keep([{ life: OTHER }])
  scheduler.runUntil(20)
  expect(codes).toEqual([code])
})

it('a player whose shard cannot be reached may try again, and does not hear the address of that shard', async () => {
  const scheduler = new VirtualScheduler()
  const [near, far] = createLinkPair(scheduler, { delayMs: 1 }, { delayMs: 1 })
  const heard: unknown[] = []
  near.attach({ onMessage: (_, bytes) => heard.push(decodeControl(bytes.slice(1))), onClose: () => {} })
  const reach = () => Promise.reject(new Error('connect ECONNREFUSED 10.0.0.5:7946'))
  new ClientProxy(HELLO, far, { room: 'den', url: URL, shard: OURS, epoch: [1, 1, 1] }, { voucher: () => '', reach })
  await new Promise((resolve) => setImmediate(resolve))
  scheduler.runUntil(10)
  const message = 'cannot reach the shard that runs the room "den": it does not answer. Try again in a second.'
  expect(heard).toEqual([{ ok: true, value: { t: 'refused', code: 'NOT_READY', message } }])
})

it('a new player has no seat before the shard of the room answers, but a returning one has', () => {
  const isEntering = (hello: HelloMessage): boolean => {
    const [, far] = createLinkPair(new VirtualScheduler(), {}, {})
    const options = { voucher: () => '', reach: () => new Promise<never>(() => {}) }
    return new ClientProxy(hello, far, { room: 'den', url: URL, shard: OURS, epoch: [1, 1, 1] }, options).isEntering
  }
  expect([isEntering(HELLO), isEntering({ ...HELLO, resume: 'token' })]).toEqual([true, false])
})
