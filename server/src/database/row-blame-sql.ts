/** The SQL of the blame of rows. Each is a row of `tickmesh_meta`. See store/row-blame.ts. */
import { LIFTED, MAX_BLAME_LENGTH, STRIKE_MS } from '../store/row-blame.ts'

const NAME = `'blame of ' || :key`
const NOW = `CAST(CAST(:now AS bigint) AS text) || ' '`

export const READ_BLAME = `SELECT value AS text, :now AS "nowMs" FROM tickmesh_meta WHERE name = ${NAME}`

export const ADD_BLAME = `INSERT INTO tickmesh_meta AS meta SELECT ${NAME}, ${NOW} || :entry || ';' FROM tickmesh_saved WHERE key = :key
  ON CONFLICT (name) DO UPDATE SET value = substr(excluded.value || meta.value, 1, ${MAX_BLAME_LENGTH})`

export const liftBlame = (condition: string) => `UPDATE tickmesh_meta
  SET value = substr(${NOW} || (SELECT hold FROM tickmesh_saved WHERE key = :key) || ' ${LIFTED};' || value, 1, ${MAX_BLAME_LENGTH})
  WHERE name = ${NAME} AND EXISTS (SELECT 1 FROM tickmesh_saved WHERE key = :key AND ${condition})`

/** `rows` is the FROM clause of saved rows that are about to go. */
export const deleteBlameOf = (rows: string) =>
  `DELETE FROM tickmesh_meta WHERE name IN (SELECT ('blame of ' || key) COLLATE "default" ${rows})`

/** The text begins with the 13 digits of its newest time. */
export const FORGET_OLD_BLAME = `DELETE FROM tickmesh_meta
  WHERE CASE WHEN name LIKE 'blame of %' THEN CAST(substr(value, 1, 13) AS bigint) END < :now - ${STRIKE_MS}`
