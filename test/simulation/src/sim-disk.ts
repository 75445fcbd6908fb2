/**
 * One process's view of a disk in memory, for the real journal code. An asynchronous call takes effect a moment later
 * in virtual time. As in a page cache, what is written survives the process.
 */
import { sep } from 'node:path'
import type { TickTimer } from '@tickmesh/server/host'
import type { Disk, OpenFile } from '../../../server/src/journal/file-system.ts'
import type { DiskTrouble } from './disk-trouble.ts'

interface SimFile {
  chunks: Uint8Array[]
  mtimeMs: number
}

/**
 * A room's journal and level share an entry, whose key is their path without its ending. In the folder `.`, that is the
 * room's id. Any other file has its whole path as key. `structuredClone` takes a backup of an entry, or of all.
 */
export type DiskFiles = Map<string, Record<string, SimFile>>

interface DiskUser {
  readonly timer: TickTimer
  readonly trouble?: Pick<DiskTrouble, 'delayMs' | 'isFull'> | undefined
  entropy(): number
  isAlive(): boolean
  /** Called before each change. If it kills the process, the change is lost, except for some of the bytes to write. */
  beforeWrite?(what: string): void
}

const MAX_DELAY_MS = 4
/** Virtual time cannot pass within a call. So a slow synchronous write only moves the disk's clock on, by this much. */
const BLOCKED_MS = 25

export class SimDisk {
  readonly #files: DiskFiles
  readonly #user: DiskUser
  readonly #open = new Map<number, { readonly file: SimFile; readonly path: string }>()
  #lastFd = 0
  #blockedMs = 0

  constructor(files: DiskFiles, user: DiskUser) {
    this.#files = files
    this.#user = user
  }

  readonly calls: Disk = {
    clock: { now: () => this.#user.timer.nowMs() + this.#blockedMs },
    every: (ms, run) => this.#every(ms, run),
    existsSync: (path) => this.#find(path) !== undefined,
    mkdirSync: () => {},
    readdirSync: (dir) => this.#list(dir),
    readFileSync: (path) => Buffer.concat(this.#get(path).chunks),
    statSync: (path) => this.#get(path),
    renameSync: (from, to) => {
      const file = this.#get(from)
      this.#change(`rename ${from}`)
      this.#unlink(from)
      this.#link(to, file)
    },
    rmSync: (path) => {
      if (this.#find(path) === undefined) return
      this.#change(`delete ${path}`)
      this.#unlink(path)
    },
    truncateSync: (path) => void this.#empty(path, this.#get(path)),
    writeFileSync: (path, bytes) => this.#append(path, this.#empty(path), bytes),
    writeSync: (fd, bytes, offset, length) => {
      const open = this.#open.get(fd)
      if (open === undefined) throw diskError('EBADF', `descriptor ${fd}`)
      this.#append(open.path, open.file, bytes.subarray(offset, offset + length))
      if ((this.#user.trouble?.delayMs ?? 0) > 0) this.#blockedMs += BLOCKED_MS
      return length
    },
    appendFile: (path, bytes) => this.#later(() => this.#append(path, this.#get(path), bytes)),
    open: (path) => this.#later(() => this.#create(path)),
    rename: (from, to) => this.#later(() => this.calls.renameSync(from, to)),
    rm: (path) => this.#later(() => this.calls.rmSync(path, { force: true, recursive: true })),
    writeFile: (path, bytes, options) => this.#later(() => this.calls.writeFileSync(path, bytes, options)),
  }

  #list(dir: string): string[] {
    const prefix = dir === '.' ? '' : dir + sep
    const paths = [...this.#files].flatMap(([key, entry]) => Object.keys(entry).map((ending) => key + ending))
    const names = paths.flatMap((path) => (path.startsWith(prefix) ? path.slice(prefix.length).split(sep, 1) : []))
    return [...new Set(names)].sort()
  }

  #every(ms: number, run: () => void): () => void {
    const { timer } = this.#user
    const plan = (): (() => void) =>
      timer.wakeAt(timer.nowMs() + ms, () => {
        cancel = plan()
        run()
      })
    let cancel = plan()
    return () => cancel()
  }

  /** The promise never settles in a process that has died. */
  #later<Result>(run: () => Result): Promise<Result> {
    const { timer, entropy, isAlive, trouble } = this.#user
    return new Promise((resolve, reject) =>
      timer.wakeAt(timer.nowMs() + (entropy() % MAX_DELAY_MS) + (trouble?.delayMs ?? 0), () => {
        try {
          resolve(run())
        } catch (error) {
          if (isAlive()) reject(error)
        }
      }),
    )
  }

  /** A descriptor keeps its file, also when that is renamed or deleted. */
  #create(path: string): OpenFile {
    const fd = ++this.#lastFd
    this.#open.set(fd, { file: this.#empty(path), path: `the open ${path.replace(/\.new$/, '')}` })
    return {
      fd,
      writeFile: (bytes) => this.#later(() => void this.calls.writeSync(fd, bytes, 0, bytes.length)),
      close: async () => void this.#open.delete(fd),
    }
  }

  #empty(path: string, file = this.#find(path) ?? { chunks: [], mtimeMs: 0 }): SimFile {
    this.#change(`empty ${path}`)
    file.chunks = []
    this.#link(path, file)
    return file
  }

  #append(path: string, file: SimFile, bytes: Uint8Array): void {
    const add = (length: number) => file.chunks.push(new Uint8Array(bytes.subarray(0, length)))
    this.#change(`write ${path}`, () => add(Math.floor((bytes.length * (this.#user.entropy() % 3)) / 2)))
    if (this.#user.trouble?.isFull === true) {
      add(this.#user.entropy() % bytes.length)
      throw diskError('ENOSPC', path)
    }
    add(bytes.length)
    file.mtimeMs = this.#user.timer.nowMs()
  }

  /** Code that is killed in a call still runs to its end. The error keeps it from taking its write for done. */
  #change(what: string, onKill?: () => void): void {
    const { isAlive, beforeWrite } = this.#user
    if (isAlive()) {
      beforeWrite?.(what)
      if (isAlive()) return
      onKill?.()
    }
    throw diskError('EIO', `a dead process cannot ${what}`)
  }

  #find(path: string): SimFile | undefined {
    const [key, ending] = split(path)
    return this.#files.get(key)?.[ending]
  }

  #get(path: string): SimFile {
    const file = this.#find(path)
    if (file === undefined) throw diskError('ENOENT', path)
    return file
  }

  #link(path: string, file: SimFile): void {
    const [key, ending] = split(path)
    this.#files.set(key, { ...this.#files.get(key), [ending]: file })
  }

  #unlink(path: string): void {
    const [key, ending] = split(path)
    const { [ending]: _, ...others } = this.#files.get(key) ?? {}
    if (Object.keys(others).length === 0) this.#files.delete(key)
    else this.#files.set(key, others)
  }
}

function split(path: string): [key: string, ending: string] {
  const at = path.search(/(\.journal|\.level)?$/)
  return [path.slice(0, at), path.slice(at)]
}

function diskError(code: string, what: string): Error {
  return Object.assign(new Error(`${code}: ${what}`), { code })
}
