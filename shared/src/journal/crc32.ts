/** CRC-32 (IEEE 802.3, as in zip and PNG), which protects each record of a journal. */

const TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ ((crc & 1) === 1 ? 0xedb8_8320 : 0)
  return crc
})

/** The CRC-32 of the bytes from `from` up to, but not including, `to`, as an unsigned number. `before` is that of earlier bytes. */
export function crc32(bytes: Uint8Array, from: number, to: number, before = 0): number {
  return signedCrc32(bytes, from, to, before) >>> 0
}

/** The same bits as a signed number, which V8 need not allocate. */
export function signedCrc32(bytes: Uint8Array, from: number, to: number, before: number): number {
  let crc = ~before
  for (let at = from; at < to; at++) crc = (crc >>> 8) ^ (TABLE[(crc ^ (bytes[at] ?? 0)) & 255] ?? 0)
  return ~crc
}
