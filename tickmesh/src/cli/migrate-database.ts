/** `tickmesh migrate-database`: brings PostgreSQL's tables up to date, for a server whose user does not own them. */
import { databaseName, isUrl, migrateDatabase } from '@tickmesh/server/database'
import { readArguments } from '../commands/command-line.ts'
import { DATABASE_FLAGS, findDatabase } from '../commands/game-database.ts'
import { ProjectError } from '../project/project-error.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { values } = readArguments(args, { ...DATABASE_FLAGS, user: { type: 'string' } }, 0)
  const where = await findDatabase(values)
  if (!isUrl(where))
    throw new ProjectError('Only PostgreSQL needs this: a server migrates its own file. Pass --database postgres://….')
  await migrateDatabase(where, values.user)
  const granted = values.user === undefined ? '' : ` The user "${values.user}" can run a server on them.`
  console.log(`The tables in ${databaseName(where)} are up to date.${granted}`)
  return 0
}
