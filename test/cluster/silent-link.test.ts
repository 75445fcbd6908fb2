/** Pages that hear nothing ask the standbys of their room. That must change nothing in the cluster. */
import { expect, it } from 'vitest'
import { LateServer } from '../netcode/late-server.ts'
import { BATTERY } from './migrating-match.ts'
import { SpectatedCluster } from './spectated-cluster.ts'

it('a standby does not take over because pages ask it, and the pages stay on their links', async () => {
  const cluster = new SpectatedCluster(BATTERY.game, [BATTERY, BATTERY, BATTERY])
  const late = new LateServer()
  let links = 0
  const join = () => cluster.join({ wrapLink: (link) => (++links > 2 ? link : late.tapLink(link)) })
  const rooms = [await join(), await join()]
  await cluster.run(500)
  const { owner } = cluster
  const epoch = owner.rooms.epochOf('main')
  await late.standsStill(() => cluster.run(2_500))
  await cluster.run(1_000)
  expect(links).toBeGreaterThanOrEqual(4)
  expect(owner.rooms.epochOf('main')).toEqual(epoch)
  for (const { stats, connection } of rooms) expect([stats.reconnects, connection.state]).toEqual([0, 'connected'])
})
