/**
 * Stores the journals of killed servers whose last trades no save has, and what those servers have asked of the database.
 * The rig needs Vitest. So in a checkout of 0.8.0, rename this file to `unsaved-trades.test.ts`, and run it as a test.
 */
import { writeFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { afterAll, it } from 'vitest'
import { tradesRig } from '../unsaved-trades.ts'

const stored: Record<string, object> = {}

it.each([
  ['saved fields', false, 1],
  ['checkpoint', true, 1],
  // This world outgrows the checkpoints after the trades.
  ['fallback save', true, 300_000],
])('records a match with its %s', async (name, isPersistent, opaqueBytes) => {
  const { rig, game, knobs, bugs, start, enter } = tradesRig(isPersistent)
  const requests: unknown[] = []
  let isCut = false
  const line = (store) => ({
    ask(operation, given, done) {
      if (isCut) return
      requests.push([operation, structuredClone(given)])
      store.ask(operation, given, done)
    },
  })
  const server = start({ game, line })
  const ann = await enter('ann', 'den', game)
  await rig.run(1_500)
  isCut = bugs.bankIsDown = true
  for (const what of ['sell', 'stash']) await ann.ask(what)
  knobs.opaqueBytes = opaqueBytes
  ann.client.request('look', {}).catch(() => {})
  await rig.run(500)
  server.kill()
  stored[name] = { requests, journal: Buffer.concat(server.files.get('den')['.journal'].chunks).toString('base64') }
})

afterAll(() => writeFileSync('unsaved-trades.json.gz', gzipSync(JSON.stringify(stored))))
