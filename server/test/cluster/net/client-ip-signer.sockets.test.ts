/**
 * Tests connections that come through another shard (a proxy). The proxy passes on the client's own address with a
 * signature, and the server must use this address instead of the proxy's. Runs with each WebSocket library.
 */
import { PROTOCOL_VERSION, packControl } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { endingsInBackground } from '../../../../scripts/rigs/in-background.ts'
import { ClientIpSigner } from '../../../src/cluster/net/client-ip-signer.ts'
import { Keyring } from '../../../src/cluster/net/keyring.ts'
import { serve } from '../../../src/index.ts'
import { VOUCHER_HEADER } from '../../../src/transport/listener.ts'
import { walkerRules, walkers } from '../../test-game.ts'
import { skipWithout } from '../../transport/native-uws.ts'

const inBackground = endingsInBackground()

it.each(['ws', 'uWebSockets.js'] as const)(
  '%s passes the signed address of a handshake on to authentication',
  async (transport) => {
    skipWithout(transport)
    const key = Buffer.alloc(32, 9).toString('base64')
    const addresses: string[] = []
    const server = await serve(walkers, walkerRules, {
      ...{ host: '127.0.0.1', transport, log: () => {} },
      cluster: { cluster: 'test', port: 0, keys: [key] },
      authenticate: ({ address }) => {
        addresses.push(address)
        return {}
      },
    })
    try {
      const signedAddress = new ClientIpSigner(new Keyring('test', [key]), () => Date.now()).issue('203.0.113.7')
      for (const headers of [{ [VOUCHER_HEADER]: signedAddress }, {}]) {
        const socket = new WebSocket(server.url, { headers })
        await new Promise((resolve) => socket.once('open', resolve))
        const about = { protocol: PROTOCOL_VERSION, game: walkers.id, schema: walkers.schemaHash }
        socket.send(packControl({ t: 'hello', ...about, room: 'main' }))
        await new Promise((resolve) => socket.once('message', resolve))
        socket.close()
      }
      expect(addresses).toEqual(['203.0.113.7', '127.0.0.1'])
    } finally {
      inBackground(server.close())
    }
  },
)
