/**
 * The parties of the cluster. In the lobby's data, a party is a list of entries with the same id: one entry creates the
 * party, and each further one adds a member. If a player is in several parties, the newest entry counts. When the leader
 * leaves, the member who joined first becomes the leader.
 */
import type { ShardId } from '../../core/shard-id.ts'
import type { DotEntry, DotStore } from './crdt/dot-store.ts'
import { compareStamps, type Stamp } from './crdt/hybrid-clock.ts'
import type { SendOperation } from './crdt/operation.ts'
import type { Party, PartyApi } from './lobby-api.ts'
import type { Plain } from './validate-plain-data.ts'

/** The regular clean-up deletes at most this many ended parties at a time, and as many abandoned ones. */
const MAX_TIDIED = 16
/**
 * A party must look abandoned in this many checks in a row before it is deleted, because a shard may learn of the party
 * before it learns that its players are present.
 */
const ABANDONED_CHECKS = 6

/**
 * The value of an entry is one of these:
 * - `[player]` creates the party, with this player as a member
 * - `null` creates the party without a player, because the player who created it has left
 * - a string adds the player with this id
 */
function playerIn(value: Plain): string | undefined {
  const player: unknown = Array.isArray(value) ? value[0] : value
  return typeof player === 'string' ? player : undefined
}

function createsParty({ value }: DotEntry): boolean {
  return typeof value !== 'string'
}

interface Claim {
  readonly party: string
  readonly player: string
  readonly stamp: Stamp
}

export class Parties implements PartyApi {
  readonly #store: DotStore
  readonly #maxSize: number
  readonly #newId: () => string
  readonly #send: SendOperation
  readonly #joined: (player: string) => void
  /** Ids of the parties whose entries have changed since the maps below were updated. */
  readonly #changed: Set<string>
  readonly #parties = new Map<string, Party>()
  /** The entries that name a player, the oldest first: by the id of a party that was created, and by player. */
  readonly #claimsIn = new Map<string, readonly Claim[]>()
  readonly #claimsOf = new Map<string, readonly Claim[]>()
  /** In how many checks in a row a party has looked abandoned, by id. */
  #abandoned: ReadonlyMap<string, number> = new Map()

  /** `joined` is called by `update`, for each member of a party that has changed. */
  constructor(
    store: DotStore,
    maxSize: number,
    newId: () => string,
    send: SendOperation,
    joined: (player: string) => void = () => {},
  ) {
    this.#joined = joined
    this.#changed = new Set(store.keys())
    store.onChange = (id) => this.#changed.add(id)
    this.#store = store
    this.#maxSize = maxSize
    this.#newId = newId
    this.#send = send
  }

  create(leader: string): Party {
    this.#leaveFor(leader)
    let id = this.#newId()
    // With a code that is in use, the leader would join a stranger's party.
    while (this.party(id) !== undefined) id = this.#newId()
    this.#send(this.#store.change(id, [leader], []))
    return { id, leader, members: [leader] }
  }

  join(id: string, player: string): boolean {
    const party = this.party(id)
    if (party === undefined) return false
    if (party.members.includes(player)) return true
    if (party.members.length >= this.#maxSize) return false
    this.#leaveFor(player)
    this.#send(this.#store.change(id, player, []))
    return true
  }

  leave(id: string, player: string): void {
    const party = this.party(id)
    if (party === undefined || !party.members.includes(player)) return
    if (party.members.length === 1) return this.disband(id)
    const entries = this.#store.of(id)
    const own = entries.filter(({ value }) => playerIn(value) === player)
    // A party ends if the entry that created it is deleted. If the leaving player has created the party, the new entry
    // `null` keeps it alive.
    const staysAlive = entries.some((entry) => createsParty(entry) && !own.includes(entry))
    this.#send(this.#store.change(id, staysAlive ? undefined : null, own))
  }

  disband(id: string): void {
    if (this.#store.has(id)) this.#send(this.#store.change(id, undefined))
  }

  party(id: string): Party | undefined {
    this.update()
    return this.#parties.get(id)
  }

  of(player: string): Party | undefined {
    this.update()
    const claim = this.#claimsOf.get(player)?.at(-1)
    return claim && this.#parties.get(claim.party)
  }

  /**
   * Deletes the remaining entries of ended parties. Also deletes abandoned parties: those whose players are all absent,
   * if the shards that wrote their entries were removed. Only one shard should call this, now and then.
   */
  tidy(isMember: (shardId: ShardId) => boolean, isPresent: (player: string) => boolean): void {
    this.update()
    const ended = [...this.#store.keys()].filter((id) => !this.#parties.has(id))
    for (const id of ended.slice(0, MAX_TIDIED)) this.disband(id)
    const looks = new Map<string, number>()
    for (const { id, members } of this.#parties.values()) {
      if (members.some(isPresent) || this.#store.of(id).some(({ dot }) => isMember(dot.life))) continue
      looks.set(id, (this.#abandoned.get(id) ?? 0) + 1)
    }
    this.#abandoned = looks
    const abandoned = [...looks].filter(([, count]) => count >= ABANDONED_CHECKS)
    for (const [id] of abandoned.slice(0, MAX_TIDIED)) this.disband(id)
  }

  #leaveFor(player: string): void {
    const party = this.of(player)
    if (party !== undefined) this.leave(party.id, player)
  }

  /** @internal Follows the changes of the store. It reads only the parties that they concern. */
  update(): void {
    if (this.#changed.size === 0) return
    const concerned = new Set(this.#changed)
    for (const id of this.#changed) this.#readClaims(id, concerned)
    this.#changed.clear()
    for (const id of concerned) {
      const newest = this.#claimsIn.get(id)?.filter((claim) => this.#claimsOf.get(claim.player)?.at(-1) === claim)
      const members = newest?.map(({ player }) => player) ?? []
      const [leader] = members
      if (leader === undefined) this.#parties.delete(id)
      else this.#parties.set(id, { id, leader, members })
      for (const member of members) this.#joined(member)
    }
  }

  /** Adds to `concerned` the other parties that name the same players, because these may gain or lose a member. */
  #readClaims(party: string, concerned: Set<string>): void {
    const entries = this.#store.of(party)
    const claims = (entries.some(createsParty) ? entries : []).flatMap(({ value, stamp }) => {
      const player = playerIn(value)
      return player === undefined ? [] : [{ party, player, stamp }]
    })
    for (const { player } of [...(this.#claimsIn.get(party) ?? []), ...claims]) {
      const others = this.#claimsOf.get(player)?.filter((claim) => claim.party !== party) ?? []
      for (const claim of others) concerned.add(claim.party)
      const all = [...others, ...claims.filter((claim) => claim.player === player)]
      setOrDelete(
        this.#claimsOf,
        player,
        all.sort((a, b) => compareStamps(a.stamp, b.stamp)),
      )
    }
    setOrDelete(this.#claimsIn, party, claims)
  }
}

function setOrDelete(map: Map<string, readonly Claim[]>, key: string, claims: readonly Claim[]): void {
  if (claims.length === 0) map.delete(key)
  else map.set(key, claims)
}
