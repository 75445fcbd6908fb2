import { defineBots, defineGame, defineRules, int, press } from 'tickmesh'
import { expect, it } from 'vitest'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'

const game = defineGame({
  id: 'miners',
  tickRate: 20,
  maxPlayers: 3,
  input: { dig: press({ depth: int(0, 9) }) },
  entities: {
    miner: {
      fields: { gold: int(0, 9_999) },
      step(miner, { dig }) {
        if (dig) miner.gold += dig.depth
      },
    },
  },
})
const rules = defineRules(game, {
  keepEntities: true,
  onJoin: (room, { seat }) => void room.spawn('miner', { owner: seat }),
})
const bots = defineBots(game, { fill: 3, direct: true, play: () => ({ dig: { depth: 2 } }) })

it('after a migration and a failover, new bots play, and what the old ones did remains', async () => {
  const cluster = new SpectatedCluster(game, Array(3).fill({ game, rules, rebalance: false }))
  const errors: unknown[] = []
  const setting = { scheduler: cluster.rig.time, random: () => 0.5, report: (error: unknown) => errors.push(error) }
  for (const { server } of cluster.rig.shards) keepBots(game, server.host.bots, bots, setting)
  const ann = await cluster.join()
  const gold = () => [...ann.debug.server.miner].reduce((sum, miner) => sum + miner.gold, 0)
  const perSecond = 2 * 2 * game.tickRate
  for (const change of [() => {}, () => cluster.move(), () => cluster.kill(cluster.owner)]) {
    const before = gold()
    await change()
    await cluster.run(8_000)
    const after = gold()
    await cluster.run(1_000)
    expect(after).toBeGreaterThan(before + perSecond)
    expect(gold() - after).toBe(perSecond)
  }
  expect(ann.debug.server.miner.count).toBe(7)
  expect(errors).toEqual([])
})
