/** Gets the text of a world whose row a room has taken. A large world takes several requests, so that each is answered in time. */
import type { Content, Hold, Store } from '../../store/store-api.ts'
import { CHAIN_LETTERS, PIECE_LETTERS, PIECES_PER_READ, type Pieces, piecesOf } from '../../store/world-pieces.ts'

const RETRY_MS = 250
/** Without an answer for this long, the room gives up. */
const SILENT_MS = 4_000

export class WorldFetcher {
  /** `unavailable`: the database does not answer, another room has got the row, or an erasure has replaced it. */
  result: Content | 'unavailable' | undefined
  readonly #database: Store
  readonly #hold: Hold
  readonly #version: number
  /** The row begins with a checksum, or with the id of its chain. */
  readonly #head: string
  /** Undefined if the row has the text itself. */
  readonly #pieces: Pieces | undefined
  readonly #texts: string[]
  #isAsking = false
  #failures: { readonly firstMs: number; readonly lastMs: number } | undefined

  constructor(database: Store, hold: Hold, row: Content & { readonly isCut?: true }) {
    this.#database = database
    this.#hold = hold
    this.#version = row.version
    this.#head = row.data.slice(0, CHAIN_LETTERS)
    this.#pieces = piecesOf(row)
    this.#texts = this.#pieces === undefined ? [row.data] : []
    if (this.#pieces === undefined && row.isCut !== true) this.result = row
  }

  /** Asks for the rest, unless a request is under way. */
  poll(nowMs: number): void {
    if (this.result !== undefined || this.#isAsking) return
    const { firstMs = nowMs, lastMs = nowMs - RETRY_MS } = this.#failures ?? {}
    if (nowMs - firstMs >= SILENT_MS) this.result = 'unavailable'
    if (this.result !== undefined || nowMs - lastMs < RETRY_MS) return
    this.#failures = { firstMs, lastMs: nowMs }
    this.#ask()
  }

  cancel(): void {
    this.result = 'unavailable'
  }

  #ask(): void {
    const [pieces, from] = [this.#pieces, this.#texts.length]
    const count = pieces === undefined ? 1 : Math.min(PIECES_PER_READ, pieces.count - from)
    this.#isAsking = true
    const request = { ...this.#hold, head: this.#head, chain: pieces?.chain, from, count }
    this.#database.ask('readPieces', request, (answer) => {
      this.#isAsking = false
      if (!answer.ok || this.result !== undefined) return
      if (answer.result === null) return this.cancel()
      this.#failures = undefined
      this.#texts.push(...answer.result)
      const isDone = pieces ? this.#texts.length >= pieces.count : answer.result[0]?.length !== PIECE_LETTERS
      // The chain's first pieces alone would be an older world. So a chain with a gap has no text, and counts as damaged.
      if (!isDone && answer.result.length > 0) this.#ask()
      else this.result = { version: this.#version, data: isDone ? this.#texts.join('') : '' }
    })
  }
}
