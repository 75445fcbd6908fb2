/** Opens the game's database for the length of a command. */
import { randomInt } from 'node:crypto'
import { AuditLog, Database, visitStore } from '@tickmesh/server/database'
import { UNKNOWN_OPERATION } from '@tickmesh/server/internal'
import { findDatabase } from '../commands/game-database.ts'
import { realTime } from '../platform/real-time.ts'
import { ProjectError } from '../project/project-error.ts'
import { printable } from './escape-control-characters.ts'

export const timer = { nowMs: realTime.now, wakeAt: realTime.at }

const { SUDO_USER, USER, USERNAME } = process.env
/** Who acts, for the record. */
export const OPERATOR = `${SUDO_USER || USER || USERNAME || 'someone'} (command line)`

/** A command's log is stderr, so that stdout has only what was asked for. */
export function recordIn(database: Database | undefined): AuditLog {
  const record = new AuditLog(
    ({ message }) => console.error(printable(message)),
    () => randomInt(2 ** 32),
  )
  record.database = database
  return record
}

export async function withDatabase(
  flags: Parameters<typeof findDatabase>[0],
  work: (database: Database, where: string) => Promise<void>,
  options?: Parameters<typeof findDatabase>[1],
): Promise<void> {
  const where = await findDatabase(flags, options)
  const store = await visitStore(where)
  const database = new Database(store, timer, () => {})
  try {
    await work(database, where)
  } catch (error) {
    const { problem } = database
    if (problem === UNKNOWN_OPERATION)
      throw new ProjectError(
        'The server that has the database open runs an earlier Tickmesh. Stop or restart it first.',
      )
    throw problem === undefined ? error : new ProjectError(`The database is away: ${problem}.`)
  } finally {
    await store.close()
  }
}
