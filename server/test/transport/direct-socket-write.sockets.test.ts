import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { TLSSocket } from 'node:tls'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { IS_WINDOWS } from '../../../scripts/rigs/windows.ts'
import { descriptorOf, writeAtOnce } from '../../src/transport/direct-socket-write.ts'
import { WsFrameWriter } from '../../src/transport/ws-frame-writer.ts'

const opened: Socket[] = []
afterEach(() => {
  for (const socket of opened.splice(0)) socket.destroy()
})

async function pair() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [socket] = await once(server, 'connection')
  server.close()
  opened.push(client, socket)
  return { client, socket }
}

describe('frames that are written without the stream', () => {
  beforeEach(({ skip }) => skip(IS_WINDOWS, 'Sockets of Windows have no file descriptor.'))

  it('arrive as those written through the stream do, also when the buffer of the system fills up', {
    tags: ['long'],
  }, async () => {
    const received = async (isDirect: boolean) => {
      const { client, socket } = await pair()
      const descriptor = isDirect ? descriptorOf(socket) : -1
      const writer = new WsFrameWriter()
      // The client reads nothing yet, and no system buffers 24 MB.
      for (let n = 0; n < 2_400; n++) writer.write(socket, descriptor, new Uint8Array((n * 977) % 20_011).fill(n))
      expect(socket.writableLength).toBeGreaterThan(0)
      socket.end()
      return Buffer.concat(await client.toArray())
    }
    const [direct, plain] = [await received(true), await received(false)]
    expect(direct.length).toBe(plain.length)
    expect(direct.equals(plain)).toBe(true)
  })

  it('never reach another socket that has got the descriptor of a closed one', async () => {
    const { socket } = await pair()
    const descriptor = descriptorOf(socket)
    expect(writeAtOnce(socket, descriptor, Uint8Array.of(1), 1)).toBe(1)
    socket.destroy()
    const other = await pair()
    expect(writeAtOnce(socket, descriptorOf(other.socket), Uint8Array.of(1), 1)).toBe(0)
  })

  it('are not used with TLS, nor for streams that are no sockets', async () => {
    const { socket } = await pair()
    const secure = new TLSSocket(socket, { isServer: true })
    opened.push(secure)
    expect(descriptorOf(secure)).toBeLessThan(0)
    expect(descriptorOf(new PassThrough())).toBeLessThan(0)
  })
})
