/**
 * Moves the effects of an ended room into the outbox: with its last save, or else by a request of their own. They stay in
 * the room's queue, and so in its copies, until the database has confirmed that. A leaver's effects move in the same way,
 * with the save that frees its character.
 */
import type { EffectHandover, EndedEffect, EndedEffects } from '../../room/effects/effect-outbox.ts'
import type { OutboxEffect } from '../../store/outbox-api.ts'
import type { Store } from '../../store/store-api.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { OutboxKeys } from './outbox-keys.ts'

export interface HandoverHost {
  readonly database: Store
  readonly timer: TickTimer
  readonly keys: OutboxKeys
  origin(): string
  /** `unknown`: the database has yet to show that it has an outbox. */
  readiness(): 'ready' | 'away' | 'unknown' | 'never'
  claim(): OutboxEffect['claim']
  /** The database has these rows. */
  added(rows: readonly AddedEffect[], sentMs: number): void
}

/** The room may have called the effect while the request was under way. */
export interface AddedEffect extends Pick<EndedEffect, 'dueMs' | 'failures'> {
  readonly row: OutboxEffect
  readonly isFinished: boolean
}

interface Sending {
  readonly by: 'save' | 'request'
  readonly effects: readonly EndedEffect[]
  readonly rows: readonly OutboxEffect[]
  readonly sentMs: number
}

const RETRY_MS = 250
/** A request of its own ends with the effect that exceeds this many characters of data. */
const MAX_REQUEST_LENGTH = 500_000

export function outboxRowOf(
  { game, room }: Pick<EndedEffects, 'game' | 'room'>,
  effect: EndedEffect,
  origin: string,
): OutboxEffect {
  const { id, name, data = null, key, version, account } = effect
  const optional = { ...(key !== undefined && { key, origin, version }), ...(account !== undefined && { account }) }
  return { id, game, room, name, data: JSON.stringify(data), ...optional }
}

export class OutboxHandover implements EffectHandover {
  readonly #effects: EndedEffects
  readonly #host: HandoverHost
  #sending: Sending | undefined
  #isWaiting = false

  constructor(effects: EndedEffects, host: HandoverHost) {
    this.#effects = effects
    this.#host = host
  }

  get isPossible(): boolean {
    return this.#host.readiness() !== 'never'
  }

  get isUndecided(): boolean {
    return this.#host.readiness() === 'unknown' && this.#effects.pending().length > 0
  }

  forSave(): readonly OutboxEffect[] | undefined {
    const readiness = this.#host.readiness()
    if (readiness === 'unknown' || readiness === 'never') return undefined
    // A world that cannot be packed begins its last save anew.
    this.cancel()
    return this.#begin('save', this.#effects.pending())?.rows ?? []
  }

  saved(): void {
    if (this.#sending?.by === 'save') this.#commit(this.#sending)
    this.advance()
  }

  advance(): void {
    const effects = this.#effects
    if (effects.isSaving()) return
    // The database has refused the save.
    if (this.#sending?.by === 'save') this.cancel()
    if (this.#sending !== undefined || effects.pending().length === 0) return
    // During an outage, a request would only hold up newer effects with the same keys.
    const readiness = this.#host.readiness()
    if (readiness === 'never') return
    const committedTick = effects.committedTick()
    const final = readiness === 'ready' ? effects.pending().filter(({ tick }) => tick <= committedTick) : []
    const sending = this.#begin('request', final)
    if (sending === undefined) this.#advanceLater()
    else this.#send(sending)
  }

  #advanceLater(): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    this.#later(() => {
      this.#isWaiting = false
      this.advance()
    })
  }

  #later(run: () => void): void {
    const { timer } = this.#host
    if (this.isPossible) timer.wakeAt(timer.nowMs() + RETRY_MS, run, false, true)
  }

  #begin(by: Sending['by'], effects: readonly EndedEffect[]): Sending | undefined {
    const { keys, timer } = this.#host
    const rows: OutboxEffect[] = []
    let length = 0
    for (const effect of effects) {
      // Two requests may commit in either order, so only one at a time has effects with a name and key.
      if (effect.isSuperseded === true || keys.isSending(effect)) continue
      const row = this.#rowOf(effect)
      rows.push(row)
      length += row.data.length
      if (by === 'request' && length > MAX_REQUEST_LENGTH) break
    }
    keys.beginSending(rows)
    this.#sending = rows.length === 0 ? undefined : { by, effects, rows, sentMs: timer.nowMs() }
    return this.#sending
  }

  #rowOf(effect: EndedEffect): OutboxEffect {
    const { key, running, failures, isInherited } = effect
    const row = outboxRowOf(this.#effects, effect, this.#host.origin())
    const parkedBecause = this.#effects.whyParked(effect)
    if (parkedBecause !== undefined) return { ...row, parkedBecause }
    // The others need a real claim: an older write may be ahead of them, or an earlier process may have added them.
    const isClaimed = running || failures > 0 || (key === undefined && !isInherited)
    return isClaimed ? { ...row, claim: this.#host.claim() } : row
  }

  /** A request without an answer may have worked, so it is repeated as it is. */
  #send(sending: Sending): void {
    this.#host.database.ask('addEffects', { effects: sending.rows }, ({ ok }) => {
      if (!ok) return this.#later(() => this.#send(sending))
      this.#commit(sending)
      this.advance()
    })
  }

  #commit({ effects, rows, sentMs }: Sending): void {
    const { keys } = this.#host
    keys.add(rows)
    const rowsById = new Map(rows.map((row) => [row.id, row]))
    const added = effects.flatMap(({ id, isFinished = false, dueMs, failures }) => {
      const row = rowsById.get(id)
      return row === undefined ? [] : { row, isFinished, dueMs, failures }
    })
    for (const { id } of rows) this.#effects.release(id)
    this.cancel()
    this.#host.added(added, sentMs)
  }

  cancel(): void {
    this.#host.keys.endSending(this.#sending?.rows ?? [])
    this.#sending = undefined
  }
}
