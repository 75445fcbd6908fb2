/**
 * The journals of ended matches whose effects or last save are unfinished, and whose room id is free again. Such a file is
 * named `<room>.<epoch>.ended`, so a new match cannot replace it.
 */

import { join } from 'node:path'
import { hashLevel } from '@tickmesh/shared/internal'
import { describeDiskError } from '../log/disk-error.ts'
import { withoutEffect } from './edit-journal.ts'
import { ASIDE, BESIDE, ENDED_LEVEL, ENDING, LEVEL } from './file-names.ts'
import type { Disk } from './file-system.ts'
import type { EndedFile, EndedJournal, NoteJournal, StoppedRoom } from './journal-store.ts'
import { moveJournal } from './move-journal.ts'
import { endedName, type RoomEpoch } from './owner-epoch.ts'
import { packStopped, readRestartFile } from './restart-file.ts'

export const ENDED_NAME = /^(.+)\.\d+-\d+-\d+\.ended$/

type SetAside = (id: string, path: string, levelPath: string) => unknown

export class EndedJournalFiles {
  /** The room id of each file in this folder, by its path. */
  readonly unfinished = new Map<string, string>()
  /** Returns a promise while the room's journal may be about to become such a file. */
  whenRetired: ((id: string) => Promise<void> | undefined) | undefined
  readonly #dir: string
  readonly #note: NoteJournal
  readonly #disk: Disk
  readonly #setAside: SetAside
  /** The room id of each file that this process has yet to finish, by the file's name. */
  readonly #found = new Map<string, string>()

  constructor(dir: string, note: NoteJournal, disk: Disk, setAside: SetAside) {
    this.#setAside = setAside
    this.#dir = dir
    this.#note = note
    this.#disk = disk
  }

  /** Call this for each file of a process that has gone. If siblings race for the file, the first to rename it wins. */
  find(dir: string, name: string): void {
    const id = ENDED_NAME.exec(name)?.[1]
    if (id === undefined) return
    const [from, to] = [join(dir, name), join(this.#dir, name)]
    try {
      if (from !== to) this.#move(from, to, this.#levelOf(from))
      this.#found.set(name, id)
      this.unfinished.set(to, id)
    } catch (error) {
      if (this.#disk.existsSync(from)) this.#failed(`take over ${from}`, error)
    }
    if (from !== to) void this.#delete((this.#found.has(name) ? from : to) + ENDED_LEVEL)
  }

  /** Stores an ended match from another volume. Returns false if that fails. */
  put(room: StoppedRoom): boolean {
    const { id, epoch, journal } = room
    const [path, { level }] = [this.#pathOf(id, epoch), journal.keyframe]
    if (this.unfinished.has(path)) return true
    try {
      if (level !== undefined) this.#disk.writeFileSync(path + ENDED_LEVEL, level, { mode: 0o600 })
      this.#write(path, room)
    } catch (error) {
      this.#failed(`save ${path}`, error)
      return false
    }
    this.find(this.#dir, endedName(id, epoch))
    return true
  }

  #write(path: string, room: StoppedRoom): void {
    const { level } = room.journal.keyframe
    this.#disk.writeFileSync(path + BESIDE, packStopped(room, level && hashLevel(level)), { mode: 0o600 })
    this.#disk.renameSync(path + BESIDE, path)
  }

  /** Keeps the next process from running this effect of the room. */
  async dropEffect(id: string, effectId: string): Promise<void> {
    await this.whenRetired?.(id)
    for (const [path, room] of this.unfinished) {
      const ended = room === id ? this.#read(id, path) : undefined
      const journal = ended && withoutEffect(ended.journal, effectId)
      try {
        if (ended && journal) this.#write(path, { id, epoch: ended.epoch, journal })
      } catch (error) {
        this.#failed(`save ${path}`, error)
      }
    }
  }

  /** A journal counts as taken once the caller asks for the next. */
  *take(): Iterable<EndedJournal> {
    for (const [name, id] of this.#found) {
      const ended = this.#read(id, join(this.#dir, name))
      if (ended !== undefined) yield ended
      this.#found.delete(name)
    }
  }

  #read(id: string, path: string): EndedJournal | undefined {
    try {
      const file = readRestartFile(new Uint8Array(this.#disk.readFileSync(path)), this.#levelOf(path))
      if (file !== undefined) return { id, epoch: file.epoch, journal: file.journal, file: this.#fileAt(id, path) }
      this.#note('journal-damaged', `cannot finish the ended match in ${path}, which is damaged. Delete the file`)
    } catch (error) {
      this.#failed(`read ${path}`, error)
    }
    return undefined
  }

  /** Renames the journal of a room that has run here. Returns its new path, or undefined if that fails. */
  async retire(id: string, epoch: RoomEpoch, level: Uint8Array | undefined): Promise<string | undefined> {
    const path = this.#pathOf(id, epoch)
    try {
      if (level !== undefined) await this.#disk.writeFile(path + ENDED_LEVEL, level, { mode: 0o600 })
      await this.#disk.rename(join(this.#dir, id + ENDING), path)
      this.unfinished.set(path, id)
      return path
    } catch (error) {
      const { cause, remedy } = describeDiskError(error)
      const problem = `cannot keep the journal of the ended match in the room "${id}" apart from the next one: ${cause}`
      this.#note('journal-replaced', `${problem}. A crash may lose its last effects and its last save. ${remedy}`)
      return void (await this.#delete(path + ENDED_LEVEL))
    }
  }

  /** Like `retire`, for the stored journal at `from`. */
  retireStored(from: string, id: string, epoch: RoomEpoch, level: Uint8Array | undefined): EndedFile | undefined {
    const path = this.#pathOf(id, epoch)
    try {
      this.#move(from, path, level)
      this.unfinished.set(path, id)
      return this.#fileAt(id, path)
    } catch (error) {
      return void this.#failed(`rename ${from}`, error)
    }
  }

  #fileAt(id: string, path: string): EndedFile {
    const setAside = () => this.unfinished.delete(path) && this.#setAside(id, path, path + ENDED_LEVEL)
    return { remove: () => this.remove(path), setAside, asidePath: join(this.#dir, id + ENDING + ASIDE) }
  }

  async remove(path: string): Promise<void> {
    // After the stop, the file belongs to the next process.
    if (!this.unfinished.delete(path)) return
    await this.#delete(path)
    await this.#delete(path + ENDED_LEVEL)
  }

  #move(from: string, to: string, level: Uint8Array | undefined): void {
    const fromLevel = from.endsWith(ENDING) ? from.slice(0, -ENDING.length) + LEVEL : from + ENDED_LEVEL
    const copyLevel = () => level && this.#disk.writeFileSync(to + ENDED_LEVEL, level, { mode: 0o600 })
    moveJournal(this.#disk, [from, to], [fromLevel, to + ENDED_LEVEL], copyLevel)
  }

  #pathOf(id: string, epoch: RoomEpoch): string {
    return join(this.#dir, endedName(id, epoch))
  }

  #levelOf(path: string): Uint8Array | undefined {
    const level = path + ENDED_LEVEL
    return this.#disk.existsSync(level) ? new Uint8Array(this.#disk.readFileSync(level)) : undefined
  }

  #delete(path: string): Promise<void> {
    return this.#disk.rm(path, { force: true }).catch((error: unknown) => this.#failed(`delete ${path}`, error))
  }

  #failed(what: string, error: unknown): void {
    const { cause, remedy } = describeDiskError(error)
    this.#note('journal-failed', `cannot ${what}: ${cause}. ${remedy}`)
  }
}
