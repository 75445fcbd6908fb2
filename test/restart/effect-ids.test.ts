/** A backend drops an effect whose id it has seen, so two matches must never share one. In virtual time. */
import { expect, it } from 'vitest'
import { EffectIds, END_OF_MATCH } from '../../server/src/room/effects/effect-ids.ts'
import { annPlays } from './gold-rig.ts'

it('two matches in one room that draw the same public seed give their effects different ids', () => {
  const idsOf = (nonce) => {
    const ids = new EffectIds('main', 7, nonce)
    return [ids.inTick(1), ids.on(END_OF_MATCH, 'pay')]
  }
  expect(new Set([...idsOf('a'), ...idsOf('b')]).size).toBe(4)
})

it("a match's ids have the same 64 random bits before and after a restart", async () => {
  const { rig, first, ann, start, receipts } = await annPlays()
  await ann.ask('sell')
  await first.stop()
  start()
  await rig.run(2_000)
  await ann.ask('sell')
  await rig.run(2_000)
  const nonces = [...receipts].map((id) => /-(\w{16})$/.exec(id)?.[1])
  expect(nonces).toEqual([expect.any(String), nonces[0]])
})
