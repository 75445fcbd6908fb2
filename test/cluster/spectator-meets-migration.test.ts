/** A delayed spectator comes from the room's former shard just when the room moves on once more. */

import type { Rules } from '@tickmesh/server/host'
import { defineGame, defineState, int, stateOf } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { isSnapshot } from '../../client-sdk/src/session/handshake.ts'
import { SpectatedCluster } from './spectated-cluster.ts'

const DELAY_MS = 500
const game = defineGame({
  id: 'show',
  tickRate: 20,
  input: {},
  entities: {},
  messages: { toClient: { tick: { n: int(0, 9_999) } } },
})
type Show = ShapeOf<typeof game>
const rules: Rules<Show> = { onTick: (room) => room.broadcast('tick', { n: room.tick }) }

it('a spectator misses nothing if it arrives while the room has stopped for its next move', {
  tags: ['long'],
}, async () => {
  const cluster = new SpectatedCluster<Show>(
    game,
    [1, 2, 3].map(() => ({ game, rules })),
  )
  const player = await cluster.join()
  player.onMessage('tick', () => {})
  const seen: number[] = []
  const spectator = await cluster.watch(DELAY_MS)
  spectator.onMessage('tick', ({ n }) => seen.push(n))
  for (let pauseMs = 0; pauseMs < DELAY_MS + 100; pauseMs += 25)
    for (const ms of [pauseMs, 2 * DELAY_MS]) {
      expect(await cluster.move()).toBe('moved')
      await cluster.run(ms)
    }
  expect(seen.length).toBeGreaterThan(100)
  expect(seen.filter((n, at) => at > 0 && n !== (seen[at - 1] ?? 0) + 1)).toEqual([])
})

it('a new spectator whose delay reaches back before a migration sees no initial state or attributes', {
  tags: ['long'],
}, async () => {
  const table = defineState({ initial: () => ({ round: 0 }), view: (state) => state })
  const cards = defineGame({
    id: 'cards',
    tickRate: 20,
    attributes: { room: { round: 0 } },
    state: stateOf<typeof table>(),
  })
  const rules: Rules<ShapeOf<typeof cards>> = {
    state: table,
    onTick({ state, attributes, tick }) {
      state.round = tick
      attributes.round = tick
    },
  }
  const cluster = new SpectatedCluster(
    cards,
    [1, 2, 3].map(() => ({ game: cards, rules })),
  )
  const player = await cluster.join()
  await cluster.run(3_000)
  expect(await cluster.move()).toBe('moved')
  // Snapshots overtake the other messages, as datagrams do after a loss.
  cluster.tapClient = (link) => {
    const attach = link.attach.bind(link)
    link.attach = (receiver) =>
      attach({
        onClose: (reason) => receiver.onClose(reason),
        onMessage(lane, bytes) {
          const copy = bytes.slice()
          void cluster.sleep(isSnapshot(bytes[0]) ? 0 : 300).then(() => receiver.onMessage(lane, copy))
        },
      })
    return link
  }
  const { state, attributes } = await cluster.watch(2_000)
  for (const round of [state.round, attributes.round]) {
    expect(round).toBeGreaterThan(50)
    expect(player.state.round - round).toBeGreaterThanOrEqual(38)
  }
})
