/** Two checks of each tick avoid unpacking its history. Both must agree with a comparison of whole worlds. */
import { defineGame, int, serverOnly } from '@tickmesh/shared'
import { isSameWorld, Simulation, WorldHistory } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../../../scripts/rigs/rounds.ts'
import { IdleDetector, WORLD_CHANGES } from '../../../src/room/idle/idle-detector.ts'
import { differInPublic } from '../../../src/room/snapshots/public-state.ts'
import { ShortLivedEntities } from '../../../src/room/snapshots/short-lived-entities.ts'

const game = defineGame({
  id: 'motes',
  entities: { mote: { max: 64, fields: { x: int(0, 2), secret: serverOnly(int(0, 2)) } } },
})
const change = fc.record({ kind: fc.constantFrom('spawn', 'despawn', 'x', 'secret'), which: fc.nat(3), to: fc.nat(2) })
const ticks = fc.array(fc.array(change, { maxLength: 2 }), { maxLength: 20, size: 'max' })

it('the idle detector and the search for short-lived entities miss no change', async () => {
  const property = fc.property(ticks, (all) => {
    const history = new WorldHistory(32, game)
    const sim = new Simulation(game, { side: 'server', development: false, snapshots: history })
    const { world } = sim
    const motes = world.table(0)
    const match = { game, sim, history, tick: 0 }
    const [detector, shortLived] = [new IdleDetector(match), new ShortLivedEntities(game)]
    let lastId = 0
    history.put(0, world.ints)
    shortLived.mayHaveEnded(0, world.ints)
    for (const changes of all) {
      const tick = ++match.tick
      const [before, ids] = [world.ints.slice(), [...motes].map(({ id }) => id)]
      for (const { kind, which, to } of changes) {
        const mote = [...motes][which]
        if (kind === 'spawn') world.spawn(0, ++lastId, 0)
        else if (mote && kind === 'despawn') world.despawn(mote)
        else if (mote) Object.assign(mote, { [kind]: to })
      }
      sim.settle()
      history.put(tick, world.ints)
      expect(detector.check('') === WORLD_CHANGES).toBe(!isSameWorld(game, before, world.ints))
      expect(detector.sinceFor(1) === tick).toBe(differInPublic(game, before, world.ints))
      expect(shortLived.mayHaveEnded(tick, world.ints)).toBe(ids.some((id) => motes.get(id) === undefined))
    }
  })
  await fc.assert(property, { numRuns: searchRounds(100, 300, 10_000) })
})
