/**
 * Packs stopped rooms for the database: a line of JSON that lists them, each level once, and the restart file of each
 * room. All that is compressed as one stream, because the rooms of a game are much alike, and written in base64.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import { hashLevel, messageOf } from '@tickmesh/shared/internal'

import type { StoppedRoom } from './journal-store.ts'
import { packStopped, readRestartFile } from './restart-file.ts'

export interface UnpackedRooms {
  readonly rooms: StoppedRoom[]
  readonly unreadable: { readonly id: string; readonly problem: string }[]
}

/** Where a file is, counted from the end of the first line. */
type Span = readonly [start: number, end: number]

interface Listed {
  readonly id: string
  readonly file?: Span
  readonly level?: Span | undefined
  /** Why the room has no file. */
  readonly problem?: string
}

/** The asynchronous functions of zlib would wait for the thread pool, which a hung disk fills. */
const FAST = { params: { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 24 } }

export function packRooms(stopped: readonly StoppedRoom[]): string {
  if (stopped.length === 0) return ''
  const files: Uint8Array[] = []
  let end = 0
  const add = (bytes: Uint8Array): Span => {
    files.push(bytes)
    end += bytes.length
    return [end - bytes.length, end]
  }
  // Rooms with equal levels share the bytes.
  const levels = new Map<Uint8Array, { readonly span: Span; readonly hash: number }>()
  const listed = stopped.map((room): Listed => {
    const { id, journal } = room
    const { level: bytes } = journal.keyframe
    const level = bytes && levels.getOrInsertComputed(bytes, () => ({ span: add(bytes), hash: hashLevel(bytes) }))
    try {
      const file = packStopped(room, level?.hash)
      return { id, file: add(file), level: level?.span }
    } catch (error) {
      return { id, problem: `the previous server could not store it: ${messageOf(error)}` }
    }
  })
  const all = Buffer.concat([Buffer.from(`${JSON.stringify(listed)}\n`), ...files])
  return brotliCompressSync(all, FAST).toString('base64')
}

/** Throws only if the text as a whole is damaged. */
export function unpackRooms(text: string): UnpackedRooms {
  const { rooms, unreadable }: UnpackedRooms = { rooms: [], unreadable: [] }
  if (text === '') return { rooms, unreadable }
  const all = brotliDecompressSync(Buffer.from(text, 'base64'))
  const from = all.indexOf('\n') + 1
  const listed: Listed[] = JSON.parse(all.toString('utf8', 0, from))
  // Each file is copied, so that no room keeps the bytes of all others alive.
  const bytesAt = ([start, end]: Span) => new Uint8Array(all.subarray(from + start, from + end))
  const levels = new Map<number, Uint8Array>()
  for (const { id, file, level, problem = 'its stored state cannot be read' } of listed) {
    try {
      const bytes = file && bytesAt(file)
      const read = bytes && readRestartFile(bytes, level && levels.getOrInsertComputed(level[0], () => bytesAt(level)))
      if (read === undefined) unreadable.push({ id, problem })
      else rooms.push({ id, ...read, file: bytes })
    } catch (error) {
      unreadable.push({ id, problem: `${problem}: ${messageOf(error)}` })
    }
  }
  return { rooms, unreadable }
}
