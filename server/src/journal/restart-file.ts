/**
 * Writes and reads the file from which a room resumes after a restart. shared/src/journal/FORMAT.md has its format.
 */

import { JournalError } from '@tickmesh/shared'
import {
  crc32,
  decodeControl,
  hashLevel,
  headRecord,
  isCount,
  isEpochTriple,
  isRecord,
  type JournalRecord,
  MAX_CONTROL_DEPTH,
  packRecords,
  RECORD_HEAD,
  RECORD_KEYFRAME,
  RECORD_SESSION,
  RECORD_TICK,
  recordsOf,
} from '@tickmesh/shared/internal'
import { unpackHead } from '../room/backup/keyframe-header.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { Keyframe, TickRecord } from '../room/match/standby-stream.ts'
import type { StoppedRoom, StoredJournal } from './journal-store.ts'
import type { RoomEpoch } from './owner-epoch.ts'

export interface RestartFile {
  readonly epoch: RoomEpoch
  readonly journal: StoredJournal
  /** True if the end of the file is damaged, so that the latest ticks are lost. */
  readonly isCut: boolean
}

const MAX_BYTES = 64 * 1024 * 1024
const LIMITS = { maxBytes: MAX_BYTES, maxDepth: MAX_CONTROL_DEPTH, maxElements: 65_536, maxStringBytes: MAX_BYTES }
const NO_HEAD: Readonly<Record<string, unknown>> = {}
const NOTHING = new Uint8Array(0)

/** A running room passes the same `about` for each new file, so its head is packed only once. */
const heads = new WeakMap<Uint8Array, { readonly key: string; readonly head: JournalRecord }>()

interface FileHead {
  readonly room: string
  readonly epoch: RoomEpoch
  readonly levelHash?: number | undefined
}

/** Returns a file with the room's present state, without its level. Ticks can be appended. */
export function packRestartFile(
  { room, epoch, levelHash }: FileHead,
  now: MovingRoom,
  ticks: readonly TickRecord[] = [],
): Uint8Array {
  const { generation, view, k } = epoch
  const { about, back } = now
  const own = { room, startedAt: '', epoch: [generation, view, k], levelHash, ...(back && { hasBack: true }) }
  const wayBack = back === undefined ? [] : [{ kind: RECORD_SESSION, content: back }]
  const [key, known] = [JSON.stringify(own), heads.get(about)]
  const head = known?.key === key ? known.head : headRecord({ ...unpackHead(about), ...own })
  heads.set(about, { key, head })
  const later = ticks.flatMap((tick) => withSession(RECORD_TICK, tick))
  return packRecords([head, ...wayBack, ...withSession(RECORD_KEYFRAME, now), ...later])
}

export function packStopped({ id, epoch, journal, file }: StoppedRoom, levelHash: number | undefined): Uint8Array {
  return file ?? packRestartFile({ room: id, epoch, levelHash }, journal.keyframe, journal.records)
}

function withSession(kind: number, { journal, session }: Omit<TickRecord, 'tick'>): JournalRecord[] {
  const record = { kind, content: journal }
  return session.length === 0 ? [record] : [{ kind: RECORD_SESSION, content: session }, record]
}

/** Reads a file up to the first damage. Returns undefined if the room's state at the start cannot be read. `level` is the content of the room's level file, if there is one. */
export function readRestartFile(file: Uint8Array, level?: Uint8Array): RestartFile | undefined {
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength)
  // Files of the first format begin with the length of their first frame, which is never that large.
  return file.length >= 4 && view.getUint32(0) <= MAX_BYTES ? readFirstFormat(file, view) : readRecords(file, level)
}

function readRecords(file: Uint8Array, level: Uint8Array | undefined): RestartFile | undefined {
  let about: Uint8Array = NOTHING
  let head = NO_HEAD
  let back: Uint8Array | undefined
  let keyframe: MovingRoom | undefined
  let session: Uint8Array = NOTHING
  let readBytes = 0
  const records: TickRecord[] = []
  try {
    for (const { kind, tick, offset, length, stillTicks } of recordsOf(file)) {
      const content = file.subarray(offset, offset + length)
      if (kind === RECORD_HEAD) {
        about = content
        const decoded = decodeControl(about, LIMITS)
        if (decoded.ok && isRecord(decoded.value)) head = decoded.value
      } else if (head.hasBack === true && back === undefined) back = content
      else if (kind === RECORD_SESSION) session = content
      else {
        if (kind === RECORD_KEYFRAME) keyframe = { tick, about, journal: content, session, ...(back && { back }) }
        else records.push({ tick, journal: content, session, ...(stillTicks && { stillTicks }) })
        session = NOTHING
        readBytes = offset + length + 4
      }
    }
  } catch (error) {
    if (!(error instanceof JournalError)) throw error
  }
  const { epoch, levelHash } = head
  if (levelHash !== undefined && keyframe !== undefined) {
    if (level === undefined || hashLevel(level) !== levelHash) return undefined
    keyframe = { ...keyframe, level }
  }
  const isCut = readBytes < file.length
  // The state with the changes of these skipped ticks is lost.
  const last = records.at(-1)
  if (isCut && last?.stillTicks !== undefined && last.session.length === 0) records.pop()
  return made(epoch, keyframe, records, isCut)
}

/**
 * Earlier releases wrote frames: u32 length (big-endian), u32 CRC-32 of what follows, then msgpack: ['key', epoch, tick,
 * about, journal, session], and ['tick', tick, journal, session] for each later tick.
 */
function readFirstFormat(file: Uint8Array, view: DataView): RestartFile | undefined {
  let epoch: unknown
  let keyframe: Keyframe | undefined
  const records: TickRecord[] = []
  let at = 0
  while (at + 8 <= file.length) {
    const end = at + 8 + view.getUint32(at)
    if (end > file.length || crc32(file, at + 8, end) !== view.getUint32(at + 4)) break
    const decoded = decodeControl(file.subarray(at + 8, end), LIMITS)
    const content: readonly unknown[] = decoded.ok && Array.isArray(decoded.value) ? decoded.value : []
    const [journal, session] = content.slice(-2)
    if (!(journal instanceof Uint8Array && session instanceof Uint8Array)) break
    if (keyframe === undefined) {
      const [, triple, tick, about] = content
      if (!isCount(tick) || !(about instanceof Uint8Array)) break
      epoch = triple
      keyframe = { tick, about, journal, session }
    } else {
      const tick = keyframe.tick + records.length + 1
      if (content[1] !== tick) break
      records.push({ tick, journal, session })
    }
    at = end
  }
  return made(epoch, keyframe, records, at < file.length)
}

function made(
  epoch: unknown,
  keyframe: Keyframe | undefined,
  records: readonly TickRecord[],
  isCut: boolean,
): RestartFile | undefined {
  if (keyframe === undefined || !isEpochTriple(epoch)) return undefined
  const [generation, view, k] = epoch
  return { epoch: { generation, view, k }, journal: { keyframe, records }, isCut }
}
