/**
 * The parties of the cluster. In the lobby's data, a party is a list of entries with the same id: one entry creates the
 * party, and each further one adds a member. If a player is in several parties, the newest entry counts. When the leader
 * leaves, the member who joined first becomes the leader.
 */
import type { ShardId } from '../shard-id.ts'
import type { DotEntry, DotStore } from './dot-store.ts'
import { compareStamps } from './hybrid-clock.ts'
import type { Party, PartyApi } from './lobby-api.ts'
import type { SendOperation } from './operation.ts'
import type { Plain } from './plain.ts'

/** The regular clean-up deletes at most this many ended parties at a time, and as many abandoned ones. */
const MAX_TIDIED = 16
/**
 * A party must look abandoned in this many checks in a row before it is deleted, because a shard may learn of the party
 * before it learns that its players are present.
 */
const ABANDONED_LOOKS = 6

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

export class Parties implements PartyApi {
  readonly #store: DotStore
  readonly #maxSize: number
  readonly #newId: () => string
  readonly #send: SendOperation
  /** The parties by id, and by player, as of `#version` of the store. */
  #parties: ReadonlyMap<string, Party> = new Map()
  #byPlayer: ReadonlyMap<string, Party> = new Map()
  #version = 0
  /** In how many checks in a row a party has looked abandoned, by id. */
  #abandoned: ReadonlyMap<string, number> = new Map()

  constructor(store: DotStore, maxSize: number, newId: () => string, send: SendOperation) {
    this.#store = store
    this.#maxSize = maxSize
    this.#newId = newId
    this.#send = send
  }

  create(leader: string): Party {
    this.#leaveFor(leader)
    const id = this.#newId()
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
    this.#derive()
    return this.#parties.get(id)
  }

  of(player: string): Party | undefined {
    this.#derive()
    return this.#byPlayer.get(player)
  }

  /**
   * Deletes the remaining entries of ended parties. Also deletes abandoned parties: those whose players are all absent,
   * if the shards that wrote their entries were removed. Only one shard should call this, now and then.
   */
  tidy(isMember: (shardId: ShardId) => boolean, isPresent: (player: string) => boolean): void {
    this.#derive()
    const ended = [...this.#store.keys()].filter((id) => !this.#parties.has(id))
    for (const id of ended.slice(0, MAX_TIDIED)) this.disband(id)
    const looks = new Map<string, number>()
    for (const { id, members } of this.#parties.values()) {
      if (members.some(isPresent) || this.#store.of(id).some(({ dot }) => isMember(dot.life))) continue
      looks.set(id, (this.#abandoned.get(id) ?? 0) + 1)
    }
    this.#abandoned = looks
    const abandoned = [...looks].filter(([, count]) => count >= ABANDONED_LOOKS)
    for (const [id] of abandoned.slice(0, MAX_TIDIED)) this.disband(id)
  }

  #leaveFor(player: string): void {
    const party = this.of(player)
    if (party !== undefined) this.leave(party.id, player)
  }

  #derive(): void {
    if (this.#version === this.#store.version) return
    this.#version = this.#store.version
    const newest = new Map<string, DotEntry>()
    for (const id of this.#store.keys()) {
      const entries = this.#store.of(id)
      if (!entries.some(createsParty)) continue
      for (const entry of entries) {
        const player = playerIn(entry.value)
        if (player === undefined) continue
        const before = newest.get(player)
        if (before === undefined || compareStamps(entry.stamp, before.stamp) > 0) newest.set(player, entry)
      }
    }
    const members = new Map<string, string[]>()
    for (const [player, { key }] of [...newest].sort(([, a], [, b]) => compareStamps(a.stamp, b.stamp)))
      members.set(key, [...(members.get(key) ?? []), player])
    const parties = [...members].map(([id, players]): Party => ({ id, leader: players[0] ?? '', members: players }))
    this.#parties = new Map(parties.map((party) => [party.id, party]))
    this.#byPlayer = new Map(parties.flatMap((party) => party.members.map((player) => [player, party] as const)))
  }
}
