/** `tickmesh forget-shard`: frees the characters and worlds that wait for a shard whose disk is lost. */
import { forgetShard } from '@tickmesh/server/database'
import { readArguments } from '../commands/command-line.ts'
import { DATABASE_FLAGS } from '../commands/game-database.ts'
import { ProjectError } from '../project/project-error.ts'
import { printable } from './escape-control-characters.ts'
import { OPERATOR, recordIn, withDatabase } from './with-database.ts'

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, DATABASE_FLAGS, 1)
  const [name] = names
  await withDatabase(values, async (database) => {
    const absent = [...new Set((await forgetShard(database, name)).map((shard) => shard.name))]
    const list = (all: string[]) => (all.length === 0 ? 'No shard is absent.' : `Absent: ${printable(all.join(', '))}.`)
    if (name === undefined) return console.log(list(absent))
    if (!absent.includes(name)) throw new ProjectError(`The shard "${printable(name)}" is not absent. ${list(absent)}`)
    await recordIn(database).add({ by: OPERATOR, action: 'forget-shard', detail: name })
    const others = absent.filter((other) => other !== name)
    console.log(`Forgot the shard "${printable(name)}". A match that only its disk has reverts to its last save.`)
    if (others.length > 0) console.log(`Rows may stay locked for other shards. ${list(others)}`)
  })
  return 0
}
