/** The database rows under one name: a record that changes only by compare and swap, and long texts in parts. */
import { isRecord, parseJson } from '@tickmesh/shared/internal'
import { pause } from '../host/quiesce-rooms.ts'
import type { Requests } from '../store/database.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

/** Whether to repeat a request that has failed. */
export type Persists = () => boolean

/** `serial` grows with each change, so that a late request never matches. */
export type Versioned<Fields> = Partial<Fields> & { readonly text: string; readonly serial?: number }

export interface StoredText {
  readonly stored?: string | undefined
  readonly parts?: number | undefined
}

const RETRY_MS = 250
/** Each request has 3 s, so a part must be small enough for a slow connection. */
const PART_LENGTH = 65_536
/** One of the usual four connections stays free for the record. */
const PARTS_AT_ONCE = 3

export class HandoverRows<Fields> {
  /** When a request for the record last failed. */
  failedMs = Number.NEGATIVE_INFINITY
  readonly #database: Requests
  readonly #timer: TickTimer
  readonly #name: string

  constructor(database: Requests, timer: TickTimer, name: string) {
    this.#database = database
    this.#timer = timer
    this.#name = name
  }

  read(persists?: Persists): Promise<Versioned<Fields>> {
    return this.#repeat(persists, () => this.#parsed(this.#database.request('readHandover', { name: this.#name })))
  }

  /** Returns the record as it is afterwards, also if it was not `read` any more. */
  swap(
    read: Versioned<Fields>,
    change: Partial<Fields>,
    { persists, dropsParts = false }: { persists?: Persists; dropsParts?: boolean } = {},
  ): Promise<Versioned<Fields>> {
    const { text: before, serial = 0, ...rest } = read
    const given = { name: this.#name, before, record: JSON.stringify({ serial: serial + 1, ...rest, ...change }) }
    return this.#repeat(persists, () => this.#parsed(this.#database.request('swapHandover', { ...given, dropsParts })))
  }

  async readText({ stored, parts = 0 }: StoredText, persists: Persists): Promise<string> {
    const read = (at: number) => this.#database.request('readHandover', { name: this.#name, part: `${stored} ${at}` })
    return (await this.#eachPart(parts, persists, read)).join('')
  }

  /** `stored` must be unique. */
  async writeText(stored: string, whole: string, persists: Persists): Promise<StoredText> {
    const parts = Math.ceil(whole.length / PART_LENGTH)
    await this.#eachPart(parts, persists, (at) => {
      const text = whole.slice(at * PART_LENGTH, (at + 1) * PART_LENGTH)
      return this.#database.request('writeHandover', { name: this.#name, part: `${stored} ${at}`, text })
    })
    return { stored, parts }
  }

  async #eachPart<Result>(count: number, persists: Persists, ask: (at: number) => Promise<Result>): Promise<Result[]> {
    const results: Result[] = []
    let next = 0
    const work = async (): Promise<void> => {
      for (let at = next++; at < count; at = next++) results[at] = await this.#repeat(persists, () => ask(at))
    }
    await Promise.all(Array.from({ length: PARTS_AT_ONCE }, work))
    return results
  }

  async #repeat<Result>(persists: Persists | undefined, ask: () => Promise<Result>): Promise<Result> {
    for (; ; await pause(this.#timer, RETRY_MS)) {
      try {
        return await ask()
      } catch (error) {
        if (persists?.() !== true) throw error
      }
    }
  }

  async #parsed(request: Promise<string>): Promise<Versioned<Fields>> {
    const text = await request.catch((error: unknown) => {
      this.failedMs = this.#timer.nowMs()
      throw error
    })
    const record = parseJson(text)
    return { ...(isRecord(record) && record), text } as Versioned<Fields>
  }
}
