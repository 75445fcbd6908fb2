/** Tests what the shard of a room hears when the connection of a player ends whom another shard passes on. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import type { NetErrorCode } from '@tickmesh/shared'
import { createLinkPair, type HelloMessage, VirtualScheduler } from '@tickmesh/shared/internal'
import { afterEach, expect, it } from 'vitest'
import { ClientProxy } from '../../../src/cluster/net/client-proxy.ts'
import { WsTransport } from '../../../src/transport/ws-transport.ts'

const HELLO: HelloMessage = { t: 'hello', protocol: 5, game: 'walkers', schema: 1, room: 'den' }
const server = createServer()

afterEach(() => void server.close())

it('a connection counts as cut only if the other shard stops, whatever its player says when it leaves', async () => {
  const heard: unknown[] = []
  const events = new EventTarget()
  const next = (event: string) => new Promise((resolve) => events.addEventListener(event, resolve, { once: true }))
  const transport = new WsTransport({ onDefect: (error) => heard.push(error) })
  server.on('upgrade', (request, socket, head) =>
    transport.handleUpgrade(request, socket, head, (link) =>
      link.attach({
        onMessage: () => void events.dispatchEvent(new Event('hello')),
        onClose({ code }, isCut) {
          heard.push([code, isCut])
          events.dispatchEvent(new Event('close'))
        },
      }),
    ),
  )
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const endings: readonly (readonly [NetErrorCode, boolean])[] = [
    ['CONNECTION_LOST', false],
    ['TIMED_OUT', false],
    ['INTERNAL', false],
    ['SERVER_STOPPING', false],
    ['SERVER_STOPPING', true],
  ]
  for (const [code, isByUs] of endings) {
    const [, link] = createLinkPair(new VirtualScheduler(), {}, {})
    const options = { voucher: () => '', reach: async () => connect(port, '127.0.0.1') }
    const came = next('hello')
    const proxy = new ClientProxy(
      HELLO,
      link,
      { room: 'den', url: '', shard: '0000000000000001', epoch: [1, 1, 1] },
      options,
    )
    await came
    const left = next('close')
    proxy.close({ code, message: '' }, isByUs)
    await left
  }
  expect(heard).toEqual([
    ['CONNECTION_LOST', false],
    ['CONNECTION_LOST', false],
    ['CONNECTION_LOST', false],
    ['SERVER_STOPPING', false],
    ['CONNECTION_LOST', true],
  ])
})
