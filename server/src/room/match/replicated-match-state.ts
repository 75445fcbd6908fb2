/** The states of a `Match` that are not in its journal. */
import type { RandomState } from '@tickmesh/shared'
import { is, isPlainObject, optional } from '@tickmesh/shared/internal'
import type { KeptListing } from '../api/room-listing.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { table } from '../state/replicated-table.ts'
import { WORD } from '../state/state-change-validators.ts'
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

/** The generator behind `room.random`. A woken room has a new one: after a crash, its ticks must not repeat the numbers. */
export const RANDOM = table<Record<'a' | 'b' | 'c' | 'd', number>>({
  kind: 'random',
  lasts: 'session',
  mayWait: true,
  fields: { a: WORD, b: WORD, c: WORD, d: WORD },
  max: 1,
})

export class RandomGeneratorState implements StateOwner {
  readonly state = RANDOM
  readonly #random: Match['random']
  #noted: RandomState | undefined

  constructor({ random }: Match) {
    this.#random = random
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (which === 'changes' && this.#noted !== undefined && this.#random.isAt(this.#noted)) return
    const now = this.#random.state()
    notes.push(['random', ...now])
    if (which === 'changes') this.#noted = now
  }

  adopt({ stateTables }: ResumeContext): void {
    for (const { a, b, c, d } of stateTables.rowsOf(RANDOM)) this.#random.restore([a, b, c, d])
  }
}
