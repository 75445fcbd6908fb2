/** Tests that a server without free UDP ports refuses WebRTC, instead of ending with all its matches. */
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { afterEach, describe, expect, it } from 'vitest'
import { connectWebRtc } from '../../../client-sdk/test/connect-webrtc.ts'
import type { WebRtcOptions } from '../../src/transport/rtc-options.ts'
import { type RtcServer, scheduler, startRtcServer } from './rtc-server.ts'

const servers: RtcServer[] = []
const others: Socket[] = []
const troubles: string[] = []
afterEach(async () => {
  troubles.length = 0
  await Promise.all(servers.splice(0).map((server) => server.stop()))
  await Promise.all(others.splice(0).map((socket) => new Promise<void>((resolve) => socket.close(() => resolve()))))
})

async function start(webrtc: WebRtcOptions): Promise<RtcServer> {
  const server = await startRtcServer({
    webrtc: { bindAddress: '127.0.0.1', ...webrtc },
    onTrouble: (message) => troubles.push(message),
  })
  servers.push(server)
  return server
}

/** Another program that has a UDP port. */
async function takePort(): Promise<number> {
  const socket = createSocket('udp4').bind(0, '127.0.0.1')
  await once(socket, 'listening')
  others.push(socket)
  return socket.address().port
}

const connect = (server: RtcServer) => connectWebRtc(server.url(), { scheduler })

it('a server binds to a host name, and names its address to players', async () => {
  const server = await start({ bindAddress: 'localhost' })
  const link = await connect(server)
  link.close({ code: 'LEFT', message: '' })
  expect(server.transport.isOpenTo('203.0.113.7')).toBe(false)
})

describe('a server without a free UDP port', () => {
  it('says at its start who has the port, refuses WebRTC, and accepts it once the port is free', async () => {
    const port = await takePort()
    const server = await start({ portRange: { begin: port, end: port } })
    expect(troubles).toEqual([expect.stringContaining(`UDP port ${port} is taken by another program`)])
    for (let n = 0; n < 3; n++) await expect(connect(server)).rejects.toThrow('no free UDP port')
    expect(server.gate).toMatchObject({ inside: 0, leftTwice: 0 })
    expect(troubles).toHaveLength(1)
    const [other] = others.splice(0)
    await new Promise<void>((resolve) => other?.close(() => resolve()))
    const link = await connect(server)
    link.close({ code: 'LEFT', message: '' })
  })

  it('refuses only the players for whom the range has no port', async () => {
    const begin = await takePort()
    const server = await start({ portRange: { begin, end: begin + 1 } })
    const first = await connect(server)
    await expect(connect(server)).rejects.toThrow('no free UDP port')
    expect(server.transport.peerCount).toBe(1)
    expect(server.gate.inside).toBe(1)
    await expect.poll(() => troubles).toEqual([expect.stringContaining(`from ${begin} to ${begin + 1} are taken`)])
    first.close({ code: 'LEFT', message: '' })
  })

  it('names a bind address that the machine does not have', async () => {
    const server = await start({ bindAddress: '198.51.100.7' })
    expect(troubles).toEqual([expect.stringContaining('198.51.100.7 is no address of this machine')])
    await expect(connect(server)).rejects.toThrow('no free UDP port')
  })
})
