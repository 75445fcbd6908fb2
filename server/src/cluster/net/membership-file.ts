/**
 * Saves on disk which membership this shard has installed, and for which membership it has voted, so that it remembers them
 * after a restart. The data is on the disk when `write` returns, and a crash never leaves half a file.
 *
 * In a cluster of several shards, there are two files of the same size: the current one, and a spare. Each write fills
 * the spare, and then swaps the two. So it needs no more space than the shard already has, and works on a full disk.
 */

import {
  access,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'
import { messageOf, parseJson } from '@tickmesh/shared/internal'
import { describeDiskError } from '../../log/disk-error.ts'
import type { SavedMembership } from '../membership/api.ts'
import { parseSavedMembership } from '../membership/messages.ts'

/** The size of a file is a multiple of this. File systems reserve space in blocks of this size. */
const BLOCK_BYTES = 4_096
/** With these errors, a folder was probably never meant for this shard, or has the wrong owner. */
const FORBIDDEN: ReadonlySet<string> = new Set(['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'EEXIST'])
/** Some systems cannot flush a folder to the disk, and answer with one of these errors. */
const NO_FOLDER_SYNC: ReadonlySet<string> = new Set(['EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP'])

export class MembershipFile {
  readonly folder: string
  readonly #path: string
  readonly #spare: string
  /** The former file, for the moment between the two steps of a swap. */
  readonly #former: string
  /** What the current file says, if this shard has read or written it. */
  #saved: SavedMembership | undefined

  constructor(folder: string, cluster: string) {
    this.folder = folder
    this.#path = join(folder, `${cluster}.view.json`)
    this.#spare = `${this.#path}.next`
    this.#former = `${this.#path}.old`
  }

  /**
   * Returns undefined if there is no file yet. Throws BAD_STATE if it cannot be read, and BAD_ARGUMENT if there is none
   * and the folder cannot be written.
   */
  read(): SavedMembership | undefined {
    try {
      mkdirSync(this.folder, { recursive: true })
      if (!existsSync(this.#path)) {
        // This shows whether the folder can be written.
        fill(this.#spare, '')
        rmSync(this.#spare)
        return undefined
      }
    } catch (error) {
      if (!FORBIDDEN.has(codeOf(error))) return undefined
      throw new NetError(
        'BAD_ARGUMENT',
        `this shard cannot write to the folder ${this.folder}, in which it should remember the members of the cluster: ${messageOf(error)}.`,
        `${describeDiskError(error).remedy} The option \`dataDir\` names the folder.`,
      )
    }
    const memory = parseSavedMembership(parseJson(this.#content()))
    if (memory !== undefined) {
      this.#saved = memory
      this.#reserve()
      return memory
    }
    throw new NetError(
      'BAD_STATE',
      `the file ${this.#path}, which remembers the members of the cluster, is damaged.`,
      'Delete it if other shards of this cluster are running, or if you restart all of them.',
    )
  }

  /** Calls `done` with whether the file exists and can be written. Does not wait for a disk that hangs. */
  look(done: (isThere: boolean) => void): void {
    access(this.#path, constants.R_OK | constants.W_OK, (error) => done(error === null))
  }

  #content(): string {
    try {
      return readFileSync(this.#path, 'utf8')
    } catch (error) {
      throw new NetError(
        'BAD_STATE',
        `cannot read the file ${this.#path}, which remembers the members of the cluster: ${messageOf(error)}.`,
        'Give the user of this process access to it.',
      )
    }
  }

  /**
   * Throws the error of the file system if the data cannot be saved. The file then stays as it was, unless it says that
   * this shard is alone in its cluster. `self` is the name of this shard.
   */
  write(memory: SavedMembership, self?: string): void {
    try {
      fill(this.#spare, JSON.stringify(memory))
    } catch (error) {
      this.#forgetIfAlone(memory, self)
      throw error
    }
    const isKept = this.#keepFormer()
    renameSync(this.#spare, this.#path)
    this.#saved = memory
    syncFolder(this.folder)
    if (isKept && namesSeveral(memory)) renameSync(this.#former, this.#spare)
    else if (isKept) rmSync(this.#former)
    this.#reserve()
  }

  /**
   * Deletes the file if it names only this shard, but `memory` names others. By that file, this shard would start a second
   * cluster after a restart, beside the shards that have joined it.
   */
  #forgetIfAlone(memory: SavedMembership, self: string | undefined): void {
    if (this.#saved === undefined || !namesOnly(self, this.#saved) || namesOnly(self, memory)) return
    try {
      rmSync(this.#path, { force: true })
      this.#saved = undefined
    } catch {
      // Nothing can be deleted on a read-only disk. The caller reports the error of the write.
    }
  }

  /** Makes a spare file if there is none. A shard without others needs none: its membership does not change. */
  #reserve(): void {
    if (this.#saved === undefined || !namesSeveral(this.#saved)) return
    try {
      if (!existsSync(this.#spare)) fill(this.#spare, '')
    } catch {
      // Without a spare, the next write needs new space. It reports the error if there still is none.
    }
  }

  /** Gives the current file a second name, so that its space is not freed by the swap. Returns false if it cannot. */
  #keepFormer(): boolean {
    try {
      rmSync(this.#former, { force: true })
      linkSync(this.#path, this.#former)
      return true
    } catch {
      return false
    }
  }
}

/** Overwrites a file, in the space that it already has, and waits until the data is on the disk. */
function fill(path: string, text: string): void {
  const length = Buffer.byteLength(text) + 1
  const bytes = Buffer.alloc(Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES, ' ')
  bytes.write(text)
  bytes.write('\n', bytes.length - 1)
  const file = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600)
  try {
    // After a crash during a swap, the spare could be a second name of the current file.
    if (fstatSync(file).nlink > 1) {
      rmSync(path)
      return fill(path, text)
    }
    writeFileSync(file, bytes)
    ftruncateSync(file, bytes.length)
    fsyncSync(file)
  } finally {
    closeSync(file)
  }
}

function syncFolder(path: string): void {
  try {
    const folder = openSync(path, 'r')
    try {
      fsyncSync(folder)
    } finally {
      closeSync(folder)
    }
  } catch (error) {
    if (!NO_FOLDER_SYNC.has(codeOf(error))) throw error
  }
}

function namesSeveral({ voterNames, nextVoterNames = [] }: SavedMembership): boolean {
  return new Set([...voterNames, ...nextVoterNames]).size > 1
}

function namesOnly(self: string | undefined, { voterNames, nextVoterNames = [] }: SavedMembership): boolean {
  return [...voterNames, ...nextVoterNames].every((name) => name === self)
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : ''
}
