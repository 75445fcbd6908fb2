/** Checks whether the server can use its database. It creates and changes nothing. */
import { accessSync, closeSync, constants, existsSync, openSync, readSync } from 'node:fs'
import { dirname } from 'node:path'
import { databaseName, serverDatabaseLocation } from '../database/database-location.ts'
import { placeOf, unusable } from '../database/open-store.ts'
import { examinePostgres } from '../database/postgres-store.ts'
import { clusterNeedsPostgres, type DatabaseOptions } from '../database/server-database.ts'
import { dialOwner } from '../database/sqlite-lock-socket.ts'
import { isUrl } from '../database/thread-messages.ts'
import { type Finding, type Findings, ok, problemOf, warning } from './finding.ts'

const SQLITE_HEADER = 'SQLite format 3\0'

export async function* checkDatabase(options: DatabaseOptions, isRunning: boolean): Findings {
  try {
    const { where, doubt } = serverDatabaseLocation(options)
    if (doubt !== undefined)
      yield warning('DATABASE_URL_UNUSED', doubt.problem, 'Players may lose all progress.', doubt.remedy)
    yield await checkPlace(where, options.cluster !== undefined, isRunning)
  } catch (error) {
    yield problemOf('DATABASE', error, 'The server does not start.')
  }
}

export async function checkPlace(given: string, isShard: boolean, isRunning: boolean): Promise<Finding> {
  if (isShard && !isUrl(given) && !isRunning)
    return problemOf('DATABASE', clusterNeedsPostgres(given), 'The shard does not start.')
  if (given === 'memory')
    return warning(
      'DATABASE',
      'The database is in memory.',
      'Players lose all progress when the server stops.',
      'Give --database a file or a postgres:// URL.',
    )
  const where = placeOf(given)
  try {
    if (!isUrl(where)) return ok('DATABASE', await examineFile(where, isRunning))
    const { isUnchecked } = await examinePostgres(where)
    const note = isUnchecked
      ? ' Its sslmode turns off the certificate check, which is safe only in a private network.'
      : ''
    return ok('DATABASE', `The game can save in ${databaseName(where)}.${note}`)
  } catch (error) {
    return problemOf('DATABASE', unusable(where, error), 'Nothing is saved, and players cannot join.')
  }
}

async function examineFile(file: string, isRunning: boolean): Promise<string> {
  let folder = dirname(file)
  while (!existsSync(folder) && folder !== dirname(folder)) folder = dirname(folder)
  accessSync(`${folder}/`, constants.W_OK)
  if (!existsSync(file)) return `The database ${file} does not exist yet, and can be created.`
  if ((await dialOwner(file))?.destroy() !== undefined) {
    if (isRunning) return `The database ${file} is in use.`
    throw new Error('Another server uses this file. Stop it, or give each its own --database.')
  }
  const start = Buffer.alloc(SQLITE_HEADER.length)
  const handle = openSync(file, 'r+')
  const length = readSync(handle, start)
  closeSync(handle)
  if (length > 0 && String(start) !== SQLITE_HEADER)
    throw new Error('It is no SQLite file. Check the path, or restore a backup.')
  return `The database ${file} can be written.`
}
