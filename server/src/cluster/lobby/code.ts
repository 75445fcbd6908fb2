/** Codes for rooms and parties that players can read out to each other. */

/** Without I, L, O, 0 and 1, because they are easily confused. */
const LETTERS = 'ABCDEFGHJKMNPQRSTUVWXYZ23456789'

const ROOM_CODE_LENGTH = 6
const ROOM_CODE = new RegExp(`^[${LETTERS}]{${ROOM_CODE_LENGTH}}$`)

/** `random` returns 32 random bits. */
export function drawRoomCode(random: () => number): string {
  return drawCode(random, ROOM_CODE_LENGTH)
}

export function isRoomCode(id: string): boolean {
  return ROOM_CODE.test(id)
}

/** `random` returns 32 random bits. */
export function drawCode(random: () => number, length: number, letters = LETTERS): string {
  let code = ''
  while (code.length < length) code += letters[(random() >>> 0) % letters.length] ?? ''
  return code
}
