/** `tickmesh restore` and `tickmesh move-database`: put the tables of an SQLite file into the game's database. */
import { relative } from 'node:path'
import {
  checkedPath,
  DEFAULT_DATABASE,
  databaseName,
  isUrl,
  placeOf,
  type Replaces,
  type RestoreOptions,
  restore,
} from '@tickmesh/server/database'
import { FLAG, readArguments } from '../commands/command-line.ts'
import { DATABASE_FLAGS, findDatabase } from '../commands/game-database.ts'
import { ProjectError } from '../project/project-error.ts'

const AGAIN = 'Repeat those with "tickmesh account".'

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, { ...DATABASE_FLAGS, replace: FLAG, 'drop-matches': FLAG }, 1)
  const [file] = names
  if (!file) throw new ProjectError('Name the backup: npx tickmesh restore data/monday.db')
  const where = await findDatabase(values)
  if (where === 'memory')
    throw new ProjectError('A database in memory cannot be restored. Name another with --database.')
  const options = { dropsMatches: values['drop-matches'] }
  const { before } = await fill(file, where, values.replace ? 'anything' : 'own', 'restored', options)
  if (before === undefined) {
    console.warn(`The database was empty, so it knows of no erasures, bans and unbans since the backup. ${AGAIN}`)
    return 0
  }
  const { kept, erased, bans, missing, problem } = before
  console.log(`Applied again, because they came after the backup: erasures ${erased}, bans and unbans ${bans}.`)
  console.log(`What the database had before is in ${relative('', kept)}. To undo this, restore that file.`)
  if (problem !== undefined)
    console.warn(`That file cannot be read (${problem}), so later erasures, bans and unbans may be undone. ${AGAIN}`)
  else if (missing > 0)
    console.warn(
      `${missing} of the backup's characters and worlds were not in the database, and are back now. Perhaps the database was new, they were pruned as guests, or an earlier Tickmesh erased them. So the restore may have undone some erasures and unbans. ${AGAIN}`,
    )
  return 0
}

export async function move(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, DATABASE_FLAGS, 1)
  const [file = DEFAULT_DATABASE] = names
  const where = await findDatabase(values)
  if (!isUrl(where))
    throw new ProjectError(
      'Name the PostgreSQL: npx tickmesh move-database data/tickmesh.db --database env://DATABASE_URL',
    )
  await fill(file, where, 'nothing', 'moved')
  console.log(`Now start the server with this database. ${file} is unchanged, but no server should use it any more.`)
  return 0
}

async function fill(file: string, where: string, replaces: Replaces, verb: string, options?: RestoreOptions) {
  const done = await restore(placeOf(checkedPath(file, 'The file')), placeOf(where), replaces, options).catch(
    (error: Error) => {
      throw new ProjectError(`${file} was not ${verb}. ${error.message}`)
    },
  )
  console.log(
    `Copied ${file} to ${databaseName(where)}, and checked all rows: characters ${done.characters}, worlds ${done.worlds}.`,
  )
  return done
}
