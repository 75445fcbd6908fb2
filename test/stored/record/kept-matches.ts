/**
 * Stores what a server with `keepMatches` leaves behind. Ann plays in the room `pit`, which Bob has left. Cy's match in
 * `shaft` has ended. The payouts of Bob and Cy are pending.
 */
import { rmSync, writeFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { join } from 'tickmesh/client'
import { openTab } from '../browser-tab.ts'
import { mineOf } from '../games/mine.ts'
import { asGuest, SET_UPS, startMine } from '../mine-server.ts'
import { archive, scratchFolder } from './archive.ts'
import { withDatabase } from './with-database.ts'

const { game } = mineOf()

async function playUntil(signal: NodeJS.Signals, flags: readonly string[]): Promise<string> {
  const folder = scratchFolder()
  const server = startMine(folder, [...flags, '--drain-ms=3000'], false)
  const url = await server.url()
  const tab = openTab(url)
  Object.assign(globalThis, tab.globals)
  const bob = await join(game, url, { ...asGuest('bob'), room: 'pit' })
  const ann = await join(game, url, { ...asGuest('ann'), room: 'pit', resumeAfterReload: true })
  const cy = await join(game, url, { ...asGuest('cy'), room: 'shaft' })
  await bob.request('dig', { depth: 7 })
  await cy.request('dig', { depth: 30 })
  await bob.leave()
  cy.send('finish', {})
  while (server.payouts().length < 2) await wait(50)
  await ann.request('dig', { depth: 12 })
  writeFileSync(`${folder}/session.json`, tab.leave())
  await server.stop(signal)
  void ann.leave()
  writeFileSync(`${folder}/payouts.txt`, server.payouts().join('\n'))
  return folder
}

for (const { name, signal, database, flags } of SET_UPS)
  await withDatabase(database, async (postgres) => {
    const folder = await playUntil(signal, [...flags, ...postgres.flags])
    postgres.dumpInto(folder)
    if (name === 'handover') rmSync(`${folder}/data`, { recursive: true })
    archive(folder, `kept-${name}`)
  })
process.exit()
