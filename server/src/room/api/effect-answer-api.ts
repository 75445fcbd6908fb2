/** The types of `rules.answers`, which follow from the functions in `rules.effects`. */
import type { NetError } from '@tickmesh/shared'
import type { Effect } from './side-effect-api.ts'

/** What a function in `rules.answers` gets. It has either a `result` or a `refusal`. */
export type EffectAnswer<Player, Data = unknown, Result = unknown> = {
  /** The id of the effect. */
  readonly id: string
  /** What `room.effect` got. */
  readonly data: Data
  /**
   * The player that `room.effect` got. A player with a character is always here, because the answer waits for it. Any
   * other player is undefined after leaving.
   */
  readonly player: Player | undefined
} & (
  | {
      /** A copy of what the effect's function has returned. */
      readonly result: Result
      readonly refusal: undefined
    }
  | {
      readonly result: undefined
      /** The `REQUEST_REFUSED` that the effect's function has thrown. Its `text` says why. */
      readonly refusal: NetError
    }
)

type DataOf<Run> = Run extends (effect: Effect<infer Data>) => unknown ? Data : unknown

/** `EffectRules` say nothing about results. */
type ResultOf<Effects, Run> = string extends keyof Effects
  ? unknown
  : Run extends (effect: never) => infer Result
    ? Awaited<Result>
    : unknown

export type AnswerRules<Room, Player, Effects> = {
  readonly [Name in keyof Effects & string]?: {
    run(room: Room, answer: EffectAnswer<Player, DataOf<Effects[Name]>, ResultOf<Effects, Effects[Name]>>): unknown
  }['run']
}
