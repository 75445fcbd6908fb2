/**
 * Finds the room that suits a search best, without reading all rooms. It keeps a table for each shape of search: the
 * version, the names of the attributes, and whether there is a skill. A game has only a few shapes. A table groups the
 * rooms by the values of these attributes, then by how full they are, and sorts each group by skill and id.
 */
import { setBounded } from '../../core/bounded-map.ts'
import { isRoomOf, runsVersion, type VersionOf } from '../../core/game-versions.ts'
import type { ListedRoom } from '../state/lobby-api.ts'
import { isPrivate } from '../state/room-filters.ts'
import { type MatchCriteria, suitability } from './criteria.ts'

/** Beyond this, the table that was not used for the longest time is dropped. A search that needs it builds it again. */
const MAX_TABLES = 32
/** A new table is built in steps of so many rooms, one step for each search, so that no search delays a tick. */
const BUILD_STEP = 400
/** Rooms without a skill are sorted last. */
const NO_SKILL = Number.POSITIVE_INFINITY

export class RoomIndex {
  readonly #versionOf: VersionOf
  readonly #buildStep: number
  readonly #rooms = new Map<string, ListedRoom>()
  readonly #tables = new Map<string, RoomSearchTable>()

  constructor(versionOf: VersionOf, buildStep = BUILD_STEP) {
    this.#versionOf = versionOf
    this.#buildStep = buildStep
  }

  /** Adds a room, or replaces the one with its id. Only public, open rooms with a free seat are kept. */
  put(room: ListedRoom): void {
    this.remove(room.id)
    if (room.state !== 'open' || room.players >= room.maxPlayers || isPrivate(room)) return
    this.#rooms.set(room.id, room)
    for (const table of this.#tables.values()) table.add(room)
  }

  remove(id: string): void {
    const room = this.#rooms.get(id)
    if (room === undefined) return
    this.#rooms.delete(id)
    for (const table of this.#tables.values()) table.delete(room)
  }

  clear(): void {
    this.#rooms.clear()
    this.#tables.clear()
  }

  /** Of equally good rooms, returns the one with the lowest id. */
  best(seeker: MatchCriteria, except: readonly string[]): ListedRoom | undefined {
    const { version } = seeker
    const names = Object.keys(seeker.attributes).sort()
    const hasSkill = seeker.skill !== undefined
    const shape = JSON.stringify([version, hasSkill, names])
    const fits = (room: ListedRoom) => isRoomOf(room, version) && runsVersion(room.owner, version, this.#versionOf)
    const table = this.#tables.get(shape) ?? new RoomSearchTable(names, hasSkill, fits, this.#rooms.values())
    setBounded(this.#tables, shape, table, MAX_TABLES)
    table.sortIn(this.#buildStep)
    return table.best(seeker, except)
  }
}

class RoomSearchTable {
  readonly #names: readonly string[]
  readonly #hasSkill: boolean
  readonly #fits: (room: ListedRoom) => boolean
  /** By the values of the attributes, and then by `fillOf`. No group is empty. */
  readonly #groups = new Map<string, Map<string, ListedRoom[]>>()
  /** The rooms that were there before the table, and are in no group yet. A search reads them one by one. */
  readonly #unsorted: Set<ListedRoom>

  constructor(
    names: readonly string[],
    hasSkill: boolean,
    fits: (room: ListedRoom) => boolean,
    rooms: Iterable<ListedRoom>,
  ) {
    this.#names = names
    this.#hasSkill = hasSkill
    this.#fits = fits
    this.#unsorted = new Set(rooms)
  }

  /** Moves up to `count` unsorted rooms into their groups. */
  sortIn(count: number): void {
    const left = this.#unsorted.size - count
    for (const room of this.#unsorted) {
      if (this.#unsorted.size <= left) return
      this.#unsorted.delete(room)
      this.add(room)
    }
  }

  add(room: ListedRoom): void {
    const values = this.#valuesOf(room)
    if (values === undefined || !this.#fits(room)) return
    const group = this.#groups.getOrInsert(values, new Map()).getOrInsert(fillOf(room), [])
    group.splice(this.#placeOf(group, this.#skillOf(room), room.id), 0, room)
  }

  delete(room: ListedRoom): void {
    const values = this.#valuesOf(room)
    if (this.#unsorted.delete(room) || values === undefined) return
    const groups = this.#groups.get(values)
    const group = groups?.get(fillOf(room))
    if (groups === undefined || group === undefined) return
    const at = this.#placeOf(group, this.#skillOf(room), room.id)
    if (group[at] === room) group.splice(at, 1)
    if (group.length === 0) groups.delete(fillOf(room))
    if (groups.size === 0) this.#groups.delete(values)
  }

  best(seeker: MatchCriteria, except: readonly string[]): ListedRoom | undefined {
    let best: ListedRoom | undefined
    let max = Number.NEGATIVE_INFINITY
    const hasSeats = (room: ListedRoom) => room.maxPlayers - room.players >= seeker.players.length
    // `fits` is asked again, because a shard's version may have become known after its rooms.
    const isUsable = (room: ListedRoom) => !except.includes(room.id) && this.#fits(room)
    const consider = (room: ListedRoom | undefined): void => {
      const score = room && suitability(room, seeker)
      if (room === undefined || score === undefined || score < max) return
      if ((score === max && best !== undefined && best.id < room.id) || !isUsable(room)) return
      best = room
      max = score
    }
    for (const group of this.#groups.get(this.#valuesOf(seeker) ?? '')?.values() ?? [])
      if (group[0] !== undefined && hasSeats(group[0]))
        this.#candidates(group, seeker.skill, isUsable).forEach(consider)
    for (const room of this.#unsorted) if (this.#isAlike(room, seeker) && hasSeats(room)) consider(room)
    return best
  }

  /** The first room without a skill, and those with the nearest skill above and below. */
  #candidates(group: readonly ListedRoom[], skill: number | undefined, isUsable: (room: ListedRoom) => boolean) {
    const next = (from: number, step: number): ListedRoom | undefined => {
      for (let at = from; ; at += step) {
        const room = group[at]
        if (room === undefined || isUsable(room)) return room
      }
    }
    if (skill === undefined) return [next(0, 1)]
    const firstWith = (min: number) => next(this.#placeOf(group, min), 1)
    const below = next(this.#placeOf(group, skill) - 1, -1)
    return [firstWith(NO_SKILL), firstWith(skill), below && firstWith(this.#skillOf(below))]
  }

  #isAlike(room: ListedRoom, seeker: MatchCriteria): boolean {
    for (const name of this.#names) if (room.attributes[name] !== seeker.attributes[name]) return false
    return true
  }

  #valuesOf({ attributes }: Pick<ListedRoom, 'attributes'>): string | undefined {
    for (const name of this.#names) if (!Object.hasOwn(attributes, name)) return undefined
    return JSON.stringify(this.#names.map((name) => attributes[name]))
  }

  #skillOf({ attributes: { skill } }: ListedRoom): number {
    return this.#hasSkill && typeof skill === 'number' ? skill : NO_SKILL
  }

  /** The index of the first room that is not before this skill and id. */
  #placeOf(group: readonly ListedRoom[], skill: number, id = ''): number {
    let low = 0
    let high = group.length
    while (low < high) {
      const middle = (low + high) >>> 1
      const room = group[middle]
      const its = room === undefined ? NO_SKILL : this.#skillOf(room)
      if (its === skill ? room !== undefined && room.id < id : its < skill) low = middle + 1
      else high = middle
    }
    return low
  }
}

function fillOf({ players, maxPlayers }: ListedRoom): string {
  return `${players}/${maxPlayers}`
}
