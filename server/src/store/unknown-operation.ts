/** The problem with which the owner of an SQLite file refuses an operation. Later releases compare it, so never change it. */
export const UNKNOWN_OPERATION = 'the process that has the database open runs an earlier Tickmesh'
