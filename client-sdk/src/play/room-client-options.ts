/** Options for the part of a room that runs in the client. */
import type { EventListener } from '../events/event-tracker.ts'
import type { ClientSyncTest } from '../prediction/client-sync-test.ts'
import type { RollbackPrediction } from '../prediction/rollback-reconciliation.ts'
import type { Stall } from './connection-stall-notifier.ts'

export interface PlayChoices {
  readonly development: boolean
  /** Throws if a sampled input is out of range, instead of clamping it. The default is that of `development`. */
  readonly strictInputs?: boolean | undefined
  readonly sample: () => Readonly<Record<string, unknown>>
  /** This and the next two options are described in `JoinOptions`. */
  readonly maxRollbackTicks?: number | undefined
  readonly inputDelayTicks?: number | undefined
  readonly syncTestTicks?: number | undefined
  /** The check behind `syncTestTicks`, passed in so that clients load it only if they use it. */
  readonly SyncTest?: typeof ClientSyncTest | undefined
  /** Replaces the prediction. Spectators (seat 0) pass a prediction that simulates nothing. */
  readonly prediction?: typeof RollbackPrediction | undefined
}

export interface RoomClientOptions extends PlayChoices {
  readonly seat: number
  /** Server time at which tick 0 was due, in ms. */
  readonly epochMs: number
  /** The server rewinds by at most this when it judges a shot. */
  readonly maxRewindMs: number
  /** From the welcome. Undefined if the server guesses late inputs for good. */
  readonly maxInputWaitMs?: number | undefined
  readonly events: EventListener
  readonly onStall?: (stall: Stall) => void
}
