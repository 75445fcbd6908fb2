import type { KeptListing } from '../api/room-listing.ts'
import type { Match } from './match.ts'

/** Replaces the room's listing, as a part of the running call of the rules. */
export function relist(match: Pick<Match, 'listing' | 'transaction'>, listing: KeptListing | undefined): void {
  const before = match.listing
  match.listing = listing
  match.transaction.onUndo(() => {
    match.listing = before
  })
}
