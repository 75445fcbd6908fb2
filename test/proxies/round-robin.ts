/** A load balancer on loopback: passes each connection to the next place, or to the one after it if nothing listens there. */
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export interface PlaceOfShard {
  readonly host: string
  readonly port: number
}

export class RoundRobin {
  places: readonly PlaceOfShard[] = []
  port = 0
  readonly #sockets = new Set<Socket>()
  readonly #server = createServer((socket) => this.#take(socket, this.places.length))
  #taken = 0

  async open(): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve))
    this.port = (this.#server.address() as AddressInfo).port
    return this
  }

  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #take(socket: Socket, tries: number): void {
    this.#keep(socket)
    const inner = connect(this.places[this.#taken++ % this.places.length] ?? { port: 0 })
    this.#keep(inner)
    const again = (): void => {
      if (tries > 1 && !socket.destroyed) this.#take(socket, tries - 1)
      else socket.destroy()
    }
    inner.once('error', again)
    inner.once('connect', () => {
      inner.off('error', again)
      for (const [one, other] of [
        [socket, inner],
        [inner, socket],
      ] as const) {
        one.on('close', () => other.destroy())
        one.pipe(other)
      }
      if (socket.destroyed) inner.destroy()
    })
  }

  #keep(socket: Socket): void {
    if (this.#sockets.has(socket)) return
    this.#sockets.add(socket)
    socket.on('error', () => socket.destroy())
    socket.on('close', () => this.#sockets.delete(socket))
  }
}
