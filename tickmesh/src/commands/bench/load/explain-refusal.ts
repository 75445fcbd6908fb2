/** Explains why a server did not let a player of a load test in. */
import { DEFAULT_LIMITS } from '@tickmesh/server/internal'
import type { CloseReason } from '@tickmesh/shared'

const MISMATCHES: ReadonlySet<string> = new Set([
  'SCHEMA_MISMATCH',

  'GAME_MISMATCH',
  'PROTOCOL_MISMATCH',
])

/** `inside` is how many players had got in, and `wanted` the number of `--players`. */
export function explainRefusal({ code, message }: CloseReason, inside: number, wanted: number): string {
  const which = `Player ${inside + 1} was not let in`
  if (isAddressLimit({ code, message })) {
    const { connectionsPerAddress } = DEFAULT_LIMITS
    return (
      `${which}, by a limit for one address. All players of the bench come from this machine, and by default an ` +
      `address may have ${connectionsPerAddress} connections and create ${connectionsPerAddress / 4} rooms at once. ` +
      'So this says nothing about what the server can hold. For the test, start it with ' +
      `--connections-per-address ${Math.max(4 * wanted, connectionsPerAddress)}, and without lower limits for handshakes and rooms. The server said: ${message}`
    )
  }
  const said = `${which}. ${code}: ${message}`
  if (MISMATCHES.has(code)) return `${said} Build the same version of the game as the server runs.`
  if (message.includes('too busy')) return `${said} To load the server beyond that, start it with --max-busy-share 1.`
  if (message.includes('no memory')) return `${said} On this server, memory runs out before CPU time.`
  if (code === 'ROOM_FULL') return `${said} Pass a smaller --room-size.`
  if (code === 'UNAUTHENTICATED') return `${said} Pass what your \`authenticate\` expects, with --auth.`
  return said
}

/** A server that refuses before the WebSocket is open only answers with the status 429. */
function isAddressLimit({ code, message }: CloseReason): boolean {
  if (code === 'CONNECT_FAILED') return /response: 429/.test(message)
  // An address may have only a share of its connections in their handshakes at once.
  return message.includes('your address') || message.includes('too many clients are connecting')
}
