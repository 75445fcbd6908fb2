/** Tells the database which guests are on this server. It sends nothing while the server is empty, and no join waits for it. */
import type { Requests } from '../store/database.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

/** This is far below the shortest retention, so a connected guest never counts as absent. */
const ONLINE_EVERY_MS = 3_600_000
const BATCH_ACCOUNTS = 200
/** While requests fail, further visits are dropped. Loading a character still records them. */
const MAX_WAITING = 50_000

interface VisitParts {
  readonly database: Requests
  readonly timer: TickTimer
  /** The accounts that have a connection or a seat. */
  online(): Iterable<string>
  /** Called when the database has all visits so far. */
  onRecorded(): void
}

export class GuestVisits {
  readonly #parts: VisitParts
  /** The value says whether the server itself has identified the account as a guest. */
  readonly #waiting = new Map<string, boolean>()
  #isSending = false
  #cancel = (): void => {}

  constructor(parts: VisitParts) {
    this.#parts = parts
    this.#seeOnlineLater()
  }

  see(account: string, isGuest: boolean): void {
    this.#add(account, isGuest)
    if (!this.#isSending) void this.#send()
  }

  close(): void {
    this.#cancel()
  }

  #add(account: string, isGuest: boolean): void {
    if (this.#waiting.size < MAX_WAITING) this.#waiting.set(account, isGuest || this.#waiting.get(account) === true)
  }

  #seeOnlineLater(): void {
    const { timer, online } = this.#parts
    const due = (): void => {
      for (const account of online()) this.see(account, false)
      this.#seeOnlineLater()
    }
    this.#cancel = timer.wakeAt(timer.nowMs() + ONLINE_EVERY_MS, due, false, true)
  }

  async #send(): Promise<void> {
    const [guests, others]: [string[], string[]] = [[], []]
    for (const [account, isGuest] of this.#waiting) {
      this.#waiting.delete(account)
      if ((isGuest ? guests : others).push(account) === BATCH_ACCOUNTS) break
    }
    this.#isSending = true
    try {
      await this.#parts.database.request('seeGuests', { guests, others })
    } catch {
      // The next visit repeats these. The rooms' own requests report an outage.
      for (const account of guests) this.#add(account, true)
      for (const account of others) this.#add(account, false)
      return
    } finally {
      this.#isSending = false
    }
    if (this.#waiting.size > 0) void this.#send()
    else this.#parts.onRecorded()
  }
}
