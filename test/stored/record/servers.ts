/** Stores what real servers leave of a match of `dice`, and what the same release restores from that. */
import { cpSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { SERVER_SET_UPS, type Served, startServed } from '../served-match.ts'
import { archive, scratchFolder, target } from './archive.ts'
import { withDatabase } from './with-database.ts'

async function playUntil(signal: NodeJS.Signals, folder: string, served: Served): Promise<void> {
  const server = startServed(folder, { ...served, flags: [...served.flags, '--drain-ms=3000'] })
  const clients = [await server.enter('ann'), await server.enter('bob')]
  for (let turn = 0; turn < 24; turn++) {
    clients[turn % 2]?.press('act' as never)
    await wait(100)
  }
  await server.stop(signal)
  for (const client of clients) void client.leave()
}

mkdirSync(`${target}/servers`, { recursive: true })
for (const { name, signal, database, flags, hasJournals, lasting } of SERVER_SET_UPS)
  await withDatabase(database, async (postgres) => {
    const served = { lasting, flags: [...flags, ...postgres.flags] }
    const [folder, stored] = [scratchFolder(), scratchFolder()]
    await playUntil(signal, folder, served)
    if (!hasJournals) rmSync(`${folder}/data/journals`, { recursive: true })
    cpSync(folder, stored, { recursive: true, filter: (path) => !statSync(path).isSocket() })
    postgres.dumpInto(stored)

    const next = startServed(folder, served)
    const restored = await next.restored().finally(() => next.stop('SIGKILL'))
    writeFileSync(`${stored}/restored.json`, JSON.stringify(restored))
    archive(stored, `servers/dice-${name}`)
  })
process.exit()
