import type { Lobby } from '@tickmesh/client'
import type { LobbyPlace } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { LobbyShards, Tab } from './lobby-shards.ts'

/** The rooms to which a page is called. */
function callsOf(hall: Lobby): string[] {
  const rooms: string[] = []
  hall.onCalled(({ room }: LobbyPlace) => rooms.push(room))
  return rooms
}

const membersOf = ({ party }: Lobby): string[] =>
  (party?.members ?? []).map(({ name, away }) => `${name}${away === true ? ' (away)' : ''}`)

/** Ada leads a party, in which Bo is on another shard if there are two. */
async function party(count: number) {
  const net = new LobbyShards(count)
  const [adas, bos] = [new Tab(), new Tab()]
  const all = Array.from({ length: count }, (_, index) => index)
  const ada = await net.open(adas, all, { name: 'Ada' })
  const bo = await net.open(bos, [...all].reverse(), { name: 'Bo' })
  const { code } = await net.get(ada.createParty())
  await net.get(bo.joinParty(code.toLowerCase()))
  await net.run(500)
  expect(membersOf(ada)).toEqual(['Ada', 'Bo'])
  return { net, adas, bos, ada, bo, code, all }
}

describe.each([1, 2])('on %i shards, a party', (count) => {
  it('keeps members whose page is hidden for an hour', { tags: ['long'] }, async () => {
    const { net, bos, ada, bo } = await party(count)
    bos.hidden = true
    const you = bo.you
    for (let minute = 0; minute < 60; minute++) {
      net.scheduler.runUntil(net.scheduler.now() + 59_000)
      await net.run(1_000)
    }
    expect([membersOf(ada), bo.you, bo.connected]).toEqual([['Ada', 'Bo'], you, true])
  })

  it('keeps a member whose connection breaks for a moment, and calls it to the match that began meanwhile', async () => {
    const { net, bos, ada, bo } = await party(count)
    const [you, calls] = [bo.you, callsOf(bo)]
    net.breakLinks(bos)
    const place = await net.get(ada.quickMatch())
    await net.run(3_000)
    expect([bo.you, bo.party?.leader, membersOf(ada)]).toEqual([you, ada.you, ['Ada', 'Bo']])
    expect(calls).toEqual([place.room])
  })

  it('keeps a member who reloads the page, and calls it as soon as the page listens', async () => {
    const { net, bos, ada, bo, all } = await party(count)
    await net.leavePage(bos)
    await net.run(400)
    expect(membersOf(ada)).toEqual(['Ada', 'Bo (away)'])
    const place = await net.get(ada.quickMatch())
    const again = await net.open(bos, all, { name: 'Bo' })
    expect([again.you, again.party?.leader]).toEqual([bo.you, ada.you])
    await net.run(500)
    const calls = callsOf(again)
    await net.run(1)
    expect(calls).toEqual([place.room])
    expect(membersOf(ada)).toEqual(['Ada', 'Bo'])
  })

  it('loses members who leave, and those who do not come back within half a minute', async () => {
    const { net, bos, ada, code } = await party(count)
    const cy = await net.open(new Tab(), [0], { name: 'Cy' })
    await net.get(cy.joinParty(code))
    await net.run(400)
    cy.close()
    await net.run(400)
    expect(membersOf(ada)).toEqual(['Ada', 'Bo'])
    await net.leavePage(bos)
    await net.run(28_000)
    expect(membersOf(ada)).toEqual(['Ada', 'Bo (away)'])
    await net.run(4_000)
    expect([membersOf(ada), ada.present.map(({ name }) => name)]).toEqual([['Ada'], ['Ada']])
  })

  it('is called as a whole if its leader loses the connection during the search', async () => {
    const { net, adas, ada, bo } = await party(count)
    const calls = [callsOf(ada), callsOf(bo)]
    net.seatMs = 200
    const asked = ada.quickMatch().catch(({ code }: { code: string }) => code)
    await net.run(100)
    net.breakLinks(adas)
    await net.run(3_000)
    expect([await asked, calls[0], calls[1]?.length]).toEqual(['CONNECTION_LOST', calls[1], 1])
  })

  it('is called as a whole if a connection breaks while the news of the match is on its way', async () => {
    const { net, adas, bos, ada, bo } = await party(count)
    const calls = [callsOf(ada), callsOf(bo)]
    adas.hears = bos.hears = false
    const asked = ada.quickMatch().catch(({ code }: { code: string }) => code)
    await net.run(300)
    net.breakLinks(adas)
    net.breakLinks(bos)
    adas.hears = bos.hears = true
    await net.run(3_000)
    expect([await asked, calls[0], calls[1]?.length]).toEqual(['CONNECTION_LOST', calls[1], 1])
  })

  it('is not called again when a connection breaks, or a page is reloaded, after everybody has heard of the match', async () => {
    const { net, adas, bos, ada, bo, all } = await party(count)
    const calls = [callsOf(ada), callsOf(bo)]
    await net.get(ada.quickMatch())
    await net.run(100)
    net.breakLinks(adas)
    await net.leavePage(bos)
    const again = await net.open(bos, all, { name: 'Bo' })
    await net.run(3_000)
    expect([ada.connected, again.you, calls[0], calls[1]?.length, callsOf(again)]).toEqual([true, bo.you, [], 1, []])
  })

  it('calls friends who join while the leader searches, or after the match has begun', async () => {
    const { net, ada, code } = await party(count)
    const [cy, di] = [await net.open(new Tab(), [count - 1]), await net.open(new Tab(), [0])]
    const calls = [callsOf(cy), callsOf(di)]
    const asked = ada.quickMatch()
    await net.run(20)
    await net.get(cy.joinParty(code))
    const { room } = await net.get(asked)
    await net.run(10_000)
    await net.get(di.joinParty(code))
    await net.run(1_000)
    expect(calls).toEqual([[room], [room]])
    expect(net.server(0).host.bots.count(room).reserved).toBe(4)
  })

  it('calls a late friend without a seat if the match is full, so that the page hears why it cannot join', async () => {
    const { net, ada, code } = await party(count)
    const cy = await net.open(new Tab(), [count - 1])
    const places: LobbyPlace[] = []
    cy.onCalled((place) => places.push(place))
    const { room } = await net.get(ada.quickMatch())
    for (let n = 2; n < 4; n++) net.server(0).join(room)
    await net.get(cy.joinParty(code))
    await net.run(1_000)
    expect(places).toEqual([expect.objectContaining({ room })])
    expect(places[0]?.ticket).toBeUndefined()
  })

  it('calls no late friend to a match that has ended', async () => {
    const { net, ada, code } = await party(count)
    const cy = await net.open(new Tab(), [count - 1])
    const calls = callsOf(cy)
    const { room } = await net.get(ada.quickMatch())
    const served = net.server(0).host.rooms.get(room)
    served?.call(() => served.close())
    await net.run(200)
    await net.get(cy.joinParty(code))
    await net.run(1_000)
    expect(calls).toEqual([])
  })

  it('is left by a player who says so while the lobby reconnects', async () => {
    const { net, bos, ada, bo } = await party(count)
    net.breakLinks(bos)
    await net.run(20)
    bo.leaveParty()
    await net.run(1_000)
    expect([bo.connected, bo.party, membersOf(ada)]).toEqual([true, undefined, ['Ada']])
  })

  it('has at most as many members as a room has seats', async () => {
    const { net, code } = await party(count)
    const codes: string[] = []
    for (let n = 2; n < 5; n++) {
      const hall = await net.open(new Tab(), [0])
      codes.push(
        await net.get(
          hall.joinParty(code).then(
            () => 'in',
            (error: { code: string }) => error.code,
          ),
        ),
      )
    }
    expect(codes).toEqual(['in', 'in', 'JOIN_REFUSED'])
  })
})

describe('on several shards, a party', () => {
  it('is called as a whole, also friends who joined a moment ago on shards that this one has not heard from', async () => {
    const { net, ada, code } = await party(3)
    const [cy, di] = [await net.open(new Tab(), [1], { name: 'Cy' }), await net.open(new Tab(), [2], { name: 'Di' })]
    await net.run(300)
    const calls = [callsOf(cy), callsOf(di)]
    net.spreads = false
    await Promise.all([net.get(cy.joinParty(code)), net.get(di.joinParty(code))])
    expect(membersOf(ada)).toEqual(['Ada', 'Bo'])
    const { room } = await net.get(ada.quickMatch())
    await net.run(100)
    expect(calls).toEqual([[room], [room]])
  })

  it('can be joined by its code at once, on a shard that has not heard of it yet', async () => {
    const net = new LobbyShards(2)
    const [ada, bo] = [await net.open(new Tab(), [0]), await net.open(new Tab(), [1])]
    net.spreads = false
    const { code } = await net.get(ada.createParty())
    const joining = bo.joinParty(code)
    await net.run(500)
    net.spreads = true
    expect((await net.get(joining)).members.length).toBe(2)
    await expect(net.get(bo.joinParty('NOBODY2'))).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
  })

  it('keeps members whose shard dies, and waits for them before it searches', async () => {
    const { net, ada, bo } = await party(2)
    const [you, calls] = [bo.you, callsOf(bo)]
    await net.kill(1, 0)
    const { room } = await net.get(ada.quickMatch())
    await net.run(500)
    expect([bo.you, calls, membersOf(ada)]).toEqual([you, [room], ['Ada', 'Bo']])
  })

  it('does not call a member who has left it during the search', async () => {
    const { net, ada, bo } = await party(2)
    const calls = callsOf(bo)
    const asked = ada.quickMatch()
    bo.leaveParty()
    await net.get(asked)
    await net.run(500)
    expect(calls).toEqual([])
  })
})
