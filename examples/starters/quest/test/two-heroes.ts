import type { Shape } from 'tickmesh'
import { type TestMatchOptions, type TestNetwork, testMatch } from 'tickmesh/testing'
import { game, rules } from '../src/server.ts'
import { middleOf, type Point, terrainOf } from '../src/terrain.ts'

const BAD: TestNetwork = { rttMs: 200, jitterMs: 20, loss: 0.02 }
/** On the road south of the village, and on the road through the woods. */
export const MEADOW = middleOf({ x: 64, y: 105 })
export const WOODS = middleOf({ x: 60, y: 36 })

/** Ann and Bob are in the village of a world without monsters. With the `database` of another match, it is a restart. */
export async function twoHeroes(network = BAD, database?: TestMatchOptions<Shape>['database']) {
  const match = testMatch(game, rules, { network, database })
  const ann = await match.join({ auth: 'ann', options: { name: 'Ann' } })
  const bob = await match.join({ auth: 'bob', options: { name: 'Bob' } })
  match.room.call(() => {
    for (const monster of [...match.room.world.monster]) match.room.despawn(monster)
  })
  await match.run(1_000)
  function heroOf({ seat }: { seat: number }) {
    const hero = match.room.world.hero.ownedBy(seat)
    if (!hero) throw new Error(`Seat ${seat} has no hero.`)
    return hero
  }
  function put(player: { seat: number }, { x, y }: Point) {
    match.room.call(() => Object.assign(heroOf(player), { x, y }).teleported())
  }
  return { match, ann, bob, heroOf, put, terrain: terrainOf(match.room.level) }
}
