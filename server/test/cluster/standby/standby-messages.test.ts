/** Tests that a room's owner and its standbys can read each other's messages, and refuse malformed ones. */

import { encodeControl, PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { unpackEnvelope } from '../../../src/cluster/net/peer-codec.ts'
import {
  BATCH_RECORDS,
  CHUNK_BYTES,
  MAX_RECORD_BYTES,
  parseStandbyMessage,
  type StandbyMessage,
} from '../../../src/cluster/standby/standby-messages.ts'
import { lifeOf } from '../ownership/test-membership.ts'

const of = { room: 'r-1', epoch: { generation: 1, view: 2, k: 3 }, line: 4 }

function bytes(length: number): Uint8Array {
  return new Uint8Array(length).map((_, at) => (at * 7) & 255)
}

const MESSAGES: readonly StandbyMessage[] = [
  { t: 'hold', ...of, tick: 9, sizes: [1, CHUNK_BYTES, 5], offset: 6, bytes: bytes(CHUNK_BYTES) },
  { t: 'hold', ...of, tick: 0, sizes: [0, 0, 0], offset: 0, bytes: bytes(0) },
  { t: 'got', ...of, bytes: 500 },
  { t: 'records', ...of, from: 10, records: [bytes(40), bytes(0), bytes(3), bytes(2)], counts: true },
  { t: 'records', ...of, from: 10, records: [bytes(MAX_RECORD_BYTES), bytes(0)], counts: true },
  { t: 'records', ...of, from: 10, records: Array.from({ length: 2 * BATCH_RECORDS }, () => bytes(1)), counts: true },
  { t: 'records', ...of, from: 10, records: [], counts: true },
  { t: 'held', ...of, tick: 12, counts: false },
  { t: 'need', ...of, tick: 12 },
  { t: 'refused', ...of, why: 'full' },
  { t: 'drop', ...of },
  { t: 'dropped', ...of },
  { t: 'fence', room: 'r-1', epoch: of.epoch, drops: true },
  { t: 'fenced', room: 'r-1', epoch: of.epoch, drops: false },
]

/** Converts a message to text, because long byte arrays are slow to compare. */
function comparable(message: StandbyMessage | undefined): string {
  return JSON.stringify(message, (_, value: unknown) =>
    value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value,
  )
}

/** As msgpack, which can also carry a malformed commit. */
function sent(body: unknown): unknown {
  const limits = { maxBytes: 2 ** 23, maxStringBytes: 2 ** 23, maxDepth: 16, maxElements: 2 ** 20 }
  return unpackEnvelope(encodeControl([PROTOCOL_VERSION, lifeOf(1), lifeOf(2), 'standby', body], limits), 'c')?.body
}

describe('standby messages', () => {
  it.each(MESSAGES.map((message) => [message.t, message] as const))(
    '%s stays the same when it is encoded and decoded',
    (_, message) => {
      expect(comparable(parseStandbyMessage(sent(message)))).toEqual(comparable(message))
    },
  )

  it('refuses malformed and oversized messages', { tags: ['long'] }, () => {
    const [hold, , , records] = MESSAGES
    for (const [at, wrong] of [
      null,
      'held',
      [],
      {},
      { t: 'held', ...of },
      { t: 'held', ...of, tick: -1 },
      { t: 'held', ...of, tick: 0.5 },
      { t: 'held', ...of, tick: 2 ** 53 },
      { t: 'held', ...of, room: 'a b', tick: 1 },
      { t: 'held', ...of, epoch: { generation: 1, view: 2 }, tick: 1 },
      { t: 'fence', room: 'r', epoch: [1, 2, 3] },
      { ...hold, bytes: bytes(CHUNK_BYTES + 1) },
      { ...hold, offset: 7 },
      { ...hold, sizes: [2 ** 26, 1, 0] },
      { ...hold, sizes: [1, 2] },
      { ...hold, bytes: bytes(0) },
      { ...records, records: [bytes(1)] },
      { ...records, records: [bytes(1), 'x'] },
      { ...records, records: Array.from({ length: 2 * BATCH_RECORDS + 2 }, () => bytes(0)) },
      { t: 'refused', ...of, why: 'bored' },
      { t: 'unheard', ...of },
    ].entries())
      expect(parseStandbyMessage(wrong), `message ${at}`).toBeUndefined()
  })
})
