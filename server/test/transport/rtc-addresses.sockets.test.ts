/** Tests WebRTC behind port mappings and proxies, and with lists of ICE servers that change. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { Link } from '@tickmesh/shared/internal'
import { afterEach, expect, it } from 'vitest'
import { connectWebRtc } from '../../../client-sdk/test/connect-webrtc.ts'
import { freePort } from '../../../scripts/rigs/free-ports.ts'
import { canary, expectCanary, Recorder } from '../link-conformance.ts'
import { PortMapping } from './port-mapping.ts'
import { type RtcServer, scheduler, startRtcServer } from './rtc-server.ts'

const ends: (() => unknown)[] = []
const troubles: string[] = []
afterEach(async () => {
  troubles.length = 0
  for (const end of ends.splice(0).reverse()) await end()
})

async function start(options: Parameters<typeof startRtcServer>[0]): Promise<RtcServer> {
  const server = await startRtcServer({ onTrouble: (message) => troubles.push(message), ...options })
  ends.push(() => server.stop())
  return server
}

async function connect(url: string, iceServers: Parameters<typeof connectWebRtc>[1]['iceServers'] = []): Promise<Link> {
  const link = await connectWebRtc(url, { scheduler, iceServers })
  ends.push(() => link.close({ code: 'LEFT', message: '' }))
  return link
}

it('players get in through a port mapping, by the public address and port', async () => {
  const port = await freePort()
  const mapping = await PortMapping.to(port)
  ends.push(() => mapping.close())
  const server = await start({
    webrtc: {
      bindAddress: '127.0.0.1',
      portRange: { begin: port, end: port },
      publicAddress: '127.0.0.1',
      publicPort: mapping.port,
    },
  })
  const atServer: Recorder[] = []
  server.onLink = (link) => atServer.push(new Recorder(link))
  for (let n = 0; n < 2; n++) {
    const link = await connect(server.url())
    link.send('reliable', canary(n, 7, 100))
    await expect.poll(() => atServer[n]?.messages.length).toBe(1)
    expectCanary(atServer[n]?.messages[0] ?? new Uint8Array(12), n, 7)
  }
  expect(mapping.clients).toBe(2)
})

it('players get in through a proxy that cuts off the path', async () => {
  const server = await start({})
  // With `location /arena { proxy_pass http://game/; }`, nginx passes `/arena/rtc` on as `//rtc`.
  const proxy = createServer(async (request, response) => {
    const path = (request.url ?? '').replace(/^\/arena/, '/')
    const answer = await fetch(`http://127.0.0.1:${server.port}${path}`, { method: 'POST', body: await text(request) })
    response.writeHead(answer.status).end(await answer.text())
  }).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  ends.push(() => proxy.close())
  await connect(`ws://127.0.0.1:${(proxy.address() as AddressInfo).port}/arena`)
  expect((await fetch(`http://127.0.0.1:${server.port}/rtc`, { method: 'POST' })).status).toBe(404)
  expect((await fetch(`http://127.0.0.1:${server.port}/rtc?tickmesh`, { method: 'POST' })).status).toBe(400)
})

it('players behind a proxy are refused at once if they can reach no address of the server, and the log says so', async () => {
  const server = await start({})
  const from = (address: string) =>
    fetch(`${server.url().replace('ws', 'http')}/rtc`, {
      method: 'POST',
      body: '{"sdp":"v=0"}',
      headers: { 'x-forwarded-for': address },
    }).then((answer) => answer.json())
  expect(await from('203.0.113.7')).toMatchObject({ code: 'NOT_READY' })
  expect(troubles).toEqual([expect.stringContaining('names 127.0.0.1, which players elsewhere cannot reach')])
  expect(await from('127.0.0.1')).toMatchObject({ code: 'MALFORMED' })
  expect(server.gate).toMatchObject({ inside: 0, leftTwice: 0 })
})

it('players can use a TURN server whose credentials were missing when the server started', async () => {
  let isReady = false
  const server = await start({
    webrtc: {
      bindAddress: '127.0.0.1',
      iceServers: () => {
        if (!isReady) throw new Error('the vault is closed')
        return ['turn:ada:secret@127.0.0.1:3478']
      },
    },
  })
  const offer = () =>
    fetch(`${server.url().replace('ws', 'http')}/rtc`, {
      method: 'POST',
      body: '{"sdp":"v=0"}',
      headers: { 'x-forwarded-for': '203.0.113.7' },
    }).then((answer) => answer.json())
  expect(await offer()).toMatchObject({ code: 'NOT_READY' })
  isReady = true
  // The server now reads the offer, which is none.
  expect(await offer()).toMatchObject({ code: 'MALFORMED' })
})

it('a server with one UDP port warns once that it ignores the TURN servers that a function returns', async () => {
  const [port, relayPort] = [await freePort(), await freePort()]
  const iceServers = () => [`turn:ada:secret@127.0.0.1:${relayPort}`]
  const webrtc = { bindAddress: '127.0.0.1', portRange: { begin: port, end: port }, iceServers }
  const server = await start({ webrtc, onUnreached: (message) => troubles.push(message) })
  await connect(server.url())
  expect(troubles).toEqual([expect.stringContaining('ignores the TURN servers')])
})

it('functions return the ICE servers for each connection, and the server survives one that fails', async () => {
  let asked = 0
  const server = await start({
    webrtc: {
      bindAddress: '127.0.0.1',
      iceServers: () => {
        asked++
        if (asked === 3) throw new Error('the vault is closed')
        return []
      },
    },
  })
  const own: string[] = []
  const iceServers = async () => {
    own.push('asked')
    return []
  }
  await connect(server.url(), iceServers)
  expect(troubles).toEqual([])
  await connect(server.url(), iceServers)
  expect([asked, own.length]).toEqual([3, 2])
  expect(troubles).toEqual([expect.stringContaining('the vault is closed')])
})

it('a client whose function iceServers fails gets an error that names it', async () => {
  const server = await start({})
  const iceServers = () => Promise.reject(new Error('no credentials today'))
  await expect(connect(server.url(), iceServers)).rejects.toThrow('function iceServers failed: no credentials today')
})
