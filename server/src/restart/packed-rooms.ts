/** Packs stopped rooms for the database: JSON with the restart file of each room, and each level once, in base64. */
import { hashLevel } from '@tickmesh/shared/internal'
import type { StoredJournal } from '../cluster/hosting/journal-store.ts'
import type { RoomEpoch } from '../cluster/membership/membership.ts'
import { packRestartFile, readRestartFile } from '../cluster/net/restart-file.ts'

export interface StoppedRoom {
  readonly id: string
  readonly epoch: RoomEpoch
  readonly journal: StoredJournal
}

interface Packed {
  readonly rooms: { readonly id: string; readonly file: string; readonly level: number }[]
  readonly levels: string[]
}

const textOf = (bytes: Uint8Array = new Uint8Array()) => Buffer.from(bytes).toString('base64')
const bytesOf = (text = '') => new Uint8Array(Buffer.from(text, 'base64'))

export function packRooms(stopped: readonly StoppedRoom[]): string {
  const { rooms, levels }: Packed = { rooms: [], levels: [] }
  for (const { id, epoch, journal } of stopped) {
    const { level } = journal.keyframe
    const file = packRestartFile({ room: id, epoch, levelHash: level && hashLevel(level) }, journal.keyframe)
    const text = textOf(level)
    if (!levels.includes(text)) levels.push(text)
    rooms.push({ id, file: textOf(file), level: levels.indexOf(text) })
  }
  return JSON.stringify({ rooms, levels })
}

/** Throws if the text is damaged. */
export function unpackRooms(text: string): StoppedRoom[] {
  if (text === '') return []
  const { rooms, levels }: Packed = JSON.parse(text)
  return rooms.map(({ id, file, level }) => {
    const read = readRestartFile(bytesOf(file), bytesOf(levels[level]))
    if (read === undefined) throw new Error(`the room "${id}" cannot be read`)
    return { id, ...read }
  })
}
