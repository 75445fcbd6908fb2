/** Fetches the pending deliveries of a room's characters into their inboxes. */
import type { Log } from '../../log/log-line.ts'
import type { StoredDelivery, WaitingDeliveries } from '../../store/delivery-api.ts'
import type { Store } from '../../store/store-api.ts'
import type { LoadedCharacter } from '../characters/loaded-character.ts'
import type { RoomCharacters } from '../characters/room-characters.ts'
import type { SaveSession } from '../saves/save-session.ts'
import type { SettledDeliveries } from './settled-deliveries.ts'

export interface DeliveryReaderParts {
  readonly run: SaveSession
  readonly settled: SettledDeliveries
  readonly characters: Pick<RoomCharacters, 'holderOf'>
  /** A failed read must not look like an outage. The next renewal causes another. */
  readonly quietDatabase: Store
  /** The room's functions in `rules.answers` that get deliveries. */
  readonly handlers: readonly string[]
  readonly log: Log
  /** Whether any game of this server has this handler. */
  isHandledOnServer(handler: string): boolean
  onArrival(): void
}

export interface ArrivedDelivery extends StoredDelivery {
  readonly slot: LoadedCharacter
  /** True if an operator gives it up. */
  readonly isDropping?: boolean
}

/** The most deliveries of one read. */
const PAGE = 64
/** With this many deliveries, a room reads on only after a save has settled some. */
const MAX_IN_ROOM = 8_192

export class DeliveryReader {
  /** The deliveries that are not settled yet, by id. Those of one character are in the order in which they were stored. */
  readonly inbox = new Map<string, ArrivedDelivery>()
  readonly #parts: DeliveryReaderParts
  /** The characters to read next. */
  readonly #keys = new Set<string>()
  readonly #logged = new Set<string>()
  #isReading = false
  /** The ids that were dropped during the running read, which may still return them as pending. */
  readonly #dropped = new Set<string>()

  constructor(parts: DeliveryReaderParts) {
    this.#parts = parts
  }

  look(key: string): void {
    this.#keys.add(key)
    this.#read()
  }

  /** Reads the deliveries of the characters for which the database has more than the inbox. */
  syncWith(waiting: readonly WaitingDeliveries[]): void {
    const arrived = [...this.inbox.values()]
    for (const { key, handler, count, dropping } of waiting) {
      if (dropping !== null) this.#drop({ id: dropping, owner: key, handler, data: '' })
      else if (handler !== null && !this.#parts.handlers.includes(handler)) this.#logUnhandled(handler)
      else if (arrived.filter((one) => one.owner === key && one.handler === handler).length < count) this.#keys.add(key)
    }
    this.#read()
  }

  #drop(delivery: StoredDelivery): void {
    const { characters, settled, onArrival } = this.#parts
    const slot = characters.holderOf(delivery.owner)
    // If the room has applied it already, the operator learns that from the save.
    if (slot === undefined || settled.get(delivery.id) !== undefined) return
    if (this.#isReading) this.#dropped.add(delivery.id)
    this.inbox.set(delivery.id, { ...delivery, slot, isDropping: true })
    onArrival()
  }

  #logUnhandled(handler: string): void {
    if (this.#logged.has(handler) || this.#parts.isHandledOnServer(handler)) return
    this.#logged.add(handler)
    const message = `a delivery "${handler}" waits for a player, but there is no rules.answers.${handler}. It stays in the database until the rules have that function. "npx tickmesh account deliveries" lists it.`
    this.#parts.log({ level: 'warn', event: 'answer-without-handler', message })
  }

  #read(): void {
    const { run, settled, characters, quietDatabase, handlers, onArrival } = this.#parts
    if (this.#isReading || this.#keys.size === 0) return
    const slots = new Map([...this.#keys].map((key) => [key, characters.holderOf(key)]))
    this.#keys.clear()
    const known = [...this.inbox.values(), ...settled.all]
    if (run.id === undefined || run.state !== 'open' || known.length >= MAX_IN_ROOM) return
    // These may be settled and forgotten before the answer arrives. What the room forgot earlier is settled in the database.
    const except = known.filter(({ owner }) => slots.has(owner)).map(({ id }) => id)
    const keys = [...slots].flatMap(([key, slot]) => (slot === undefined ? [] : key))
    if (keys.length === 0) return
    this.#isReading = true
    quietDatabase.ask('readDeliveries', { run: run.id, keys, handlers, except, limit: PAGE }, (answer) => {
      this.#isReading = false
      const deliveries = answer.ok ? answer.result : []
      for (const delivery of deliveries) {
        const slot = slots.get(delivery.owner)
        // If the player has left meanwhile, another room may have settled the delivery.
        if (slot?.isLeft === false && !this.#dropped.has(delivery.id))
          this.inbox.set(delivery.id, { ...delivery, slot })
      }
      this.#dropped.clear()
      if (deliveries.length > 0) onArrival()
      if (deliveries.length === PAGE) for (const key of keys) this.#keys.add(key)
      this.#read()
    })
  }
}
