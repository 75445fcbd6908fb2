/** Decodes and checks the server's control messages: all messages except snapshots. */
import {
  CONTROL,
  decodeControl,
  lengthened,
  parseServerMessage,
  SERVER_CONTROL_LIMITS,
  type ServerMessage,
} from '@tickmesh/shared/internal'

/** Returns undefined for a malformed message; never throws. */
export function readServerMessage(sent: Uint8Array): ServerMessage | undefined {
  const bytes = lengthened(sent)
  const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS) : undefined
  const parsed = decoded?.ok === true ? parseServerMessage(decoded.value) : undefined
  return parsed?.ok === true ? parsed.message : undefined
}
