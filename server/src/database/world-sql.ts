/** The SQL for worlds of persistent rooms: their pieces, and those that sleep. Rooms take and save their rows like any other. */
import { WORLD_PREFIX } from '../store/row-key.ts'
import { WORLDS_PER_READ, type WorldOperations } from '../store/store-api.ts'
import { PIECE_LETTERS, piecesOf } from '../store/world-pieces.ts'
import { liftBlame } from './row-blame-sql.ts'
import { evictSilent, HOME, SILENCE } from './save-session-sql.ts'
import { type Transactions, tableOf, typed } from './transaction.ts'
import { DELETE_CHAIN_IF_UNUSED, IS_OWN_PIECE, pieceName, piecePrefix } from './world-piece-sql.ts'

const OWN_ROW = 'FROM tickmesh_saved WHERE key = :key'
const ASKED = tableOf(':names', { place: 'integer', piece: 'text' })
/** The keys of worlds begin with `room` and a colon, after which the semicolon comes. */
const NEXT_WORLDS = `SELECT key FROM tickmesh_saved WHERE key > :after AND key < 'room;' AND data IS NOT NULL
                     ORDER BY key LIMIT ${WORLDS_PER_READ}`
const REPLACE = 'SET version = :replacingVersion, data = :replacing WHERE key = :world AND data = :data'

export const WORLD_SQL: Transactions<keyof WorldOperations> = {
  worldStates: {
    parameters: { after: 'text' },
    isDurable: false,
    steps: [
      // A save that has looked for erasures just before this one still has the lock of its save session.
      // Like renewals, this locks them by id. The `||` keeps the planner from reading the index of all sessions' rows.
      {
        as: 'locked',
        sql: `SELECT (SELECT 1 FROM tickmesh_runs WHERE id = worlds.run FOR UPDATE) AS one
              FROM (SELECT run FROM tickmesh_saved WHERE key > :after AND key < 'room;' AND :after = '${WORLD_PREFIX}'
                    ORDER BY run || '') AS worlds`,
      },
      {
        as: 'states',
        sql: `SELECT key, 0 AS serial, version, data FROM tickmesh_saved WHERE key IN (${NEXT_WORLDS}) UNION ALL
              SELECT key, serial, version, data FROM tickmesh_earlier WHERE key IN (${NEXT_WORLDS}) ORDER BY key, serial`,
      },
    ],
    result: ({ states }) => typed(states),
  },
  worldPiece: {
    parameters: { name: 'text' },
    derive: ({ key, chain, at }) => ({ name: pieceName(key, chain, at) }),
    isDurable: false,
    steps: [{ as: 'pieces', sql: 'SELECT value FROM tickmesh_meta WHERE name = :name' }],
    result: ({ pieces }) => typed<{ value: string }>(pieces)[0]?.value ?? null,
  },
  replaceWorld: {
    parameters: {
      world: 'text',
      serial: 'number',
      data: 'text',
      replacing: 'text',
      replacingVersion: 'number',
      prefix: 'text',
      chain: 'text',
    },
    derive: ({ key, version, data, content }) => ({
      world: key,
      replacing: content.data,
      replacingVersion: content.version,
      prefix: piecePrefix(key),
      chain: piecesOf({ version, data })?.chain,
    }),
    isDurable: true,
    steps: [
      { as: 'locked', sql: 'SELECT key FROM tickmesh_saved WHERE key = :world FOR UPDATE' },
      {
        as: 'worlds',
        sql: `UPDATE tickmesh_saved ${REPLACE} AND :serial = 0 RETURNING key`,
      },
      { as: 'states', sql: `UPDATE tickmesh_earlier ${REPLACE} AND serial = :serial RETURNING key` },
      DELETE_CHAIN_IF_UNUSED,
    ],
    result: ({ worlds = [], states = [] }) => worlds.length + states.length > 0,
  },
  hasWorld: {
    parameters: { key: 'text' },
    isDurable: false,
    steps: [{ as: 'worlds', sql: `SELECT key ${OWN_ROW} AND data IS NOT NULL` }],
    result: ({ worlds }) => worlds?.length === 1,
  },
  deleteWorld: {
    parameters: { key: 'text', ...SILENCE, prefix: 'text' },
    derive: ({ key }) => ({ prefix: piecePrefix(key) }),
    isDurable: true,
    steps: [
      ...evictSilent(`id IN (SELECT run ${OWN_ROW})`),
      { as: 'worlds', sql: `SELECT run ${OWN_ROW} FOR UPDATE` },
      // The row stays, so that its hold never repeats.
      'UPDATE tickmesh_saved SET version = 0, data = NULL WHERE key = :key AND run IS NULL',
      `DELETE FROM tickmesh_earlier WHERE key IN (SELECT key ${OWN_ROW} AND run IS NULL)`,
      `DELETE FROM tickmesh_wakes WHERE key IN (SELECT key ${OWN_ROW} AND run IS NULL)`,
      liftBlame('run IS NULL'),
      // With an OR, PostgreSQL may read the whole table.
      ...[`name = ${HOME}`, IS_OWN_PIECE].map(
        (isOwn) => `DELETE FROM tickmesh_meta WHERE ${isOwn} AND EXISTS (SELECT 1 ${OWN_ROW} AND run IS NULL)`,
      ),
    ],
    result: ({ worlds = [] }) => (worlds.every(({ run }) => run === null) ? 'deleted' : 'busy'),
  },
  addPiece: {
    parameters: { key: 'text', hold: 'number', name: 'text', before: 'text', text: 'text' },
    derive: ({ key, chain, at }) => ({
      name: pieceName(key, chain, at),
      before: at === 0 ? null : pieceName(key, chain, at - 1),
    }),
    // The save that names the piece is durable, and checks that it is there.
    isDurable: false,
    steps: [
      // Whatever deletes pieces has this lock, too. So a chain never has a gap.
      {
        as: 'worlds',
        sql: `SELECT key ${OWN_ROW} AND hold = :hold AND (run IS NOT NULL OR data IS NOT NULL) FOR UPDATE`,
        endsIf: 'none',
      },
      `INSERT INTO tickmesh_meta SELECT :name, :text
       WHERE :before IS NULL OR EXISTS (SELECT 1 FROM tickmesh_meta WHERE name = :before) ON CONFLICT DO NOTHING`,
    ],
    result: () => null,
  },
  readPieces: {
    parameters: { key: 'text', hold: 'number', head: 'text', start: 'number', names: 'list' },
    derive: ({ key, chain, head = '', from, count }) => ({
      head,
      start: from * PIECE_LETTERS + 1,
      names:
        chain === undefined
          ? []
          : Array.from({ length: count }, (_, place) => ({ place, piece: pieceName(key, chain, from + place) })),
    }),
    isDurable: false,
    steps: [
      {
        as: 'pieces',
        sql: `SELECT place, value AS text FROM (
                SELECT place, meta.value, SUM(octet_length(meta.value)) OVER (ORDER BY place) AS letters
                FROM ${ASKED} AS asked CROSS JOIN tickmesh_meta AS meta WHERE meta.name = asked.piece) AS found
              WHERE letters <= ${PIECE_LETTERS} ORDER BY place`,
      },
      // This comes last, so the row was still held when its pieces were read.
      {
        as: 'worlds',
        sql: `SELECT substr(data, CAST(:start AS integer), ${PIECE_LETTERS}) AS text ${OWN_ROW} AND hold = :hold AND run IS NOT NULL
              AND substr(COALESCE(data, ''), 1, length(:head)) = :head`,
      },
    ],
    result({ worlds, pieces }, { chain }) {
      const [row] = typed<{ text: string | null }>(worlds)
      if (row === undefined) return null
      if (chain === undefined) return [row.text ?? '']
      return typed<{ place: number; text: string }>(pieces).flatMap(({ place, text }, at) => (place === at ? text : []))
    },
  },
}
