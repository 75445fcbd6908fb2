/**
 * Decodes LZW as memberlist uses it: like GIF, with the least significant bit first, 8-bit literals and codes of 9 to
 * 12 bits. There is no encoder, because peers accept uncompressed messages. The decoder never throws, and limits its
 * output, because a few bytes can expand to thousands of times their size.
 */
import type { LegacyMap } from './msgpack-serf.ts'

const CLEAR = 256
const END = 257
const FIRST_FREE = 258
const MAX_WIDTH = 12
const MAX_CODES = 1 << MAX_WIDTH

/** Returns the content of a compressed message, or the reason why it is refused. */
export function decompress(message: LegacyMap | undefined, maxBytes: number): Uint8Array | string {
  const packed = message?.get('Buf')
  if (!(packed instanceof Uint8Array) || (message?.get('Algo') ?? 0) !== 0) return 'malformed'
  return decodeLzw(packed, maxBytes) ?? 'lzw'
}

/** Undefined if the input is malformed, truncated, or expands to more than `maxBytes`. */
export function decodeLzw(bytes: Uint8Array, maxBytes: number): Uint8Array | undefined {
  let out = new Uint8Array(bytes.length)
  // Where the text of each code begins in `out`. This is also the code table: its entry n is text n, plus the first byte
  // of text n + 1.
  let starts: number[] = []
  let bits = 0
  let bitCount = 0
  let at = 0
  let width = 9
  let written = 0
  for (;;) {
    while (bitCount < width) {
      if (at >= bytes.length) return undefined
      bits |= (bytes[at++] ?? 0) << bitCount
      bitCount += 8
    }
    const code = bits & ((1 << width) - 1)
    bits >>>= width
    bitCount -= width
    if (code === END) return out.slice(0, written)
    if (code === CLEAR) {
      width = 9
      starts = []
      continue
    }
    if (FIRST_FREE + starts.length === 1 << width && width < MAX_WIDTH) width++
    if (FIRST_FREE + starts.length <= MAX_CODES) starts.push(written)
    const from = code < CLEAR ? written : starts[code - FIRST_FREE]
    const last = code < CLEAR ? written : starts[code - FIRST_FREE + 1]
    if (from === undefined || last === undefined) return undefined
    const end = written + last - from + 1
    if (end > maxBytes) return undefined
    if (end > out.length) {
      const grown = new Uint8Array(2 * end)
      grown.set(out)
      out = grown
    }
    if (code < CLEAR) out[written] = code
    // Byte by byte, because the newest entry ends with the first byte that is written here.
    for (let next = from; next <= last; next++) out[written++] = out[next] ?? 0
  }
}
