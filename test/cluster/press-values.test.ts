/** The second shard has computed the match from the stream of inputs, so its sums also prove that standbys get the values. */
import { expect, it } from 'vitest'
import { clicks, placeOf, sumUpTo, watchClicks } from '../games/clicks-game.ts'
import { MigratingMatch } from './migrating-match.ts'

const CLICKS = 60

it.each(['move', 'fail'] as const)('no press loses its values if its shard has to %s', async (how) => {
  const played = { game: clicks, rules: watchClicks().rules, hands: () => () => ({}) }
  const match = new MigratingMatch(played, { seed: 1, rttMs: 40 })
  await match.join()
  await match.run(2_000)
  let clicked = 0
  const [first] = match.players
  const startTick = first?.tick ?? 0
  // The players click in every second tick, also while the room changes its shard.
  first?.onFrame(() => {
    if (clicked === CLICKS || first.tick < 2 * clicked + startTick) return
    clicked++
    for (const player of match.players) player.press('go', placeOf(clicked))
  })
  await match.run(500)
  await match[how]()
  await match.run(4_000)
  expect([...(match.room?.world.hero ?? [])].map(({ sum }) => sum)).toEqual(match.players.map(() => sumUpTo(CLICKS)))
})
