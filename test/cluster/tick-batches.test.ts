/** A room that runs its ticks in groups moves to another shard, or is taken over by it. */
import { expect, it } from 'vitest'
import { makeTurrets, type Turrets, turretRules } from '../games/turret-game.ts'
import { MigratingMatch, type Played } from './migrating-match.ts'

async function start(rttMs: number) {
  let groupedTicks = 0
  let hasJustRun = false
  const played: Played<Turrets> = {
    game: makeTurrets(),
    rules: {
      ...turretRules,
      onTick() {
        if (hasJustRun) groupedTicks++
        hasJustRun = true
        queueMicrotask(() => {
          hasJustRun = false
        })
      },
    },
    hands(seed) {
      let calls = seed
      return () => ({ aim: (calls++ % 100) / 50 })
    },
  }
  const match = new MigratingMatch(played, { seed: 1, rttMs })
  /** Plays for a second, and returns how many ticks ran right after another one. */
  const second = async () => {
    groupedTicks = 0
    await match.run(1_000)
    return groupedTicks
  }
  await match.join()
  await match.run(2_500)
  expect(await second()).toBe(40)
  return { match, second }
}

it.each([10, 200])(
  'a planned move makes no grouped input late, with a round trip of %i ms',
  { tags: ['long'] },
  async (rttMs) => {
    const { match, second } = await start(rttMs)
    const before = match.players.map(({ stats: { lateInputs, ownCorrections } }) => ({ lateInputs, ownCorrections }))
    await match.move()
    await match.run(2_000)
    expect(await second()).toBe(40)
    for (const [n, { stats }] of match.players.entries()) expect(stats).toMatchObject({ moves: 1, ...before[n] })
  },
)

it('a takeover applies the presses that waited for their group once', async () => {
  const { match, second } = await start(40)
  for (const player of match.players) {
    player.press('fire')
    await match.run(17)
  }
  await match.fail()
  await match.run(3_000)
  expect([...(match.room?.world.turret ?? [])].map(({ shots }) => shots)).toEqual([1, 1, 1, 1])
  expect(await second()).toBe(40)
})
