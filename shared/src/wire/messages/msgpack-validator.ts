/**
 * Checks msgpack bytes from the network before a decoder reads them. Allowed are nil, booleans, finite floats, integers
 * of up to 53 bits, UTF-8 strings, binary, arrays, and maps whose keys are strings or binary. The check does not recurse, and
 * takes time proportional to the number of bytes.
 */
import type { NetErrorCode } from '../../errors/error.ts'
import { MAX_PLAIN_DEPTH, MAX_STRING_BYTES } from './plain-data.ts'

export interface ControlLimits {
  readonly maxBytes: number
  /** How deep arrays and maps may be nested. With 1, none may contain another. */
  readonly maxDepth: number
  /** Maximum for values and map keys together, including the outermost value. */
  readonly maxElements: number
  /** Maximum length of a string or binary, in bytes. */
  readonly maxStringBytes: number
}

/** A patch takes two levels for each level of its data. The rest is for the message around it. */
export const MAX_CONTROL_DEPTH = 2 * MAX_PLAIN_DEPTH + 16

export const CONTROL_LIMITS: ControlLimits = {
  maxBytes: 16_384,
  maxDepth: MAX_CONTROL_DEPTH,
  maxElements: 4_096,
  maxStringBytes: 8_192,
}

/** Limits for messages from a server. They are higher, because a welcome can list many players. */
export const SERVER_CONTROL_LIMITS: ControlLimits = {
  maxBytes: 262_144,
  maxDepth: MAX_CONTROL_DEPTH,
  maxElements: 65_536,
  maxStringBytes: MAX_STRING_BYTES,
}

export interface Refusal {
  readonly ok: false
  readonly code: NetErrorCode
  readonly problem: string
}

/** Gets what msgpackr would not decode faithfully. */
export interface Observer {
  /** `at` is the position of a checked string that starts with a byte order mark. */
  onBom(bytes: Uint8Array, at: number): void
  /** A key ends with `__proto__`, or is binary. */
  onOddKey(): void
}

export type Decoded = { readonly ok: true; readonly value: unknown } | Refusal

/**
 * Checks that the bytes are exactly one value within the limits. Returns the reason if not, otherwise undefined. If a
 * string contains half of an emoji, this replaces it by U+FFFD in `bytes`, which has the same length.
 */
export function validateMsgpack(bytes: Uint8Array, limits: ControlLimits, observer?: Observer): Refusal | undefined {
  if (bytes.length > limits.maxBytes)
    return refuse('TOO_LARGE', `it has ${bytes.length} bytes, but at most ${limits.maxBytes} are allowed`)
  return new MsgpackValidator(bytes, limits, observer).run()
}

function refuse(code: NetErrorCode, problem: string): Refusal {
  return { ok: false, code, problem }
}

class MsgpackValidator {
  #at = 0
  #itemAt = 0
  #elements = 0
  #depth = 0
  #refusal: Refusal | undefined
  readonly #bytes: Uint8Array
  readonly #limits: ControlLimits
  readonly #observer: Observer | undefined
  /** For each depth, the number of items that are still to come. Depth 0 is the message itself. */
  readonly #pending = [1]
  readonly #isMap = [false]

  constructor(bytes: Uint8Array, limits: ControlLimits, observer: Observer | undefined) {
    this.#observer = observer
    this.#bytes = bytes
    this.#limits = limits
  }

  run(): Refusal | undefined {
    while (this.#refusal === undefined) {
      const left = this.#pending[this.#depth] ?? 0
      if (left === 0) {
        if (this.#depth === 0) break
        this.#depth--
        continue
      }
      this.#pending[this.#depth] = left - 1
      if (++this.#elements > this.#limits.maxElements)
        return refuse('TOO_LARGE', `it has more than ${this.#limits.maxElements} elements`)
      this.#itemAt = this.#at
      if (this.#isMap[this.#depth] && left % 2 === 0) this.#key()
      else this.#item()
    }
    if (this.#refusal === undefined && this.#at !== this.#bytes.length) {
      return refuse('MALFORMED', `${this.#bytes.length - this.#at} bytes follow the value`)
    }
    return this.#refusal
  }

  #item(): void {
    const token = this.#number(1)
    if (token <= 0x7f || token >= 0xe0) return
    if (token <= 0x8f) return this.#enter(token & 15, true)
    if (token <= 0x9f) return this.#enter(token & 15, false)
    if (token <= 0xbf) return this.#text(token & 31)
    switch (token) {
      case 0xc0: // nil
      case 0xc2: // false
      case 0xc3: // true
        return
      case 0xc4: // bin 8, 16, 32
        return this.#binary(this.#number(1))
      case 0xc5:
        return this.#binary(this.#number(2))
      case 0xc6:
        return this.#binary(this.#number(4))
      case 0xca: // float 32, 64
        return this.#float(0x7f80, 4)
      case 0xcb:
        return this.#float(0x7ff0, 8)
      case 0xcc: // uint 8, int 8
      case 0xd0:
        return this.#skip(1)
      case 0xcd: // uint 16, int 16
      case 0xd1:
        return this.#skip(2)
      case 0xce: // uint 32, int 32
      case 0xd2:
        return this.#skip(4)
      case 0xcf: // uint 64, int 64
        return this.#wide(this.#number(4))
      case 0xd3:
        return this.#wide(this.#number(4) | 0)
      case 0xd9: // str 8, 16, 32
        return this.#text(this.#number(1))
      case 0xda:
        return this.#text(this.#number(2))
      case 0xdb:
        return this.#text(this.#number(4))
      case 0xdc: // array 16, 32
        return this.#enter(this.#number(2), false)
      case 0xdd:
        return this.#enter(this.#number(4), false)
      case 0xde: // map 16, 32
        return this.#enter(this.#number(2), true)
      case 0xdf:
        return this.#enter(this.#number(4), true)
      default:
        return this.#fail('MALFORMED', `extensions such as timestamps are not allowed (type 0x${token.toString(16)})`)
    }
  }

  #key(): void {
    const token = this.#bytes[this.#at] ?? 0
    const isBinary = token >= 0xc4 && token <= 0xc6
    if (!isBinary && !(token >= 0xa0 && token <= 0xbf) && !(token >= 0xd9 && token <= 0xdb))
      return this.#fail('MALFORMED', 'a map key is not a string')
    this.#item()
    // The last byte of the header is the lowest of the length.
    if (isBinary && (this.#bytes[this.#itemAt + 2 ** (token - 0xc4)] ?? 0) % 2 === 1)
      return this.#fail('MALFORMED', 'a map key is not UTF-16')
    if (isBinary || this.#endsWith('__proto__')) this.#observer?.onOddKey()
  }

  #endsWith(ascii: string): boolean {
    const start = this.#at - ascii.length
    for (let i = 0; i < ascii.length; i++) if (this.#bytes[start + i] !== ascii.charCodeAt(i)) return false
    return true
  }

  #enter(count: number, map: boolean): void {
    const items = map ? count * 2 : count
    if (items > this.#bytes.length - this.#at)
      return this.#fail(
        'MALFORMED',
        `it announces ${items} items, but only ${this.#bytes.length - this.#at} bytes follow`,
      )
    if (this.#depth >= this.#limits.maxDepth)
      return this.#fail('TOO_LARGE', `it is nested deeper than ${this.#limits.maxDepth}`)
    this.#depth++
    this.#pending[this.#depth] = items
    this.#isMap[this.#depth] = map
  }

  #binary(length: number): void {
    if (length > this.#limits.maxStringBytes)
      return this.#fail(
        'TOO_LARGE',
        `a string or binary has ${length} bytes, but at most ${this.#limits.maxStringBytes} are allowed`,
      )
    this.#skip(length)
  }

  #text(length: number): void {
    const start = this.#at
    this.#binary(length)
    if (this.#refusal !== undefined) return
    const bytes = this.#bytes
    if (!repairUtf8(bytes, start, this.#at)) return this.#fail('MALFORMED', 'a string is not UTF-8')
    if (length > 0 && bytes[start] === 0xef && bytes[start + 1] === 0xbb && bytes[start + 2] === 0xbf)
      this.#observer?.onBom(bytes, this.#itemAt)
  }

  /** A number is NaN or infinite if all bits of `exponent` are set in its first two bytes. */
  #float(exponent: number, byteLength: number): void {
    const head = this.#number(2)
    if ((head & exponent) === exponent) return this.#fail('MALFORMED', 'a number is not finite')
    this.#skip(byteLength - 2)
  }

  /** Checks a 64-bit integer, of which `high` is the upper half. */
  #wide(high: number): void {
    if (high > 0x1f_ffff || high < -0x20_0000) return this.#fail('MALFORMED', 'an integer exceeds 53 bits')
    this.#skip(4)
  }

  #number(byteLength: number): number {
    let value = 0
    for (let i = 0; i < byteLength; i++) value = value * 256 + (this.#bytes[this.#at + i] ?? 0)
    this.#skip(byteLength)
    return value
  }

  #skip(byteLength: number): void {
    if (byteLength > this.#bytes.length - this.#at) return this.#fail('MALFORMED', 'the bytes end within a value')
    this.#at += byteLength
  }

  #fail(code: NetErrorCode, problem: string): void {
    this.#refusal ??= refuse(code, problem)
  }
}

/**
 * Checks UTF-8 by the table of RFC 3629: no overlong forms, and nothing above U+10FFFF. Surrogates, of which each is
 * half of an emoji, are replaced by U+FFFD.
 */
function repairUtf8(bytes: Uint8Array, start: number, end: number): boolean {
  for (let i = start; i < end;) {
    const lead = bytes[i++] ?? 0
    if (lead < 0x80) continue
    if (lead < 0xc2 || lead > 0xf4) return false
    const more = lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3
    if (i + more > end) return false
    const second = bytes[i] ?? 0
    const min = lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80
    const max = lead === 0xf4 ? 0x8f : 0xbf
    if (second < min || second > max) return false
    for (let k = 1; k < more; k++) if (((bytes[i + k] ?? 0) & 0xc0) !== 0x80) return false
    if (lead === 0xed && second > 0x9f) {
      bytes[i - 1] = 0xef
      bytes[i] = 0xbf
      bytes[i + 1] = 0xbd
    }
    i += more
  }
  return true
}
