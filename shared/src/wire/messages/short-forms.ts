/**
 * The short forms of `msg` and `got`, for a quiet connection (PROTOCOL.md, "Quiet connections"). One byte replaces the
 * part that is always the same. Both sides keep and count the long forms, and convert only at the link.
 */
import { CONTROL, SHORT_GOT, SHORT_MSG } from './message-kind.ts'

/** `{ t: 'msg', i: ` in msgpack. The index follows as one byte, and then `VALUES`. */
const MSG = [CONTROL, 0x83, 0xa1, 0x74, 0xa3, 0x6d, 0x73, 0x67, 0xa1, 0x69]
/** `v: ` */
const VALUES = [0xa1, 0x76]
/** `{ t: 'got', heard: ` */
const GOT = [CONTROL, 0x82, 0xa1, 0x74, 0xa3, 0x67, 0x6f, 0x74, 0xa5, 0x68, 0x65, 0x61, 0x72, 0x64]

/** Returns any other message as it is. */
export function shortened(bytes: Uint8Array): Uint8Array {
  if (hasAt(bytes, 0, GOT)) return joined([SHORT_GOT], bytes, GOT.length)
  if (!hasAt(bytes, 0, MSG) || !hasAt(bytes, MSG.length + 1, VALUES)) return bytes
  return joined([SHORT_MSG, bytes[MSG.length] ?? 0], bytes, MSG.length + 1 + VALUES.length)
}

/** Undoes `shortened`. The result of bytes from the network is as untrusted as they are. */
export function lengthened(bytes: Uint8Array): Uint8Array {
  if (bytes[0] === SHORT_GOT) return joined(GOT, bytes, 1)
  return bytes[0] === SHORT_MSG ? joined([...MSG, bytes[1] ?? 0, ...VALUES], bytes, 2) : bytes
}

function hasAt(bytes: Uint8Array, at: number, part: readonly number[]): boolean {
  for (let i = 0; i < part.length; i++) if (bytes[at + i] !== part[i]) return false
  return true
}

function joined(head: readonly number[], bytes: Uint8Array, from: number): Uint8Array {
  const rest = bytes.subarray(from)
  const whole = new Uint8Array(head.length + rest.length)
  whole.set(head)
  whole.set(rest, head.length)
  return whole
}
