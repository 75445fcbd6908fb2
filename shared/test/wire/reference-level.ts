/** Reads a room's level as PROTOCOL.md describes it, in "The level". Like reference-decoder.ts, it imports nothing of the project. */

/** `messages` are those of kind 7, in order. `inflate` reads raw DEFLATE. */
export function strangersLevel(messages: readonly Uint8Array[], inflate: (bytes: Uint8Array) => Uint8Array): unknown {
  const u32 = (bytes: Uint8Array, at: number) => new DataView(bytes.buffer, bytes.byteOffset).getUint32(at, true)
  const packed = new Uint8Array(u32(messages[0] ?? new Uint8Array(13), 5))
  let have = 0
  for (const message of messages) {
    if (message[0] !== 7 || u32(message, 5) !== packed.length || u32(message, 9) > have) throw new Error('malformed')
    packed.set(message.subarray(13), u32(message, 9))
    have = Math.max(have, u32(message, 9) + message.length - 13)
  }
  const json = inflate(packed.subarray(4))
  if (have !== packed.length || json.length !== u32(packed, 0)) throw new Error('malformed')
  return JSON.parse(new TextDecoder().decode(json))
}
