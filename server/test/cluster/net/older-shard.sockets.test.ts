import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { createLinkPair, decodeControl, type HelloMessage, VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { WebSocketServer } from 'ws'
import { ClientProxy } from '../../../src/cluster/net/client-proxy.ts'
import { ProxyDialer } from '../../../src/cluster/net/proxy-dialer.ts'
import { closing, openPeer } from './port-rig.ts'

it('a player whose room runs on a shard of an earlier release is passed on to its URL', async () => {
  const older = await openPeer()
  const players = closing(new WebSocketServer({ port: 0, host: '127.0.0.1' }))
  await once(players, 'listening')
  const [, link] = createLinkPair(new VirtualScheduler(), {}, {})
  const hello: HelloMessage = { t: 'hello', protocol: 4, game: 'walkers', schema: 1, room: 'den' }
  const url = `ws://127.0.0.1:${(players.address() as AddressInfo).port}/tickmesh`
  const streams = new ProxyDialer(older.keyring)
  const place = { room: 'den', url, shard: '0000000000000001', epoch: [1, 1, 1] } as const
  const proxy = new ClientProxy(hello, link, place, { voucher: () => '', reach: () => streams.open(older.address) })
  const [socket] = await once(players, 'connection')
  const [message] = await once(socket, 'message')
  expect(decodeControl(new Uint8Array(message).subarray(1))).toEqual({ ok: true, value: hello })
  proxy.close({ code: 'LEFT', message: '' })
})
