/** Says which clients can play where, and with whom, while the shards of a cluster run several versions of the game. */
import { NetError } from '@tickmesh/shared'
import { ROOM_OF_OTHER_VERSION, versionsCompatible } from '@tickmesh/shared/internal'
import { isOutdated, runsVersion, schemaOf, type VersionOf } from '../core/game-versions.ts'
import type { Member } from '../core/membership.ts'
import type { ShardId } from '../core/shard-id.ts'

/** It remembers some answers, because an update asks them for each client. So do not keep it while you wait. */
export class GameVersionCache {
  readonly #members: readonly Member[]
  readonly #versionOf: VersionOf
  readonly #outdated = new Map<string | undefined, boolean>()
  readonly #without = new Map<string | undefined, string>()

  /** Without arguments, every client can play everywhere, as on a server that runs alone. */
  constructor(members: readonly Member[] = [], versionOf: VersionOf = () => undefined) {
    this.#members = members
    this.#versionOf = versionOf
  }

  /** A text that changes when an answer of `isBehind` may have changed. */
  get key(): string {
    return this.#members.map(({ life, draining }) => `${life}${draining}${this.#versionOf(life)}`).join()
  }

  /** The ids of the members that do not run this version, as one text. */
  shardsWithout(version: string | undefined): string {
    return this.#without.getOrInsertComputed(version, () =>
      this.#members.flatMap(({ life }) => (this.runs(life, version) ? [] : life)).join(),
    )
  }

  /** Whether the shards run more than one version. */
  get areSeveral(): boolean {
    return new Set(this.#members.flatMap((member) => this.#versionOf(member.life) ?? [])).size > 1
  }

  runs(shard: ShardId, version: string | undefined): boolean {
    return runsVersion(shard, version, this.#versionOf)
  }

  /** Whether the arguments are versions of two games, and not two versions of one game: only then can one shard run both. */
  areOtherGames(one: string, other: string): boolean {
    const runsBoth = (member: Member) =>
      this.#versionOf(member.life)?.includes(',') && this.runs(member.life, one) && this.runs(member.life, other)
    return !versionsCompatible(schemaOf(one), other) && this.#members.some(runsBoth)
  }

  isOutdated(version: string | undefined): boolean {
    return this.#outdated.getOrInsertComputed(version, () => isOutdated(this.#members, version, this.#versionOf))
  }

  /** Throws if a client cannot play in a room of this shard. A reload helps only a client that is outdated. */
  refuseOther(room: string, owner: ShardId, version: string | undefined): void {
    if (this.runs(owner, version)) return
    const problem = `the room "${room}" ${ROOM_OF_OTHER_VERSION} than this client.`
    if (this.isOutdated(version)) throw new NetError('SCHEMA_MISMATCH', problem, 'Reload the page.')
    throw new NetError('ROOM_FULL', problem, 'Join another room, or try again when its match has ended.')
  }

  /**
   * Whether a client should reload: it is outdated, or a friend in its party has a version that was released later. Versions
   * have no order, so the later one is that whose shard joined last. In a rollback, that is the former version.
   */
  isBehind(version: string | undefined, friends: readonly string[]): boolean {
    if (version === undefined) return false
    if (this.isOutdated(version)) return true
    if (friends.every((other) => versionsCompatible(other, version))) return false
    // The sort is stable, so the leader's version wins a tie.
    const [latest = version] = [...friends].sort((a, b) => this.#since(b) - this.#since(a))
    return !versionsCompatible(latest, version)
  }

  /** When the newest shard of this version joined, of those that take new rooms. */
  #since(version: string): number {
    const shards = this.#members.filter((member) => !member.draining && this.runs(member.life, version))
    return Math.max(0, ...shards.map(({ since }) => since))
  }
}
