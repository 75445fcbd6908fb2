/** What the first snapshot builds on after a client has switched to another transport. */
import { defineGame, int } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { type RawClient, TestServer } from '../raw-client.ts'

const game = defineGame({
  id: 'lamps',
  input: { dial: int(0, 9) },
  entities: { lamp: { fields: { brightness: int(0, 9) } } },
})

function playing(ticks: number) {
  const server = new TestServer(game, { onCreate: (room) => void room.spawn('lamp') })
  const client = server.join('main')
  for (let n = 0; n < ticks && client.of('rest').length === 0; n++) server.play([client], 1)
  return { server, client }
}

describe.each([true, false])('after a switch to a transport with ordered: %s', (ordered) => {
  function switched(server: ReturnType<typeof playing>['server'], old: RawClient): RawClient {
    const client = server.connect({}, undefined, ordered)
    client.newest = old.newest
    client.hello({ room: 'main', resume: old.welcome?.resume, switches: true })
    server.run(100)
    expect([client.welcome?.seat, old.closed?.code]).toEqual([1, 'REPLACED'])
    return client
  }

  it('the first snapshot builds on the acknowledged one, because later ones may be lost', () => {
    const { server, client } = playing(30)
    const acknowledged = client.newest
    server.play([client], 1)
    server.run(100)
    expect(client.newest).toBeGreaterThan(acknowledged)
    expect(switched(server, client).heads[0]?.baselineTick).toBe(acknowledged)
  })

  it('a client that has acknowledged nothing gets a full snapshot', () => {
    const { server, client } = playing(0)
    expect(switched(server, client).heads[0]?.baselineTick).toBe(-1)
  })

  it('a client that has asked for a full snapshot gets it', () => {
    const { server, client } = playing(30)
    client.control({ t: 'full' })
    expect(switched(server, client).heads[0]?.baselineTick).toBe(-1)
  })

  it.each([60, 61, 62])('a client that was idle for %i ticks gets a full snapshot', (ticks) => {
    const { server, client } = playing(300)
    expect(client.of('rest')).toHaveLength(1)
    server.run((ticks * 1000) / 60)
    const { heads, statuses } = switched(server, client)
    expect([heads[0]?.baselineTick, statuses[0]]).toEqual([-1, 'ok'])
  })
})
