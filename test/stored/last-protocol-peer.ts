/**
 * Runs among the sources of 0.9.0, and reports to its parent process.
 * - `page FOLDER`: a page plays on a server that keeps its matches there, and its database in `FOLDER.db`.
 *   The server stops, and the page stays open.
 * - `shard [SEED]`: a shard that starts a cluster, or tries to join the one at `SEED`.
 */
import { setTimeout } from 'node:timers/promises'
import { defineGame } from 'tickmesh'
import { autoReload, join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { openTab } from './browser-tab.ts'
import { mineOf } from './games/mine.ts'

const [role, argument] = process.argv.slice(2)
const { game, rules } = mineOf()
const report = (fact: object) => process.send?.(fact)

async function playAsPage(matchesDir = ''): Promise<void> {
  const options = { host: '127.0.0.1', port: 0, log: () => {}, graceMs: 120_000, database: `${matchesDir}.db` }
  const server = await serve(game, rules, { ...options, keepMatches: true, matchesDir })
  const tab = openTab(server.url)
  await join(game, server.url, { room: 'pit' })
  Object.assign(globalThis, tab.globals)
  const reloads = autoReload({ reload: () => report({ reloadsWith: [...tab.storage] }) })
  const room = await reloads.room(join(game, server.url, { room: 'pit', resumeAfterReload: true }))
  room.onClose(({ code }) => report({ closed: code }))
  await room.request('dig', { depth: 12 })
  await server.drain()
  report({ freedPort: server.port, seat: room.seat })
}

async function runAsShard(seed: string | undefined): Promise<void> {
  const server = await serve(
    defineGame({ id: 'empty', input: {}, entities: {} }),
    {},
    {
      host: '127.0.0.1',
      port: 0,
      log: ({ event, message }) => report({ logged: `${event}: ${message}` }),
      cluster: { cluster: 'mixed', name: 'old', port: 0, join: seed === undefined ? [] : [seed] },
    },
  )
  while (seed === undefined && server.cluster?.status()?.views.phase !== 'member') await setTimeout(50)
  report({ address: server.cluster?.address })
}

await (role === 'page' ? playAsPage(argument) : runAsShard(argument))
