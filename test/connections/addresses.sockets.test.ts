/** Tests that players reach a server by all the addresses that people write for it. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join, lobby, spectate } from '@tickmesh/client'
import { type Server, serve } from '@tickmesh/server'
import { afterEach, describe, expect, it } from 'vitest'
import { WebSocketServer } from 'ws'
import { dial } from '../../client-sdk/src/connection/dial.ts'
import { serverUrl } from '../../client-sdk/src/connection/server-url.ts'
import { type Walkers, walkerRules, walkers } from '../../server/test/test-game.ts'
import { realScheduler as scheduler } from '../../server/test/transport/listener-rig.ts'
import { skipWithout } from '../../server/test/transport/native-uws.ts'

let server: Server<Walkers> | undefined
afterEach(() => server?.close())

const open = async (url: string): Promise<void> => {
  const link = await dial(serverUrl(url), { scheduler })
  link.close({ code: 'LEFT', message: '' })
}

describe.each(['ws', 'uWebSockets.js'] as const)('a server on %s', (transport) => {
  const start = async (path: string) => {
    skipWithout(transport)
    server = await serve(walkers, walkerRules, { host: '127.0.0.1', transport, path, log: () => {} })
    return `127.0.0.1:${server.port}`
  }

  it.each(['/tickmesh', '/', '/games/walkers', 'play/'])(
    'with the path %s takes players that know only host and port, or add a slash',
    async (path) => {
      const host = await start(path)
      const inner = path.replace(/^\/|\/$/g, '')
      const ends = inner === '' ? ['', '/'] : ['', '/', `/${inner}`, `/${inner}/`]
      for (const url of ['', 'ws://', 'http://'].map((scheme) => scheme + host))
        for (const end of ends) await open(url + end)
      await expect(open(`ws://${host}/elsewhere`)).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
    },
  )

  it('can be joined, watched and asked for its lobby by host and port', async () => {
    skipWithout(transport)
    server = await serve(walkers, walkerRules, {
      ...{ host: '127.0.0.1', transport, log: () => {}, path: '/play' },
      ...{ spectators: {}, lobby: true },
    })
    const url = `ws://127.0.0.1:${server.port}`
    const room = await join(walkers, url)
    const watching = await spectate(walkers, url)
    const visit = await lobby(walkers, url)
    const second = await join(walkers, await visit.create())
    expect([room.seat, watching.seat, second.seat]).toEqual([1, 0, 1])
    visit.close()
    for (const each of [room, watching, second]) await each.leave()
  })
})

it.each(['/tickmesh', '/', '/play'])('a server with the path %s takes WebRTC by host and port', async (path) => {
  server = await serve(walkers, walkerRules, { host: '127.0.0.1', path, webrtc: true, log: () => {} })
  const link = await dial(`ws://127.0.0.1:${server.port}`, { scheduler, link: 'webrtc' })
  expect(link.kind).toBe('webrtc')
  link.close({ code: 'LEFT', message: '' })
})

describe('a server that takes WebSockets at one path only, such as an older one', () => {
  it.each(['/tickmesh', '/'])('%s is found by host and port', async (path) => {
    const http = createServer()
    const sockets = new WebSocketServer({ server: http, path })
    await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve))
    await open(`127.0.0.1:${(http.address() as AddressInfo).port}`)
    sockets.close()
    http.close()
  })
})

it('an error names all addresses that were tried', async () => {
  server = await serve(walkers, walkerRules, { host: '127.0.0.1', log: () => {} })
  const url = `ws://127.0.0.1:${server.port}`
  await server.close()
  await expect(open(url)).rejects.toThrow(`${url} could not be reached, nor could ${url}/tickmesh. Check that`)
  await expect(open(`${url}/play`)).rejects.toThrow(`${url}/play could not be reached. Check that`)
})
