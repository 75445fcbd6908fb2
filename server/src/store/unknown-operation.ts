/** The problems with which a store says that it lacks an operation. The database itself works. */

/** The problem with which the owner of an SQLite file refuses an operation. Other releases compare it, so never change it. */
export const UNKNOWN_OPERATION = 'the process that has the database open runs an earlier Tickmesh'
/** The problem of an operation for which PostgreSQL has no procedure. */
export const NOT_MIGRATED = 'the database user lacks the rights for the tables and procedures of this Tickmesh'

export function isUnknownOperation(problem: string): boolean {
  return problem === UNKNOWN_OPERATION || problem === NOT_MIGRATED
}
