/** Stores the data folders and the tie-breaker's record of two running shards. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { startPair } from '../shard-pair.ts'
import { archive, scratchFolder } from './archive.ts'

const folder = scratchFolder()
await startPair(folder, 'old.test')
while (!['a', 'b'].every((name) => existsSync(join(folder, name, 'pair.pages.json')))) await wait(100)
await wait(3_000)
archive(folder, 'pair')
process.exit()
