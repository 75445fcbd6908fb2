import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { packEnvelope, unpackEnvelope } from '../../../src/cluster/net/peer-codec.ts'
import { COMMIT } from '../../../src/cluster/net/tick-commit-codec.ts'
import { parseStandbyMessage } from '../../../src/cluster/standby/standby-messages.ts'

const [A, B] = ['a'.repeat(16), 'b'.repeat(16)]
const HELD = { t: 'held', room: 'r', epoch: { generation: 1, view: 2, k: 3 }, line: 1, tick: 5, counts: true }
const envelope = (from: string, to: string, body: unknown) =>
  ({ cluster: 'c', from, to, part: 'standby', body }) as const
const pack = (sent: ReturnType<typeof envelope>) => packEnvelope(sent) as Uint8Array
const unpack = (bytes: Uint8Array) => unpackEnvelope(bytes, 'c')

const count = fc.maxSafeNat().map((value) => Math.floor(value / 2))
const tick = fc.integer({ min: 1, max: 0x7fff_ffff })
const stream = {
  room: fc.stringMatching(/^[a-z0-9]{1,64}$/),
  epoch: fc.record({ generation: count, view: count, k: count }),
  line: count,
  counts: fc.boolean(),
}
const commits = fc.oneof(
  fc.record({ ...stream, t: fc.constant('held'), tick }),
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

describe('commits between shards', () => {
  it('arrive unchanged in their binary form', async () => {
    await fc.assert(
      fc.property(commits, (body) => {
        const bytes = pack(envelope(A, B, body))
        expect(bytes[0]).toBe(COMMIT)
        const got = unpack(bytes)
        bytes.fill(0)
        expect({ ...got, body: parseStandbyMessage(got?.body) }).toEqual(envelope(A, B, body))
      }),
    )
  })

  it('are refused if they are cut short, and never throw if they are damaged', async () => {
    const whole = pack(envelope(A, B, HELD))
    for (let length = 0; length < whole.length; length++) expect(unpack(whole.subarray(0, length))).toBeUndefined()
    await fc.assert(
      fc.property(commits, fc.nat(), fc.nat(255), (body, at, byte) => {
        const bytes = pack(envelope(A, B, body))
        bytes[at % bytes.length] = byte
        expect(() => parseStandbyMessage(unpack(bytes)?.body)).not.toThrow()
      }),
    )
  })
})
