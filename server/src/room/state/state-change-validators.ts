/** The validators of the values that several kinds of notes have. */
import { is, isCount, isText, type Validator } from '@tickmesh/shared/internal'

const MAX_TEXT = 4_096
const HASH_BYTES = 32

export const isName = (value: unknown): value is string => isText(value, MAX_TEXT)
export const isSeat = (value: unknown): value is number => isCount(value) && value >= 1 && value <= 1000
export const isTime = (value: unknown): value is number => Number.isFinite(value)
export const isHash = (value: unknown): value is Uint8Array | null =>
  value === null || (value instanceof Uint8Array && value.length === HASH_BYTES)

export const NAME = is(isName)
export const STRING = is((value): value is string => typeof value === 'string')
export const COUNT = is(isCount)
export const TIME = is(isTime)
/** 32 bits, with or without a sign. */
export const WORD = is(
  (value): value is number => Number.isInteger(value) && Number(value) >= -0x8000_0000 && Number(value) <= 0xffff_ffff,
)
export const ANY_DATA: Validator<unknown> = (value) => value
