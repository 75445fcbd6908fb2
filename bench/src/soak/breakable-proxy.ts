/** A TCP proxy between the bots and the server. It can break connections without closing them properly. */

import type { AddressInfo } from 'node:net'
import { connect, createServer, type Server, type Socket } from 'node:net'

export class BreakableProxy {
  private readonly server: Server
  private readonly pairs = new Set<readonly [Socket, Socket]>()

  private constructor(server: Server) {
    this.server = server
  }

  static async to(port: number): Promise<BreakableProxy> {
    const server = createServer()
    const breakableProxy = new BreakableProxy(server)
    server.on('connection', (near) => breakableProxy.lay(near, port))
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return breakableProxy
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port
  }

  get count(): number {
    return this.pairs.size
  }

  cutOldest(): void {
    for (const pair of this.pairs) {
      for (const socket of pair) socket.resetAndDestroy()
      return
    }
  }

  close(): void {
    this.server.close()
  }

  private lay(near: Socket, port: number): void {
    const far = connect({ port, host: '127.0.0.1', noDelay: true })
    const pair = [near.setNoDelay(true), far] as const
    this.pairs.add(pair)
    const over = () => {
      this.pairs.delete(pair)
      for (const socket of pair) socket.destroy()
    }
    for (const socket of pair) socket.on('error', over).on('close', over)
    near.pipe(far)
    far.pipe(near)
  }
}
