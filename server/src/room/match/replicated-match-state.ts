/** The state of a `Match` that is not in its journal. */
import { is, isPlainObject, optional } from '@tickmesh/shared/internal'
import type { KeptListing } from '../api/room-listing.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { table } from '../state/replicated-table.ts'
import type { Match } from './match.ts'

/** How the lobby shows the room. */
export const LISTING = table<{ listing?: KeptListing | undefined }>({
  kind: 'listing',
  lasts: 'world',
  isEarly: true,
  fields: { listing: optional(is((value): value is KeptListing => isPlainObject(value))) },
  max: 1,
})

export class LobbyListingState implements StateOwner {
  readonly state = LISTING
  readonly #match: Match
  #noted: KeptListing | undefined
  #counted: KeptListing | undefined
  #revision = 0

  constructor(match: Match) {
    this.#match = match
  }

  get revision(): number {
    if (this.#match.listing !== this.#counted) this.#revision++
    this.#counted = this.#match.listing
    return this.#revision
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    const { listing } = this.#match
    if (which === 'all' || listing !== this.#noted) notes.push(LISTING.noteOf({ listing }))
    if (which === 'changes') this.#noted = listing
  }

  adopt({ stateTables }: ResumeContext): void {
    for (const { listing } of stateTables.rowsOf(LISTING)) this.#match.listing = listing
  }
}
