/**
 * Before edition 5, an event lacked its emitter. So a game with events had another schema hash, though its world was the
 * same, and its author has changed nothing.
 */
import { schemaHashOf } from '../../definition/compile.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import { versionsCompatible, versionText } from '../../game/version.ts'
import { EMITTER } from '../../world/event-values.ts'

export function withFormerSchema(game: CompiledGame): CompiledGame {
  const events = game.events.map((event) => ({ ...event, fields: event.fields.filter(({ name }) => name !== EMITTER) }))
  return { ...game, events, schemaHash: schemaHashOf({ ...game, events }) }
}

/** True if some release has given this game that schema hash. */
export function isSchemaOf(game: CompiledGame, schema: number): boolean {
  return schema === game.schemaHash || schema === withFormerSchema(game).schemaHash
}

/** True if stored data is of this version of the game, whichever release has stored it. */
export function isVersionOf(game: CompiledGame, stored: { readonly schema: number; readonly build?: string }): boolean {
  return versionsCompatible(versionText(0, stored.build), versionText(0, game.build)) && isSchemaOf(game, stored.schema)
}
