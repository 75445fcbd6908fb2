/** Describes a call of the game's code that has thrown, and after which its room goes on. */
import { errorOf } from './game-error-log-line.ts'

export interface ThrownCall {
  /** Such as `onTick`, `messages.buy`, `timers.respawn`, `step`, `entities.hero.step` or `interest.visible`. */
  readonly name: string
  readonly error: unknown
  /** The id of the player who has sent the message, or who owns the entity. */
  readonly player?: string | undefined
  /** The id of the timer or the entity. */
  readonly culprit?: number | undefined
}

/** The part of the name before its first dot. */
export function kindOf({ name }: ThrownCall): string {
  return name.split('.', 1).join()
}

/** Names what has thrown, and its message. Ids and amounts differ between throws and rooms, so digits do not count. */
export function bugOf({ name, error }: ThrownCall): string {
  return `${name} ${errorOf(error).message.slice(0, 200).replace(/\d+/g, '')}`
}
