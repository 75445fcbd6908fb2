import { defineGame, int, request } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'

const game = defineGame({
  id: 'tally',
  tickRate: 10,
  input: {},
  entities: {},
  attributes: { room: { marks: 0 } },
  messages: { toServer: { mark: request({}, { marks: int(0, 9) }) } },
})

it('a drain without time to migrate leaves its matches to their standbys', async () => {
  const hooks = []
  const mark = (room) => {
    room.setAttributes({ marks: room.attributes.marks + 1 })
    return { marks: room.attributes.marks }
  }
  const rules = { messages: { mark }, onDrain: () => hooks.push('drain'), onDispose: () => hooks.push('end') }
  const start = async (name, more) => {
    const cluster = { cluster: 'tally', name, host: '127.0.0.1', port: 0, rebalance: false, ...more }
    const server = await serve(game, rules, {
      host: '127.0.0.1',
      logLevel: 'silent',
      limits: { maxBusyShare: 1 },
      cluster,
    })
    onTestFinished(() => server.close())
    return server
  }
  const old = await start('old', { found: ['old'] })
  const players = await Promise.all([...'abcdefgh'].map((room) => join(game, old.url, { room, retryMs: 30_000 })))
  await start('next', { join: [old.cluster.address] })
  onTestFinished(() => Promise.all(players.map((player) => player.leave())))
  const hasStandby = ({ holders }) => holders.some(({ state }) => state !== 'joining')
  await expect.poll(() => old.cluster.status().standby.rooms.every(hasStandby), { timeout: 30_000 }).toBe(true)
  const markAll = () => Promise.all(players.map((player) => player.request('mark', {}, { timeoutMs: 30_000 })))
  await markAll()
  await old.drain({ timeoutMs: 0 })
  expect([await markAll(), hooks]).toEqual([players.map(() => ({ marks: 2 })), []])
})
