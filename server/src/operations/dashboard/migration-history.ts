/** Records which rooms moved from one shard to another: follows the changes of the lobby's list of rooms. */
import { setBounded } from '../../core/bounded-map.ts'
import { type Membership, memberOf } from '../../core/membership.ts'
import type { LobbyApi } from '../../lobby/state/lobby-api.ts'
import type { MigrationEntry } from './dashboard-state.ts'

const MAX_JOURNEYS = 100
/** Beyond this, the rooms that have stayed longest on their shards are forgotten. */
const MAX_ROOMS = 50_000
/** Names of shards are remembered even after the shards are gone, up to this number. */
const MAX_NAMES = 256

type Rooms = Pick<LobbyApi, 'rooms' | 'room' | 'version' | 'changedSince'>

export class MigrationHistory {
  readonly entries: MigrationEntry[] = []
  readonly #owners = new Map<string, string>()
  readonly #names = new Map<string, string>()
  #seen: { readonly lobby: Rooms; readonly version: number } | undefined

  follow(atMs: number, lobby: Rooms, membership: Membership): void {
    for (const member of membership.members) setBounded(this.#names, member.life, member.name, MAX_NAMES)
    const changed = this.#seen?.lobby === lobby ? lobby.changedSince(this.#seen.version) : undefined
    this.#seen = { lobby, version: lobby.version }
    for (const id of changed ?? [...this.#owners.keys(), ...Array.from(lobby.rooms(), (room) => room.id)])
      this.#roomChanged(atMs, id, lobby.room(id), membership)
  }

  #roomChanged(atMs: number, id: string, room: ReturnType<Rooms['room']>, membership: Membership): void {
    const before = this.#owners.get(id)
    const isOwnerThere = before !== undefined && memberOf(membership, before) !== undefined
    if (room === undefined) {
      // A room whose shard is gone is kept, because another shard may be taking it over.
      if (isOwnerThere) this.#owners.delete(id)
    } else if (room.state === 'lost') {
      if (before !== undefined) this.#add({ atMs, room: id, kind: 'lost', from: this.#nameOf(before), to: '' })
      this.#owners.delete(id)
    } else if (room.state !== 'recovering' && room.owner !== before) {
      const [kind, to] = [isOwnerThere ? 'move' : 'failover', this.#nameOf(room.owner)] as const
      if (before !== undefined) this.#add({ atMs, room: id, kind, from: this.#nameOf(before), to })
      setBounded(this.#owners, id, room.owner, MAX_ROOMS)
    }
  }

  #add(entry: MigrationEntry): void {
    this.entries.push(entry)
    if (this.entries.length > MAX_JOURNEYS) this.entries.shift()
  }

  #nameOf(shardId: string): string {
    return this.#names.get(shardId) ?? shardId.slice(0, 8)
  }
}
