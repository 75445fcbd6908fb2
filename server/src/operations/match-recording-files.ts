/**
 * Records journals of rooms into files, one per room. If the disk fails or is too slow, the recording ends with a line
 * in the log; the match continues.
 */
import { createWriteStream, existsSync, mkdirSync, type WriteStream } from 'node:fs'
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import type { JournalSink } from '@tickmesh/shared/internal'
import type { Recording } from '../features/recording/journal-recorder.ts'
import { type DiskError, describeDiskError } from '../log/disk-error.ts'
import type { Log } from '../log/log-line.ts'

/** How many bytes may wait for the disk, per file, besides twice the largest write. Above that the recording ends. */
const MAX_WAITING_BYTES = 16 * 1024 * 1024
/** Room ids are cut to this length in file names. */
const MAX_ROOM_LENGTH = 64
/** Only the owner may read the files: journals contain random seeds and fields that no client may see. */
const OWNER_ONLY = 0o600

export class MatchRecordingFiles {
  private readonly dir: string
  private readonly log: Log
  private readonly open = new Set<Promise<void>>()

  /** Creates the folder if it is missing. Throws BAD_ARGUMENT if that fails. */
  constructor(dir: string, log: Log) {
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
    this.open.add(closed)
    void closed.then(() => this.open.delete(closed))
    return { sink: sinkOf(stream, room, this.log), startedAt }
  }

  async close(): Promise<void> {
    await Promise.all(this.open)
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
