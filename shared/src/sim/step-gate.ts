import type { CompiledEntity } from '../game/compiled-game.ts'
import type { View } from '../world/entity-view.ts'
import type { SnapshotSource } from './lag-compensation/rewound-world.ts'

/** Lets a server decide how an entity steps while its owner's input is missing (server/src/room/late-inputs). */
export interface StepGate {
  /** How many events late ticks have already added to the running tick. */
  readonly lateEvents: number
  /** The history, with the results of late ticks in place of their guesses. */
  readonly predictedTicks: SnapshotSource
  /** Called before and after the entities of a tick step. */
  begin(): void
  end(): void
  /** Indexed by seat. `kind` is `final` unless a late input may undo this tick. Undefined if the server never waits for the seat. */
  readonly seats: readonly ({ readonly kind: string } | undefined)[]
  /** True while every entity must step through the gate. */
  readonly isWatching: boolean
  /** Replaces the entity's own function while the gate watches, in a tick that is not `final`, and for what a seat has spawned. */
  step(type: CompiledEntity, entity: View): void
  /** Called when a step is the first of the room to get other entities. */
  watchOthers(): void
  /** The result of `ctx.inputOf`. */
  inputOf(seat: number): object
}
