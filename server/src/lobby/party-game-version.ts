/** Decides on which version of the game a party plays its next match, while a cluster runs several. */
import { NetError } from '@tickmesh/shared'
import { versionsCompatible } from '@tickmesh/shared/internal'
import type { GameVersionCache } from './game-version-cache.ts'
import type { Presence } from './state/lobby-api.ts'
import { AWAY } from './state/presence-table.ts'

export function isHere(person: Presence | undefined): person is Presence {
  return person !== undefined && person.where !== AWAY
}

/** The versions of the members who are connected, in the same order. */
export function versionsOf(members: readonly (Presence | undefined)[]): string[] {
  return members.filter(isHere).flatMap(({ version }) => version ?? [])
}

/**
 * Returns the version on which all members can play, or undefined if it is too early to say: a member may be reloading, or
 * this shard has not heard of it yet. `isLate` asks for a decision now. Throws if the party cannot play together.
 */
export function partyVersion(
  leaderVersion: string,
  members: readonly (Presence | undefined)[],
  versions: GameVersionCache,
  isLate: boolean,
): string | undefined {
  const present = versionsOf(members)
  // A leader without a build name can play on the build of a member.
  const version = present.find((other) => other.startsWith(leaderVersion) && other !== leaderVersion) ?? leaderVersion
  refuseOutdatedParty(version, members.length, versions)
  const others = members.filter((person) => !versionsCompatible(person?.version ?? version, version))
  const other = others.find(isHere)
  if (other === undefined) {
    const isUnsure = others.length > 0 || (versions.areSeveral && !members.every(isHere))
    // A member who is away may have closed the client, so the others do not wait long.
    return isUnsure && !isLate ? undefined : version
  }
  if (versions.isBehind(leaderVersion, present))
    throw new NetError('SCHEMA_MISMATCH', `${other.name} has a newer version of the game.`, 'Reload the page.')
  if (!isLate) return undefined
  const problem = `${other.name} has another version of the game, and must reload the page.`
  throw new NetError('NOT_READY', problem, 'Try again after that.')
}

/** Outdated clients may reload at any moment. A member who does could not follow the others into an old room. */
export function refuseOutdatedParty(version: string, members: number, versions: GameVersionCache): void {
  if (members > 1 && versions.isOutdated(version))
    throw new NetError('SCHEMA_MISMATCH', 'your party needs the new version of the game.', 'Reload the page.')
}
