import { describe, expect, it } from 'vitest'
import { LobbyShards, Tab } from './lobby-shards.ts'

const MINUTE_MS = 60_000

describe.each([1, 2])('on %i shards, a room that a player makes for friends', (count) => {
  it('stays private and keeps its mode until somebody joins, while the link is sent around', {
    tags: ['long'],
  }, async () => {
    const net = new LobbyShards(count)
    const [ada, cy] = [await net.open(new Tab(), [0]), await net.open(new Tab(), [count - 1])]
    const { room } = await net.get(ada.create({ room: 'friends', attributes: { private: true, mode: 'duel' } }))
    ada.close()
    await net.run(2 * MINUTE_MS)
    expect([cy.rooms, cy.counts.rooms]).toEqual([[], 1])
    expect((await net.get(cy.quickMatch({ attributes: { mode: 'duel' } }))).room).not.toBe(room)
    const { host } = net.server(0)
    const friend = net.server(0).join(room)
    expect(host.rooms.get(room)?.options).toEqual({ private: true, mode: 'duel' })
    friend.control({ t: 'leave' })
    await net.run(10_000)
    expect(host.rooms.has(room)).toBe(false)
  })

  it('waits for a player whose phone suspends the page while it sends the link, but not for one who leaves', async () => {
    const net = new LobbyShards(count)
    const ada = await net.open(new Tab(), [0])
    const { room } = await net.get(ada.create({ code: true, attributes: { mode: 'duel' } }))
    const { host } = net.server(0)
    net.server(0).join(room).link.close({ code: 'CONNECTION_LOST', message: '' })
    await net.run(2 * MINUTE_MS)
    expect([host.bots.people, host.rooms.get(room)?.options.mode]).toEqual([0, 'duel'])
    const again = net.server(0).join(room)
    expect(again.welcome?.seat).toBe(1)
    again.control({ t: 'leave' })
    await net.run(10_000)
    expect(host.rooms.has(room)).toBe(false)
  })

  it('ends if nobody has joined for five minutes', { tags: ['long'] }, async () => {
    const net = new LobbyShards(count)
    const ada = await net.open(new Tab(), [0])
    const { room } = await net.get(ada.create({ code: true }))
    await net.run(4.9 * MINUTE_MS)
    expect(net.server(0).host.rooms.has(room)).toBe(true)
    await net.run(0.2 * MINUTE_MS)
    expect(net.server(0).host.rooms.has(room)).toBe(false)
  })
})
