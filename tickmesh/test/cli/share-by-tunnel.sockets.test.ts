import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { behindTunnel } from '../../src/share/share-by-tunnel.ts'
import { openGateway } from '../../src/share/tunnel-gateway.ts'
import { ask } from './fake-tunnel.ts'

it("the door passes on none of a visitor's paths, and only the address that the tunnel added", async () => {
  const asked: string[] = []
  const server = createServer(({ url, headers }, response) => {
    asked.push(`${url} ${headers['x-forwarded-for']} ${headers.authorization}`)
    response.writeHead(403).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const inner = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const door = await openGateway({ server: async () => inner, page: async () => undefined })
  const headers = { 'x-forwarded-for': '127.0.0.1, 203.0.113.7', authorization: 'Bearer x' }
  expect((await ask(door, '/metrics')).status).toBe(503)
  await ask(door, '/dashboard/origin', 'POST')
  await ask(door, '/metrics?a=1&shard=2', 'GET', { ...headers, connection: 'Upgrade', upgrade: 'websocket' })
  expect(asked).toEqual(['/tickmesh/origin 0.0.0.0 undefined', '/?shard=2 203.0.113.7 undefined'])
})

it("adds the door to the author's proxies, and refuses options that lead players past the tunnel", () => {
  const { trustedProxies } = behindTunnel({ trustedProxies: ['10.0.0.1'], host: '192.168.1.5' }, undefined)
  expect(trustedProxies).toEqual(['10.0.0.1', 'loopback', '192.168.1.5'])
  expect(behindTunnel({ trustRealIp: true }, undefined).trustRealIp).toBe(false)
  expect(() => behindTunnel({}, '--shard-url')).toThrow('--shard-url does not work with --share')
  expect(() => behindTunnel({ tls: { certFile: 'a', keyFile: 'b' } }, undefined)).toThrow('--tls-cert-file')
})
