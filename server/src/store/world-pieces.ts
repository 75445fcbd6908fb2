/**
 * How a store keeps a large world. Its text is in a *chain* of numbered pieces, which never change, and its row only names
 * the chain and a count. So pieces can be written ahead of a save, which is then as small and as atomic as the others.
 *
 * Each owner of a room draws its own chain, so a late request harms no newer world. Pieces are rows of `tickmesh_meta`.
 */
import type { Written } from './store-api.ts'

/** The version of a row that names pieces. */
export const IN_PIECES = 3
/** The most letters in one request or answer. They arrive in time at 1 Mbit/s. */
export const PIECE_LETTERS = 262_144
/** The length of a chain's id, with which the row begins. */
export const CHAIN_LETTERS = 16
/** The most pieces in one answer. */
export const PIECES_PER_READ = 32
const ROW = new RegExp(`^(.{${CHAIN_LETTERS}}) (\\d+)$`)

/** The first `count` pieces of a chain. */
export interface Pieces {
  readonly chain: string
  readonly count: number
}

export function rowOf({ chain, count }: Pieces) {
  return { version: IN_PIECES, data: `${chain} ${count}` }
}

/** Takes the content of a world's row. Returns undefined if it has the world itself. */
export function piecesOf({ version, data }: Written): Pieces | undefined {
  const [, chain, count] = (version === IN_PIECES && ROW.exec(data ?? '')) || []
  return chain === undefined ? undefined : { chain, count: Number(count) }
}
