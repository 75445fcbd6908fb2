import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { PeerCodec, packEnvelope, unpackEnvelope } from '../../../src/cluster/net/peer-codec.ts'
import { COMMIT } from '../../../src/cluster/net/tick-commit-codec.ts'
import { parseStandbyMessage } from '../../../src/cluster/standby/standby-messages.ts'

const [A, B] = ['a'.repeat(16), 'b'.repeat(16)]
const HELD = { t: 'held', room: 'r', epoch: { generation: 1, view: 2, k: 3 }, line: 1, tick: 5, counts: true }
const envelope = (from: string, to: string, body: unknown) =>
  ({ cluster: 'c', from, to, part: 'standby', body }) as const
const pack = (codec: PeerCodec, sent: ReturnType<typeof envelope>) => codec.pack(sent) as Uint8Array

const count = fc.maxSafeNat().map((value) => Math.floor(value / 2))
const tick = fc.integer({ min: 1, max: 0x7fff_ffff })
const stream = {
  room: fc.stringMatching(/^[a-z0-9]{1,64}$/),
  epoch: fc.record({ generation: count, view: count, k: count }),
  line: count,
  counts: fc.boolean(),
}
const commits = fc.oneof(
  fc.record({ ...stream, t: fc.constant('held'), tick, takesRests: fc.boolean() }),
  fc.record({
    ...stream,
    t: fc.constant('records'),
    from: tick,
    records: fc
      .array(fc.tuple(fc.uint8Array({ maxLength: 200, size: 'max' }), fc.uint8Array()))
      .map((pairs) => pairs.flat()),
    stillTicks: fc.option(tick, { nil: undefined }),
    restsUntil: fc.option(tick, { nil: undefined }),
  }),
)

function acquainted() {
  const [a, b] = [new PeerCodec('c'), new PeerCodec('c')]
  a.unpack(pack(b, envelope(B, A, HELD)))
  return [a, b] as const
}

describe('commits between shards', () => {
  it('arrive unchanged in their binary form, and are answered in it', () => {
    const [a, b] = acquainted()
    fc.assert(
      fc.property(commits, (body) => {
        const bytes = pack(a, envelope(A, B, body))
        expect(bytes[0]).toBe(COMMIT)
        const got = b.unpack(bytes)
        bytes.fill(0)
        expect({ ...got, body: parseStandbyMessage(got?.body) }).toEqual(envelope(A, B, body))
      }),
    )
    expect(pack(b, envelope(B, A, HELD))[0]).toBe(COMMIT)
  })

  it('stay msgpack for a shard of an earlier release', () => {
    const a = new PeerCodec('c')
    a.unpack(packEnvelope(envelope(B, A, HELD)) as Uint8Array)
    expect(parseStandbyMessage(unpackEnvelope(pack(a, envelope(A, B, HELD)), 'c')?.body)).toEqual(HELD)
  })

  it('are refused if they are cut short, and never throw if they are damaged', () => {
    const [a, b] = acquainted()
    const whole = pack(a, envelope(A, B, HELD))
    for (let length = 0; length < whole.length; length++) expect(b.unpack(whole.subarray(0, length))).toBeUndefined()
    fc.assert(
      fc.property(commits, fc.nat(), fc.nat(255), (body, at, byte) => {
        const bytes = pack(a, envelope(A, B, body))
        bytes[at % bytes.length] = byte
        expect(() => parseStandbyMessage(b.unpack(bytes)?.body)).not.toThrow()
      }),
    )
  })
})
