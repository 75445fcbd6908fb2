import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { arena } from '../src/game.ts'
import { arenaRules } from '../src/rules.ts'
import { MAX_PLAYERS } from '../src/tuning.ts'

it('a full room removes bots that have lost their connection, but no people', async () => {
  const match = testMatch(arena, arenaRules({ spawns: 'spread' }))
  const lost = [
    await match.join({ options: { name: 'Bot', bot: true } }),
    await match.join({ options: { name: 'Ann' } }),
  ]
  for (let count = 2; count < MAX_PLAYERS - 1; count++) await match.join()
  for (const player of lost) player.disconnect()
  const players = () => [...match.room.players.values()]
  await match.until(() => players().filter(({ connected }) => !connected).length === 2)
  expect(players()).toHaveLength(MAX_PLAYERS - 1)
  await match.join()
  await match.run(100)
  expect(players()).toHaveLength(MAX_PLAYERS - 1)
  expect(players().flatMap(({ connected, attributes }) => (connected ? [] : [attributes.name]))).toEqual(['Ann'])
})
