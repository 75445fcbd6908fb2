/** Codes for rooms and parties that players can read out to each other. */
import { CODE_LETTERS, ROOM_CODE_LENGTH } from '@tickmesh/shared/internal'

const ROOM_CODE = new RegExp(`^[${CODE_LETTERS}]{${ROOM_CODE_LENGTH}}$`)

/** `random` returns 32 random bits. */
export function drawRoomCode(random: () => number): string {
  return drawCode(random, ROOM_CODE_LENGTH)
}

export function isRoomCode(id: string): boolean {
  return ROOM_CODE.test(id)
}

/** `random` returns 32 random bits. */
export function drawCode(random: () => number, length: number, letters = CODE_LETTERS): string {
  let code = ''
  while (code.length < length) code += letters[(random() >>> 0) % letters.length] ?? ''
  return code
}
