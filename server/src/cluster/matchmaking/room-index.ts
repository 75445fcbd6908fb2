/**
 * Finds the room that suits a search best, without reading all rooms. It keeps a table for each shape of search: the
 * version, the names of the attributes, and whether there is a skill. A game has only a few shapes. A table groups the
 * rooms by the values of these attributes, then by how full they are, and sorts each group by skill and id.
 */
import { remember } from '../bounded-map.ts'
import { isPrivate } from '../lobby/filters.ts'
import type { ListedRoom } from '../lobby/lobby-api.ts'
import { isRoomOf, runsVersion, type VersionOf } from '../ownership/versions.ts'
import { type Seeker, suitability } from './criteria.ts'

/** Beyond this, the table that was not used for the longest time is dropped. A search that needs it builds it again. */
const MAX_TABLES = 32
/** Rooms without a skill are sorted last. */
const NO_SKILL = Number.POSITIVE_INFINITY

export class RoomIndex {
  readonly #versionOf: VersionOf
  readonly #rooms = new Map<string, ListedRoom>()
  readonly #tables = new Map<string, RoomTable>()

  constructor(versionOf: VersionOf) {
    this.#versionOf = versionOf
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
  best(seeker: Seeker, except: readonly string[]): ListedRoom | undefined {
    const { version } = seeker
    const names = Object.keys(seeker.attributes).sort()
    const hasSkill = seeker.skill !== undefined
    const shape = JSON.stringify([version, hasSkill, names])
    const fits = (room: ListedRoom) => isRoomOf(room, version) && runsVersion(room.owner, version, this.#versionOf)
    const table = this.#tables.get(shape) ?? new RoomTable(names, hasSkill, fits, this.#rooms.values())
    remember(this.#tables, shape, table, MAX_TABLES)
    return table.best(seeker, except)
  }
}

/** Rooms with equal attributes and equal numbers of players and seats. They are sorted when a search first needs them. */
interface Group {
  readonly free: number
  readonly rooms: ListedRoom[]
  isSorted: boolean
}

class RoomTable {
  readonly #names: readonly string[]
  readonly #hasSkill: boolean
  readonly #fits: (room: ListedRoom) => boolean
  /** By the values of the attributes, and then by `fillOf`. */
  readonly #groups = new Map<string, Map<string, Group>>()

  constructor(
    names: readonly string[],
    hasSkill: boolean,
    fits: (room: ListedRoom) => boolean,
    rooms: Iterable<ListedRoom>,
  ) {
    this.#names = names
    this.#hasSkill = hasSkill
    this.#fits = fits
    for (const room of rooms) this.#groupFor(room)?.rooms.push(room)
  }

  add(room: ListedRoom): void {
    const group = this.#groupFor(room)
    if (group !== undefined) this.#sorted(group).splice(this.#placeOf(group, this.#skillOf(room), room.id), 0, room)
  }

  delete(room: ListedRoom): void {
    const values = this.#valuesOf(room)
    const groups = values === undefined ? undefined : this.#groups.get(values)
    const group = groups?.get(fillOf(room))
    if (values === undefined || groups === undefined || group === undefined) return
    const at = this.#placeOf(group, this.#skillOf(room), room.id)
    if (group.rooms[at] === room) group.rooms.splice(at, 1)
    if (group.rooms.length === 0) groups.delete(fillOf(room))
    if (groups.size === 0) this.#groups.delete(values)
  }

  best(seeker: Seeker, except: readonly string[]): ListedRoom | undefined {
    let best: ListedRoom | undefined
    let most = Number.NEGATIVE_INFINITY
    // `fits` is asked again, because a shard's version may have become known after its rooms.
    const isUsable = (room: ListedRoom) => !except.includes(room.id) && this.#fits(room)
    for (const group of this.#groups.get(this.#valuesOf(seeker) ?? '')?.values() ?? []) {
      if (group.free < seeker.players.length) continue
      for (const room of this.#candidates(group, seeker.skill, isUsable)) {
        const score = room && suitability(room, seeker)
        if (room === undefined || score === undefined || score < most) continue
        if (score > most || best === undefined || room.id < best.id) best = room
        most = score
      }
    }
    return best
  }

  /** The first room without a skill, and those with the nearest skill above and below. */
  #candidates(group: Group, skill: number | undefined, isUsable: (room: ListedRoom) => boolean) {
    const rooms = this.#sorted(group)
    const next = (from: number, step: number): ListedRoom | undefined => {
      for (let at = from; ; at += step) {
        const room = rooms[at]
        if (room === undefined || isUsable(room)) return room
      }
    }
    if (skill === undefined) return [next(0, 1)]
    const firstWith = (least: number) => next(this.#placeOf(group, least), 1)
    const below = next(this.#placeOf(group, skill) - 1, -1)
    return [firstWith(NO_SKILL), firstWith(skill), below && firstWith(this.#skillOf(below))]
  }

  /** Undefined if the room does not belong in this table. */
  #groupFor(room: ListedRoom): Group | undefined {
    const values = this.#valuesOf(room)
    if (values === undefined || !this.#fits(room)) return undefined
    let groups = this.#groups.get(values)
    if (groups === undefined) {
      groups = new Map()
      this.#groups.set(values, groups)
    }
    const fill = fillOf(room)
    let group = groups.get(fill)
    if (group === undefined) {
      group = { free: room.maxPlayers - room.players, rooms: [], isSorted: false }
      groups.set(fill, group)
    }
    return group
  }

  #valuesOf({ attributes }: Pick<ListedRoom, 'attributes'>): string | undefined {
    for (const name of this.#names) if (!Object.hasOwn(attributes, name)) return undefined
    return JSON.stringify(this.#names.map((name) => attributes[name]))
  }

  #skillOf({ attributes: { skill } }: ListedRoom): number {
    return this.#hasSkill && typeof skill === 'number' ? skill : NO_SKILL
  }

  #isBefore(room: ListedRoom, skill: number, id: string): boolean {
    const its = this.#skillOf(room)
    return its === skill ? room.id < id : its < skill
  }

  #sorted(group: Group): ListedRoom[] {
    if (!group.isSorted) group.rooms.sort((a, b) => (this.#isBefore(a, this.#skillOf(b), b.id) ? -1 : 1))
    group.isSorted = true
    return group.rooms
  }

  /** The index of the first room that is not before this skill and id. */
  #placeOf(group: Group, skill: number, id = ''): number {
    const rooms = this.#sorted(group)
    let [low, high] = [0, rooms.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      const room = rooms[middle]
      if (room !== undefined && this.#isBefore(room, skill, id)) low = middle + 1
      else high = middle
    }
    return low
  }
}

function fillOf({ players, maxPlayers }: ListedRoom): string {
  return `${players}/${maxPlayers}`
}
