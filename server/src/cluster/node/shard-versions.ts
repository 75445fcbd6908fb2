/**
 * Knows which version of the game each shard runs, from its gossip tags. A member whose tags have not arrived yet may run
 * any version, so it never makes a client reload.
 */

import { gamesIn, isOutdated, runsVersion, schemaOf, type VersionOf, versionIn } from '../../core/game-versions.ts'
import type { Member, Membership } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { LobbyApi } from '../../lobby/state/lobby-api.ts'
import type { GossipMember } from '../gossip/swim-api.ts'
import type { ClusterNodeOptions, VersionStatus } from './cluster-node-api.ts'

type Counted = { -readonly [Key in keyof VersionStatus]: VersionStatus[Key] }

export class ShardVersions {
  /** The version of this shard. */
  readonly own: string
  readonly #self: ShardId
  readonly #buildName: string | undefined
  readonly #code: string | undefined
  readonly #tags = new Map<ShardId, GossipMember['tags']>()
  #members: readonly Member[] = []
  #shardIds: ReadonlySet<ShardId> = new Set()

  constructor({
    life: shardId,
    schema,
    version,
    buildName,
    code,
  }: Pick<ClusterNodeOptions, 'life' | 'schema' | 'version' | 'buildName' | 'code'>) {
    this.#code = code
    this.#buildName = buildName
    this.#self = shardId
    this.own = version ?? schema
  }

  readonly of: VersionOf = (shard) => (shard === this.#self ? this.own : versionIn(this.#tags.get(shard) ?? {}))

  /** Whether a shard runs the same version as this shard. */
  isSame(shard: ShardId): boolean {
    return runsVersion(shard, this.own, this.of)
  }

  /** The shards that take new rooms, and run another release of the game than this shard. */
  get ofOtherCode(): ShardId[] {
    return this.#others.filter(({ life, draining }) => !draining && this.#runsOtherCode(life)).map(({ life }) => life)
  }

  #runsOtherCode(shard: ShardId): boolean {
    const tags = this.#tags.get(shard)
    return tags !== undefined && (tags.code !== this.#code || !this.isSame(shard))
  }

  /** Whether another shard runs this version, even if it drains. */
  runsElsewhere(version: string): boolean {
    return this.#others.some((member) => runsVersion(member.life, version, this.of))
  }

  /** Whether a shard that takes new rooms runs this version. */
  isCurrent(version: string): boolean {
    return this.#members.some((member) => !member.draining && runsVersion(member.life, version, this.of))
  }

  /** Whether shards take new rooms, but none of them runs this version. */
  isOutdated(version: string): boolean {
    return isOutdated(this.#members, version, this.of)
  }

  /** Whether other shards take new rooms, but none of this shard's version. If this one drains, its version is outdated. */
  get isLast(): boolean {
    return isOutdated(this.#others, this.own, this.of)
  }

  /**
   * The shards to which this shard can move its rooms: those of its version that take new rooms. If there is none, and this
   * shard drains, those that have one of its games unchanged, or whose rules can upgrade a match. Those with other code come
   * first, because a rolling update is about to drain the rest.
   */
  moveTargets(isDraining: boolean): ShardId[] {
    const staying = this.#others.filter(({ draining }) => !draining).map((member) => member.life)
    staying.sort((a, b) => Number(this.#runsOtherCode(b)) - Number(this.#runsOtherCode(a)))
    const same = staying.filter((shard) => this.isSame(shard))
    if (same.length > 0 || !isDraining) return same
    return staying.filter((shard) => gamesIn(this.own).some((game) => this.kindOfMove(shard, game) !== undefined))
  }

  /** The shard that has joined last among the shards that take new rooms, if it runs another version than this shard. */
  get later(): Member | undefined {
    const [last] = this.#members.filter(({ draining }) => !draining).sort((a, b) => b.since - a.since)
    return last === undefined || this.isSame(last.life) ? undefined : last
  }

  /** How a room of this shard can get to another shard. Undefined: it cannot. */
  readonly kindOfMove = (to: ShardId, version = this.own): 'move' | 'upgrade' | undefined => {
    if (runsVersion(to, version, this.of)) return 'move'
    return this.#tags.get(to)?.upgrades === undefined ? undefined : 'upgrade'
  }

  /** The versions that members run, with the rooms and players that the lobby lists for each. */
  status(lobby: Pick<LobbyApi, 'countOf'>): VersionStatus[] {
    const byVersion = new Map<string, Counted>()
    for (const member of this.#members) {
      const version = this.of(member.life)
      if (version === undefined) continue
      const schema = schemaOf(version)
      const name = (member.life === this.#self ? this.#buildName : this.#tags.get(member.life)?.buildName) || version
      const fresh = { name, schema, shards: [], rooms: 0, players: 0, isOutdated: this.isOutdated(version) }
      const counted = byVersion.getOrInsert(version, fresh)
      counted.shards = [...counted.shards, member.name]
      const { rooms, players } = lobby.countOf(member.life)
      counted.rooms += rooms
      counted.players += players
    }
    return [...byVersion.values()]
  }

  viewInstalled({ members }: Membership): void {
    this.#members = members
    this.#shardIds = new Set(members.map((member) => member.life))
  }

  gossipChanged(members: Iterable<GossipMember>): void {
    // A restarted shard replaces its earlier run in gossip, which may still be a member for a moment.
    for (const shard of this.#tags.keys()) if (!this.#shardIds.has(shard)) this.#tags.delete(shard)
    for (const { tags } of members) if (tags.life !== undefined) this.#tags.set(tags.life, tags)
  }

  get #others(): Member[] {
    return this.#members.filter((member) => member.life !== this.#self)
  }
}
