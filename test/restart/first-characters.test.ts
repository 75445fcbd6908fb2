/** A deploy gives a game its first characters while a match runs. In virtual time. */
import { expect, it } from 'vitest'
import { give } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

async function deployCharacters(beforeStart = () => {}) {
  const played = goldRig({ rules: { onLeave: (room, player) => void (room.id === 'den' && give(player, 7)) } })
  const { first, rig, start } = await played.play({ rules: { ...played.rules, character: undefined, onLeave() {} } })
  await first.stop()
  beforeStart(rig)
  start()
  await rig.run(8_000)
  return played
}

it("the players leave with their accounts' characters, so what `onLeave` gives is saved", async () => {
  const { rig, bagOf } = await deployCharacters()
  expect([await bagOf('ann'), rig.events().includes('character-not-saved')]).toEqual([107, false])
})

it('if a character cannot be loaded, the log has what `onLeave` has given', async () => {
  const { rig } = await deployCharacters((rig) => rig.outage('refused', /^take$/))
  expect(rig.events()).toContain('character-not-saved')
})
