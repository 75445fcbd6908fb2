/** Carries each player's cuts into the room that resumes the match, which has not seen the writes. */
import type { World } from '@tickmesh/shared/internal'
import type { ResumeContext, StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { ReplicatedTable } from '../../room/state/replicated-table.ts'
import { MAX_ROW_LENGTH, TRUNCATED_COPIES, type TruncatedCopiesRow } from '../../room/state/truncated-copies-state.ts'
import { valueAt } from './traverse-character-data.ts'
import { type Copier, findTruncations, placesOf } from './truncated-value-tracker.ts'

export class ReplicatedTruncations implements StateOwner {
  readonly state = TRUNCATED_COPIES
  readonly #table = new ReplicatedTable<TruncatedCopiesRow>(TRUNCATED_COPIES)
  readonly #changedSeats = new Set<number>()
  readonly #world: World
  readonly #copierOf: (seat: number) => Copier | undefined

  constructor(world: World, copierOf: (seat: number) => Copier | undefined) {
    this.#world = world
    this.#copierOf = copierOf
  }

  /** Call this when a seat gets a character. */
  track(seat: number, { cuts }: Copier): void {
    cuts.onChange = () => this.#changedSeats.add(seat)
    cuts.onChange()
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (this.#changedSeats.size > 0) {
      for (const seat of this.#changedSeats) this.#keep(seat)
      this.#changedSeats.clear()
    }
    this.#table.note(notes, which)
  }

  #keep(seat: number): void {
    const cuts = [...(this.#copierOf(seat)?.cuts.all.values() ?? [])].map((cut) => ({ ...cut, place: cut.place.id }))
    if (JSON.stringify(cuts).length <= MAX_ROW_LENGTH) this.#table.set({ seat, cuts })
    else this.#table.delete(seat)
  }

  /** A row is missing if it was too long, or if 0.6.0 or earlier stored the match. A rename outdates a row. */
  adopt({ stateTables }: ResumeContext): void {
    const { game } = this.#world
    const places = placesOf(game)
    for (let seat = 1; seat < game.seatRows; seat++) {
      const copier = this.#copierOf(seat)
      if (copier === undefined) continue
      const row = stateTables.of(TRUNCATED_COPIES).get(seat)
      const known = (row?.cuts ?? []).flatMap((cut) => {
        const place = places.get(cut.place)
        return place === undefined || valueAt(copier.value, cut.path) === undefined ? [] : { ...cut, place }
      })
      if (known.length !== row?.cuts.length) findTruncations(this.#world, seat, copier)
      for (const cut of known) copier.cuts.set(cut)
    }
  }
}
