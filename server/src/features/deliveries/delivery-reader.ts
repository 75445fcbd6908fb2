/**
 * Fetches the deliveries that arrive for a character while a room has it. They join the character's pending answers, as
 * those that came with its row.
 */
import type { Log } from '../../log/log-line.ts'
import { EDIT, type OwnedDelivery, type WaitingDeliveries } from '../../store/delivery-api.ts'
import type { Store } from '../../store/store-api.ts'
import type { SaveSession } from '../saves/save-session.ts'
import type { OwnedEffects } from './owned-effects.ts'

export interface DeliveryReaderParts {
  readonly run: SaveSession
  readonly owned: OwnedEffects
  /** A failed read must not look like an outage. The next renewal causes another. */
  readonly database: Store
  /** The deliveries that the room's rules handle. */
  readonly names: readonly string[]
  readonly log: Log
  /** Whether any game of this server handles this delivery. */
  isHandledOnServer(name: string): boolean
}

/** The most deliveries of one read, and so of one tick. */
const PAGE = 64
/** With this many pending answers, a room reads on only after a save has removed some. */
const MAX_IN_ROOM = 8_192

export class DeliveryReader {
  readonly #parts: DeliveryReaderParts
  readonly #names: readonly string[]
  /** The characters to read next. */
  readonly #keys = new Set<string>()
  readonly #logged = new Set<string>()
  #isReading = false

  constructor(parts: DeliveryReaderParts) {
    this.#parts = parts
    this.#names = [EDIT, ...parts.names]
  }

  /** Whether the room handles deliveries of this name. */
  takes(name: string): boolean {
    return this.#names.includes(name)
  }

  /** Reads the deliveries of the characters for which the database has more than the room. */
  compare(waiting: readonly WaitingDeliveries[]): void {
    for (const { key, name, count } of waiting) {
      if (!this.takes(name)) this.#logUnhandled(name)
      else if (this.#parts.owned.of(key).filter((one) => one.name === name && one.stage === 'stored').length < count)
        this.#keys.add(key)
    }
    this.#read()
  }

  look(key: string): void {
    this.#keys.add(key)
    this.#read()
  }

  #logUnhandled(name: string): void {
    if (this.#logged.has(name) || this.#parts.isHandledOnServer(name)) return
    this.#logged.add(name)
    const message = `a delivery "${name}" waits for a player, but there is no rules.answers.${name}. It stays in the database until the rules have that function.`
    this.#parts.log({ level: 'warn', event: 'answer-without-handler', message })
  }

  #read(): void {
    const { run, owned, database } = this.#parts
    if (this.#isReading || this.#keys.size === 0) return
    const keys = [...this.#keys]
    this.#keys.clear()
    if (run.id === undefined || run.state !== 'open' || owned.size >= MAX_IN_ROOM) return
    // What the room has now may be handled and forgotten before the answer arrives. What it forgot earlier is gone from the database.
    const except = keys.flatMap((key) => owned.of(key).map(({ id }) => id))
    const holds = new Map(keys.map((key) => [key, run.rows.get(key)?.hold]))
    this.#isReading = true
    database.ask('readDeliveries', { run: run.id, keys, names: this.#names, except, limit: PAGE }, (answer) => {
      this.#isReading = false
      // A player who has returned meanwhile has brought its deliveries along.
      const isSameStay = ({ owner }: OwnedDelivery) =>
        run.rows.has(owner) && run.rows.get(owner)?.hold === holds.get(owner)
      const fresh = answer.ok && run.state === 'open' ? answer.result.filter(isSameStay) : []
      for (const delivery of fresh) owned.load(delivery.owner, delivery)
      if (fresh.length > 0) owned.changed()
      if (fresh.length === PAGE) for (const key of keys) this.#keys.add(key)
      this.#read()
    })
  }
}
