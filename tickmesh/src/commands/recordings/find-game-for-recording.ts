import { type Game, JournalError, openJournal } from '@tickmesh/shared'
import type { GameModule } from '../../project/game-module.ts'

/** The game of a project that a recording is of. If there is none, returns the first one, which then refuses the file. */
export function gameOfRecording({ game, games = [] }: GameModule, bytes: Uint8Array): Game {
  return games.find((other) => !isOfOther(other.game, bytes))?.game ?? game
}

function isOfOther(game: Game, bytes: Uint8Array): boolean {
  try {
    openJournal(bytes, game, { allowTruncated: true })
    return false
  } catch (error) {
    return error instanceof JournalError && error.what === 'game'
  }
}
