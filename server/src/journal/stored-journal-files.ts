/**
 * The journal files of rooms that do not run. The shards of one machine also find those of a sibling that has left the
 * cluster (orphans). The shard that resumes such a room first moves its file, so a machine has one journal for each room.
 *
 * If part of a file is damaged, the rest of the file is ignored, and this is logged.
 */

import { basename, join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { hashLevel, isRoomId } from '@tickmesh/shared/internal'
import { describeDiskError } from '../log/disk-error.ts'
import { hasEnded } from '../room/lifecycle/closing-state.ts'
import { EndedJournalFiles } from './ended-journal-files.ts'
import { ASIDE, BESIDE, ENDED, ENDED_LEVEL, ENDING, FINISHED, LEVEL, NEXT_LEVEL } from './file-names.ts'
import type { Disk } from './file-system.ts'
import { chooseJournal, claimOf, type EndedFile, type NoteJournal, type StoppedRoom } from './journal-store.ts'
import { moveJournal } from './move-journal.ts'
import { type CopyClaim, compareEpochs, endedName, type RoomEpoch } from './owner-epoch.ts'
import { reclaimJournals } from './reclaim-lent-journals.ts'
import { packStopped, readRestartFile } from './restart-file.ts'
import { replicaStatesOf } from './resume-journal.ts'
import { settleLevel } from './settle-level.ts'
import { takeBackRefusedEnd } from './take-back-refused-end.ts'

/** Only the newest files that are set aside are kept, and one of each room. */
const MAX_ASIDE = 100

interface StoredFile extends StoppedRoom {
  readonly dir: string
  readonly isOrphan: boolean
}

/** A folder from which other shards resume rooms. */
export interface SharedFolder {
  /** Whether the journals replace the standbys. An end that is in a journal is then committed. */
  readonly syncsAll: boolean
  hasLease(): boolean
}

export class StoredJournalFiles {
  readonly rooms = new Map<string, StoredFile>()
  readonly ended: EndedJournalFiles
  readonly #dir: string
  readonly #note: NoteJournal
  readonly #disk: Disk
  readonly #siblingDirs = new Set<string>()
  /** The folders of siblings that are not members, each with the rooms whose journals `findLateOrphans` has passed over. */
  readonly #absent = new Map<string, Set<string>>()
  readonly #shared: SharedFolder | undefined

  /** Reads the journals in the folder. Throws BAD_ARGUMENT if the folder cannot be created or read. */
  constructor(dir: string, note: NoteJournal, disk: Disk, shared?: SharedFolder) {
    this.#shared = shared
    this.#dir = dir
    this.#note = note
    this.#disk = disk
    this.ended = new EndedJournalFiles(dir, note, disk, (id, path, levelPath) => {
      const name = new TextEncoder().encode(basename(path))
      this.#attempt(`mark ${path} as finished`, () =>
        disk.writeFileSync(join(dir, id + FINISHED), name, { mode: 0o600 }),
      )
      return this.#moveAside(dir, id, path, levelPath)
    })
    const names = new Set(filesIn(dir, disk))
    for (const name of names) {
      // The process died before it had completed a file, or between a level and its journal.
      const isStray = name.endsWith(LEVEL)
        ? !names.has(name.slice(0, -LEVEL.length) + ENDING)
        : name.endsWith(ENDED + ENDED_LEVEL) && !names.has(name.slice(0, -ENDED_LEVEL.length))
      if (name.endsWith(BESIDE) || isStray) this.#delete(join(dir, name))
      else if (name.endsWith(ENDING)) this.read(name.slice(0, -ENDING.length))
      else if (name.endsWith(ENDING + ASIDE)) this.#takeBack(name)
      else this.ended.find(dir, name)
    }
    for (const name of names) if (name.endsWith(NEXT_LEVEL)) this.#delete(join(dir, name))
  }

  #takeBack(aside: string): void {
    this.#attempt(`read ${join(this.#dir, aside)}`, () => {
      const name = takeBackRefusedEnd(this.#disk, this.#dir, aside.slice(0, -(ENDING + ASIDE).length))
      if (name !== undefined) this.ended.find(this.#dir, name)
    })
  }

  /** Reads a room's journal. If another folder has one too, deletes the older. */
  read(id: string, dir = this.#dir, isOrphan = dir !== this.#dir): void {
    const [room, known] = [this.#parse(id, dir), this.rooms.get(id)]
    if (room === undefined) return
    if (known !== undefined && known.dir !== dir) {
      if (chooseJournal(room, known) === known) return this.#discard(id, dir)
      this.drop(id)
    }
    this.rooms.set(id, { ...room, dir, isOrphan })
  }

  #parse(id: string, dir: string): StoppedRoom | undefined {
    const disk = this.#disk
    const [path, levelPath] = [join(dir, id + ENDING), join(dir, id + LEVEL)]
    const damaged = (message: string) => void this.#note('journal-damaged', message)
    try {
      settleLevel(disk, join(dir, id))
      // The level comes first, because a sibling that adopts the room deletes it last.
      const level = disk.existsSync(levelPath) ? new Uint8Array(disk.readFileSync(levelPath)) : undefined
      const content = new Uint8Array(disk.readFileSync(path))
      if (content.length === 0) {
        damaged(
          `the match in the room "${id}" does not resume: ${path} is empty, because the disk was full or had failed. Its players keep their last save`,
        )
        return void this.#deleteRoom(id, dir)
      }
      const file = isRoomId(id) ? readRestartFile(content, level) : undefined
      if (file === undefined)
        return damaged(
          `cannot restore a room from ${path}: the beginning of the file cannot be read, or the room's level in ${id}${LEVEL}, if the game has levels. Delete the file, or bring it back from a backup`,
        )
      const room = { id, ...file }
      if (file.isCut)
        damaged(`${path} cannot be read after tick ${claimOf(room).tick}. The room can only continue from that tick`)
      return room
    } catch (error) {
      const { cause, remedy } = describeDiskError(error)
      return disk.existsSync(path) ? damaged(`cannot restore a room from ${path}: ${cause}. ${remedy}`) : undefined
    }
  }

  /** Finds the orphans in the folder of a sibling that has left the cluster. */
  siblingLeft(dir: string): void {
    this.siblingAbsent(dir)
    this.#attempt(`read ${dir}`, () => {
      reclaimJournals(this.#disk, dir)
      for (const name of this.#disk.readdirSync(dir))
        if (name.endsWith(ENDING)) this.read(name.slice(0, -ENDING.length), dir)
        else this.ended.find(dir, name)
    })
  }

  /** The sibling is not a member. It may have left before this shard joined, or may still be starting. */
  siblingAbsent(dir: string): void {
    this.#siblingDirs.add(dir)
    this.#absent.set(dir, new Set())
  }

  findLateOrphans(generation: number, isWanted: (id: string) => boolean): CopyClaim[] {
    const found: CopyClaim[] = []
    for (const [dir, passedOver] of this.#absent)
      for (const id of this.#roomsIn(dir)) {
        if (this.rooms.get(id)?.dir === dir || passedOver.has(id) || !isWanted(id)) continue
        const room = this.#parse(id, dir)
        // After a clean stop of all shards, a sibling that starts late resumes its rooms itself.
        if (room?.epoch.generation !== generation) passedOver.add(id)
        else {
          this.read(id, dir)
          found.push(claimOf(room))
        }
      }
    return found
  }

  has(id: string, dir = this.#dir): boolean {
    return this.#disk.existsSync(join(dir, id + ENDING))
  }

  #roomsIn(dir: string): string[] {
    let names: string[] = []
    this.#attempt(`read ${dir}`, () => {
      names = this.#disk.readdirSync(dir)
    })
    return names.filter((name) => name.endsWith(ENDING)).map((name) => name.slice(0, -ENDING.length))
  }

  /** The sibling offers the journals in its folder itself, and may write them again. */
  siblingJoined(dir: string): void {
    this.#siblingDirs.add(dir)
    this.#absent.delete(dir)
    for (const room of this.rooms.values()) if (room.dir === dir) this.rooms.delete(room.id)
  }

  /** Reads the file again, because its shard may have written until its lease ended, or a sibling may have taken it. */
  adopt(id: string): void {
    const known = this.rooms.get(id)
    if (known === undefined) return
    this.rooms.delete(id)
    const { dir, isOrphan, journal } = known
    const from = join(dir, id + ENDING)
    if (dir !== this.#dir && this.#disk.existsSync(from))
      this.#attempt(`take over ${from}`, () => {
        const levels = [join(dir, id + LEVEL), join(this.#dir, id + LEVEL)] as const
        this.#delete(join(dir, id + BESIDE))
        moveJournal(this.#disk, [from, join(this.#dir, id + ENDING)], levels, () =>
          this.#write(id, LEVEL, journal.keyframe.level),
        )
        this.#deleteRoom(id, dir)
      })
    this.read(id, this.#dir, isOrphan)
  }

  adoptFromSibling(id: string): void {
    if (this.#shared?.hasLease() === false) return
    for (const dir of this.#siblingDirs) this.read(id, dir)
    this.adopt(id)
  }

  put(room: StoppedRoom): boolean {
    const { id, journal } = room
    const { level } = journal.keyframe
    const known = this.rooms.get(id)
    if (chooseJournal(known, room) === known) return true
    if (known?.dir !== this.#dir) this.drop(id)
    return this.#attempt(`save ${join(this.#dir, id + ENDING)}`, () => {
      if (level !== this.rooms.get(id)?.journal.keyframe.level) this.#write(id, LEVEL, level)
      this.#write(id, ENDING, packStopped(room, level && hashLevel(level)))
      this.rooms.set(id, { ...room, dir: this.#dir, isOrphan: false })
    })
  }

  #write(id: string, ending: string, bytes: Uint8Array | undefined): void {
    if (bytes === undefined) return
    const base = join(this.#dir, id)
    this.#disk.writeFileSync(base + BESIDE, bytes, { mode: 0o600 })
    this.#disk.renameSync(base + BESIDE, base + ending)
  }

  /** The room runs here, and is about to replace its file. */
  forget(id: string): void {
    if (this.rooms.get(id)?.dir === this.#dir) this.rooms.delete(id)
    else this.drop(id)
  }

  drop(id: string): void {
    const dir = this.rooms.get(id)?.dir
    this.rooms.delete(id)
    if (dir !== undefined) this.#discard(id, dir)
  }

  /** A shard can die after it has reported a match's end, but before it has renamed the only copy of the unfinished work. */
  #discard(id: string, dir: string): void {
    const room = this.#shared?.syncsAll === true && this.has(id, dir) ? this.#parse(id, dir) : undefined
    if (room !== undefined && hasEnded(replicaStatesOf(room.journal))) {
      const file = this.ended.retireStored(join(dir, id + ENDING), id, room.epoch, room.journal.keyframe.level)
      if (file === undefined) return
      this.ended.find(this.#dir, endedName(id, room.epoch))
    }
    this.#deleteRoom(id, dir)
  }

  /**
   * Call this before the journal of an ended match is removed. A sibling that has not heard the result of a migration still
   * has its own, from which the match would return.
   */
  dropEarlier(id: string, epoch: RoomEpoch): void {
    for (const dir of this.#siblingDirs) {
      const room = this.has(id, dir) ? this.#parse(id, dir) : undefined
      if (room === undefined || compareEpochs(room.epoch, epoch) >= 0) continue
      // An earlier match that has ended cannot return, and may have unfinished work.
      if (!hasEnded(replicaStatesOf(room.journal))) this.#deleteRoom(id, dir)
    }
  }

  retire(id: string): EndedFile | undefined {
    const room = this.rooms.get(id)
    const file =
      room && this.ended.retireStored(join(room.dir, id + ENDING), id, room.epoch, room.journal.keyframe.level)
    if (file !== undefined) this.drop(id)
    return file
  }

  retireAs(room: StoppedRoom): boolean {
    const { id, epoch, journal } = room
    const { level } = journal.keyframe
    const write = () => this.#write(id, ENDING, packStopped(room, level && hashLevel(level)))
    if (this.rooms.get(id)?.dir !== this.#dir || !this.#attempt(`save ${join(this.#dir, id + ENDING)}`, write))
      return false
    if (this.retire(id) === undefined) return false
    this.ended.find(this.#dir, endedName(id, epoch))
    return true
  }

  setAside(id: string): string {
    const dir = this.rooms.get(id)?.dir ?? this.#dir
    const path = join(dir, id + ENDING)
    return this.rooms.delete(id) ? this.#moveAside(dir, id, path, join(dir, id + LEVEL)) : path + ASIDE
  }

  #moveAside(dir: string, id: string, path: string, levelPath: string): string {
    const [disk, aside] = [this.#disk, join(dir, id + ENDING + ASIDE)]
    try {
      disk.renameSync(path, aside)
      if (disk.existsSync(levelPath)) disk.renameSync(levelPath, join(dir, id + LEVEL + ASIDE))
      this.#deleteOldestAside(dir)
    } catch (error) {
      const { cause, remedy } = describeDiskError(error)
      this.#note('journal-failed', `cannot set ${path} aside: ${cause}. ${remedy}`)
      if (!disk.existsSync(aside)) return `${path}, because it cannot be renamed (${cause})`
    }
    return aside
  }

  #deleteOldestAside(dir: string): void {
    const ending = ENDING + ASIDE
    const names = this.#disk.readdirSync(dir).filter((name) => name.endsWith(ending))
    if (names.length <= MAX_ASIDE) return
    const ages = new Map(names.map((name) => [name, this.#disk.statSync(join(dir, name)).mtimeMs]))
    const [oldest = ''] = names.sort((a, b) => (ages.get(a) ?? 0) - (ages.get(b) ?? 0))
    for (const end of [ending, LEVEL + ASIDE, FINISHED]) this.#delete(join(dir, oldest.slice(0, -ending.length) + end))
  }

  #deleteRoom(id: string, dir: string): void {
    // A stalled sibling may be about to rename this file, which would bring the journal back.
    if (dir !== this.#dir) this.#delete(join(dir, id + BESIDE))
    for (const ending of [ENDING, LEVEL]) this.#delete(join(dir, id + ending))
  }

  #delete(path: string): void {
    try {
      this.#disk.rmSync(path, { force: true, recursive: true })
    } catch (error) {
      this.notDeleted(path, error)
    }
  }

  /** Empties a journal that cannot be deleted, so that no match resumes from it. */
  notDeleted(path: string, error: unknown): void {
    const { cause, remedy } = describeDiskError(error)
    let harm = ''
    try {
      if (path.endsWith(ENDING)) this.#disk.truncateSync(path)
    } catch {
      harm = ' Delete it before the next start, or its match resumes from an old state.'
    }
    this.#note('journal-failed', `cannot delete ${path}: ${cause}.${harm} ${remedy}`)
  }

  #attempt(what: string, run: () => void): boolean {
    try {
      run()
      return true
    } catch (error) {
      const { cause, remedy } = describeDiskError(error)
      this.#note('journal-failed', `cannot ${what}: ${cause}. ${remedy}`)
      return false
    }
  }
}

/** Returns the names of all files in the folder, which is created if it is missing. */
function filesIn(dir: string, disk: Disk): string[] {
  try {
    disk.mkdirSync(dir, { recursive: true, mode: 0o700 })
    reclaimJournals(disk, dir)
    return disk.readdirSync(dir)
  } catch (error) {
    const { cause, remedy } = describeDiskError(error)
    throw new NetError(
      'BAD_ARGUMENT',
      `the folder ${dir}, in which this shard should save its rooms, cannot be used: ${cause}.`,
      `${remedy} Or set \`matchesDir\` to another folder.`,
    )
  }
}
