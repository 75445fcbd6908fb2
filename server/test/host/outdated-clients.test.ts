import { CLIENT_CAPABILITIES, PROTOCOL_VERSION, parseClientMessage } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { whoIs } from '../../src/room/seats/replicated-player-sessions.ts'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

const OUTDATED = { takesLifetimes: undefined }

describe('a hello without capabilities', () => {
  it.each([{}, { spectate: 0 }])('is told to reload: %o', (hello) => {
    const server = new TestServer(walkers, walkerRules, { spectators: {} })
    server.join()
    const { closed } = server.join('main', {}, { ...OUTDATED, ...hello })
    expect(closed).toEqual({ code: 'SCHEMA_MISMATCH', message: expect.stringContaining('Reload the page.') })
  })

  it('leaves the seat to the reloaded page', () => {
    const server = new TestServer(walkers, walkerRules)
    const before = server.join()
    const resume = before.welcome?.resume
    before.link.close({ code: 'CONNECTION_LOST', message: 'cut' })
    expect(server.join('main', {}, { ...OUTDATED, resume }).closed?.code).toBe('SCHEMA_MISMATCH')
    expect(server.join('main', {}, { resume }).welcome).toMatchObject({ resumed: true, seat: 1 })
  })

  it("is a direct bot's if it comes from the server's own process, and copies of the room say so", () => {
    const server = new TestServer(walkers, walkerRules)
    server.join()
    for (const hello of [OUTDATED, {}]) server.connect({}, undefined, true, { isBot: true }).hello(hello)
    server.run(100)
    const room = server.host.runner.rooms.get('main')
    expect(room?.match.sim.inputs.isDirectBot.slice(1, 4)).toEqual(Uint8Array.of(0, 1, 0))
    expect(room?.seats.players.map((player) => whoIs(player, () => {}).drawsCarried)).toEqual([true, undefined, true])
  })
})

it('the capabilities stay in a parsed hello, which a shard may proxy', () => {
  const hello = { t: 'hello', protocol: PROTOCOL_VERSION, game: 'walkers', schema: 1, ...CLIENT_CAPABILITIES }
  expect(parseClientMessage(hello)).toEqual({ ok: true, message: hello })
})

it('a page of an earlier protocol is told to reload, and finds its seat afterwards', () => {
  const server = new TestServer(walkers, walkerRules)
  const before = server.join()
  const resume = before.welcome?.resume
  before.link.close({ code: 'CONNECTION_LOST', message: 'cut' })
  const { closed } = server.join('main', {}, { protocol: PROTOCOL_VERSION - 1, resume })
  expect(closed).toEqual({ code: 'PROTOCOL_MISMATCH', message: expect.stringContaining('Reload the page.') })
  expect(server.join('main', {}, { resume }).welcome).toMatchObject({ resumed: true, seat: 1 })
})
