/** Names the code of a shard. A standby computes a room's ticks only if its name equals the owner's. Otherwise it gets their results. */
import { type CompiledGame, codeFingerprint, hashText, revisionOf, STEP_RULES } from '@tickmesh/shared/internal'

/** With the revision and the step rules, a name must still fit into the 128 characters that standbys accept. */
const MAX_BEFORE_REVISION = 120

/** `given` is the option `standby.build`. It names the game's code, but does not change when Tickmesh's physics or step rules do. */
export function standbyBuild(game: CompiledGame, given: string | undefined): string {
  const name = given ?? `${codeFingerprint(game)} ${game.build ?? ''}`.trim()
  return `${name.slice(-MAX_BEFORE_REVISION)} p${revisionOf(game)} s${STEP_RULES}`
}

/** The names of several games are hashed, so that they fit. */
export function standbyBuildOfAll(
  games: readonly { readonly game: CompiledGame }[],
  given: string | undefined,
): string {
  const names = games.map(({ game }) => standbyBuild(game, given))
  return (names.length === 1 ? names : names.map((name) => (hashText(name) >>> 0).toString(16))).join(' ')
}
