/** A retry of `join` finds the seat of a lost welcome, on each path by which clients reach real servers. */
import { defineGame } from 'tickmesh'
import { join, lobby } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished } from 'vitest'
import { TravelFollower } from '../../client-sdk/src/travel-follower.ts'
import { losing } from './losing-link.ts'

const SOON = { timeout: 20_000 }
const game = defineGame({ id: 'table', maxPlayers: 2, input: {}, entities: {}, messages: { toServer: { go: {} } } })

function serving() {
  const [joins, fees] = [[], new Set()]
  const rules = {
    onJoin(room) {
      joins.push(room.id)
      room.effect('fee')
    },
    messages: { go: (room, player) => void room.travel(player, { room: 'cave' }) },
    effects: { fee: ({ id }) => void fees.add(id) },
  }
  async function start(options) {
    const server = await serve(game, rules, { host: '127.0.0.1', port: 0, development: false, log() {}, ...options })
    onTestFinished(() => server.close())
    return server
  }
  async function expectJoins(room, ids) {
    onTestFinished(() => room.leave())
    expect([room.open, room.seat, joins]).toEqual([true, 1, ids])
    await expect.poll(() => fees.size).toBe(ids.length)
  }
  return { start, expectJoins }
}

/** Options of `join` that lose the next welcome after `skipped` others. */
function losingWelcome(skipped = 0) {
  const lost = { count: 0 }
  onTestFinished(() => expect(lost.count).toBe(1))
  const wrapLink = (link) =>
    lost.count > 0 || skipped-- > 0 ? link : losing(link, 'welcome', 'cut', () => lost.count++)
  return { wrapLink, retryMs: 20_000, onRetry() {}, development: false }
}

it.each(['websocket', 'webrtc'])('over %s', async (link) => {
  const { start, expectJoins } = serving()
  const { url } = await start({ webrtc: true })
  await expectJoins(await join(game, url, { link, ...losingWelcome() }), ['main'])
})

it('with the ticket of a quick match', async () => {
  const { start, expectJoins } = serving()
  const visit = await lobby(game, (await start({ lobby: true })).url)
  onTestFinished(() => visit.close())
  const place = await visit.quickMatch()
  await expectJoins(await join(game, place, losingWelcome()), [place.room])
})

it('at the destination of a travel', async () => {
  const { start, expectJoins } = serving()
  const follower = new TravelFollower({ game, options: {} })
  const town = await follower.start((await start()).url, { link: 'websocket', ...losingWelcome(1) })
  town.send('go', {})
  await new Promise((resolve) => town.onClose(resolve))
  await expectJoins(await follower.next(town), ['main', 'cave'])
})

it.each(['proxy', 'redirect'])(
  'by the %s of a shard that does not run the room',
  { timeout: 60_000 },
  async (ingress) => {
    const { start, expectJoins } = serving()
    const shard = (name, more) => start({ cluster: { cluster: 'test', name, port: 0, ingress, ...more } })
    const one = await shard('a', { found: 'alone' })
    const two = await shard('b', { join: [one.cluster.address] })
    await expect.poll(() => two.cluster.status()?.views.leaseLeftMs, SOON).toBeGreaterThan(0)
    await one.cluster.create({ id: 'den', attributes: { waits: true } })
    await expect.poll(() => one.rooms.size + two.rooms.size, SOON).toBe(1)
    const { url } = one.rooms.has('den') ? two : one
    await expectJoins(await join(game, url, { room: 'den', ...losingWelcome() }), ['den'])
  },
)
