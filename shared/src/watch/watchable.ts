/** `watchable()` brings the code that shows another player's screen, so pages of other games do not load it. */

import { checkOptions } from '#check-options'
import type { CompiledGame } from '../game/compiled-game.ts'
import type { WatchDeclaration } from '../game/kill-cam-declaration.ts'
import { KillCamPlayback } from './kill-cam-playback.ts'

/**
 * Lets the rules show one player another player's screen, through `player.watch`. For a kill cam, set `maxMsAgo`: each
 * room then keeps a replay buffer of this length, at most 10,000 ms.
 *
 *     const game = defineGame({ watch: watchable({ maxMsAgo: 3_000 }), … })
 */
export function watchable(options: { readonly maxMsAgo?: number } = {}): WatchDeclaration {
  checkOptions('watchable', options)
  const { maxMsAgo = 0 } = options
  return {
    maxMsAgo,
    playbackFor: (game: CompiledGame, listener, strict) => new KillCamPlayback(game, listener, strict),
  }
}
