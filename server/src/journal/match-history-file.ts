/** Keeps a shard's `MatchHistory` in its journal folder. Each line is a fact as JSON. Damaged lines are skipped. */
import { constants } from 'node:fs'
import { join } from 'node:path'
import { describeDiskError } from '../log/disk-error.ts'
import { BESIDE, MATCH_HISTORY } from './file-names.ts'
import type { Disk } from './file-system.ts'
import type { NoteJournal } from './journal-store.ts'
import { MAX_FACTS, type MatchFact, MatchHistory, readFact } from './match-history.ts'

const RETRY_MS = 1_000

export class MatchHistoryFile {
  readonly history = new MatchHistory()
  readonly #path: string
  readonly #disk: Disk
  readonly #note: NoteJournal
  /** The facts that the file lacks. `all`: the next write replaces it, because it may end in half a line, or is too long. */
  #unwritten: MatchFact[] | 'all' = []
  /** How many facts may still be appended. The first write of a process replaces the file. */
  #space = 0
  #writing: Promise<void> | undefined
  #stopRetrying: (() => void) | undefined

  constructor(dir: string, disk: Disk, note: NoteJournal) {
    this.#path = join(dir, MATCH_HISTORY)
    this.#disk = disk
    this.#note = note
    for (const fact of this.#read()) this.history.add(fact)
    this.history.onAdded = (fact) => {
      if (this.#space-- <= 0) this.#unwritten = 'all'
      if (this.#unwritten !== 'all') this.#unwritten.push(fact)
      this.#flush()
    }
  }

  async close(): Promise<void> {
    this.history.onAdded = undefined
    await this.#writing
    this.#stopRetrying?.()
  }

  #read(): MatchFact[] {
    try {
      if (!this.#disk.existsSync(this.#path)) return []
      return new TextDecoder().decode(this.#disk.readFileSync(this.#path)).split('\n').flatMap(factsIn)
    } catch (error) {
      this.#failed('read', error)
      return []
    }
  }

  #flush(): void {
    this.#writing ??= this.#writeAll()
  }

  async #writeAll(): Promise<void> {
    try {
      do await this.#write()
      while (this.#unwritten === 'all' || this.#unwritten.length > 0)
      this.#stopRetrying?.()
      this.#stopRetrying = undefined
    } catch (error) {
      this.#unwritten = 'all'
      if (this.#stopRetrying === undefined) this.#failed('save', error)
      this.#stopRetrying ??= this.#disk.every(RETRY_MS, () => this.#flush(), true)
    }
    this.#writing = undefined
  }

  async #write(): Promise<void> {
    const [disk, path, facts] = [this.#disk, this.#path, this.#unwritten]
    this.#unwritten = []
    if (facts !== 'all') return disk.appendFile(path, linesOf(facts), { flag: constants.O_WRONLY | constants.O_APPEND })
    this.#space = MAX_FACTS
    await disk.writeFile(path + BESIDE, linesOf([...this.history.facts]), { mode: 0o600 })
    await disk.rename(path + BESIDE, path)
  }

  #failed(what: string, error: unknown): void {
    const { cause, remedy } = describeDiskError(error)
    const harm = 'After a restart of all shards, a match may resume from a stale journal'
    this.#note('journal-failed', `cannot ${what} ${this.#path}: ${cause}. ${harm}. ${remedy}`)
  }
}

function linesOf(facts: readonly MatchFact[]): Uint8Array {
  return new TextEncoder().encode(facts.map((fact) => `${JSON.stringify(fact)}\n`).join(''))
}

function factsIn(line: string): MatchFact[] {
  try {
    const fact = readFact(JSON.parse(line))
    return fact === undefined ? [] : [fact]
  } catch {
    // A crash or a power cut has left half a line.
    return []
  }
}
