/**
 * Decides what happens to a value that does not fit. In development it throws. In production it throws in a room's own
 * world, as far as its `WritePolicy` says. Everywhere else it is clamped or ignored, as in predictions and replays.
 */

export interface WritePolicy {
  /** True if a wrong write to `place`, such as `hero.coins`, must throw now. */
  guards(place: string): boolean
  /** True if any write to `place` of a despawned entity must throw now. */
  guardsDespawned(place: string): boolean
  /** Call this before a write throws. */
  noteRefusal(): void
  /** Throws the error for a spawn, an event or a command that finds no room. */
  refuseOverflow(what: 'spawn' | 'event' | 'command', name: string): never
  /** How many events of the rules wait for the end of the steps. They have their places in the tick already. */
  waitingEvents(): number
}

export interface WriteJudge {
  /** True in development. */
  readonly strict: boolean
  /** @internal Set in the world of a room. */
  readonly policy?: WritePolicy | undefined
}

/** True if a wrong write to `place` would throw. */
export function isGuarded({ strict, policy }: WriteJudge, place: string): boolean {
  return strict || policy?.guards(place) === true
}

/** Call this for a write that is wrong. If the result is true, throw. */
export function refuses(judge: WriteJudge | boolean, place: string): boolean {
  if (typeof judge === 'boolean') return judge
  if (!isGuarded(judge, place)) return false
  judge.policy?.noteRefusal()
  return true
}
