/**
 * Stores the databases of the game `quarry` as a crash leaves them, a backup of its PostgreSQL, and an outbox file.
 *
 * - The world is in pieces, with the dig at 399,000 as a patch.
 * - Ann plays, and has 3 gold from the delivery `order-1`. She has got the edit `ticket-1`, of 100 gold. In 0.9.0's files, it is pending.
 * - Bob is away, and has 20 gold from the edit `ticket-2`. The delivery `order-2`, of 500 gold, waits for him.
 * - Cy's payout waits for the backend.
 */
import assert from 'node:assert'
import { readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { backUp } from '../../../server/src/database/back-up.ts'
import { copyFile } from '../../../server/src/database/sqlite-backup-file.ts'
import { serveQuarry } from '../games/quarry.ts'
import { archive, scratchFolder, target } from './archive.ts'
import { withPostgres } from './with-database.ts'

const pay = () => assert.fail('The backend is down.')

async function play(database: string): Promise<void> {
  const { server, enter } = await serveQuarry({ database }, pay)
  const { accounts } = server
  assert(accounts !== undefined)
  for (const name of ['bob', 'cy']) await (await enter(name, name === 'cy' ? 'office' : 'pit')).leave()
  await accounts.deliver('ann', 'gold', 3, { id: 'order-1' })
  const ann = await enter('ann', 'pit')
  for (const at of [5, 399_000]) {
    await ann.request('dig', { at })
    await server.rooms.get('pit')?.save()
  }
  assert.equal((await ann.request('look', {})).gold, 3)
  await accounts.change('ann', [{ path: 'gold', add: 100 }], { id: 'ticket-1' })
  await accounts.change('bob', [{ path: 'gold', add: 20 }], { id: 'ticket-2' })
  await accounts.deliver('bob', 'gold', 500, { id: 'order-2' })
  // The office closes without players, and its effect moves into the outbox.
  const office = server.rooms.get('office')
  office?.call(() => office.close())
  await wait(3_000)
}

const [live, killed, journals] = [scratchFolder(), scratchFolder(), scratchFolder()]
await play(`${live}/quarry.db`)
await copyFile(`${live}/quarry.db`, `${killed}/quarry.db`)
archive(killed, 'quarry-killed')

await withPostgres(async (url, dump) => {
  await play(url)
  writeFileSync(`${target}/quarry.sql.gz`, gzipSync(dump()))
  await backUp(url, `${live}/backup.db`)
  writeFileSync(`${target}/quarry-backup.db.gz`, gzipSync(readFileSync(`${live}/backup.db`)))
})

const { server, enter } = await serveQuarry({ database: 'memory', matchesDir: journals }, pay)
await (await enter('cy', 'office')).leave()
await server.close()
writeFileSync(`${target}/quarry.outbox`, readFileSync(`${journals}/effects.outbox`))
process.exit()
