/** A deploy gives a game its first characters while a match runs. In virtual time. */
import { defineCharacter } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { give, KINDS } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

/** Ann plays in "den" without characters. Under the next rules, the chest pays 7 to each player who leaves it. */
async function stopWithoutCharacters(more = {}, before = async () => {}) {
  const seen = { ticks: 0, chest: undefined }
  const onLeave = (room, player) => {
    if (room.id !== 'den') return
    room.setAttributes({ chest: room.attributes.chest - 7 })
    if (more.savedFields) room.world.miner.ownedBy(player.seat).gold += 7
    else give(player, 7)
  }
  const onTick = (room) =>
    void (room.id === 'den' && Object.assign(seen, { ticks: seen.ticks + 1, ...room.attributes }))
  const played = goldRig({ rules: { ...more, onLeave, onTick } })
  const rules = { ...played.rules, character: undefined, savedFields: undefined, onLeave() {}, onTick() {} }
  await before(played)
  const { first } = await played.play({ rules })
  await first.stop()
  return { ...played, seen }
}

describe.each(Object.entries(KINDS))('with %s', (_kind, more) => {
  it("the players leave with their accounts' characters, so what `onLeave` gives is saved", async () => {
    const { rig, start, bagOf } = await stopWithoutCharacters(more)
    start()
    await rig.run(8_000)
    expect(await bagOf('ann')).toBe(107)
  })

  it('the match runs no tick while the characters cannot be loaded, and then loses nothing', async () => {
    const { rig, start, bagOf, seen } = await stopWithoutCharacters(more)
    const endOutage = rig.outage('refused', /^take$/)
    start()
    await rig.run(30_000)
    expect(seen.ticks).toBe(0)
    endOutage()
    await rig.run(8_000)
    expect([await bagOf('ann'), seen.chest]).toEqual([107, -7])
  })

  it('a character that cannot be read gets nothing, and the chest keeps its gold', async () => {
    const { rig, start, seen } = await stopWithoutCharacters(more, saveNewerCharacter)
    start()
    await rig.run(8_000)
    expect(rig.events()).toEqual(expect.arrayContaining(['character-refused', 'hook-failed']))
    expect(seen.chest).toBe(0)
  })
})

it('a match that only has to end waits for the characters, too', async () => {
  const { rig, play, start, rules, bagOf } = goldRig({ rules: { onLeave: (_room, player) => give(player, 7) } })
  const { first, ann } = await play({ rules: { ...rules, character: undefined, onLeave: () => first.kill() } })
  ann.client.send('win', {})
  await rig.run(2_000)
  const endOutage = rig.outage('refused', /^take$/)
  start()
  await rig.run(10_000)
  endOutage()
  await rig.run(8_000)
  expect(await bagOf('ann')).toBe(107)
})

async function saveNewerCharacter({ start, enter, rig, rules }) {
  const character = defineCharacter({ initial: { gold: 1 }, migrations: [(old) => old] })
  const server = start({
    rules: {
      ...rules,
      savedFields: undefined,
      character,
      onJoin: (_room, player) => void character.change(player, (own) => own.gold++),
    },
  })
  await rig.finish((await enter('ann', 'inn')).client.leave())
  await rig.run(30_000)
  await server.stop()
}
