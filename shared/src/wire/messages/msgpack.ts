/** Encodes and decodes control messages with msgpackr. Bytes are checked before msgpackr reads them. */
import { addExtension, Packr, Unpackr } from 'msgpackr'
import { isSerializable, plainCopy } from './find-unserializable.ts'
import { type ControlLimits, type Decoded, type Refusal, validateMsgpack } from './msgpack-validator.ts'

// Keep the record extension of msgpackr off. It needs `new Function`, which a strict Content Security Policy forbids,
// and lets a peer define structures that stay in memory after its message.
const packOptions = { useRecords: false, variableMapSize: true, skipValues: [undefined], useToJSON: false }
const packr = new Packr(packOptions)
const unpackOptions = { useRecords: false, int64AsType: 'number', copyBuffers: true } as const
const unpackr = new Unpackr({ ...unpackOptions, mapsAsObjects: true })
/** For messages with odd keys. In an object, msgpackr renames `__proto__`, and refuses a binary key. */
const mapUnpackr = new Unpackr({ ...unpackOptions, mapsAsObjects: false })
/** Short messages are read from here, because a new buffer and its DataView for each would be slow. */
const scratch = new Uint8Array(2048)

const [STR_8, EXT_8] = [0xd9, 0xc7]
/** This package compiles without the types of Node and browsers. */
declare const TextDecoder: new (label: string, options: { ignoreBOM: true }) => { decode(bytes: Uint8Array): string }
addExtension({
  type: 0xef,
  unpack: (rest: Uint8Array) => `\ufeff${new TextDecoder('utf-8', { ignoreBOM: true }).decode(rest.subarray(2))}`,
})

/**
 * In browsers, msgpackr drops a byte order mark at the start of a long string. So this turns the string into the extension
 * above, whose type is the mark's first byte. The payload is then one byte shorter.
 */
function keepBom(bytes: Uint8Array, at: number): void {
  const form = (bytes[at] ?? 0) - STR_8
  if (form < 0) return
  bytes[at] = EXT_8 + form
  let digit = at + 2 ** form
  while (bytes[digit] === 0) bytes[digit--] = 0xff
  bytes[digit] = (bytes[digit] ?? 0) - 1
}

function withObjects(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withObjects)
  if (!(value instanceof Map)) return value
  return Object.fromEntries([...value].map(([key, item]) => [keyOf(key), withObjects(item)]))
}

/** A binary key is UTF-16, with the high byte first. */
function keyOf(key: string | Uint8Array): string {
  if (typeof key === 'string') return key
  const units = new DataView(key.buffer, key.byteOffset, key.length)
  let text = ''
  for (let at = 0; at < key.length; at += 2) text += String.fromCharCode(units.getUint16(at))
  return text
}

/** Encodes plain data. For any other value it throws, or returns bytes that `check` refuses. */
export function pack(value: unknown): Uint8Array {
  return new Uint8Array(packr.pack(isSerializable(value) ? value : plainCopy(value)))
}

/** Returns the reason why `unpack` would refuse the bytes, or undefined. Mends strings in them: see `validateMsgpack`. */
export function check(bytes: Uint8Array, limits: ControlLimits): Refusal | undefined {
  return validateMsgpack(bytes, limits)
}

/** Never throws: the result says whether the bytes are valid. */
export function unpack(bytes: Uint8Array, limits: ControlLimits): Decoded {
  // Work on a copy, because the scan mends strings, and msgpackr attaches a DataView to the bytes that it reads.
  const copy = bytes.length > scratch.length ? new Uint8Array(bytes.length) : scratch
  copy.set(bytes)
  let hasOddKey = false
  const onOddKey = () => (hasOddKey = true)
  const refusal = validateMsgpack(copy.subarray(0, bytes.length), limits, { onBom: keepBom, onOddKey })
  if (refusal !== undefined) return refusal
  try {
    const value: unknown = (hasOddKey ? mapUnpackr : unpackr).unpack(copy, { end: bytes.length })
    return { ok: true, value: hasOddKey ? withObjects(value) : value }
  } catch (error) {
    return { ok: false, code: 'MALFORMED', problem: String(error).slice(0, 120) }
  }
}
