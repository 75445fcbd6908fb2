/** A UDP port mapping, as Docker or a router has it: each client gets a socket of its own towards the server. */
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'

const HOST = '127.0.0.1'

export class PortMapping {
  readonly #outside: Socket
  readonly #inside = new Map<number, Socket>()

  private constructor(outside: Socket, serverPort: number) {
    this.#outside = outside
    outside.on('message', (bytes, { port }) => this.#socketFor(port).send(bytes, serverPort, HOST))
  }

  static async to(serverPort: number): Promise<PortMapping> {
    const outside = createSocket('udp4').bind(0, HOST)
    await once(outside, 'listening')
    return new PortMapping(outside, serverPort)
  }

  /** The port at which clients reach the server. */
  get port(): number {
    return this.#outside.address().port
  }

  /** How many clients have sent something. */
  get clients(): number {
    return this.#inside.size
  }

  #socketFor(clientPort: number): Socket {
    const known = this.#inside.get(clientPort)
    if (known !== undefined) return known
    const socket = createSocket('udp4')
    socket.on('message', (bytes) => this.#outside.send(bytes, clientPort, HOST))
    socket.on('error', () => {})
    this.#inside.set(clientPort, socket)
    return socket
  }

  close(): void {
    for (const socket of [this.#outside, ...this.#inside.values()]) socket.close()
  }
}
