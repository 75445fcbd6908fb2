/**
 * The file `server` in a journal folder. Its first line is `<volume> <crashes> <room>`. Its second is `?<suspect>`, or
 * empty. Its third is `=<code> <when it was deployed>`, or empty. Anything after a fourth is left over from a longer note.
 *
 * The fourth is `!<hash> <suspect's id> <culprits>`. Releases up to 0.7.0 did not overwrite it, so it counts only with
 * the hash of the first three.
 */
import { randomUUID } from 'node:crypto'
import { closeSync, constants, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { hashText } from '@tickmesh/shared/internal'
import type { TickTimer } from '../tick/tick-timer.ts'
import { CrashLoopGuard, type CrashNote, noteUnder } from './crash-loop-guard.ts'
import { crashReporter } from './crashing-room-reporter.ts'
import { CRASH_COUNTS } from './file-names.ts'

interface ServerFile extends CrashNote {
  readonly volume: string | undefined
  readonly deployedMs: number | undefined
}

export function parseServerFile(text: string): ServerFile {
  const [, volume, crashes = 0, room, suspect, code, deployed] =
    /^(\S+) (\d+) (\S+)?\n(?:(?:\?(\S+))?\n(?:=(\S+) (\d+)?\n)?)?/.exec(text) ?? []
  const [, lines = '', hash, suspectId, culprits] = /^(.*\n.*\n.*\n)!(\S+) (\S+)? (\S+)?\n/.exec(text) ?? []
  const ids = hash === `${hashText(lines)}` && { suspectId, culprits: culprits?.split(',') }
  const deployedMs = deployed ? Number(deployed) : undefined
  return { volume, crashes: Number(crashes), room, suspect, ...ids, code, deployedMs }
}

function serverFileText({
  volume,
  crashes,
  room = '',
  suspect,
  suspectId = '',
  culprits = [],
  code,
  deployedMs,
}: ServerFile): string {
  const lines = `${volume} ${crashes} ${room}\n${suspect ? `?${suspect}` : ''}\n${code ? `=${code} ${deployedMs ?? ''}` : ''}\n`
  return `${lines}!${hashText(lines)} ${suspectId} ${culprits.join(',')}\n`
}

/** The note in another server's folder. */
export function crashNoteIn(dir: string): CrashNote {
  try {
    return parseServerFile(readFileSync(join(dir, CRASH_COUNTS), 'utf8'))
  } catch {
    // Its journals cannot be read either, which is logged.
    return { crashes: 0 }
  }
}

export class CrashCountFile {
  readonly path: string
  /** After `read`: when this code replaced another in the folder, in ms since 1970. */
  deployedMs: number | undefined
  #file: number | undefined
  #guard: CrashLoopGuard | undefined
  readonly #lines = new WeakMap<CrashNote, Uint8Array>()

  /** Throws if the file cannot be opened. */
  constructor(dir: string) {
    mkdirSync(dir, { recursive: true, mode: 0o700 })
    this.path = join(dir, CRASH_COUNTS)
    this.#file = openSync(this.path, constants.O_RDWR | constants.O_CREAT, 0o600)
  }

  /** Call this once, when no other server can write the file. */
  read(timer: TickTimer, code?: string): { readonly volume: string; readonly crashes: CrashLoopGuard } {
    const { volume: known, deployedMs, ...found } = parseServerFile(readFileSync(this.path, 'utf8'))
    const volume = known ?? randomUUID()
    this.deployedMs = known !== undefined && found.code !== code ? Date.now() : deployedMs
    this.#write(volume, noteUnder(code, found))
    this.#guard = new CrashLoopGuard(found, (note) => this.#write(volume, note), timer, crashReporter, code)
    return { volume, crashes: this.#guard }
  }

  /** Each note overwrites the last in place, so it needs no more disk space. */
  #write(volume: string, note: CrashNote): void {
    const known = this.#lines.get(note)
    const line = known ?? Buffer.from(serverFileText({ ...note, volume, deployedMs: this.deployedMs }))
    if (known === undefined) this.#lines.set(note, line)
    try {
      if (this.#file !== undefined) writeSync(this.#file, line, 0, line.length, 0)
    } catch {
      // The journals fail on this disk, too, and log the cause.
    }
  }

  close(): void {
    this.#guard?.close()
    if (this.#file !== undefined) closeSync(this.#file)
    this.#file = undefined
  }
}
