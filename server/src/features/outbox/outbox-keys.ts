/**
 * Knows which effects with a key this server has in the outbox, or on their way there. A room's effect with the same name
 * and key is newer, so it waits until those rows are replaced. All other effects run without asking the database.
 */
import type { RoomEntry } from '../../room/effects/effect-entry.ts'
import { mayReplace, slotOf } from '../../room/effects/write-order.ts'
import type { KeyedEffect } from '../../store/outbox-api.ts'

/** Beyond this many keys, a room's effect no longer waits for an older one in the outbox. */
export const MAX_KEYS = 50_000

type Keyed = Omit<KeyedEffect, 'key'> & { readonly key?: string | undefined }

interface Entry {
  readonly name: string
  readonly version: number | undefined
  readonly revision: number
  /** Set for a row of a server that runs beside this one. A room's effect from before this time may be the older write. */
  readonly foundMs: number | undefined
  /** False for a parked effect, which no one waits for. */
  isActive: boolean
}

/** A request that adds effects. */
export interface Turn {
  readonly rows: readonly Keyed[]
  /** Cleared when it is called. */
  send: (() => void) | undefined
}

const slotsOf = ({ rows }: Turn) => [...new Set(rows.filter(({ key }) => key !== undefined).map(slotOf))]

export class OutboxKeys {
  /** Counts the calls of `add`. A request notes it when it is sent, so that its answer does not change rows added later. */
  revision = 0
  /** By id, the rows for which a room has a newer effect. */
  readonly toReplace = new Map<string, KeyedEffect>()
  /** By key, and then by id. */
  readonly #entries = new Map<string, Map<string, Entry>>()
  /** One queue of requests for each effect name and key. A request is sent when it is first in all its queues. */
  readonly #queues = new Map<string, Turn[]>()
  readonly #onFull: () => void

  constructor(onFull: () => void) {
    this.#onFull = onFull
  }

  get size(): number {
    return this.#entries.size
  }

  isSending(effect: Keyed): boolean {
    return effect.key !== undefined && this.#queues.has(slotOf(effect))
  }

  /** Sends the request once all earlier ones with the name and key of one of its effects have ended. */
  beginTurn(turn: Turn): void {
    for (const slot of slotsOf(turn)) this.#queues.set(slot, [...(this.#queues.get(slot) ?? []), turn])
    this.#sendIfFirst(turn)
  }

  endTurn(turn: Turn): void {
    const slots = slotsOf(turn)
    for (const slot of slots) {
      const others = this.#queues.get(slot)?.filter((other) => other !== turn) ?? []
      if (others.length > 0) this.#queues.set(slot, others)
      else this.#queues.delete(slot)
    }
    for (const slot of slots) this.#sendIfFirst(this.#queues.get(slot)?.[0])
  }

  #sendIfFirst(turn: Turn | undefined): void {
    if (turn?.send === undefined || slotsOf(turn).some((slot) => this.#queues.get(slot)?.[0] !== turn)) return
    const { send } = turn
    turn.send = undefined
    send()
  }

  add(rows: readonly Keyed[], revision = ++this.revision, foundMs?: number): void {
    for (const { id, name, key, version } of rows) {
      if (key === undefined) continue
      const entries = this.#entries.get(key) ?? new Map<string, Entry>()
      // The database replaces the older rows, too, but only when a server next claims.
      const known = entries.get(id)
      if (known === undefined) entries.set(id, { name, version, revision, foundMs, isActive: true })
      else if (foundMs === undefined) entries.set(id, { ...known, foundMs })
      if (this.#entries.size < MAX_KEYS) this.#entries.set(key, entries)
      else this.#onFull()
    }
  }

  /** Call this when the database has finished the row. */
  delete({ id, key = '' }: Keyed): void {
    const entries = this.#entries.get(key)
    entries?.delete(id)
    if (entries?.size === 0) this.#entries.delete(key)
    this.toReplace.delete(id)
  }

  /** Whether a room may run this effect. Puts the rows that it must wait for on the list `toReplace`. */
  isClear(effect: KeyedEffect & Pick<RoomEntry, 'isInherited'>, queuedMs: number): boolean {
    if (this.#queues.size + this.#entries.size === 0) return true
    const { key } = effect
    if (this.#queues.get(slotOf(effect))?.[0]?.rows.some(({ id }) => id === effect.id) === false) return false
    const older = [...(this.#entries.get(key) ?? [])].filter(
      ([id, { name, version, foundMs = queuedMs }]) =>
        name === effect.name && id !== effect.id && foundMs <= queuedMs && mayReplace(effect, { version }),
    )
    for (const [id, { name }] of older) this.toReplace.set(id, { id, name, key })
    return older.length === 0
  }

  highestVersion(key: string): number {
    return [...(this.#entries.get(key)?.values() ?? [])].reduce((most, { version = 0 }) => Math.max(most, version), 0)
  }

  isActive(key: string): boolean {
    return [...(this.#entries.get(key)?.values() ?? [])].some(({ isActive }) => isActive)
  }

  /** `active` has the ids of the key's rows that wait or run. */
  setActive(key: string, active: ReadonlySet<string>, revision: number): void {
    for (const [id, entry] of this.#entries.get(key) ?? [])
      if (entry.revision <= revision) entry.isActive = active.has(id)
  }

  /** `found` are all pending rows. Without `foundMs`, they are older than the effects of all rooms. */
  read(found: readonly KeyedEffect[], revision: number, foundMs: number | undefined): void {
    const ids = new Set(found.map(({ id }) => id))
    for (const [key, entries] of this.#entries)
      for (const [id, entry] of entries)
        if (entry.revision <= revision && !ids.has(id)) this.delete({ ...entry, id, key })
    this.add(found, revision, foundMs)
    if (found.length >= MAX_KEYS) this.#onFull()
  }
}
