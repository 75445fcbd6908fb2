/** A journal of 0.8.0 has inputs. If they replay differently, its last save comes from what it has beside them. */
import { expect, it } from 'vitest'
import { readStored } from './stored-files.ts'
import { tradesRig } from './unsaved-trades.ts'

const stored = JSON.parse(readStored('0.8.0', 'unsaved-trades.json.gz').toString())

// Ann had 100. She has sold for 10, and put 1 into the chest. Both were answered, but neither was saved or banked.
it.each([
  ['saved fields', false],
  ['checkpoint', true],
  ['fallback save', true],
])('a refused match keeps its answered trades, and pays once, from its %s', async (name, isPersistent) => {
  const { rig, game, knobs, start, enter, bagOf, banked } = tradesRig(isPersistent)
  const { requests, journal } = stored[name]
  const database = rig.database.link({ index: 0, accept: (run) => run() })
  for (const [operation, given] of requests)
    await rig.finish(new Promise((done) => database.ask(operation, given, done)))
  const volume = start({ game })
  volume.kill()
  volume.files.set('den', { '.journal': { chunks: [Buffer.from(journal, 'base64')], mtimeMs: 0 } })

  knobs.clockStep = 2
  const { host } = start({ game })
  const bag = await bagOf('ann', game)
  await enter('cid', 'den', game)
  await rig.run(5_000)
  expect([bag, host.rooms.get('den').attributes.chest, banked()]).toEqual([89, isPersistent ? 1 : 0, 10])
  expect(rig.events()).toContain('match-not-resumed')
  expect(rig.events()).not.toContain('match-not-saved')
})
