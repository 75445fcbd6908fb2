import type { Game } from '@tickmesh/shared'

export interface GameWithRules {
  readonly game: Game
  /** What `defineRules` returned for this game. */
  readonly rules: object
}
