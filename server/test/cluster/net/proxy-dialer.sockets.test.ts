import { expect, it } from 'vitest'
import { Keyring } from '../../../src/cluster/net/keyring.ts'
import { ProxyDialer } from '../../../src/cluster/net/proxy-dialer.ts'
import { closing, KEY, OTHER_KEY, openPeer } from './port-rig.ts'

const streams = (key = KEY) => new ProxyDialer(new Keyring('test', [key]))

it.each(['127.0.0.1', '::1'])('a player reaches the cluster port of a shard at %s', async (host) => {
  const got: string[] = []
  const peer = await openPeer({ host, player: (socket) => socket.on('data', (bytes) => got.push(bytes.toString())) })
  const stream = await streams().open(host === '::1' ? `[::1]:${peer.port.port}` : peer.address)
  closing({ close: () => stream.destroy() })
  stream.write('hello')
  await expect.poll(() => got).toEqual(['hello'])
  expect(peer.transport.counts).toMatchObject({ received: 0, malformed: 0 })
})

it('more players than a shard accepts from one host at once all get through', { tags: ['long'] }, async () => {
  let count = 0
  const peer = await openPeer({ player: () => count++ })
  const ours = streams()
  const opened = await Promise.all(Array.from({ length: 120 }, () => ours.open(peer.address)))
  for (const stream of opened) closing({ close: () => stream.destroy() })
  await expect.poll(() => count).toBe(120)
})

it('a shard that is gone or has another key is reported', async () => {
  const peer = await openPeer({ player: () => {} })
  await expect(streams(OTHER_KEY).open(peer.address)).rejects.toThrow()
  await peer.close()
  await expect(streams().open(peer.address)).rejects.toThrow('ECONNREFUSED')
  await expect(streams().open('nowhere')).rejects.toThrow('"nowhere"')
})
