/** The outbox of the store in memory, and of `OutboxFile`. */
import {
  type Claim,
  type ClaimedEffect,
  MAX_CRASHES,
  type OutboxEffect,
  type OutboxEntry,
  type OutboxOperations,
  type OwnedChanges,
  type OwnedEffect,
  PARK_REASONS,
  PARKED_LOOK_MS,
} from './outbox-api.ts'

export interface OutboxRow {
  effect: OutboxEffect
  state: OutboxEntry['state'] | 'finished'
  readonly origin: string
  readonly isTransient?: boolean | undefined
  readonly addedMs: number
  /** When the next attempt is due, or the lease expires. */
  dueMs: number
  claimer?: string
  attempts: number
  crashes: number
  /** Counts only while the row is parked. */
  parkedBecause?: OutboxEntry['parkedBecause']
  error?: string
  answer?: string | undefined
}

const isActive = ({ state }: OutboxRow) => state === 'waiting' || state === 'running'
export const isPending = (row: OutboxRow) => isActive(row) || row.state === 'parked'
const isRetriedWithAll = ({ state, parkedBecause }: OutboxRow) =>
  state === 'waiting' || (state === 'parked' && parkedBecause === 'crash')
const isOrdered = ({ effect }: OutboxRow) => effect.key !== undefined && effect.owner === undefined
const claimedOf = ({ effect, attempts, crashes }: OutboxRow): ClaimedEffect => ({ ...effect, attempts, crashes })

export class MemoryOutbox {
  /** The oldest comes first. */
  readonly #rows: Map<string, OutboxRow>
  readonly #nowMs: () => number
  readonly #isHeld: (owner: string) => boolean

  /** `isHeld`: whether a living save session holds this row. */
  constructor(nowMs: () => number, isHeld: (owner: string) => boolean, rows = new Map<string, OutboxRow>()) {
    this.#rows = rows
    this.#nowMs = nowMs
    this.#isHeld = isHeld
  }

  readonly operations: OutboxOperations = {
    addEffects: ({ effects }) => {
      for (const effect of effects) this.#add(effect)
      return null
    },
    claimEffects: (claim) => {
      const parked = this.#expireLeases(claim).map(({ effect: { id, room, name } }) => ({ id, room, name }))
      const due = this.#due(claim.games).filter(({ effect }) => claim.only?.includes(effect.id) ?? true)
      const suspect = claim.takesSuspect ? due.find(({ crashes }) => crashes > 0) : undefined
      const rows = (suspect ? [suspect] : due.filter(({ crashes }) => crashes === 0)).slice(0, claim.limit)
      const nowMs = this.#nowMs()
      for (const row of rows)
        Object.assign(row, { state: 'running', claimer: claim.claimer, dueMs: nowMs + claim.leaseMs })
      for (const row of rows) row.attempts++
      const waitsMs = this.#pending(claim.games).map((row) => (isActive(row) ? row.dueMs - nowMs : PARKED_LOOK_MS))
      const nextInMs =
        waitsMs.length > 0
          ? Math.max(
              0,
              waitsMs.reduce((a, b) => Math.min(a, b)),
            )
          : null
      return { effects: rows.map(claimedOf), parked, nextInMs, nowMs }
    },
    settleEffects: ({ claimer, leaseMs, done, failed, running }) => {
      const own = (id: string) =>
        [this.#rows.get(id)].find((row) => row?.state === 'running' && row.claimer === claimer)
      for (const { id, answer } of done) this.#finish(this.#rows.get(id), answer)
      for (const { id, retryInMs, error, parks } of failed)
        Object.assign(own(id) ?? {}, {
          state: parks ? 'parked' : 'waiting',
          parkedBecause: 'crash',
          dueMs: this.#nowMs() + retryInMs,
          crashes: 0,
          error,
        })
      for (const id of running) Object.assign(own(id) ?? {}, { dueMs: this.#nowMs() + leaseMs })
      return null
    },
    keyedEffects: ({ games, origin, limit }) =>
      this.#pending(games)
        .filter((row) => isOrdered(row) && row.origin === origin)
        .slice(0, limit)
        .map(({ effect: { id, name, key = '', version } }) => ({ id, name, key, version })),
    replaceEffects: ({ ids }) => {
      const rows = ids.flatMap((id) => this.#rows.get(id) ?? [])
      for (const row of rows) if (row.state !== 'running') this.#finish(row)
      return rows.filter(isPending).map(({ effect }) => effect.id)
    },
    hurryEffects: ({ games, ids, keys, isAll }) => {
      const isNamed = ({ effect: { id, key } }: OutboxRow) =>
        ids.includes(id) || (key !== undefined && keys.includes(key))
      const rows = this.#pending(games).filter((row) => isActive(row) && isNamed(row))
      for (const row of isAll ? this.#pending(games) : rows)
        if (row.state === 'waiting') row.dueMs = Math.min(row.dueMs, this.#nowMs())
      return rows.map(({ effect: { id, key } }) => ({ id, ...(key !== undefined && { key }) }))
    },
    listEffects: ({ skip, limit, ...wanted }) =>
      [...this.#rows.values()]
        .flatMap((row) => {
          const { effect, state, addedMs, parkedBecause, error, answer } = row
          const differs = (name: keyof typeof wanted) => (wanted[name] ?? effect[name]) !== effect[name]
          if (state === 'finished' || differs('id') || differs('game') || differs('account')) return []
          return {
            ...claimedOf(row),
            state,
            ageMs: this.#nowMs() - addedMs,
            ...(error !== undefined && { error }),
            ...(state === 'parked' && { parkedBecause }),
            ...(state === 'parked' && answer !== undefined && { answer }),
          }
        })
        .slice(skip, skip + limit),
    countEffects: () =>
      [...new Set(this.#pending().map(({ effect }) => effect.game))].sort().map((game) => {
        const rows = this.#pending([game])
        const parked = rows.filter(({ state }) => state === 'parked').length
        return { game, pending: rows.length, parked, oldestAgeMs: this.#nowMs() - (rows[0]?.addedMs ?? 0) }
      }),
    retryEffects: ({ ids }) => {
      const rows = this.#pending().filter(
        (row) => row.state !== 'running' && (ids?.includes(row.effect.id) ?? isRetriedWithAll(row)),
      )
      for (const row of rows)
        Object.assign(row, {
          state: row.answer === undefined ? 'waiting' : 'answered',
          dueMs: this.#nowMs(),
          crashes: 0,
        })
      return rows.map(({ effect }) => effect.id)
    },
    dropEffects: ({ ids, answer }) => {
      const rows = this.#pending().filter(({ effect }) => ids.includes(effect.id))
      for (const row of rows) this.#finish(row, answer, true)
      return rows.map(({ effect }) => effect.id)
    },
  }

  /** Call this when the process that has claimed effects is gone. That counts as no crash. */
  restart(): void {
    for (const [id, row] of this.#rows) {
      if (row.state === 'running') row.state = 'waiting'
      // A test's next server may have the same seed, and so give these ids to new effects.
      if (row.state === 'finished') this.#rows.delete(id)
    }
  }

  change({ added, removed, failed = [] }: OwnedChanges): void {
    for (const effect of added) this.#add(effect)
    for (const id of removed) this.#rows.delete(id)
    for (const { id, answer, error } of failed) {
      const row = this.#rows.get(id)
      if (row !== undefined && row.state !== 'finished')
        Object.assign(row, { state: 'parked', parkedBecause: 'answer', answer, error })
    }
  }

  ownedBy(owner: string): OwnedEffect[] {
    const own = [...this.#rows.values()].filter(({ effect, state }) => effect.owner === owner && state !== 'finished')
    return own.map(({ effect, state, answer }) => ({
      ...effect,
      ...(answer !== undefined && { answer }),
      ...(state === 'parked' && { parked: 1 as const }),
    }))
  }

  /** Call this when a character is erased. Its pending effects are still delivered, but no answer is kept. */
  disown(owner: string): void {
    for (const row of this.#rows.values()) {
      const { owner: own, ...effect } = row.effect
      if (own !== owner) continue
      row.effect = effect
      if (row.answer !== undefined) this.#rows.delete(effect.id)
    }
  }

  #add({ origin = '', claim, parkedBecause, isTransient, ...effect }: OutboxEffect): void {
    const before = this.#rows.get(effect.id)
    const parked = parkedBecause !== undefined && {
      state: 'parked' as const,
      parkedBecause,
      error: PARK_REASONS[parkedBecause],
    }
    if (before !== undefined && isRetriedWithAll(before)) Object.assign(before, parked)
    // A match that was set back ends again under the same id, and its write is then the newer one.
    const isRewritten = effect.key !== undefined && before?.effect.data !== effect.data && before?.state !== 'running'
    if (before !== undefined && !isRewritten) return
    const nowMs = this.#nowMs()
    this.#rows.delete(effect.id)
    if (effect.key !== undefined) effect.version ??= Math.round(nowMs * 1000)
    const row: OutboxRow = { effect, origin, state: 'waiting', addedMs: nowMs, dueMs: nowMs, attempts: 0, crashes: 0 }
    const claimed = claim && {
      state: 'running' as const,
      claimer: claim.claimer,
      dueMs: nowMs + claim.leaseMs,
      attempts: 1,
    }
    this.#rows.set(effect.id, { ...row, isTransient, ...claimed, ...parked })
  }

  #pending(games?: readonly string[]): OutboxRow[] {
    return [...this.#rows.values()].filter((row) => isPending(row) && (games?.includes(row.effect.game) ?? true))
  }

  /** Returns the effects that are parked now. */
  #expireLeases({ games, claimer }: Claim): OutboxRow[] {
    const expired = this.#pending(games).filter(({ state, dueMs }) => state === 'running' && dueMs <= this.#nowMs())
    for (const row of expired) {
      if (row.claimer !== claimer) row.crashes++
      row.state = row.crashes >= MAX_CRASHES ? 'parked' : 'waiting'
      row.parkedBecause = 'crash'
    }
    return expired.filter(({ state }) => state === 'parked')
  }

  /** Finishes the effects that newer ones replace, and returns those that may be claimed. */
  #due(games: readonly string[]): OutboxRow[] {
    const slotOf = ({ effect }: OutboxRow) => JSON.stringify([effect.name, effect.key])
    const ordered = this.#pending(games).filter(isOrdered)
    /** For each name, key and origin, the highest version of the rows that were added later. */
    const later = new Map<string, number>()
    for (const row of ordered.toReversed()) {
      const { version = 0 } = row.effect
      const highest = later.get(slotOf(row) + row.origin) ?? Number.NEGATIVE_INFINITY
      if (row.state !== 'running' && highest >= version) this.#finish(row)
      if (isActive(row)) later.set(slotOf(row) + row.origin, Math.max(highest, version))
    }
    // Each key goes to the effect that runs, or else to the oldest.
    const first = new Map<string, OutboxRow>()
    for (const row of ordered.filter(isActive))
      if (row.state === 'running' || !first.has(slotOf(row))) first.set(slotOf(row), row)
    const isFree = (row: OutboxRow) =>
      row.effect.owner === undefined ? (first.get(slotOf(row)) ?? row) === row : !this.#isHeld(row.effect.owner)
    const nowMs = this.#nowMs()
    return this.#pending(games)
      .filter((row) => row.state === 'waiting' && row.dueMs <= nowMs && isFree(row))
      .sort((a, b) => a.dueMs - b.dueMs)
  }

  #finish(row: OutboxRow | undefined, answer?: string, isDropped = false): void {
    if (row === undefined || !isPending(row)) return
    const { id, key, owner } = row.effect
    // A late report of its call must not release a parked answer.
    if (row.answer !== undefined && !isDropped) return
    if (owner !== undefined && answer !== undefined && row.answer === undefined)
      Object.assign(row, { state: 'answered', answer })
    else Object.assign(row, { state: 'finished', answer: undefined })
    const isRemembered = isDropped || (key !== undefined && row.isTransient !== true)
    if (row.state === 'finished' && !isRemembered) this.#rows.delete(id)
  }
}
