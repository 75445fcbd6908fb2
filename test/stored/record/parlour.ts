/**
 * Stores what real servers leave of the game `parlour`. Ann has drawn two cards, and Bob one. Cy was kicked, and Dan has
 * left, after their seats were saved.
 */
import { rmSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { join } from 'tickmesh/client'
import { game } from '../games/parlour.ts'
import { asGuest, startBuilt } from '../mine-server.ts'
import { SERVER_SET_UPS } from '../served-match.ts'
import { archive, scratchFolder } from './archive.ts'
import { withDatabase } from './with-database.ts'

const SOURCE = `export * from ${JSON.stringify(new URL('../games/parlour.ts', import.meta.url))}`

async function playUntil(signal: NodeJS.Signals, folder: string, flags: readonly string[]): Promise<void> {
  const server = startBuilt(folder, SOURCE, [...flags, '--drain-ms=3000'])
  const sit = async (name: string) => join(game, await server.url(), { ...asGuest(name), room: 'table' })
  const [ann, bob, cy, dan] = [await sit('ann'), await sit('bob'), await sit('cy'), await sit('dan')]
  await ann.request('draw', {})
  // Only the seat of a client that has played is saved.
  await wait(3_000)
  await dan.leave()
  await ann.request('kick', { seat: cy.seat })
  await bob.request('draw', {})
  await ann.request('draw', {})
  await server.stop(signal)
  for (const client of [ann, bob]) void client.leave()
}

for (const { name, signal, database, flags, hasJournals } of SERVER_SET_UPS) {
  const folder = scratchFolder()
  await withDatabase(database, async (postgres) => {
    await playUntil(signal, folder, [...flags, ...postgres.flags])
    postgres.dumpInto(folder)
  })
  if (!hasJournals) rmSync(`${folder}/data/journals`, { recursive: true })
  archive(folder, `parlour-${name}`)
}
process.exit()
