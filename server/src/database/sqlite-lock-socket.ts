/**
 * The process that owns an SQLite file listens on a local socket beside it. The socket is the lock: unlike a process id, it
 * means the same in every container, and it ends with its process. Shards and commands send their requests to this socket.
 */

import { createHash, randomBytes, randomInt } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'

/** macOS allows 103 bytes, and Linux 107. */
const MAX_PATH_BYTES = 100
/** The owner may be a command, or a server that is just stopping. */
const PATIENCE_MS = 2_000
const DATABASE_IN_USE =
  'Another server uses this file. Stop it, give each its own --database, or use PostgreSQL for both.'
const IS_WINDOWS = process.platform === 'win32'

/** Makes this process the only owner of a file that exists. Returns a function that gives it up. */
export async function ownFile(
  file: string,
  accept: (socket: Socket) => void,
  inUse = DATABASE_IN_USE,
): Promise<() => void> {
  const untilMs = performance.now() + PATIENCE_MS
  do {
    const release = await tryToOwn(file, accept)
    if (release !== undefined) return release
    await wait(randomInt(20, 200))
  } while (performance.now() < untilMs)
  throw new Error(inUse)
}

/** Each process first listens, and then looks for others. So if two start at once, at least one sees the other. */
async function tryToOwn(file: string, accept: (socket: Socket) => void): Promise<(() => void) | undefined> {
  const own = IS_WINDOWS ? prefixOf(file) : `${prefixOf(file)}${randomBytes(6).toString('hex')}.sock`
  let isOwner = false
  const server = createServer((socket) => (isOwner ? accept(socket) : socket.destroy())).on('error', () => {})
  const release = (): void => {
    server.close()
    if (!IS_WINDOWS) rmSync(own, { force: true })
  }
  try {
    await byShortPath(own, (path) => once(server.listen({ path, exclusive: true }), 'listening'))
  } catch (error) {
    if (codeOf(error) === 'EADDRINUSE') return undefined
    throw new Error(`No socket can be created beside it (${codeOf(error)}). Choose a writable folder on a local disk.`)
  }
  try {
    for (const other of socketsOf(file).filter((path) => path !== own)) {
      if ((await dial(other))?.destroy() !== undefined) return undefined
      rmSync(other, { force: true })
    }
    // Another process may have taken this socket for that of a dead process, just before the socket listened.
    if (!IS_WINDOWS && !existsSync(own)) return undefined
    if (!IS_WINDOWS) chmodSync(own, 0o600)
    isOwner = true
    return release
  } finally {
    if (!isOwner) release()
  }
}

/** Returns undefined if no process owns the file. */
export async function dialOwner(file: string): Promise<Socket | undefined> {
  for (const path of socketsOf(file)) {
    const socket = await dial(path)
    if (socket !== undefined) return socket
  }
  return undefined
}

function prefixOf(given: string): string {
  const file = realpathSync.native(given)
  const hash = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 8)
  return IS_WINDOWS ? `\\\\.\\pipe\\tickmesh-${hash(file)}` : join(dirname(file), `.${hash(basename(file))}-`)
}

function socketsOf(file: string): string[] {
  const prefix = prefixOf(file)
  if (IS_WINDOWS) return [prefix]
  const paths = readdirSync(dirname(prefix)).map((name) => join(dirname(prefix), name))
  return paths.filter((path) => path.startsWith(prefix) && path.endsWith('.sock'))
}

/** Returns undefined only if it is certain that no process listens. */
function dial(path: string): Promise<Socket | undefined> {
  return byShortPath(path, async (short) => {
    const socket = connect({ path: short }).on('error', () => {})
    try {
      await once(socket, 'connect')
      return socket
    } catch (error) {
      if (['ECONNREFUSED', 'ECONNRESET', 'ENOENT', 'ENOTSOCK'].includes(codeOf(error))) return undefined
      throw new Error(`Its socket ${path} cannot be used (${codeOf(error)}). Run this as the user of the server.`)
    }
  })
}

async function byShortPath<Result>(path: string, use: (path: string) => Promise<Result>): Promise<Result> {
  if (Buffer.byteLength(path) <= MAX_PATH_BYTES) return use(path)
  const folder = mkdtempSync(join(tmpdir(), 'tm-'))
  try {
    symlinkSync(dirname(path), join(folder, 'to'))
    return await use(join(folder, 'to', basename(path)))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

function codeOf(error: unknown): string {
  return String((error as NodeJS.ErrnoException).code)
}
