/** Writes and reads the JSON of a large level piece by piece. The text is that of `JSON.stringify`. */
import { strFromU8 } from 'fflate'
import type { IncrementalWork } from '../time/incremental-work.ts'
import { checkLevel, freezeLevel } from './check-level.ts'

const PIECE_ITEMS = 2_048
const PIECE_BYTES = 16_384
const [QUOTE, COMMA, BACKSLASH, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [34, 44, 92, 91, 93, 123, 125]

/** `large` has the objects and arrays that are too large for one piece. */
export function* piecesOf(value: unknown, large: ReadonlySet<unknown>): Generator<string, void, void> {
  if (!large.has(value)) return yield JSON.stringify(value)
  const keys = Array.isArray(value) ? undefined : Object.keys(value as object)
  const parts: readonly unknown[] = Array.isArray(value) ? value : Object.values(value as object)
  yield keys ? '{' : '['
  for (let at = 0, end = 1; at < parts.length; at = end++) {
    const before = (at > 0 ? ',' : '') + (keys ? `${JSON.stringify(keys[at])}:` : '')
    if (keys || typeof parts[at] !== 'number') {
      yield before
      yield* piecesOf(parts[at], large)
      continue
    }
    while (end < at + PIECE_ITEMS && typeof parts[end] === 'number') end++
    yield before + JSON.stringify(parts.slice(at, end)).slice(1, -1)
  }
  yield keys ? '}' : ']'
}

/** Returns the frozen object or array that begins at `cursor.at`, and moves the cursor behind it. Throws if it is no level. */
export function* parsePieces(json: Uint8Array, cursor: { at: number }): IncrementalWork<object> {
  const [open, close] = json[cursor.at] === OPEN_ARRAY ? '[]' : '{}'
  const items: unknown[] = []
  do {
    const from = cursor.at + 1
    cursor.at = endOfPiece(json, from)
    // A value that is too large for one piece has a stand-in, which is the only value of its piece.
    const isLarge = json[cursor.at] === OPEN_ARRAY || json[cursor.at] === OPEN_OBJECT
    const piece = JSON.parse(`${open}${strFromU8(json.subarray(from, cursor.at))}${isLarge ? 0 : ''}${close}`)
    checkLevel(piece)
    yield cursor.at - from
    if (isLarge) Reflect.set(piece, Object.keys(piece)[0] ?? '', yield* parsePieces(json, cursor))
    for (const item of Array.isArray(piece) ? piece : Object.entries(piece)) items.push(item)
    if (!isLarge) freezeLevel(piece)
  } while (json[cursor.at] === COMMA)
  if (json[cursor.at++] !== close?.charCodeAt(0)) throw new Error('the level ends too early')
  return Object.freeze(open === '[' ? items : Object.fromEntries(items as [string, unknown][]))
}

/** Returns where the last value ends that fits into a piece. If none does, returns the first one's opening bracket. */
function endOfPiece(json: Uint8Array, from: number): number {
  let [end, depth] = [-1, 0]
  for (let at = from; at < json.length; at++) {
    if (end >= 0 && at - from > PIECE_BYTES) return end
    const byte = json[at]
    if (byte === QUOTE) while (++at < json.length && json[at] !== QUOTE) at += json[at] === BACKSLASH ? 1 : 0
    else if (byte === COMMA && depth === 0) end = at
    else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
      if (depth++ === 0 && end < 0) end = at
    } else if ((byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) && depth-- === 0) return at
  }
  return json.length
}
