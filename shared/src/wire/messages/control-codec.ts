/**
 * Encodes and decodes control messages as msgpack: all messages except inputs and snapshots. Values are those of JSON,
 * and Uint8Array. As in JSON, properties that are undefined are left out.
 */

import { FULL_TEXTS } from '#texts'
import { NetError } from '../../errors/error.ts'
import { usageError } from '../../errors/usage-error.ts'
import { findUnserializable } from './find-unserializable.ts'
import { check, pack, unpack } from './msgpack.ts'
import { CONTROL_LIMITS, type ControlLimits, type Decoded } from './msgpack-validator.ts'

export type { Decoded }

/**
 * Throws BAD_ARGUMENT or TOO_LARGE if `value` cannot be sent. A string that was cut in the middle of an emoji can be
 * sent: the lone surrogate becomes U+FFFD, except in a key.
 */
export function encodeControl(value: unknown, limits: ControlLimits = CONTROL_LIMITS): Uint8Array {
  let bytes: Uint8Array
  try {
    bytes = pack(value)
  } catch (error) {
    throw unsendable(value, limits, `${error}`.slice(0, 120))
  }
  const refusal = check(bytes, limits)
  if (refusal === undefined) return bytes
  if (refusal.code === 'TOO_LARGE')
    throw new NetError('TOO_LARGE', `the message is too large: ${refusal.problem}.`, 'Send less, or in parts.')
  throw unsendable(value, limits, refusal.problem)
}

function unsendable(value: unknown, limits: ControlLimits, problem: string): NetError {
  if (!FULL_TEXTS) return usageError('BAD_ARGUMENT', 'a value of the message', false)
  const found = findUnserializable(value, { maxValues: limits.maxElements })
  if (found !== undefined) {
    const place = found.place || 'the message'
    return new NetError('BAD_ARGUMENT', `${place} ${found.problem}, which cannot be sent.`, found.remedy)
  }
  return new NetError(
    'BAD_ARGUMENT',
    `the message contains a value that cannot be sent: ${problem}.`,
    'Send finite numbers, strings, booleans, null, arrays and plain objects, without cycles.',
  )
}

/** Decodes bytes from the network. Never throws: the result says whether they are valid. */
export function decodeControl(bytes: Uint8Array, limits: ControlLimits = CONTROL_LIMITS): Decoded {
  return unpack(bytes, limits)
}
