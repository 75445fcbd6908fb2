/** Colyseus' transport for uWebSockets.js, which its docs recommend for production. */
import { uWebSocketsTransport } from '@colyseus/uwebsockets-transport'

/** The original ignores the host, and would be open to the network. */
export class LoopbackUwsTransport extends uWebSocketsTransport {
  override listen(port: number, host = '127.0.0.1', _backlog?: number, onListening?: () => void): this {
    this.app.listen(host, port, (socket) => {
      if (!socket) throw new Error(`uWebSockets.js cannot listen on ${host}:${port}. Run the bench again.`)
      onListening?.()
    })
    return this
  }
}
