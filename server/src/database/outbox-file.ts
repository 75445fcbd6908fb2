/**
 * The outbox in memory, kept in a file. The file exists only while an effect is pending. Servers and commands on one machine
 * may share it: each request takes a lock, reads what others have appended, and appends the rows that it has changed.
 *
 * The first line has the format and a random id, which a rewritten file gets anew. Each further line is the newest state
 * of one row, with the effect itself if the row is new.
 */
import { randomUUID } from 'node:crypto'
import * as fs from 'node:fs'
import { dirname } from 'node:path'
import { isRecord, messageOf, parseJson } from '@tickmesh/shared/internal'
import { isPending, MemoryOutbox, type OutboxRow } from '../store/memory-outbox.ts'
import type { OutboxEffect } from '../store/outbox-api.ts'
import type { Answer, Given, Operation, Operations, Result, Store } from '../store/store-api.ts'

const FORMAT = 1
/** A full file takes no new effect. */
const MAX_BYTES = 268_435_456
/** The file is rewritten when it has this many lines beyond two for each pending row. */
const SPARE_LINES = 1_000
/** An older lock belongs to a process that was killed. */
const STALE_LOCK_MS = 10_000
/** A running server repeats these requests, so they do not hold up its ticks for longer. */
const BRIEF_WAIT_MS = 50
const REPEATED: readonly Operation[] = ['claimEffects', 'settleEffects', 'replaceEffects', 'hurryEffects']
const READ_ONLY: readonly Operation[] = ['keyedEffects', 'listEffects', 'countEffects']
const CHANGING = ['effect', 'state', 'dueMs', 'claimer', 'attempts', 'crashes', 'parkedBecause', 'error'] as const

export class OutboxFile implements Store {
  readonly #path: string
  readonly #onProblem: (problem: string) => void
  readonly #rows = new Map<string, OutboxRow>()
  readonly #operations: Partial<Operations>
  /** How much of which file `#rows` has. */
  #read = { head: '', bytes: 0, lines: 0 }
  /** A stop adds the effects of many rooms in one turn of the event loop, and they share one write. */
  readonly #additions: { readonly effects: readonly OutboxEffect[]; done(answer: Answer<'addEffects'>): void }[] = []

  constructor(path: string, wallMs: () => number, onProblem: (problem: string) => void = () => {}) {
    this.#path = path
    this.#onProblem = onProblem
    this.#operations = new MemoryOutbox(wallMs, () => false, this.#rows).operations
  }

  ask<Name extends Operation>(name: Name, given: Given<Name>, done: (answer: Answer<Name>) => void): void {
    if (name !== 'addEffects') return done(this.#answer(name, given))
    const { effects } = given as Given<'addEffects'>
    if (this.#additions.push({ effects, done: done as (answer: Answer<'addEffects'>) => void }) > 1) return
    queueMicrotask(() => {
      const additions = this.#additions.splice(0)
      const answer = this.#answer('addEffects', { effects: additions.flatMap((one) => one.effects) })
      for (const one of additions) one.done(answer)
    })
  }

  /** Works synchronously, because the process often exits next. */
  #answer<Name extends Operation>(name: Name, given: Given<Name>): Answer<Name> {
    const run = this.#operations[name]
    if (run === undefined) return { ok: false, problem: `it has no ${name}` }
    try {
      return { ok: true, result: this.#transact(name, () => run(given as never) as Result<Name>) }
    } catch (error) {
      this.#forget()
      const problem = `cannot use ${this.#path}: ${messageOf(error)}`
      this.#onProblem(problem)
      return { ok: false, problem }
    }
  }

  #transact<Value>(name: Operation, run: () => Value): Value {
    this.#catchUp()
    if (READ_ONLY.includes(name) || (this.#rows.size === 0 && name !== 'addEffects')) return run()
    const unlock = lock(this.#path, REPEATED.includes(name) ? BRIEF_WAIT_MS : 2 * STALE_LOCK_MS)
    try {
      this.#catchUp()
      if (name === 'addEffects' && this.#read.bytes >= MAX_BYTES) throw new Error(`it has ${MAX_BYTES / 2 ** 20} MiB`)
      const before = new Map([...this.#rows].map(([id, row]) => [id, { ...row }]))
      const result = run()
      this.#write(before)
      // Any other change that a power cut undoes only repeats a call.
      if (name === 'addEffects' && this.#rows.size > 0) withFile(this.#path, 'r+', fs.fsyncSync)
      return result
    } finally {
      unlock()
    }
  }

  #forget(): void {
    this.#rows.clear()
    this.#read = { head: '', bytes: 0, lines: 0 }
  }

  #catchUp(): void {
    if (!fs.existsSync(this.#path)) return this.#forget()
    withFile(this.#path, 'r', (fd) => {
      const [head = ''] = bytesOf(fd, 0, 200).toString().split('\n')
      if (head !== this.#read.head) {
        this.#forget()
        const parsed = parseJson(head)
        if (!isRecord(parsed) || parsed.format !== FORMAT) throw new Error('it is damaged, or of a later Tickmesh')
        this.#read = { head, bytes: Buffer.byteLength(head) + 1, lines: 0 }
      }
      const rest = bytesOf(fd, this.#read.bytes, fs.fstatSync(fd).size)
      // The last line may be half written.
      const whole = rest.subarray(0, rest.lastIndexOf('\n') + 1)
      for (const line of whole.toString().split('\n').slice(0, -1)) this.#apply(line)
      this.#read.bytes += whole.length
    })
  }

  #apply(line: string): void {
    const parsed = parseJson(line)
    const number = ++this.#read.lines + 1
    if (!isRecord(parsed) || typeof parsed.id !== 'string') throw new Error(`its line ${number} is damaged`)
    const { id, ...row } = parsed
    const effect = row.effect ?? this.#rows.get(id)?.effect
    // A row that is added anew goes to the end.
    if (row.effect !== undefined || row.state === undefined) this.#rows.delete(id)
    if (row.state !== undefined && effect !== undefined) this.#rows.set(id, { ...row, effect } as OutboxRow)
  }

  #write(before: ReadonlyMap<string, OutboxRow>): void {
    const pending = [...this.#rows.values()].filter(isPending)
    if (pending.length === 0) {
      fs.rmSync(this.#path, { force: true })
      return this.#forget()
    }
    if (this.#read.head === '' || this.#read.lines > 2 * pending.length + SPARE_LINES) return this.#rewrite(pending)
    const lines = [...before.keys()].filter((id) => !this.#rows.has(id)).map((id) => `${JSON.stringify({ id })}\n`)
    for (const [id, row] of this.#rows) {
      const old = before.get(id)
      if (CHANGING.some((name) => row[name] !== old?.[name])) lines.push(lineOf(row, row.effect !== old?.effect))
    }
    if (lines.length === 0) return
    const text = lines.join('')
    fs.truncateSync(this.#path, this.#read.bytes)
    fs.appendFileSync(this.#path, text)
    this.#read.bytes += Buffer.byteLength(text)
    this.#read.lines += lines.length
  }

  #rewrite(pending: readonly OutboxRow[]): void {
    const beside = `${this.#path}.new`
    withFile(beside, 'w', (fd) => {
      fs.writeFileSync(fd, `${JSON.stringify({ format: FORMAT, file: randomUUID() })}\n`)
      fs.writeFileSync(fd, pending.map((row) => lineOf(row, true)).join(''))
      fs.fsyncSync(fd)
    })
    fs.renameSync(beside, this.#path)
    // Windows cannot open a folder.
    if (process.platform !== 'win32') withFile(dirname(this.#path), 'r', fs.fsyncSync)
  }
}

function lineOf({ effect, ...state }: OutboxRow, isNew: boolean): string {
  return `${JSON.stringify({ id: effect.id, ...state, ...(isNew && { effect }) })}\n`
}

function withFile(path: string, flags: string, use: (fd: number) => void): void {
  const fd = fs.openSync(path, flags, 0o600)
  try {
    use(fd)
  } finally {
    fs.closeSync(fd)
  }
}

function bytesOf(fd: number, from: number, to: number): Buffer {
  const bytes = Buffer.alloc(Math.max(0, to - from))
  return bytes.subarray(0, fs.readSync(fd, bytes, 0, bytes.length, from))
}

/** Returns the function that unlocks. Throws if the lock stays taken for `waitMs`. */
function lock(path: string, waitMs: number): () => void {
  const folder = `${path}.lock`
  const unlock = () => fs.rmSync(folder, { recursive: true, force: true })
  fs.mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  for (const untilMs = performance.now() + waitMs; performance.now() < untilMs;) {
    try {
      fs.mkdirSync(folder)
      return unlock
    } catch (error) {
      if (!isRecord(error) || error.code !== 'EEXIST') throw error
    }
    const takenMs = fs.statSync(folder, { throwIfNoEntry: false })?.mtimeMs
    if (takenMs !== undefined && Math.abs(Date.now() - takenMs) > STALE_LOCK_MS) unlock()
    else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2)
  }
  throw new Error('another process has locked it')
}
