import {
  ByteReader,
  ByteWriter,
  type CompiledGame,
  createInputHead,
  INPUT,
  InputCodec,
  InputRing,
  type Link,
} from '@tickmesh/shared/internal'

/** Returns a link that sends each origin as `change` returns it. */
export function changingOrigins(link: Link, game: CompiledGame, change: (origin: readonly number[]) => number[]): Link {
  const [codec, ring, head] = [new InputCodec(game), new InputRing(game), createInputHead(game)]
  const changed = (bytes: Uint8Array): Uint8Array => {
    codec.decode(new ByteReader().start(bytes, 1), head, ring, Math.max(0, ring.newestTick))
    for (let age = 0; age < head.count; age++) {
      const slot = ring.find(head.newestTick - age)
      const origin = ring.origins[slot]
      if (origin !== undefined && (head.newMask >> age) & 1) ring.origins[slot] = change(origin)
    }
    const out = new Uint8Array(2_048)
    const writer = new ByteWriter().start(out)
    writer.u8(INPUT)
    codec.encode(writer, ring, { ...head, originBytes: 1_024, confirmedTick: head.newestTick - head.count })
    return out.subarray(0, writer.position)
  }
  return {
    ordered: link.ordered,
    bufferedBytes: 0,
    attach: (receiver) => link.attach(receiver),
    send: (lane, bytes) => link.send(lane, bytes[0] === INPUT ? changed(bytes) : bytes),
    close: (reason) => link.close(reason),
  }
}
