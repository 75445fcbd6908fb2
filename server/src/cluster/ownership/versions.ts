/**
 * Shards may run different versions of the game, for example during a release. A page can only play on a shard of its own
 * version, so new rooms are opened on such shards. A version is a text, as `versionText` writes it.
 */
import { versionsFit } from '@tickmesh/shared/internal'
import type { Member } from '../membership/membership.ts'
import type { ShardId } from '../shard-id.ts'

/** Returns the version that a shard runs, or undefined if it is not known yet. */
export type VersionOf = (shard: ShardId) => string | undefined

/** How messages and gossip tags name a version. Earlier releases of Tickmesh read only `schema`. */
export interface VersionFields {
  readonly schema?: string | undefined
  readonly version?: string | undefined
}

/** The text of a version begins with that of its schema, which has this length. */
const SCHEMA_DIGITS = 8

export function versionIn({ version, schema }: VersionFields): string | undefined {
  return version ?? schema
}

/** Earlier releases compare `schema` as a plain text, so it must never contain the build. */
export function versionFields(version: string | undefined): { readonly schema?: string; readonly version?: string } {
  if (version === undefined) return {}
  return version.length > SCHEMA_DIGITS ? { schema: version.slice(0, SCHEMA_DIGITS), version } : { schema: version }
}

/** Whether pages of this version can play on the shard. True if one of the two versions is not known. */
export function runsVersion(shard: ShardId, version: string | undefined, versionOf: VersionOf): boolean {
  return version === undefined || versionsFit(versionOf(shard) ?? version, version)
}

/** True if shards take new rooms, but none of them runs this version. */
export function isOutdated(members: readonly Member[], version: string | undefined, versionOf: VersionOf): boolean {
  const staying = members.filter(({ draining }) => !draining)
  return staying.length > 0 && !staying.some(({ life }) => runsVersion(life, version, versionOf))
}
