/** Real shards that share an SQLite file, and have no players. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { openStore } from '@tickmesh/server/database'
import { defineGame } from 'tickmesh'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { askerOf } from '../stores/store-suite.ts'

const game = defineGame({ id: 'mint', input: {}, entities: {} })
const PATIENT = { timeout: 20_000 }

it('an idle shard delivers the effect whose call a sibling has left behind', async () => {
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-outbox-`)
  const file = `${folder}/game.db`
  const store = await openStore(file, { endsRuns: true })
  onTestFinished(() => store.close().then(() => rmSync(folder, { recursive: true })))
  const paid: string[] = []
  async function shard(name: string, seed?: string) {
    const bootstrap = seed === undefined ? { found: 'alone' as const } : { join: [seed] }
    const options = {
      host: '127.0.0.1',
      log: () => {},
      database: file,
      shareDatabase: async () => file,
      cluster: { cluster: 'test', name, port: 0, keys: [Buffer.alloc(32, 7).toString('base64')], ...bootstrap },
    }
    const server = await serve(game, { effects: { pay: () => void paid.push(name) } }, options)
    onTestFinished(() => server.close(), PATIENT.timeout)
    return server
  }
  const a = await shard('a')
  const b = await shard('b', a.cluster?.address)
  await expect.poll(() => a.cluster?.status()?.views.view?.members, PATIENT).toHaveLength(2)

  // Only the claim of a dead process is left, and its lease has yet to expire.
  const effect = { id: 'one', game: 'mint', room: 'main', name: 'pay', data: '1' }
  await askerOf(() => store).ask('addEffects', { effects: [{ ...effect, claim: { claimer: 'dead', leaseMs: 3_000 } }] })
  await b.close()
  await expect.poll(() => paid, { timeout: 40_000 }).toEqual(['a'])
}, 90_000)
