/**
 * Opens a journal and finds its records. Throws JournalError if the file is not a journal, is damaged or incomplete, or
 * belongs to another game.
 */
import { checkOptions } from '#check-options'
import { ByteReader } from '../bytes/byte-reader.ts'
import type { CompiledGame } from '../game/compiled-game.ts'
import { PHYSICS_REVISION } from '../game/physics.ts'
import { decodeControl } from '../wire/messages/control-codec.ts'
import { SERVER_CONTROL_LIMITS } from '../wire/messages/msgpack-validator.ts'
import { isObject } from '../wire/messages/plain-data.ts'
import { maxSnapshots } from '../world/snapshot-ring.ts'
import { crc32 } from './crc32.ts'
import {
  FORMER_STEP_RULES,
  JOURNAL_MAGIC,
  type JournalHead,
  READ_VERSIONS,
  RECORD_END,
  RECORD_HEAD,
  RECORD_KEYFRAME,
  RECORD_LEVEL,
  RECORD_TICK,
} from './format.ts'
import { isSchemaOf } from './former-rules/former-schema.ts'
import { JournalError } from './journal-error.ts'
import { STREAM_INPUTS, STREAM_STILL } from './journal-stream.ts'

/** Where the content of a record is in its file. */
export interface RecordPlace {
  readonly kind: number
  /** For keyframes and ticks. For others, the tick before them. */
  readonly tick: number
  /** Only for the record of an idle period: how many ticks it stands for. `tick` is the last of them. */
  readonly stillTicks?: number
  readonly offset: number
  readonly length: number
}

/**
 * An opened journal. All its records are complete and have correct checksums. The rest of their content is only checked
 * when they are replayed.
 */
export interface Journal {
  readonly game: CompiledGame
  readonly bytes: Uint8Array
  readonly head: JournalHead
  /** The room's level. Undefined if the game has none, or if the room ended before it had a level. */
  readonly level: object | undefined
  /** @internal Where the keyframes (complete worlds) are in the file, sorted by tick. There is at least one. */
  readonly keyframes: readonly RecordPlace[]
  /**
   * Where the records of the ticks after the first keyframe are in the file. All ticks of an idle period share one record.
   * @internal
   */
  readonly ticks: readonly RecordPlace[]
  /** The tick of the first keyframe. `lastTick` is the newest tick. */
  readonly firstTick: number
  readonly lastTick: number
  /** Why the match ended. Undefined if the journal has no end, for example after a crash. */
  readonly endReason: string | undefined
}

export interface OpenOptions {
  /**
   * If true, a journal without an end can be opened, too, for example after a crash or while the server still records.
   * The replay then stops at the last complete record.
   */
  readonly allowTruncated?: boolean
}

const HEADER_BYTES = JOURNAL_MAGIC.length + 2

export function openJournal(bytes: Uint8Array, game: CompiledGame, options: OpenOptions = {}): Journal {
  checkOptions('openJournal', options)
  const keyframes: RecordPlace[] = []
  const ticks: RecordPlace[] = []
  let head: JournalHead | undefined
  let endReason: string | undefined
  let level: object | undefined
  let offset = HEADER_BYTES
  for (const place of recordsOf(bytes)) {
    if (place.kind === RECORD_HEAD) head = readHead(bytes, place, game)
    if (place.kind === RECORD_KEYFRAME) keyframes.push(place)
    if (place.kind === RECORD_TICK) ticks.push(place)
    if (place.kind === RECORD_LEVEL) level = readLevel(bytes, place, game)
    if (place.kind === RECORD_END) endReason = readEnd(bytes, place)
    offset = place.offset + place.length + 4
  }
  const [first] = keyframes
  if (head === undefined || first === undefined) {
    const problem = `the journal ends before its first keyframe, at byte ${offset}.`
    const remedy = 'It contains nothing to replay. Use another recording.'
    throw new JournalError('truncated', problem, { offset, remedy })
  }
  const lastTick = ticks.at(-1)?.tick ?? first.tick
  if (endReason === undefined && options.allowTruncated !== true) {
    const problem = `the journal has no end: the last complete record is tick ${lastTick}, up to byte ${offset}. The server crashed or is still recording, or the file was cut.`
    throw new JournalError('truncated', problem, { offset })
  }
  if (game.level !== undefined && level === undefined && lastTick > 0)
    throw corrupt(offset, "it lacks the room's level")
  return { game, bytes, head, level, keyframes, ticks, firstTick: first.tick, lastTick, endReason }
}

/**
 * Finds the records of a file, for any game. Checks their checksums and their order. Ends at the last complete record.
 * Throws JournalError at a damaged record. After a power cut, a file can have its new length but not its last bytes, which
 * then read as zeros. Such a file counts as cut where the zeros begin.
 */
export function* recordsOf(bytes: Uint8Array): Generator<RecordPlace> {
  let written = bytes.length
  while (written > 0 && bytes[written - 1] === 0) written--
  checkMagic(bytes, written)
  const reader = new ByteReader()
  let last: RecordPlace | undefined
  /** The tick of the newest keyframe. */
  let keyframeTick = -1
  for (let at = HEADER_BYTES; at < written;) {
    const kind = reader.start(bytes, at).u8()
    if (last?.kind === RECORD_END) throw corrupt(at, 'there are bytes after the end')
    if (kind < RECORD_HEAD || kind > RECORD_LEVEL) throw corrupt(at, `a record has the unknown kind ${kind}`)
    const length = reader.varint()
    if (!reader.ok) {
      if (reader.left === 0 || reader.position > written) return
      throw corrupt(at, 'a record has an invalid length')
    }
    const offset = reader.position
    const end = offset + length
    if (end + 4 > bytes.length) return
    if (reader.start(bytes, end).u32() !== crc32(bytes, at, end)) {
      if (end + 4 > written) return
      throw corrupt(at, 'the checksum of a record is wrong')
    }
    if ((last === undefined) !== (kind === RECORD_HEAD))
      throw corrupt(at, last === undefined ? 'the first record is not the head' : 'there is a second head')
    let tick = last?.tick ?? 0
    let stillTicks: number | undefined
    if (kind === RECORD_KEYFRAME || kind === RECORD_TICK) {
      reader.start(bytes, offset, length)
      const isStill = kind === RECORD_TICK && versionOf(bytes) > 1 && reader.u8() === STREAM_STILL
      const next = reader.varint()
      if (isStill) stillTicks = reader.varint()
      if (!reader.ok || next > 0x7fff_ffff || stillTicks === 0) throw corrupt(at, 'a record has no valid tick')
      if (kind === RECORD_KEYFRAME) {
        if (keyframeTick >= 0 && (next !== tick || next === keyframeTick))
          throw corrupt(at, `the keyframe of tick ${next} is out of order`)
        keyframeTick = next
      } else {
        if (keyframeTick < 0) throw corrupt(at, 'a tick comes before the first keyframe')
        const first = next - (stillTicks ?? 1) + 1
        if (first !== tick + 1)
          throw corrupt(at, `tick ${first} follows tick ${tick}, but tick ${tick + 1} must follow`)
      }
      tick = next
    }
    last = { kind, tick, offset, length, ...(stillTicks !== undefined && { stillTicks }) }
    yield last
    at = end + 4
  }
}

/**
 * Returns a keyframe or a tick as `JournalStream` wrote it. In format 1, ticks began without their kind, and the last
 * parts were missing, which a replay does not need.
 */
export function recordAt({ bytes }: { readonly bytes: Uint8Array }, { kind, offset, length }: RecordPlace): Uint8Array {
  const record = bytes.subarray(offset, offset + length)
  if (versionOf(bytes) > 1) return record
  const [before, after] = kind === RECORD_TICK ? [[STREAM_INPUTS], [0]] : [[], [0, 0, 0, 0]]
  const whole = new Uint8Array(before.length + length + after.length)
  whole.set(before)
  whole.set(record, before.length)
  return whole
}

export function versionOf(bytes: Uint8Array): number {
  return (bytes[JOURNAL_MAGIC.length] ?? 0) | ((bytes[JOURNAL_MAGIC.length + 1] ?? 0) << 8)
}

/** `written` is the length without the zeros at the end. */
function checkMagic(bytes: Uint8Array, written: number): void {
  if (bytes.length === 0)
    throw new JournalError('foreign', 'the file is empty, so it contains no recording.', { offset: 0 })
  const there = Math.min(written, JOURNAL_MAGIC.length)
  for (let at = 0; at < there; at++) {
    if (bytes[at] === JOURNAL_MAGIC[at]) continue
    const asText = at >= 4 ? ' It was probably copied in text mode.' : ''
    throw new JournalError('foreign', `this file is not a journal: it begins with other bytes.${asText}`, {
      offset: at,
    })
  }
  if (bytes.length < HEADER_BYTES || (written <= JOURNAL_MAGIC.length && bytes.length > HEADER_BYTES))
    throw new JournalError('truncated', `the journal has only ${written} bytes of data, so it contains no match.`, {
      offset: written,
      remedy: 'Copy the file again, or use another recording.',
    })
  const version = versionOf(bytes)
  if (READ_VERSIONS.includes(version)) return
  const problem = `the journal has format ${version}, but this program reads formats ${READ_VERSIONS.join(', ')}.`
  throw new JournalError('version', problem, { offset: JOURNAL_MAGIC.length })
}

function readEnd(bytes: Uint8Array, { tick, offset, length }: RecordPlace): string {
  const decoded = decodeControl(bytes.subarray(offset, offset + length))
  const [lastTick, reason]: unknown[] = decoded.ok && Array.isArray(decoded.value) ? decoded.value : []
  if (lastTick === tick && typeof reason === 'string') return reason
  throw corrupt(offset, 'the end record does not match the records before it')
}

function readLevel(bytes: Uint8Array, { offset, length }: RecordPlace, game: CompiledGame): object {
  const level = game.level?.unpack(bytes.subarray(offset, offset + length))
  if (level === undefined) throw corrupt(offset, "the room's level cannot be read")
  return level.data
}

function readHead(bytes: Uint8Array, { offset, length }: RecordPlace, game: CompiledGame): JournalHead {
  const decoded = decodeControl(bytes.subarray(offset, offset + length), SERVER_CONTROL_LIMITS)
  if (!decoded.ok || !isHead(decoded.value)) throw corrupt(offset, 'the head, which describes the game, cannot be read')
  const head = decoded.value
  if (head.game !== game.id)
    throw new JournalError('game', `the journal is from the game "${head.game}", not from "${game.id}".`, { offset })
  if (isSchemaOf(game, head.schema) && head.worldInts === game.worldInts && head.tickRate === game.tickRate)
    return withRevision(head, offset)
  const [theirs, ours] = [head.schema, game.schemaHash].map((hash) => hash.toString(16).padStart(8, '0'))
  const problem = `the journal is from another build of ${head.game}: it has schema ${theirs} and ${head.tickRate} ticks per second, but this build has schema ${ours} and ${game.tickRate}.`
  throw new JournalError('schema', problem, { offset })
}

function withRevision(head: JournalHead, offset: number): JournalHead {
  const { physicsRevision = 1, stepRules = FORMER_STEP_RULES } = head
  if (physicsRevision <= PHYSICS_REVISION) return { ...head, physicsRevision, stepRules }
  const problem = `the journal has revision ${physicsRevision} of the physics, but this program computes revisions 1 to ${PHYSICS_REVISION}.`
  throw new JournalError('version', problem, { offset })
}

function corrupt(offset: number, problem: string): JournalError {
  return new JournalError('corrupt', `the journal is damaged at byte ${offset}: ${problem}.`, { offset })
}

function isHead(value: unknown): value is JournalHead {
  if (!isObject(value)) return false
  const {
    game,
    schema,
    tickRate,
    worldInts,
    historyTicks,
    secretSeed = 0,
    room,
    startedAt,
    physicsRevision = 1,
  } = value
  const numbers = [schema, tickRate, worldInts, historyTicks, secretSeed, physicsRevision]
  return (
    [game, room, startedAt].every((text) => typeof text === 'string') &&
    numbers.every((number) => Number.isInteger(number)) &&
    typeof historyTicks === 'number' &&
    historyTicks > 0 &&
    historyTicks <= maxSnapshots(Number(worldInts))
  )
}
