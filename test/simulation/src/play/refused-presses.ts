/** Adds up the presses that a match has refused as late. Each new owner, and each room after a throw, counts from 0. */
import type { RoomEpoch } from '@tickmesh/server/cluster'
import { epochText } from '../invariants.ts'

export class RefusedPresses {
  readonly #counts = new Map<string, number>()
  #rewinds = 0

  rewound(): void {
    this.#rewinds++
  }

  /** `count` is how many of this player's presses the room has refused so far. */
  note(epoch: RoomEpoch, player: string, count: number): void {
    if (count > 0) this.#counts.set(`${player} ${epochText(epoch)} ${this.#rewinds}`, count)
  }

  /** The number may be too high if another shard took the match over. */
  of(player: string): number {
    let sum = 0
    for (const [key, count] of this.#counts) if (key.startsWith(`${player} `)) sum += count
    return sum
  }
}
