import { encodeControl } from './control-codec.ts'
import { CONTROL } from './message-kind.ts'
import { CONTROL_LIMITS, type ControlLimits } from './msgpack-validator.ts'

/** Throws BAD_ARGUMENT or TOO_LARGE if the peer would refuse the message under these limits. */
export function packControl(message: object, limits: ControlLimits = CONTROL_LIMITS): Uint8Array {
  // The first byte, which is the kind of the message, counts, too.
  const body = encodeControl(message, { ...limits, maxBytes: limits.maxBytes - 1 })
  const bytes = new Uint8Array(body.length + 1)
  bytes[0] = CONTROL
  bytes.set(body, 1)
  return bytes
}
