/** `tickmesh backup`: copies the game's SQLite file, also while the server runs. */
import { resolve } from 'node:path'
import { visitStore } from '@tickmesh/server/database'
import { DATABASE_FLAGS, findDatabase } from '../project/game-database.ts'
import { ProjectError } from '../project/project-error.ts'
import { readArguments } from './command-line.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, DATABASE_FLAGS, 1)
  const [copy] = names
  if (!copy) throw new ProjectError('Name the copy: npx tickmesh backup data/monday.db')
  const store = await visitStore(await findDatabase(values))
  const outcome = await store.backUp(resolve(copy))
  await store.close()
  if (!outcome.ok) throw new ProjectError(`No backup was made. ${outcome.problem}.`)
  console.log(`Wrote ${copy}.`)
  return 0
}
