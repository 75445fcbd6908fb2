/** What a stop does to work that is under way. In virtual time. */
import { expect, it } from 'vitest'
import { goldRig } from './gold-rig.ts'

/** Ann has asked for a sale, whose handler first waits for `ms`. With `closes`, it then ends the match. */
async function selling(ms, closes = false) {
  const gold = goldRig({ rules: { onLeave() {} } })
  const { messages } = gold.rules
  const { sell, win } = messages
  messages.sell = (...given) => gold.rig.sleep(ms).then(() => () => (closes ? win : sell)(...given))
  const match = await gold.play()
  const sold = match.ann.client.request('sell', {}, { timeoutMs: 50_000 }).catch(({ text }) => text)
  await gold.rig.run(200)
  return { ...match, sold }
}

it('waits for a running handler, while other rooms play on, and leaves new sales to the next server', async () => {
  const { rig, first, start, enter, ann, sold } = await selling(4_000)
  const bob = await enter('bob', 'inn')
  const stopped = first.keeper.stop()
  const fromMs = rig.time.now()
  await bob.ask('look')
  expect(rig.time.now() - fromMs).toBeLessThan(500)
  const late = bob.client.request('sell', {}, { timeoutMs: 50_000 })
  await rig.finish(stopped)
  expect(rig.time.now() - fromMs).toBeLessThan(4_500)
  await first.stop()
  start()
  expect(await rig.finish(Promise.all([sold, late]))).toEqual([{}, {}])
  expect([await ann.ask('look'), await bob.ask('look')]).toEqual([{ gold: 90 }, { gold: 90 }])
  expect(rig.events()).not.toContain('work-unfinished')
})

it.each([
  ['5 s', 9_000, undefined, 6_800],
  ['a third of a short timeout', 3_000, 3_000, 2_300],
])('gives handlers only %s, and logs the unfinished work', async (_, handlerMs, timeoutMs, maxMs) => {
  const { rig, first, start, sold } = await selling(handlerMs)
  expect(await first.stop(timeoutMs)).toBeLessThan(maxMs)
  start()
  expect(await rig.finish(sold)).toContain('moved or restarted')
  expect(rig.messagesOf('work-unfinished')).toEqual([expect.stringContaining('room.effect')])
})

it('applies the messages that it has held back, if their match ends meanwhile', async () => {
  const { rig, first, start, ann, saved } = await selling(1_100, true)
  const stopped = first.keeper.stop()
  await rig.run(750)
  ann.begin('stash')
  await rig.finish(stopped)
  await first.stop()
  start()
  expect(await saved()).toBe(99)
})

it('takes under 2 s without the database, and logs the save that it leaves to the next server', async () => {
  const { rig, first, ann } = await goldRig().play()
  rig.outage('refused')
  await ann.ask('stash')
  expect(await first.stop()).toBeLessThan(1_800)
  expect(rig.events()).toContain('save-unconfirmed')
})
