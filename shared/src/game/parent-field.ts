/** How a `parentRef` field brings its code to a game. */

import type { Up } from '../fields/up-axis.ts'
import type { Attachments } from './attachments.ts'
import type { CompiledEntity, PredictRule } from './compiled-game.ts'

/** `predict` is the game's, widened by what a player carries and steers. */
export type CompiledAttachments = Attachments & { readonly predict: PredictRule }

export interface ParentField {
  readonly parent?: {
    readonly steers: boolean
    readonly turns: boolean
    compile(entities: readonly CompiledEntity[], predict: PredictRule, up: Up): CompiledAttachments
  }
}

export function compileAttachments(
  entities: readonly CompiledEntity[],
  predict: PredictRule,
  up: Up,
): CompiledAttachments | undefined {
  for (const { fields } of entities)
    for (const { field } of fields) {
      const { parent } = field as ParentField
      if (parent) return parent.compile(entities, predict, up)
    }
  return undefined
}
