/**
 * Moves a room's effects into the outbox: with a save, or after the room's end by a request of their own. They stay in the
 * room's table, and so in its copies, until the database has confirmed that.
 */
import type { RoomEntry } from '../../room/effects/effect-entry.ts'
import type { EffectHandover, RoomEffects } from '../../room/effects/effect-outbox.ts'
import type { OutboxEffect } from '../../store/outbox-api.ts'
import type { Store } from '../../store/store-api.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'
import type { OutboxKeys, Turn } from './outbox-keys.ts'

export interface HandoverHost {
  readonly database: Store
  readonly timer: TickTimer
  readonly keys: OutboxKeys
  origin(): string
  readiness(): 'ready' | 'away' | 'never'
  /** Undefined while this process runs as many effects as it may. */
  claim(): OutboxEffect['claim']
  /** The database has these rows. The room may have called their effects while the request was under way. */
  added(sent: Sending): void
  /** A request has failed. Returns whether it may have worked anyway. */
  failed(): boolean
}

export interface Sending {
  readonly by: 'save' | 'request'
  readonly rows: Map<RoomEntry, OutboxEffect>
  /** No later than the start of the rows' leases. */
  readonly sentMs: number
  turn?: Turn
}

const RETRY_MS = 250
/** A request of its own ends with the effect that exceeds this many characters of data. */
const MAX_REQUEST_LENGTH = 500_000

export function outboxRowOf(effects: RoomEffects, effect: RoomEntry, origin: string): OutboxEffect {
  const { id, room, name, data = null, key, version, account } = effect
  const parkedBecause = effects.whyParked(effect)
  return {
    ...{ id, game: effects.game, room, name, data: JSON.stringify(data) },
    ...(key !== undefined && { key, origin, version }),
    ...(key !== undefined && account === undefined && !effect.table.hasEnded() && { isTransient: true }),
    ...(account !== undefined && { account }),
    ...(parkedBecause !== undefined && { parkedBecause }),
  }
}

export class OutboxHandover implements EffectHandover {
  readonly #effects: RoomEffects
  readonly #host: HandoverHost
  #sending: Sending | undefined

  constructor(effects: RoomEffects, host: HandoverHost) {
    this.#effects = effects
    this.#host = host
  }

  get isPossible(): boolean {
    return this.#host.readiness() !== 'never'
  }

  forSave(): readonly OutboxEffect[] | undefined {
    if (!this.isPossible) return undefined
    // A world that cannot be packed begins its last save anew.
    this.cancel()
    return [...(this.#begin('save', this.#effects.pending())?.rows.values() ?? [])]
  }

  awaitTurn(send: (replaced: ReadonlySet<string>) => void): void {
    const sending = this.#sending
    if (sending === undefined) return send(new Set())
    const { rows } = sending
    sending.turn = {
      rows: [...rows.values()],
      send() {
        const replaced = [...rows.keys()].filter(({ isSuperseded }) => isSuperseded === true)
        for (const effect of replaced) rows.delete(effect)
        send(new Set(replaced.map(({ id }) => id)))
      },
    }
    this.#host.keys.beginTurn(sending.turn)
  }

  saved(): void {
    if (this.#sending?.by === 'save') this.#commit(this.#sending)
  }

  advance(committedTick: number): void {
    // The database has refused the save.
    if (this.#sending?.by === 'save') this.cancel()
    // During an outage, a request would only hold up newer effects with the same keys.
    if (this.#sending !== undefined || this.#host.readiness() !== 'ready') return
    const { keys } = this.#host
    const due = this.#effects.pending().filter((effect) => effect.tick <= committedTick && !keys.isSending(effect))
    const sending = this.#begin('request', due)
    if (sending !== undefined) this.awaitTurn(() => this.#send(sending))
  }

  #begin(by: Sending['by'], effects: readonly RoomEntry[]): Sending | undefined {
    const { timer, origin, claim } = this.#host
    const rows = new Map<RoomEntry, OutboxEffect>()
    let length = 0
    for (const effect of effects) {
      if (effect.isSuperseded === true) continue
      if (by === 'save') effect.isInSave = true
      const row = outboxRowOf(this.#effects, effect, origin())
      // The others need a real claim: an older write may be ahead of them, or an earlier process may have added them.
      const isClaimed = effect.running || effect.failures > 0 || (effect.key === undefined && !effect.isInherited)
      rows.set(effect, isClaimed && row.parkedBecause === undefined ? { ...row, claim: claim() } : row)
      length += row.data.length
      if (by === 'request' && length > MAX_REQUEST_LENGTH) break
    }
    this.#sending = rows.size === 0 ? undefined : { by, rows, sentMs: timer.nowMs() }
    return this.#sending
  }

  /** A request without an answer may have worked, so it is repeated as it is. */
  #send(sending: Sending): void {
    const { database, timer } = this.#host
    database.ask('addEffects', { effects: [...sending.rows.values()] }, ({ ok }) => {
      if (ok) this.#commit(sending)
      else if (!this.#host.failed()) this.cancel()
      else if (this.isPossible) timer.wakeAt(timer.nowMs() + RETRY_MS, () => this.#send(sending), false, true)
    })
  }

  #commit(sending: Sending): void {
    this.#host.keys.add([...sending.rows.values()])
    this.#sending = undefined
    // The next request must leave out what these rows replace.
    this.#host.added(sending)
    if (sending.turn !== undefined) this.#host.keys.endTurn(sending.turn)
  }

  cancel(): void {
    const turn = this.#sending?.turn
    this.#sending = undefined
    if (turn !== undefined) this.#host.keys.endTurn(turn)
  }
}
