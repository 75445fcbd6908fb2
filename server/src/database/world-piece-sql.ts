/**
 * Where the pieces of worlds are, and the steps of a save that concern them. Pieces are rows of `tickmesh_meta`. Earlier
 * releases ignore those, but copy them in a backup, a restore and a move. A new table would be left out, or refused.
 */
import { isWorldKey } from '../store/row-key.ts'
import type { RowChange } from '../store/store-api.ts'
import { CHAIN_LETTERS, IN_PIECES, piecesOf } from '../store/world-pieces.ts'
import type { Statements } from './transaction.ts'

/** With the quotes, no world's prefix begins with another's. */
export const piecePrefix = (key: string): string => `piece of ${JSON.stringify(key)} `
export const pieceName = (key: string, chain: string, at: number): string => `${piecePrefix(key)}${at} ${chain}`

/** The range uses the index. The names have the database's collation, in which it may contain other rows, too. */
export const IS_OWN_PIECE = `name > :prefix AND name < :prefix || 'z' AND substr(name, 1, length(:prefix)) = :prefix`

const chainsIn = (table: string) =>
  `SELECT substr(data, 1, ${CHAIN_LETTERS}) FROM ${table} WHERE key = :world AND version >= ${IN_PIECES}`

const CHAIN_OF_PIECE = `substr(name, length(name) - ${CHAIN_LETTERS - 1})`
const IS_UNUSED = `${IS_OWN_PIECE} AND ${CHAIN_OF_PIECE} NOT IN (
            ${chainsIn('tickmesh_saved')} UNION ALL ${chainsIn('tickmesh_earlier')})`

/** A room may be writing another chain, which no row names yet. */
export const DELETE_CHAIN_IF_UNUSED = `DELETE FROM tickmesh_meta WHERE ${IS_UNUSED} AND ${CHAIN_OF_PIECE} = :chain`

export const PIECES_OF_SAVE = {
  parameters: { world: 'text', worldHold: 'number', prefix: 'text', lastPiece: 'text' },
  /** A save has at most one world. */
  derive(rows: readonly RowChange[]): object {
    const { key, hold, content } = rows.find(({ key }) => isWorldKey(key)) ?? {}
    if (key === undefined || content === undefined) return {}
    const pieces = piecesOf(content)
    const lastPiece = pieces && pieceName(key, pieces.chain, pieces.count - 1)
    return { world: key, worldHold: hold, prefix: piecePrefix(key), lastPiece }
  },
  /** These need the lock of the save session. A chain has no gaps, so its last piece stands for all. */
  checks: [
    { as: 'worlds', sql: 'SELECT key FROM tickmesh_saved WHERE key = :world AND hold = :worldHold AND run = :run' },
    {
      as: 'missing',
      needs: 'worlds',
      sql: 'SELECT 1 AS one WHERE :lastPiece IS NOT NULL AND NOT EXISTS (SELECT 1 FROM tickmesh_meta WHERE name = :lastPiece)',
      endsIf: 'some',
    },
  ],
  /** Deletes the chains that neither the written row nor its history names. */
  cleanUp: {
    as: 'unused',
    needs: 'worlds',
    sql: `DELETE FROM tickmesh_meta WHERE ${IS_UNUSED} RETURNING 1 AS one`,
  },
} as const satisfies {
  readonly parameters: Statements['parameters']
  derive(rows: readonly RowChange[]): object
  readonly checks: Statements['steps']
  readonly cleanUp: Statements['steps'][number]
}
