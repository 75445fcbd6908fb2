/** The client's side of the messages of the hand-written rooms. */
import { FLOATS_PER_PLAYER, HAND_INPUT_BYTES } from '../load/hand-written-rooms.ts'
import type { ClientUser, Input } from './client.ts'

/** A state begins with the tick and the number of players. */
const HEAD_BYTES = 8

export function writeInput(sequence: number, { x, y, aim, fire, dash }: Input): Buffer {
  const bytes = Buffer.allocUnsafe(HAND_INPUT_BYTES)
  bytes.writeUInt32LE(sequence, 0)
  bytes.writeInt8(x * 127, 4)
  bytes.writeInt8(y * 127, 5)
  bytes.writeFloatLE(aim, 6)
  bytes[10] = Number(fire)
  bytes[11] = Number(dash)
  return bytes
}

export function readState(bytes: Uint8Array, user: ClientUser): void {
  user.onState()
  if (!user.watches) return
  const state = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  for (let at = HEAD_BYTES; at < bytes.length; at += 4 * FLOATS_PER_PLAYER) {
    const float = (index: number) => state.getFloat32(at + 4 * index, true)
    user.onPlayer(float(0), float(6), float(2), float(3), float(8))
  }
}
