/** Counts how often a client reconnected, and how often the room had another server then. */
import type { EpochTriple } from '@tickmesh/shared/internal'

/** Which server runs the room after a reconnect: `moved` is another one after a live migration, `other` any other. */
export type OwnerChange = 'same' | 'moved' | 'other'

export class ReconnectCounters {
  count = 0
  /** How many of the reconnects followed a live migration of the room. */
  moves = 0
  /** How many of them followed a takeover by another server. */
  failovers = 0
  #epoch: string
  #url: string

  constructor(epoch: EpochTriple | undefined, url: string) {
    this.#epoch = `${epoch}`
    this.#url = url
  }

  /**
   * The server at `url` has accepted the client. `isMoved` is true if the room was to move, or has moved. `isSwitch` is
   * true if the client only wanted a better transport.
   */
  add(epoch: EpochTriple | undefined, url: string, isMoved: boolean, isSwitch = false): OwnerChange {
    const newEpoch = `${epoch}`
    const isOtherOwner = this.#epoch !== newEpoch
    if (isOtherOwner || !isSwitch) this.count++
    // The epoch also changes if a live migration fails and the room stays on its server.
    const isElsewhere = isOtherOwner && (url !== this.#url || url === '')
    this.#epoch = newEpoch
    this.#url = url
    if (isElsewhere && isMoved) this.moves++
    else if (isElsewhere) this.failovers++
    if (!isOtherOwner) return 'same'
    return isMoved ? 'moved' : 'other'
  }
}
