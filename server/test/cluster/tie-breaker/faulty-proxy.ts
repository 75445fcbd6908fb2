/** A TCP proxy in front of a store, which can lose the store's answers or let it seem to hang. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export interface FaultyProxy {
  readonly port: number
  /** `lose-answers` passes requests on, and drops what comes back. `hang` drops both. Connections stay open. */
  fault: 'none' | 'lose-answers' | 'hang'
  /** Resolves when the proxy next drops bytes. */
  dropped(): Promise<unknown>
  /** Closes all connections. */
  cut(): void
  close(): Promise<void>
}

export async function startFaultyProxy(storePort: number): Promise<FaultyProxy> {
  const sockets = new Set<Socket>()
  const pass = (from: Socket, to: Socket, passes: () => boolean): void => {
    sockets.add(from)
    from.on('data', (bytes) => (passes() ? to.write(bytes) : server.emit('dropped')))
    from.on('error', () => to.destroy())
    from.on('close', () => {
      sockets.delete(from)
      to.end()
    })
  }
  const server = createServer({ noDelay: true }, (client) => {
    const store = connect({ port: storePort, host: '127.0.0.1', noDelay: true })
    pass(client, store, () => proxy.fault !== 'hang')
    pass(store, client, () => proxy.fault === 'none')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const proxy: FaultyProxy = {
    port: (server.address() as AddressInfo).port,
    fault: 'none',
    dropped: () => once(server, 'dropped'),
    cut() {
      for (const socket of sockets) socket.destroy()
    },
    async close() {
      proxy.cut()
      await once(server.close(), 'close')
    },
  }
  return proxy
}
