/** `tickmesh backup`: copies the game's database into an SQLite file, also while the server runs. */
import { backUp, checkedPath, placeOf } from '@tickmesh/server/database'
import { NetError } from '@tickmesh/shared'
import { readArguments } from '../commands/command-line.ts'
import { DATABASE_FLAGS, findDatabase } from '../commands/game-database.ts'
import { ProjectError } from '../project/project-error.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, DATABASE_FLAGS, 1)
  const [copy] = names
  if (!copy) throw new ProjectError('Name the copy: npx tickmesh backup data/monday.db')
  const [file, where] = [placeOf(checkedPath(copy, 'The copy')), await findDatabase(values)]
  await backUp(where, file).catch((error: Error) => {
    throw new ProjectError(`No backup was made. ${error instanceof NetError ? error.text : error.message}`)
  })
  console.log(`Wrote ${copy}.`)
  return 0
}
