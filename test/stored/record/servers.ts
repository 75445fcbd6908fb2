/**
 * Stores what real servers leave of a match of `dice`, and what the same release restores from that. The further arguments
 * name the matches, as for matches.ts.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { startPostgres } from '../../stores/postgres-process.ts'
import { SERVER_SET_UPS, type Served, startServed } from '../served-match.ts'
import { archive, scratchFolder, target } from './archive.ts'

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
for (const match of process.argv.slice(3))
  for (const { name, signal, database, flags, hasJournals, lasting } of SERVER_SET_UPS) {
    const postgres = database === 'PostgreSQL' ? await startPostgres([]) : undefined
    try {
      const url = postgres && `postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
      const edition = match.split('-edition-')[1]
      const definition = edition === undefined ? {} : { edition: Number(edition) }
      const served = { definition, lasting, flags: url ? [...flags, `--database=${url}`] : flags }
      const [folder, stored] = [scratchFolder(), scratchFolder()]
      await playUntil(signal, folder, served)
      if (!hasJournals) rmSync(`${folder}/data/journals`, { recursive: true })
      cpSync(folder, stored, { recursive: true, filter: (path) => !statSync(path).isSocket() })
      const dump = url && execFileSync('pg_dump', ['--no-owner', url], { encoding: 'utf8' })
      if (dump) writeFileSync(`${stored}/dump.sql`, dump.replace(/^\\(un)?restrict .*/gm, ''))

      const next = startServed(folder, served)
      const restored = await next.restored().finally(() => next.stop('SIGKILL'))
      writeFileSync(`${stored}/restored.json`, JSON.stringify(restored))
      archive(stored, `servers/${match}-${name}`)
    } finally {
      await postgres?.end()
    }
  }
process.exit()
