/**
 * Shards may run different versions of the game, for example during a release. A client can only play on a shard of its own
 * version, so new rooms are opened on such shards. A version is a text, as `versionText` writes it.
 *
 * A shard with several games has the versions of all of them, with commas between them.
 */
import { versionsCompatible } from '@tickmesh/shared/internal'
import type { Member } from './membership.ts'
import type { ShardId } from './shard-id.ts'

/** Returns the version that a shard runs, or undefined if it is not known yet. */
export type VersionOf = (shard: ShardId) => string | undefined

/** How requests and gossip tags name a version. For a game without a build name, `schema` alone will do. */
export interface VersionFields {
  readonly schema?: string | undefined
  readonly version?: string | undefined
}

/** The text of a version begins with that of its schema, which has this length. */
const SCHEMA_DIGITS = 8

export function versionIn({ version, schema }: VersionFields): string | undefined {
  return version ?? schema
}

/** The version without its build name. */
export function schemaOf(version: string): string {
  return version.slice(0, SCHEMA_DIGITS)
}

/** Whether pages of this version can play on the shard. True if one of the two versions is not known. */
export function runsVersion(shard: ShardId, version: string | undefined, versionOf: VersionOf): boolean {
  if (version === undefined) return true
  const its = versionOf(shard) ?? version
  return (
    its === version || gamesIn(version).every((wanted) => gamesIn(its).some((one) => versionsCompatible(one, wanted)))
  )
}

/** The version of a shard with these games. */
export function shardVersion(games: readonly { readonly version: string }[]): string {
  return games.map(({ version }) => version).join()
}

/** The version of each game of a shard. */
export function gamesIn(version: string): string[] {
  return version.split(',')
}

/** False if a room in the lobby's list is of another game than this version, on a shard with several. */
export function isRoomOf({ schema }: VersionFields, version: string | undefined): boolean {
  return schema === undefined || version === undefined || versionsCompatible(schema, version)
}

/** True if shards take new rooms, but none of them runs this version. */
export function isOutdated(members: readonly Member[], version: string | undefined, versionOf: VersionOf): boolean {
  const runsIt = (member: Member) => !member.draining && runsVersion(member.life, version, versionOf)
  return members.some(({ draining }) => !draining) && !members.some(runsIt)
}
