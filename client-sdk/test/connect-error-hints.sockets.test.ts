/** An error of connecting keeps its cause. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { remedyFor } from '../src/connection/connect-error-hints.ts'
import { connectWebSocket } from '../src/connection/websocket-link.ts'

const options = { scheduler: { now: () => 0, at: () => () => {} } }
afterEach(() => void vi.unstubAllGlobals())

it.each([
  ['https://game.test/', 'ws://play.test', true],
  ['https://game.test/', 'WS://192.168.1.2:8080/tickmesh', true],
  ['https://game.test/', 'ws://localhost.play.test', true],
  ['blob:https://game.test/1', 'ws://play.test', true],
  ['https://game.test/', 'wss://play.test', false],
  ['https://game.test/', 'ws://localhost:8080', false],
  ['http://game.test/', 'ws://play.test', false],
])('in %s, %s is mixed content: %s', (href, url, isMixed) => {
  vi.stubGlobal('location', { href })
  expect(remedyFor(url, 'usual')).toMatch(isMixed ? /mixed content.*wss:/ : /^usual$/)
})

it('names the reason for which the platform refuses a URL', async () => {
  await expect(connectWebSocket('ws://127.0.0.1/#room', options)).rejects.toThrow(/BAD_ARGUMENT.*fragment/)
})

it('names what Node knows about a failed handshake', async () => {
  const server = createServer((_request, response) => response.writeHead(502).end())
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/tickmesh`
  await expect(connectWebSocket(url, options)).rejects.toThrow(/CONNECT_FAILED.*The cause: .*502/)
})
