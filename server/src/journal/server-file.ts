/** The file `server` in a journal folder. It has the volume's id and the crash note. */
import { randomUUID } from 'node:crypto'
import { closeSync, constants, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { TickTimer } from '../tick/tick-timer.ts'
import { CrashGuard, type CrashNote } from './crash-guard.ts'

export class ServerFile {
  readonly path: string
  #file: number | undefined
  readonly #lines = new WeakMap<CrashNote, Uint8Array>()

  /** Throws if the file cannot be opened. */
  constructor(dir: string) {
    mkdirSync(dir, { recursive: true, mode: 0o700 })
    this.path = join(dir, 'server')
    this.#file = openSync(this.path, constants.O_RDWR | constants.O_CREAT, 0o600)
  }

  /** Call this once, when no other server can write the file. */
  read(timer: TickTimer): { readonly volume: string; readonly crashes: CrashGuard } {
    const [, volume = randomUUID(), crashes = 0, room] =
      /^(\S+) (\d+) (\S+)?\n/.exec(readFileSync(this.path, 'utf8')) ?? []
    const found = { crashes: Number(crashes), room }
    this.#write(volume, found)
    return { volume, crashes: new CrashGuard(found, (note) => this.#write(volume, note), timer) }
  }

  /** Each note overwrites the first line in place, so it needs no more disk space. */
  #write(volume: string, note: CrashNote): void {
    const known = this.#lines.get(note)
    const line = known ?? Buffer.from(`${volume} ${note.crashes} ${note.room ?? ''}\n`)
    if (known === undefined) this.#lines.set(note, line)
    try {
      if (this.#file !== undefined) writeSync(this.#file, line, 0, line.length, 0)
    } catch {
      // The journals fail on this disk, too, and log the cause.
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file)
    this.#file = undefined
  }
}
