/** Bounds request bodies that come in chunks. Their length is unknown until they end. */
import type { IncomingMessage } from 'node:http'
import { MAX_BODY_BYTES } from './listener.ts'

/** Counts the body while it arrives. If it becomes too long, calls `onTooLong` once, and drops the rest. */
export function limitBody(request: IncomingMessage, onTooLong: () => void): void {
  let byteLength = 0
  const push = request.push.bind(request)
  request.push = (chunk: Buffer | null, encoding) => {
    const wasShort = byteLength <= MAX_BODY_BYTES
    byteLength += chunk?.length ?? 0
    if (byteLength <= MAX_BODY_BYTES) return push(chunk, encoding)
    if (wasShort) {
      // Node does not do this once the request is answered, and the game's handler would wait for the rest for ever.
      request.socket.once('close', () => request.destroy())
      onTooLong()
    }
    return false
  }
}
