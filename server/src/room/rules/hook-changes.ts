/** Follows what the rules change, for the hooks that may be undone or run again. */
import type { UntypedRules } from '../api/check-rules.ts'
import type { Match } from '../match/match.ts'
import type { RoomOptions } from '../match/room-options.ts'
import { HookTransactions } from './hook-transactions.ts'
import { WorldWriteWatch } from './world-write-watch.ts'

export class HookChanges {
  readonly transactions: HookTransactions
  readonly writes: WorldWriteWatch

  constructor(match: Match, rules: UntypedRules, options: RoomOptions) {
    this.writes = new WorldWriteWatch(match.sim.world, () => this.changed())
    this.transactions = new HookTransactions(match, rules, this.writes, options)
  }

  /** Call this when the rules change the room's state, other than a character. */
  changed(_seat = 0): void {
    this.transactions.bind()
  }
}
