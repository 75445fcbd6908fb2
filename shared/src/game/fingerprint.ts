/**
 * A fingerprint of a game's code. Two processes with equal fingerprints should compute equal worlds, so one can replay
 * what the other did.
 */
import { hashText } from '../bytes/hash.ts'
import type { CompiledGame } from './compiled-game.ts'
import { AXES } from './position.ts'

/**
 * Returns 8 hex digits: a hash of the schema and of the source text of the functions in the definition. It does not
 * notice changes in other modules, and a minifier can change it. Games with code in other modules should set the
 * cluster's option `standby.build`, which is used instead of this hash.
 */
export function codeFingerprint(game: CompiledGame): string {
  const code = [...game.code, ...(game.physics?.code ?? []), ...(game.up ? [game.up] : [])]
  // All that follows must stay as it is, or shards of consecutive releases take each other's code for another build.
  if (game.attachments) code.push('steadyRiders')
  if (game.presses.length > 0) code.push('pressRolls')
  if (game.attachments) code.push(game.attachments.code)
  // Rewinds write a `groundedFlag`.
  for (const { name, grounded, fields } of game.attachments ? game.entities : [])
    if (grounded !== fields.find((field) => field.name === 'grounded'))
      code.push(`${name} is grounded by ${grounded?.name}`)
  // Other fields than x, y and z change what `within` and rays find.
  for (const { name, position } of game.entities)
    if (position.some((field, axis) => field && field.name !== AXES[axis]))
      code.push(`${name} is at ${position.map((field) => field?.name)}`)
  // `walk` writes a `platformRef`, which the schema does not tell from an `int`.
  if (game.platformRefs) code.push(JSON.stringify(game.platformRefs.fields))
  const parts = game.entities.flatMap(({ hitbox }) => (hitbox?.kind === 'parts' ? JSON.stringify(hitbox) : []))
  const sources = [game.schemaHash, ...code, ...parts, game.predict, ...Object.values(game.opaque ?? {})].map(String)
  return hashText(JSON.stringify(sources)).toString(16).padStart(8, '0')
}
