/** A program that writes one growing number into two large rows, and prints it whenever that is confirmed. */
import { openStore } from '../../server/src/database/open-store.ts'
import { RealTickTimer } from '../../server/src/real-timer.ts'
import { Database } from '../../server/src/store/database.ts'

const database = new Database(await openStore(process.argv[2] ?? '', { endsRuns: true }), new RealTickTimer(), () => {})
const run = await database.request('openRun', null)
const holds = []
for (const key of ['left', 'right']) {
  const taken = await database.request('take', { run, key, account: key })
  if (taken.kind !== 'taken') throw new Error(`${key} is ${taken.kind}`)
  holds.push({ key, hold: taken.hold, frees: false, mayBeFree: false })
}
for (let count = 1; count < 10_000; count++) {
  const rows = holds.map((hold) => ({ ...hold, content: { version: 0, data: `${count} `.repeat(30_000) } }))
  await database.request('save', { run, id: `${count}`, known: ['', `${count - 1}`], rows })
  process.stdout.write(`${count}\n`)
}
process.exit(1)
