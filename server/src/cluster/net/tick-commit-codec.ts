/**
 * The binary form of `records` and `held`, the two messages that commit a room's ticks. They are nearly all that shards
 * send. All numbers but the epoch and the line are varints.
 *
 *     c1  flags  length of the ids  ids (sender, receiver, room)  epoch (3 float64)  line (float64)  tick
 *
 * `records` continues with `stillTicks` and `restsUntil` (0 for none), and then each record after its length.
 */
import { ByteReader, ByteWriter, isRecord } from '@tickmesh/shared/internal'
import { isShardId } from '../../core/shard-id.ts'
import type { PeerEnvelope } from '../node/cluster-node-api.ts'
import { BATCH_RECORDS, type StandbyMessage } from '../standby/standby-messages.ts'

type CommitEnvelope = PeerEnvelope & { readonly body: Extract<StandbyMessage, { readonly t: 'records' | 'held' }> }

/** No msgpack value begins with this byte. */
export const COMMIT = 0xc1
const FLAG = { held: 1, counts: 2 }
const SHARD_ID_LENGTH = 16
const MAX_VARINT_BYTES = 5
const MAX_HEAD_BYTES = 2 + 4 * 8 + 4 * MAX_VARINT_BYTES

const writer = new ByteWriter()
const reader = new ByteReader()

/** Only for this shard's own messages, which are well-formed. */
export function isCommit(envelope: PeerEnvelope): envelope is CommitEnvelope {
  const { part, body } = envelope
  return part === 'standby' && isRecord(body) && (body.t === 'records' || body.t === 'held')
}

export function packCommit({ from, to, body }: CommitEnvelope): Uint8Array {
  // Shard ids and room ids are ASCII.
  const ids = from + to + body.room
  let size = MAX_HEAD_BYTES + ids.length
  if (body.t === 'records') for (const record of body.records) size += MAX_VARINT_BYTES + record.length
  const bytes = Buffer.allocUnsafe(size)
  const kind = body.t === 'held' ? FLAG.held : 0
  writer.start(bytes).u8(COMMIT)
  writer.u8(kind | (body.counts ? FLAG.counts : 0))
  writer.varint(ids.length)
  for (let at = 0; at < ids.length; at++) writer.u8(ids.charCodeAt(at))
  writer.f64(body.epoch.generation)
  writer.f64(body.epoch.view)
  writer.f64(body.epoch.k)
  writer.f64(body.line)
  writer.varint(body.t === 'held' ? body.tick : body.from)
  if (body.t === 'records') {
    writer.varint(body.stillTicks ?? 0)
    writer.varint(body.restsUntil ?? 0)
    for (const record of body.records) {
      writer.varint(record.length)
      writer.raw(record)
    }
  }
  return bytes.subarray(0, writer.position)
}

/** Never throws. The receiver must still check the body's values. */
export function unpackCommit(frame: Uint8Array, cluster: string): PeerEnvelope | undefined {
  // Records outlive the frame, and the `slice` of a Buffer would not copy.
  const flags = reader.start(new Uint8Array(frame), 1).u8()
  const idBytes = reader.raw(reader.varint())
  const ids = Buffer.from(idBytes.buffer, idBytes.byteOffset, idBytes.length).toString('latin1')
  const from = ids.slice(0, SHARD_ID_LENGTH)
  const to = ids.slice(SHARD_ID_LENGTH, 2 * SHARD_ID_LENGTH)
  const body = readBody(flags, ids.slice(2 * SHARD_ID_LENGTH))
  if (!reader.ok || reader.left > 0 || !isShardId(from) || !isShardId(to)) return undefined
  return { cluster, from, to, part: 'standby', body }
}

function readBody(flags: number, room: string): object {
  const epoch = { generation: reader.f64(), view: reader.f64(), k: reader.f64() }
  const line = reader.f64()
  const tick = reader.varint()
  const counts = (flags & FLAG.counts) !== 0
  if (flags & FLAG.held) return { t: 'held', room, epoch, line, tick, counts }
  const stillTicks = reader.varint() || undefined
  const restsUntil = reader.varint() || undefined
  const records: Uint8Array[] = []
  while (reader.ok && reader.left > 0 && records.length < 2 * BATCH_RECORDS) records.push(reader.raw(reader.varint()))
  return { t: 'records', room, epoch, line, from: tick, records, counts, stillTicks, restsUntil }
}
