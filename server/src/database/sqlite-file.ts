/** Owns an SQLite file, and answers the requests of this process and of others. */
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { type FileHandle, open, rename, rm, writeFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { dirname } from 'node:path'
import { TRANSACTIONS } from './sql-statements.ts'
import { loadSqlite } from './sqlite-driver.ts'
import { jsonChannel, ownFile } from './sqlite-lock-socket.ts'
import { type SqliteRequest, SqliteStore } from './sqlite-store.ts'
import {
  type Backend,
  failure,
  type Opening,
  type Outcome,
  type Request,
  UNKNOWN_OPERATION,
} from './thread-messages.ts'

/** No request of a batch is answered before its commit, so batches stay short. */
const MAX_BATCH = 32
/** A wipe stops all answers, and copies the file into memory. So a larger file is wiped only when it is closed. */
const WIPED_AT_ONCE_BYTES = 64 << 20

export async function openSqliteFile({ where, endsRuns }: Opening): Promise<Backend> {
  const openSqlite = await loadSqlite()
  mkdirSync(dirname(where), { recursive: true, mode: 0o700 })
  if (!existsSync(where)) writeFileSync(where, '', { flag: 'a', mode: 0o600 })
  const path = realpathSync(where)
  let file: SqliteFile | undefined
  const release = await ownFile(path, (socket) => file?.accept(socket))
  try {
    // The build for WebAssembly locks with this folder, and a killed process leaves it behind.
    rmSync(`${path}.lock`, { recursive: true, force: true })
    const store = new SqliteStore(openSqlite(path), { nowMs: Date.now, drawId: randomUUID })
    if (endsRuns) store.query('DELETE FROM tickmesh_runs')
    file = new SqliteFile(path, store, release)
    return file
  } catch (error) {
    release()
    throw error
  }
}

class SqliteFile implements Backend {
  readonly #path: string
  readonly #store: SqliteStore
  readonly #release: () => void
  readonly #sockets = new Set<Socket>()
  readonly #batch: SqliteRequest[] = []
  /** For backups. It stays open, because closing any handle of a file ends all locks that the process has on it. */
  #reader: FileHandle | undefined
  #backups: Promise<void> = Promise.resolve()

  constructor(path: string, store: SqliteStore, release: () => void) {
    this.#path = path
    this.#store = store
    this.#release = release
  }

  accept(socket: Socket): void {
    this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)))
    const send = jsonChannel<Request>(socket, (request) =>
      this.handle(request, (outcome) => send({ id: request.id, outcome })),
    )
  }

  handle({ name, given }: Request, done: (outcome: Outcome) => void): void {
    if (name === 'backUp') {
      this.#backups = this.#backups.then(() => this.#backUp(String(given)).catch(failure).then(done))
      return
    }
    if (!Object.hasOwn(TRANSACTIONS, name)) return done(failure(UNKNOWN_OPERATION))
    const answer = name === 'deleteAccount' ? (outcome: Outcome) => this.#wipeFirst(outcome, done) : done
    const waiting = this.#batch.push({ name, given, done: answer } as SqliteRequest)
    if (waiting === MAX_BATCH) this.#commit()
    else if (waiting === 1) setImmediate(() => this.#commit())
  }

  async sweep(): Promise<void> {
    this.#store.sweep()
  }

  async close(): Promise<void> {
    this.#commit()
    await this.#backups
    this.#commit()
    for (const socket of this.#sockets) socket.destroy()
    try {
      this.#store.wipe()
    } finally {
      this.#store.close()
      this.#release()
      await this.#reader?.close()
    }
  }

  /** A wipe changes the file, so it takes turns with the backups. */
  #wipeFirst(outcome: Outcome, done: (outcome: Outcome) => void): void {
    if (!outcome.ok || outcome.result !== 'deleted') return done(outcome)
    const wiped = this.#backups.then(() => this.#store.wipe(WIPED_AT_ONCE_BYTES))
    this.#backups = wiped.then(() => outcome, failure).then(done)
  }

  #commit(): void {
    if (this.#batch.length > 0) this.#store.askAll(this.#batch.splice(0))
  }

  /** Saves go on meanwhile. They stay in the write-ahead log, so the file does not change while it is copied. */
  async #backUp(copy: string): Promise<Outcome> {
    if (existsSync(copy)) throw new Error(`${copy} exists already. Choose another name.`)
    const unfinished = `${copy}.unfinished`
    this.#reader ??= await open(this.#path)
    this.#store.query('PRAGMA wal_checkpoint(TRUNCATE)')
    this.#store.query('PRAGMA wal_autocheckpoint = 0')
    try {
      await writeFile(unfinished, partsOf(this.#reader), { mode: 0o600, flush: true })
      await rename(unfinished, copy)
      return { ok: true, result: null }
    } finally {
      this.#store.query('PRAGMA wal_autocheckpoint = 1000')
      await rm(unfinished, { force: true })
    }
  }
}

async function* partsOf(file: FileHandle): AsyncGenerator<Uint8Array> {
  for (let position = 0; ; ) {
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.allocUnsafe(1 << 20), position })
    if (bytesRead === 0) return
    position += bytesRead
    yield buffer.subarray(0, bytesRead)
  }
}
