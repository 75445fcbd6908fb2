import type { Simulation } from '@tickmesh/shared/internal'
import type { OriginSource } from '../match/shot-origin-validator.ts'

/** A server bot's side of its seat. The room trusts it, sends it no snapshots, and expects no input messages. */
export interface DirectBotInput extends OriginSource {
  /** Called after each tick, when the tick's messages and attributes have been sent. */
  decide(): void
  /** Gives the simulation the input and the view stamp of the tick that runs. */
  apply(sim: Simulation): void
}
