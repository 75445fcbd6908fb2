import { defineGame, type Grid, grid, int, list } from '@tickmesh/shared'
import { JournalStream, KeyframeEncoder, Replica, runToCompletion } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'

const game = defineGame({
  id: 'farm',
  input: {},
  grids: { ground: grid(100, 100, int(0, 999)) },
  entities: { chest: { fields: { gold: int(-999, 999), items: list(int(0, 999), 4) } } },
})

it('a packed world is the keyframe of its moment, however long the match goes on meanwhile', () => {
  const { sim, history } = new Replica(game, { historyTicks: 2 })
  const { world } = sim
  const ground = world.byName.ground as unknown as Grid<number>
  const play = (ticks: number) => {
    for (let n = 0; n < ticks; n++) {
      const tick = ++world.tick
      ground.fill(0, 0, 40, 3, tick)
      world.assign(world.spawn(0, world.takeId(), 0), { gold: -tick, items: tick % 3 === 0 ? [] : [tick] })
      world.settle()
      world.blocks?.age(world.ints)
    }
  }
  const packer = new KeyframeEncoder(sim)
  for (let save = 0; save < 2; save++) {
    play(5)
    const expected = new JournalStream(sim, history).keyframe([['attr', 0, { set: { save } }]], 0)
    const work = packer.capture({ save })
    play(40)
    expect(runToCompletion(work)).toEqual(expected)
  }
})
