/** The form of the codes of rooms and parties. With a region, `E4MESK` becomes `EU-E4MESK`. */
import { REGION_NAME } from './region-name.ts'
import { pastedCode } from './sanitize-text.ts'

/** Without I, L, O, 0 and 1, because they are easily confused. */
export const CODE_LETTERS = 'ABCDEFGHJKMNPQRSTUVWXYZ23456789'
export const ROOM_CODE_LENGTH = 6
export const PARTY_CODE_LENGTH = 7

export function isCode(text: string, length: number): boolean {
  return text.length === length && [...text].every((letter) => CODE_LETTERS.includes(letter))
}

export function codeWithRegion(region: string | undefined, code: string): string {
  return region === undefined ? code : `${region.toUpperCase()}-${code}`
}

/**
 * Returns the code behind the region's name, however a player has typed it: `eu e4mesk`, `EUE4MESK`. Undefined if the
 * text is no code of this region. The length tells the name from the code, so `EUXYZ2` is a code without a region.
 */
export function codeWithoutRegion(region: string | undefined, typed: string, length: number): string | undefined {
  if (region === undefined) return undefined
  const [whole, name] = [pastedCode(typed), pastedCode(region)]
  const code = whole.slice(name.length)
  return whole.startsWith(name) && isCode(code, length) ? code : undefined
}

/** Whether a room id is exactly as the lobby of some region makes it. */
export function isRegionalCode(id: string): boolean {
  const [region, code] = [id.slice(0, -ROOM_CODE_LENGTH - 1).toLowerCase(), id.slice(-ROOM_CODE_LENGTH)]
  return REGION_NAME.test(region) && isCode(code, ROOM_CODE_LENGTH) && id === codeWithRegion(region, code)
}
