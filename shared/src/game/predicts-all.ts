// Code that is loaded on demand shares `compiled-game.ts`, so a function there would become a chunk of its own.
import type { CompiledGame } from './compiled-game.ts'

/** True if clients compute every entity, and the game's own `step`. */
export function predictsAll({ predict }: CompiledGame): boolean {
  return predict === 'all' || predict === 'near'
}
