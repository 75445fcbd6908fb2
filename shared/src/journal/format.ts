/**
 * The format of journal files, which FORMAT.md describes. In short:
 *
 *     file      magic (8 bytes), version u16, then records
 *     record    kind u8, length varint, `length` bytes, u32 CRC-32 of all these
 *     order     head, keyframe, then ticks and keyframes, end; the level of a room stands before the first tick
 */

import { ByteWriter } from '../bytes/byte-writer.ts'
import { type IncrementalWork, runToCompletion } from '../time/incremental-work.ts'
import { encodeControl } from '../wire/messages/control-codec.ts'
import { SERVER_CONTROL_LIMITS } from '../wire/messages/msgpack-validator.ts'
import { crc32, signedCrc32 } from './crc32.ts'

/**
 * The first bytes of every journal file. No UTF-8 text begins with the first byte, and the next three are the name
 * "TMJ". The rest contains line ends, as in PNG files. If a program copies the file as text, the line ends change, so
 * the damage is noticed.
 */
export const JOURNAL_MAGIC: readonly number[] = [0x89, 0x54, 0x4d, 0x4a, 0x0d, 0x0a, 0x1a, 0x0a]
/** The formats are powers of two: the version has no checksum, and one wrong bit must not turn it into another. */
const JOURNAL_VERSION = 16
/** An older format, which has no records of still ticks. */
export const VERSION_WITHOUT_IDLE = 2
/**
 * Format 4 only lacks kinds of notes. Its readers would skip those, and apply a delivery twice. Format 8 has plain data
 * of at most 8 levels, without keys such as `constructor`. Its readers would take other data for the file's damaged end.
 */
export const READ_VERSIONS: readonly number[] = [1, VERSION_WITHOUT_IDLE, 4, 8, JOURNAL_VERSION]
/** Names the rules by which this release computes a tick. Each new file has it in its head. */
export const STEP_RULES = 6
/** The rules of a file that names none. Its edition may be even older (former-rules). */
export const FORMER_STEP_RULES = 5

export const RECORD_HEAD = 1
export const RECORD_KEYFRAME = 2
export const RECORD_TICK = 3
export const RECORD_END = 4
/** What else a shard needs to continue the room after the next record. Only in its restart files. */
export const RECORD_SESSION = 5
/** The room's level, packed. It stands once, before the first tick, and only in a game with a level. */
export const RECORD_LEVEL = 6

/** Kind, length and checksum. */
export const RECORD_FRAME_BYTES = 10
const STEP_BYTES = 65_536

export interface JournalRecord {
  readonly kind: number
  readonly content: Uint8Array
}

export interface JournalHead {
  readonly game: string
  readonly schema: number
  readonly tickRate: number
  /** How many integers a world consists of. The game that replays the journal must have the same number. */
  readonly worldInts: number
  /** For how many ticks the server keeps past worlds, to judge shots (`ctx.seenBy`). */
  readonly historyTicks: number
  /** Only in files of 0.9.0 and earlier: the seed of `ctx.secretRandom`. Later files have the draws. */
  readonly secretSeed?: number
  readonly room: string
  /** When the recording began, as a text for people. '' if it is not known. */
  readonly startedAt: string
  /** `STEP_RULES`; `FORMER_STEP_RULES` if left out. */
  readonly stepRules?: number
  /** The revision of the physics that moved its bodies and walkers; 1 if left out. */
  readonly physicsRevision?: number
  /** True in development: the ids of what steps spawn are mixed (spawn-key.ts). */
  readonly mixesKeys?: boolean
}

/** `head` must have at least the fields of `JournalHead`. */
export function headRecord(head: object): JournalRecord {
  return { kind: RECORD_HEAD, content: encodeControl(head, SERVER_CONTROL_LIMITS) }
}

/** Writes the first `length` bytes of `content` as one record, and allocates nothing. `writer` must write into `bytes`. */
export function writeRecord(
  writer: ByteWriter,
  bytes: Uint8Array,
  kind: number,
  content: Uint8Array,
  length: number,
): void {
  const start = writer.position
  writer.u8(kind)
  writer.varint(length)
  writer.raw(content, 0, length)
  writer.u32(signedCrc32(bytes, start, writer.position, 0))
}

/** Returns the next bytes of a file. The head is the first record of a file, so the magic is written before it. */
export function packRecords(records: readonly JournalRecord[]): Uint8Array {
  return runToCompletion(packRecordsInSteps(records))
}

/** Like `packRecords`, for a long file. */
export function* packRecordsInSteps(records: readonly JournalRecord[]): IncrementalWork<Uint8Array> {
  let max = JOURNAL_MAGIC.length + 2
  for (const { content } of records) max += content.length + RECORD_FRAME_BYTES
  const bytes = new Uint8Array(max)
  const writer = new ByteWriter().start(bytes)
  for (const { kind, content } of records) {
    if (kind === RECORD_HEAD) {
      bytes.set(JOURNAL_MAGIC)
      writer.position = JOURNAL_MAGIC.length
      writer.u16(JOURNAL_VERSION)
    }
    const start = writer.position
    writer.u8(kind)
    writer.varint(content.length)
    bytes.set(content, writer.position)
    writer.position += content.length
    let crc = 0
    for (let at = start; at < writer.position; at += STEP_BYTES) {
      const end = Math.min(writer.position, at + STEP_BYTES)
      crc = crc32(bytes, at, end, crc)
      yield end - at
    }
    writer.u32(crc)
  }
  return bytes.subarray(0, writer.position)
}
