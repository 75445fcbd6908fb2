/** Finds saved fields that seem to hold a tick number. It reads the game's code, so a finding is only a hint. */
import type { Rules } from '@tickmesh/server/host'
import type { CompiledGame } from '@tickmesh/shared/internal'
import { COMMENTS_AND_TEXTS } from './lint-definition.ts'
import type { ProblemCollector } from './problem.ts'

/** Matches `tick`, `ctx.tick` and the like. */
const TICK = String.raw`(?:[\w$]+\.)*tick`
/** The tick alone, or as the first or last term of a sum. `tick - startTick` is a duration, which can be saved. */
const FUTURE_TICK = String.raw`(?:${TICK}\s*\+[^-;,\n]*|(?:[^-;,\n?]*\+\s*)?${TICK} *)(?:[;,)}\n]|$)`

/** `source` is the text of the game's files. Without it, only the steps and motions are read. */
export function adviseOnSavedTicks(
  game: CompiledGame,
  rules: Rules,
  source: string | undefined,
  problems: ProblemCollector,
): void {
  const code = (source ?? game.code.join('\n')).replace(COMMENTS_AND_TEXTS, '')
  for (const type of game.entities) {
    const saved: readonly string[] = rules.savedFields?.[type.name] ?? []
    for (const { name, field } of type.fields) {
      if (field.kind !== 'int' || !saved.includes(name)) continue
      if (!new RegExp(String.raw`\.${name.replaceAll('$', '\\$')}\s*=(?!=)\s*${FUTURE_TICK}`).test(code)) continue
      problems.warn(
        'SAVED_TICK',
        `entities.${type.name}.fields.${name}`,
        `${name} is a saved field, and seems to hold a tick number. Each room counts from 0, so it is wrong in the next room.`,
        'For a cooldown, declare the field as timer(maxSeconds), which is saved as the time left.',
      )
    }
  }
}
