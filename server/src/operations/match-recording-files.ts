/**
 * Records journals of rooms into files, one per room, or several under a retention. If the disk fails or is too slow, the recording ends with a line
 * in the log; the match continues.
 */
import { createWriteStream, existsSync, mkdirSync, type WriteStream } from 'node:fs'
import { utimes } from 'node:fs/promises'
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import type { JournalSink } from '@tickmesh/shared/internal'
import type { Recording } from '../features/recording/journal-recorder.ts'
import { type DiskError, describeDiskError } from '../log/disk-error.ts'
import type { Log } from '../log/log-line.ts'
import type { RetentionOptions } from '../store/retention-options.ts'
import { pruneRecordings, TOUCH_EVERY_MS } from './prune-recordings.ts'

/** How many bytes may wait for the disk, per file, besides twice the largest write. Above that the recording ends. */
const MAX_WAITING_BYTES = 16 * 1024 * 1024
/** Room ids are cut to this length in file names. */
const MAX_ROOM_LENGTH = 64
/** Only the owner may read the files: journals contain random seeds and fields that no client may see. */
const OWNER_ONLY = 0o600
const DAY_MS = 86_400_000
/** Under a retention, a file ends after a day, or at this share of the folder's limit. Only ended files can be deleted. */
const FILE_SHARE = 1 / 20
/** A large folder is read less often: each file adds this much to the interval. */
const SCAN_MS_PER_FILE = 50

interface OpenFile {
  readonly stream: WriteStream
  readonly startMs: number
  readonly closed: Promise<void>
  isFull: boolean
}

export class MatchRecordingFiles {
  /** The size of the folder's recordings at the last sweep. */
  bytes = 0
  private readonly dir: string
  private readonly log: Log
  private readonly retention: RetentionOptions
  private readonly open = new Set<OpenFile>()
  private readonly closing = new AbortController()
  private timer: NodeJS.Timeout | undefined
  private nextScanMs = 0
  private nextReportMs = 0

  /** Creates the folder if it is missing. Throws BAD_ARGUMENT if that fails. */
  constructor(dir: string, log: Log, retention: RetentionOptions = {}) {
    this.retention = retention
    this.dir = dir
    this.log = log
    try {
      mkdirSync(dir, { recursive: true })
    } catch (error) {
      const problem = `the folder "${dir}" for recordings cannot be created (${error instanceof Error ? error.message : error}).`
      throw new NetError('BAD_ARGUMENT', problem, 'Set record.dir to a folder that the server can write to.')
    }
  }

  record(room: string, now: Date): Recording {
    const startedAt = now.toISOString()
    const stem = `${room.replaceAll(/[^A-Za-z0-9_-]/g, '_').slice(0, MAX_ROOM_LENGTH)}-${startedAt.replaceAll(/[:.]/g, '-')}`
    let path = join(this.dir, `${stem}.tickmesh`)
    for (let n = 2; existsSync(path); n++) path = join(this.dir, `${stem}-${n}.tickmesh`)
    const stream = createWriteStream(path, { flags: 'wx', mode: OWNER_ONLY })
    const closed = new Promise<void>((resolve) => stream.once('close', resolve))
    const file = { stream, closed, startMs: now.getTime(), isFull: false }
    this.open.add(file)
    void closed.then(() => this.open.delete(file))
    const next = () => (file.isFull ? this.record(room, new Date()) : undefined)
    return { sink: sinkOf(stream, room, this.log), startedAt, next }
  }

  startSweeping(): void {
    const sweep = () => void this.sweep(Date.now())
    this.timer = setInterval(sweep, TOUCH_EVERY_MS).unref()
    sweep()
  }

  /** Measures the folder, and applies the retention. Never rejects. */
  async sweep(nowMs: number): Promise<void> {
    const { recordingDays, recordingMegabytes, dryRun } = this.retention
    const hasLimit = (recordingDays ?? recordingMegabytes) !== undefined
    if (hasLimit && !dryRun) await this.checkOpenFiles(nowMs)
    if (nowMs < this.nextScanMs) return
    this.nextScanMs = Number.POSITIVE_INFINITY
    try {
      const { found, due } = await pruneRecordings(this.dir, this.retention, nowMs, this.closing.signal)
      this.nextScanMs = nowMs + found.files * SCAN_MS_PER_FILE
      this.bytes = found.bytes - (dryRun ? 0 : due.bytes)
      if (dryRun ? !hasLimit || nowMs < this.nextReportMs : due.files === 0) return
      this.nextReportMs = nowMs + DAY_MS
      const message = `${dryRun ? 'Would delete' : 'Deleted'} ${due.files} of ${found.files} recordings in "${this.dir}", with ${(due.bytes / 1e6).toFixed(1)} MB.`
      this.log({ level: 'info', event: 'retention', message })
    } catch (error) {
      this.nextScanMs = nowMs + 10 * TOUCH_EVERY_MS
      if (!hasLimit || this.closing.signal.aborted) return
      const { cause, remedy } = describeDiskError(error)
      const message = `old recordings in "${this.dir}" cannot be deleted: ${cause}. ${remedy}`
      this.log({ level: 'warn', event: 'retention-failed', message })
    }
  }

  async close(): Promise<void> {
    clearInterval(this.timer)
    this.closing.abort()
    await Promise.all([...this.open].map(({ closed }) => closed))
  }

  private async checkOpenFiles(nowMs: number): Promise<void> {
    const maxBytes = (this.retention.recordingMegabytes ?? Number.POSITIVE_INFINITY) * 1e6 * FILE_SHARE
    for (const file of [...this.open]) {
      file.isFull = file.stream.bytesWritten >= maxBytes || nowMs - file.startMs >= DAY_MS
      // An idle room writes nothing, so its file would look ended. The operator may have moved the file.
      await utimes(file.stream.path, nowMs / 1000, nowMs / 1000).catch(() => {})
    }
  }
}

function sinkOf(stream: WriteStream, room: string, log: Log): JournalSink {
  let isStopped = false
  let largest = 0
  const end = (): void => {
    if (!isStopped) stream.end()
    isStopped = true
  }
  const fail = ({ cause, remedy }: DiskError): void => {
    if (isStopped) return
    end()
    const message = `the recording "${stream.path}" stopped: ${cause}. The match continues. ${remedy} The part written so far can be replayed with allowTruncated.`
    log({ level: 'error', event: 'recording-failed', message, room })
  }
  const write = (bytes: Uint8Array): void => {
    if (isStopped) return
    // One keyframe of a large world can be more than the limit.
    largest = Math.max(largest, bytes.length)
    if (stream.writableLength + bytes.length <= MAX_WAITING_BYTES + 2 * largest) return void stream.write(bytes)
    const cause = `the disk is too slow: ${stream.writableLength} bytes wait to be written`
    fail({ cause, remedy: 'Use a faster disk, or record fewer rooms.' })
  }
  stream.on('error', (error) => fail(describeDiskError(error)))
  return { write, end }
}
