/** Ids and codes for rooms and parties that players can read out to each other. */
import { CODE_LETTERS, ROOM_CODE_LENGTH } from '@tickmesh/shared/internal'

const ROOM_CODE = new RegExp(`^[${CODE_LETTERS}]{${ROOM_CODE_LENGTH}}$`)
const ID_DIGITS = '23456789abcdefghjkmnpqrstuvwxyz'
/** There are 31^12 different ids. Among a million rooms, the chance that any two have the same id is below 1e-6. */
const ID_LENGTH = 12

/** Draws an id that people can read out to each other: without 0, o, 1, i and l. */
export function drawRoomId(random: () => number): string {
  return drawCode(random, ID_LENGTH, ID_DIGITS)
}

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
