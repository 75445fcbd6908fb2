/** The bit models with which blocks are compressed. The indexes are relative to the first of them. */
import { EntropyContexts } from '../bytes/entropy-contexts.ts'

/**
 * The first parts of a list's items have bit models of their own. All further parts share the models of the last of
 * these parts.
 */
export const PART_MODELS = 4
/** How many values a cell may be compared with, before its value is written out. */
export const GUESSES = 5

function listModels() {
  const list = new EntropyContexts()
  return {
    rowGap: list.residual(0.2),
    length: list.residual(0.5),
    runEnds: list.flag(0.4),
    runBegins: list.flag(0.6),
    jumps: list.flag(0.3),
    distance: list.residual(1),
    nearOld: list.flag(0.5),
    parts: Array.from({ length: PART_MODELS }, () => list.residual(0.7)),
    isPacked: list.flag(0.2),
    isPicture: list.flag(0.3),
    moreCells: list.flag(0.3),
    cellGuesses: list.flags(GUESSES, 0.6),
    missGap: list.residual(0.9),
    missGuesses: list.flags(GUESSES, 0.5),
    words: list.words,
  }
}

export const BLOCK_MODELS = /* @__PURE__ */ listModels()
