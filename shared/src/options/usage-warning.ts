/** A warning about a likely mistake in a game, which does not stop the game. */

export interface Advice {
  readonly code: 'SNAPSHOT_RATE' | 'UNKNOWN_OPTION' | 'GLOBAL_TIMER' | 'AMBIGUOUS_FILE'
  readonly where: string
  readonly problem: string
  readonly remedy: string
}
