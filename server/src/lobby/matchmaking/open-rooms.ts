/**
 * The rooms with free seats, as the matchmaker knows them: the room list, and what the list does not show yet. That is
 * the seats that the matchmaker has given away, and the rooms that it has created.
 */

import type { VersionOf } from '../../core/game-versions.ts'
import type { ListedRoom, LobbyApi } from '../state/lobby-api.ts'
import type { MatchCriteria } from './criteria.ts'
import { RoomIndex } from './room-index.ts'

export type RoomList = Pick<LobbyApi, 'rooms' | 'room' | 'version' | 'changedSince'>

/** How long it takes at most until the room list shows that a seat was taken. */
const SETTLE_MS = 3_000

interface Promised {
  /** The number of taken seats in the room, including those that the room list does not show yet. */
  seats: number
  /** How many players the room takes, if its shard has said so. Until then, a new room has a guess here. */
  capacity: number | undefined
  /** The room's shard has said that it is full, and the room list has had no news of the room since. */
  isFull: boolean
  untilMs: number
  /** Set if this matchmaker has created the room. It is used until the room list shows the room. */
  made: ListedRoom | undefined
}

export class OpenRooms {
  readonly #list: RoomList
  readonly #index: RoomIndex
  /** By room id, the first to expire first. */
  readonly #promised = new Map<string, Promised>()
  /** The version of the room list that the index shows. */
  #version: number | undefined

  constructor(list: RoomList, versionOf: VersionOf) {
    this.#list = list
    this.#index = new RoomIndex(versionOf)
  }

  /** Reads what has changed in the room list. Call this before `best`. */
  update(nowMs: number): void {
    for (const [id, { untilMs }] of this.#promised) {
      if (untilMs > nowMs) break
      this.#promised.delete(id)
      this.#refresh(id)
    }
    const { version } = this.#list
    if (version === this.#version) return
    const changed = this.#version === undefined ? undefined : this.#list.changedSince(this.#version)
    this.#version = version
    if (changed === undefined) return this.#readAll()
    for (const id of changed) {
      const promised = this.#promised.get(id)
      if (promised !== undefined) promised.isFull = false
      this.#refresh(id)
    }
  }

  best(seeker: MatchCriteria, except: readonly string[]): ListedRoom | undefined {
    return this.#index.best(seeker, except)
  }

  created(room: ListedRoom, capacity: number | undefined, nowMs: number): void {
    const promised = this.#promise(room.id, nowMs)
    promised.made = room
    promised.capacity = capacity
    this.#refresh(room.id)
  }

  takenIn(id: string): number {
    return Math.max(this.#promised.get(id)?.seats ?? 0, this.#list.room(id)?.players ?? 0)
  }

  /** Counts seats as taken. Returns how many are taken then. */
  take(id: string, count: number, nowMs: number): number {
    const promised = this.#promise(id, nowMs)
    promised.seats = this.takenIn(id) + count
    this.#refresh(id)
    return promised.seats
  }

  /** Call this if the room's shard has refused the seats. `isFull`: it has none at all, so no search should try it. */
  giveBack(id: string, count: number, isFull: boolean): void {
    const promised = this.#promised.get(id)
    if (promised === undefined) return
    promised.seats = Math.max(0, promised.seats - count)
    promised.isFull ||= isFull
    this.#refresh(id)
  }

  setCapacity(id: string, capacity: number): void {
    const promised = this.#promised.get(id)
    if (promised === undefined || promised.capacity === capacity) return
    promised.capacity = capacity
    this.#refresh(id)
  }

  #promise(id: string, nowMs: number): Promised {
    const promised = this.#promised.get(id) ?? {
      seats: 0,
      capacity: undefined,
      isFull: false,
      untilMs: 0,
      made: undefined,
    }
    promised.untilMs = nowMs + SETTLE_MS
    this.#promised.delete(id)
    this.#promised.set(id, promised)
    return promised
  }

  #readAll(): void {
    this.#index.clear()
    for (const room of this.#list.rooms()) this.#index.put(room)
    for (const id of this.#promised.keys()) this.#refresh(id)
  }

  #refresh(id: string): void {
    const listed = this.#list.room(id)
    const promised = this.#promised.get(id)
    // The first entry of a new room may be a placeholder without seats.
    if (promised !== undefined && listed !== undefined && listed.maxPlayers > 0) promised.made = undefined
    const room = promised?.made ?? listed
    if (room === undefined || promised?.isFull === true) return this.#index.remove(id)
    if (promised === undefined) return this.#index.put(room)
    const { seats, capacity = room.maxPlayers } = promised
    const players = Math.max(room.players, seats)
    this.#index.put({ ...room, players, maxPlayers: Math.min(room.maxPlayers, capacity) })
  }
}
