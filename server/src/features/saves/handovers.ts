/**
 * Keeps each player's saved fields in the entity that `ownedBy(seat)` returns, by moving them at the moment of a spawn,
 * despawn or change of owner. This never touches a character, because steps must not run the game's `boards`.
 */
import { NetError } from '@tickmesh/shared'
import { LOCKED_GONE, OBSERVED, UNLOCKED, type View, type WorldObserver } from '@tickmesh/shared/internal'
import type { Match } from '../../room/match/match.ts'
import { isPresent } from '../../room/match/seat-columns.ts'
import type { Values } from './character-data.ts'
import { type Holding, rawOf } from './holding.ts'
import type { SavedField } from './saved-fields.ts'

/** A despawned holder, or a new entity that may become the holder. Observed until the world settles. */
interface Observed {
  readonly holding: Holding
  /** Only for a new entity: the saved fields that game code has set. */
  readonly set?: Map<SavedField, 'given' | 'written'>
}

export class Handovers implements WorldObserver {
  /** By seat. */
  readonly holdings: (readonly Holding[] | undefined)[] = []
  readonly #match: Match
  readonly #warn: (message: string) => void
  readonly #observed = new Map<View, Observed>()
  #isUnsettled = false
  #isInSteps = false
  #warning: string | undefined

  constructor(match: Match, warn: (message: string) => void) {
    this.#match = match
    this.#warn = warn
  }

  setInSteps(isInSteps: boolean): void {
    this.#isInSteps = isInSteps
    if (this.#warning !== undefined) this.#warn(this.#warning)
    this.#warning = undefined
  }

  spawned(entity: View, given: Values): void {
    const holding = this.#holdingOf(entity, entity.owner)
    if (holding === undefined) return
    const fields = holding.fields.filter(({ name }) => given[name] !== undefined)
    this.#observe(entity, { holding, set: new Map(fields.map((field) => [field, 'given'])) })
    this.follow(holding)
  }

  lost(entity: View, seat: number): void {
    try {
      this.follow(this.#holdingOf(entity, seat))
    } finally {
      this.follow(this.#holdingOf(entity, entity.owner))
    }
  }

  /** A write to a despawned holder also goes to the present holder, unless it would undo a newer write. */
  writing(entity: View, offset: number): View | undefined {
    const { holding, set } = this.#observed.get(entity) ?? {}
    const field = holding?.fields.find((one) => one.offset === offset)
    if (holding === undefined || field === undefined) return undefined
    if (set !== undefined) return void set.set(field, 'written')
    if (this.#holdingOf(entity, holding.seat) !== holding)
      return void this.#report(field, 'was written after its player had left. Change it in `onLeave`.', true)
    if (rawOf(entity, offset) !== rawOf(holding.holder, offset))
      throw new NetError(
        'READ_ONLY',
        `${entity.type}.${field.name} was written on a despawned entity, but this saved field has changed since the despawn.`,
        'Write it before the despawn, or on the entity that ownedBy(seat) returns now.',
      )
    holding.table.places?.moved(holding.holder.row)
    return holding.holder
  }

  settled(): void {
    this.#endChanges(false)
  }

  /** The sync test undoes the steps of each tick, and runs them again. */
  loaded(): void {
    this.#endChanges(true)
  }

  #endChanges(isUndone: boolean): void {
    if (!this.#isUnsettled) return
    for (let seat = 1; seat < this.holdings.length; seat++) {
      const all = this.holdings[seat]
      for (let n = 0; all !== undefined && n < all.length; n++) {
        const holding = all[n] as Holding
        if (!holding.isUnsettled) continue
        if (isUndone) holding.rollBack(this.#holderFor(holding))
        else this.follow(holding)
        holding.isUnsettled = false
      }
    }
    this.#isUnsettled = false
    if (this.#observed.size === 0) return
    for (const entity of this.#observed.keys()) entity.locked = entity.alive ? UNLOCKED : LOCKED_GONE
    this.#observed.clear()
  }

  follow(holding: Holding | undefined): void {
    if (holding === undefined) return
    holding.isUnsettled = true
    this.#isUnsettled = true
    const { holder, vault } = holding
    const next = this.#holderFor(holding)
    if (next === holder) return
    // Standbys and replays compute steps without characters, so they need the result of this tick.
    if (this.#isInSteps && (holder.alive || next !== vault)) this.#match.sim.inputs.isRepeatable = false
    if (!holder.alive) this.#observe(holder, { holding })
    const observed = this.#observed.get(next)
    if (this.#observed.delete(next)) next.locked = UNLOCKED
    if (observed?.set === undefined || observed.holding !== holding) holding.moveTo(next)
    else this.#moveToNew(holding, next, observed.set)
  }

  #moveToNew(holding: Holding, next: View, set: NonNullable<Observed['set']>): void {
    this.#match.sim.world.seal()
    const replaced = [...set].filter(([{ offset }]) => rawOf(next, offset) !== rawOf(holding.holder, offset))
    holding.moveTo(next)
    const problem =
      "was set on a new entity, but a saved field gets the character's value. Despawn the player's old entity first, and set the field after the spawn, or in `initial`."
    for (const [field, how] of replaced) this.#report(field, problem, how === 'written')
  }

  /** Reports a value that does not count. As with any read-only field, a write throws only in development. */
  #report({ type, name }: SavedField, problem: string, isWrite: boolean): void {
    const message = `${type.name}.${name} ${problem}`
    if (isWrite && this.#match.sim.world.strict) throw new NetError('READ_ONLY', message, '')
    // A log reads the clock, which steps must not do.
    if (this.#isInSteps) this.#warning = message
    else this.#warn(message)
  }

  #observe(entity: View, observed: Observed): void {
    entity.locked = OBSERVED
    this.#observed.set(entity, observed)
  }

  #holderFor({ table, seat, vault }: Holding): View {
    return (isPresent(this.#match.sim, seat) && table.ownedBy(seat)) || vault
  }

  #holdingOf({ type }: View, seat: number): Holding | undefined {
    const all = this.holdings[seat]
    for (let n = 0; all !== undefined && n < all.length; n++) if (all[n]?.table.type.name === type) return all[n]
    return undefined
  }
}
