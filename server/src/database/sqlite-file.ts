/** Owns an SQLite file, and answers the requests of this process and of others. */
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { type FileHandle, open, rename, rm, writeFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { dirname } from 'node:path'
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises'
import { messageOf } from '@tickmesh/shared/internal'
import { LineChannel } from '../rpc/line-channel.ts'
import { Rpc } from '../rpc/rpc.ts'
import { UNKNOWN_OPERATION } from '../store/unknown-operation.ts'
import { TRANSACTIONS } from './sql-statements.ts'
import { loadSqlite } from './sqlite-driver.ts'
import { ownFile } from './sqlite-lock-socket.ts'
import { type SqliteRequest, SqliteStore } from './sqlite-store.ts'
import { wipeSteps } from './sqlite-wipe.ts'
import { type Backend, failure, type Opening, type Outcome, type Request, type Warn } from './thread-messages.ts'

/** No request of a batch is answered before its commit, so batches stay short. */
const MAX_BATCH = 32
/** An erasure's answer and a server's stop wait for the wipe of at most this much. */
const WIPED_AT_ONCE_BYTES = 64 << 20
/** A longer wipe leaves this time between its steps to the rooms, which may have the same core. */
const WIPE_PAUSE_MS = 10
const READ_BYTES = 'SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size'

export async function openSqliteFile({ where, endsRuns, finishesWipe }: Opening, warn?: Warn): Promise<Backend> {
  const openSqlite = await loadSqlite()
  mkdirSync(dirname(where), { recursive: true, mode: 0o700 })
  if (!existsSync(where)) writeFileSync(where, '', { flag: 'a', mode: 0o600 })
  const path = realpathSync(where)
  let file: SqliteFile | undefined
  const release = await ownFile(path, (socket) => file?.accept(socket))
  try {
    const store = new SqliteStore(openSqlite(path), { nowMs: Date.now, drawId: randomUUID })
    if (endsRuns) store.query('DELETE FROM tickmesh_runs')
    file = new SqliteFile(path, store, { release, warn, finishesWipe })
    return file
  } catch (error) {
    release()
    throw error
  }
}

interface Owner {
  release(): void
  readonly warn: Warn | undefined
  readonly finishesWipe: boolean | undefined
}

class SqliteFile implements Backend {
  readonly #path: string
  readonly #store: SqliteStore
  readonly #owner: Owner
  readonly #sockets = new Set<Socket>()
  readonly #batch: SqliteRequest[] = []
  /** It stays open, because closing any handle of a file ends all locks that the process has on it. */
  #handle: FileHandle | undefined
  /** Backups and wipes take turns, because a wipe changes the file. */
  #jobs: Promise<unknown> = Promise.resolve()
  /** A wipe that has not begun. All erasures until then share it. */
  #nextWipe: Promise<Outcome | undefined> | undefined
  /** How many more bytes may be wiped. Undefined until `close` is called. */
  #bytesUntilClose: number | undefined

  constructor(path: string, store: SqliteStore, owner: Owner) {
    this.#path = path
    this.#store = store
    this.#owner = owner
    void this.#queueWipe()
  }

  accept(socket: Socket): void {
    this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)))
    const handle = (request: Request) => new Promise((done) => this.handle(request, done))
    new Rpc(new LineChannel(socket), { handle }, messageOf)
  }

  handle({ name, given }: Request, done: (outcome: Outcome) => void): void {
    if (name === 'backUp') {
      this.#jobs = this.#jobs.then(() => this.#backUp(String(given)).catch(failure).then(done))
      return
    }
    if (!Object.hasOwn(TRANSACTIONS, name)) return done(failure(UNKNOWN_OPERATION))
    const answer = name === 'deleteAccount' ? (outcome: Outcome) => this.#wipeFirst(outcome, done) : done
    const waiting = this.#batch.push({ name, given, done: answer } as SqliteRequest)
    if (waiting === MAX_BATCH) this.#commit()
    else if (waiting === 1) setImmediate(() => this.#commit())
  }

  async sweep(): Promise<void> {
    // This repeats a wipe that has failed.
    this.#jobs = this.#jobs.then(() => this.#wipe())
    this.#store.sweep()
  }

  async close(): Promise<void> {
    this.#bytesUntilClose = this.#owner.finishesWipe ? Number.POSITIVE_INFINITY : WIPED_AT_ONCE_BYTES
    this.#commit()
    for (let awaited: unknown; awaited !== this.#jobs; this.#commit()) {
      awaited = this.#jobs
      await awaited
    }
    for (const socket of this.#sockets) socket.pause()
    this.#store.close()
    this.#owner.release()
    // The last commit's answers are still on their way to the sockets.
    await nextTurn()
    for (const socket of this.#sockets) socket.destroy()
    await this.#handle?.close()
  }

  #wipeFirst(outcome: Outcome, done: (outcome: Outcome) => void): void {
    if (!outcome.ok || outcome.result !== 'deleted') return done(outcome)
    const wiped = this.#queueWipe()
    if (this.#isLarge()) done(outcome)
    else void wiped.then((failed) => done(failed ?? outcome))
  }

  #isLarge(): boolean {
    return Number(this.#store.query(READ_BYTES)[0]?.bytes) > WIPED_AT_ONCE_BYTES
  }

  #queueWipe(): Promise<Outcome | undefined> {
    if (this.#nextWipe !== undefined) return this.#nextWipe
    this.#nextWipe = this.#jobs.then(() => {
      this.#nextWipe = undefined
      return this.#wipe()
    })
    this.#jobs = this.#nextWipe
    return this.#nextWipe
  }

  /** Returns the failure, if any. Until a wipe has ended, the file's `user_version` makes each new owner begin one. */
  async #wipe(): Promise<Outcome | undefined> {
    try {
      if (this.#store.query('PRAGMA user_version')[0]?.user_version !== 1) return undefined
      this.#handle ??= await open(this.#path, 'r+')
      const isLarge = this.#isLarge()
      for (const bytes of wipeSteps(this.#store, this.#path, this.#handle.fd)) {
        if (this.#bytesUntilClose !== undefined) this.#bytesUntilClose -= bytes
        if (isLarge && (this.#bytesUntilClose ?? 0) < 0) throw new Error('the server stops')
        await (isLarge && this.#bytesUntilClose === undefined ? pause(WIPE_PAUSE_MS) : nextTurn())
      }
      if (this.#nextWipe === undefined) this.#store.query('PRAGMA user_version = 0')
      return undefined
    } catch (error) {
      const failed = failure(error)
      this.#owner.warn?.(
        `${this.#path} may still have bytes of a deleted account, because its wipe has not finished: ${failed.problem}. The next server or "tickmesh account" command that opens the file wipes it again.`,
      )
      return failed
    }
  }

  #commit(): void {
    if (this.#batch.length > 0) this.#store.askAll(this.#batch.splice(0))
  }

  /** Saves go on meanwhile. They stay in the write-ahead log, so the file does not change while it is copied. */
  async #backUp(copy: string): Promise<Outcome> {
    if (existsSync(copy)) throw new Error(`${copy} exists already. Choose another name.`)
    const unfinished = `${copy}.unfinished`
    this.#handle ??= await open(this.#path, 'r+')
    this.#store.query('PRAGMA wal_checkpoint(TRUNCATE)')
    this.#store.query('PRAGMA wal_autocheckpoint = 0')
    try {
      await writeFile(unfinished, partsOf(this.#handle), { mode: 0o600, flush: true })
      await rename(unfinished, copy)
      return { ok: true, result: null }
    } finally {
      this.#store.query('PRAGMA wal_autocheckpoint = 1000')
      await rm(unfinished, { force: true })
    }
  }
}

async function* partsOf(file: FileHandle): AsyncGenerator<Uint8Array> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.allocUnsafe(1 << 20), position })
    if (bytesRead === 0) return
    position += bytesRead
    yield buffer.subarray(0, bytesRead)
  }
}
