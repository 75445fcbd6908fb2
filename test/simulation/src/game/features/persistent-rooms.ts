/** The town sleeps in the database when it is empty. It must wake in a state that it has had. */
import { TOWN } from '../../../../restart/coin-game.ts'
import type { MakeFeature } from '../feature.ts'
import type { SimWorld } from '../schema.ts'
import { rowsOf, textOf, worldOf } from '../world-rows.ts'

const withoutPlayers = (world: SimWorld) => textOf(rowsOf(world).filter(({ owner }) => owner === 0))

export const lasting: MakeFeature = (stage) => {
  const states = new Set<string>()
  return {
    rules: () => ({
      onRestore({ id, world }) {
        if (stage.matches.isWaking(id) && !states.has(withoutPlayers(world)))
          stage.accuse('world woke in a state that it never had', withoutPlayers(world))
      },
      onDispose({ id, world }) {
        if (id === TOWN) states.add(withoutPlayers(world))
      },
    }),
    ticked({ id, match }) {
      if (id === TOWN) states.add(withoutPlayers(worldOf(match.sim.world)))
    },
  }
}
