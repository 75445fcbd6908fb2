/** A level that is larger than a connection's buffer, over each real transport. */
import { join } from '@tickmesh/client'
import { serve } from '@tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { skipWithout } from '../../server/test/transport/native-uws.ts'
import { game, laneOf, RIGHT, rulesWith } from './lane-game.ts'
import { PieceTap } from './piece-tap.ts'

const LANE = laneOf(10, 64, 1_500_000)

it.each([
  ['ws', 'websocket'],
  ['uWebSockets.js', 'websocket'],
  ['ws', 'webrtc'],
] as const)('a level of more than 1 MiB arrives once from a server on %s, by %s', async (transport, link) => {
  skipWithout(transport)
  const size = game.level?.pack(LANE).bytes.length
  expect(size).toBeGreaterThan(1_048_576)
  const webrtc = link === 'webrtc' ? { webrtc: { bindAddress: '127.0.0.1' } } : {}
  const server = await serve(
    game,
    rulesWith(() => LANE),
    { host: '127.0.0.1', log: () => {}, transport, ...webrtc },
  )
  onTestFinished(() => server.close())
  const tap = new PieceTap()
  const room = await join(game, server.url, { link, wrapLink: tap.wrap, sample: () => RIGHT })
  onTestFinished(() => room.leave())
  await expect.poll(() => room.debug.server.runner.at(0).x, { timeout: 20_000 }).toBe(10)
  expect([room.stats.link, tap.bytes]).toEqual([link, size])
})
