import { connect, type Socket } from 'node:net'
import type { Client } from 'pg'

const CANCEL_REQUEST = 80_877_102
const CANCEL_MS = 2_000

/**
 * Tells PostgreSQL to stop the statement that a connection runs. Closing the connection does not stop it, so statements
 * that time out would pile up. Resolves when the server has taken the request, or after 2 s.
 *
 * As in libpq, the request has a connection of its own, without TLS. Its key can only cancel on a connection that is closed next.
 */
export function cancelStatement(client: Client, socket: Socket, path: string): Promise<void> {
  const { processID, secretKey } = client as Client & { readonly processID?: unknown; readonly secretKey?: unknown }
  if (typeof processID !== 'number' || typeof secretKey !== 'number' || socket.destroyed) return Promise.resolve()
  const request = Buffer.alloc(16)
  for (const [at, word] of [request.length, CANCEL_REQUEST, processID, secretKey].entries())
    request.writeInt32BE(word, 4 * at)
  // The host's name may lead to another server this time. A Unix socket has no address.
  const { remoteAddress: host, remotePort: port } = socket
  const second = port === undefined ? connect(path) : connect(port, host)
  const timer = setTimeout(() => second.destroy(), CANCEL_MS).unref()
  second.unref().resume().write(request)
  return new Promise<void>((resolve) => second.on('error', () => {}).once('close', () => resolve())).finally(() =>
    clearTimeout(timer),
  )
}
