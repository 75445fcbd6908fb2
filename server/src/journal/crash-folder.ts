/** Keeps the last good state of failed rooms in files, for `tickmesh dev --crash`. The shards of a machine may share the folder. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { messageOf } from '@tickmesh/shared/internal'
import type { CrashReport } from '../host/recovery/crash-report.ts'
import type { Log } from '../log/log-line.ts'
import type { RetentionOptions } from '../store/retention-options.ts'
import { CRASH, SHARD_FOLDER } from './file-names.ts'

/** Beyond either, the oldest files are deleted. */
const MAX_FILES = 20
const MAX_BYTES = 32 * 1024 * 1024
/** A bad release fails in every room, and must not push out the files of rarer errors. */
const REPEAT_MS = 600_000
const SWEEP_EVERY_MS = 3_600_000
const DAY_MS = 86_400_000
/** Names sort by their time. */
const OWN_NAME = /^\d{8}T\d{6}Z-[\da-f]{8}\.crash$/

export class CrashFolder {
  readonly #dir: string
  readonly #log: Log
  /** When each place in the code has last got a file. */
  readonly #keptMs = new Map<string, number>()
  #writing = Promise.resolve()
  #sweeps: NodeJS.Timeout | undefined

  constructor(dir: string, log: Log) {
    this.#dir = dir
    this.#log = log
  }

  /** Calls `report` at once, or never. Resolves when the file is written, or the log says why not. */
  keep(room: string, cause: string, report: () => CrashReport, nowMs = Date.now()): Promise<void> {
    // Messages often contain values.
    const place =
      cause
        .match(/^ +at .*/gm)
        ?.slice(0, 5)
        .join() ?? cause
    for (const [known, keptMs] of this.#keptMs) if (Math.abs(nowMs - keptMs) >= REPEAT_MS) this.#keptMs.delete(known)
    if (this.#keptMs.has(place) || this.#keptMs.size >= MAX_FILES) return this.#writing
    this.#keptMs.set(place, nowMs)
    this.#writing = this.#write(report, nowMs).catch((error: unknown) => {
      const message = `cannot keep the state of the failed room in ${this.#dir}: ${messageOf(error)}`
      this.#log({ level: 'warn', event: 'crash-not-kept', message, room })
    })
    return this.#writing
  }

  startSweeping(retention: RetentionOptions = {}): void {
    if (retention.crashDays === undefined) return
    const sweep = () => void this.sweep(retention, Date.now())
    this.#sweeps = setInterval(sweep, retention.dryRun === true ? DAY_MS : SWEEP_EVERY_MS).unref()
    sweep()
  }

  stopSweeping(): void {
    clearInterval(this.#sweeps)
  }

  /** Applies the retention, by the time in each file's name. So renaming a file keeps it. Never rejects. */
  async sweep(retention: RetentionOptions, nowMs: number): Promise<void> {
    for (const dir of await this.#foldersOfAllShards()) await this.#sweepFolder(dir, retention, nowMs)
  }

  /** With `--shards`, each shard has its own folder. After a change of their number, some belong to no process. */
  async #foldersOfAllShards(): Promise<string[]> {
    const own = dirname(this.#dir)
    const journalDir = SHARD_FOLDER.test(basename(own)) ? dirname(own) : own
    const shards = (await readdir(journalDir).catch(() => [])).filter((name) => SHARD_FOLDER.test(name))
    // A folder is made with its first file.
    return ['', ...shards].map((shard) => join(journalDir, shard, basename(this.#dir))).filter((dir) => existsSync(dir))
  }

  async #sweepFolder(
    dir: string,
    { crashDays = Number.POSITIVE_INFINITY, dryRun }: RetentionOptions,
    nowMs: number,
  ): Promise<void> {
    try {
      const names = await ownNamesIn(dir)
      const oldest = timeInName(Math.max(0, nowMs - crashDays * DAY_MS))
      const due = names.filter((name) => name < oldest)
      if (due.length === 0) return
      if (dryRun !== true) for (const name of due) await rm(join(dir, name), { force: true })
      const message = `${dryRun ? 'Would delete' : 'Deleted'} ${due.length} of ${names.length} crash files in "${dir}".`
      this.#log({ level: 'info', event: 'retention', message })
    } catch (error) {
      const message = `old crash files in "${dir}" cannot be deleted: ${messageOf(error)}`
      this.#log({ level: 'warn', event: 'retention-failed', message })
    }
  }

  async #write(reportOf: () => CrashReport, nowMs: number): Promise<void> {
    const report = reportOf()
    await this.#writing
    const bytes = (await import('./crash-file.ts')).packCrash(report)
    if (bytes.length > MAX_BYTES) throw new Error(`it has ${bytes.length} bytes, and the limit is ${MAX_BYTES}`)
    const path = join(this.#dir, `${timeInName(nowMs)}-${randomBytes(4).toString('hex')}${CRASH}`)
    await mkdir(this.#dir, { recursive: true, mode: 0o700 })
    await this.#makeSpace(bytes.length)
    await writeFile(path, bytes, { mode: 0o600, flag: 'wx' }).catch(async (error: unknown) => {
      await rm(path, { force: true })
      throw error
    })
    const message = `the state of the room "${report.room}" before its failure is in ${path}. Copy that into your project, and open it with "npx tickmesh dev --crash FILE".`
    this.#log({ level: 'warn', event: 'crash-kept', message, room: report.room })
  }

  async #makeSpace(needed: number): Promise<void> {
    const names = await ownNamesIn(this.#dir)
    let bytes = needed
    for (const [newer, name] of names.sort().reverse().entries()) {
      const path = join(this.#dir, name)
      // Another shard may have deleted it.
      bytes += (await stat(path).catch(() => undefined))?.size ?? 0
      if (newer + 1 >= MAX_FILES || bytes > MAX_BYTES) await rm(path, { force: true })
    }
  }
}

async function ownNamesIn(dir: string): Promise<string[]> {
  return (await readdir(dir)).filter((name) => OWN_NAME.test(name))
}

function timeInName(ms: number): string {
  return new Date(ms).toISOString().replace(/[-:]|\.\d+/g, '')
}
