import { PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

it('a page of an earlier protocol is told to reload, and finds its seat afterwards', () => {
  const server = new TestServer(walkers, walkerRules)
  const before = server.join()
  const resume = before.welcome?.resume
  before.link.close({ code: 'CONNECTION_LOST', message: 'cut' })
  const { closed } = server.join('main', {}, { protocol: PROTOCOL_VERSION - 1, resume })
  expect(closed).toEqual({ code: 'PROTOCOL_MISMATCH', message: expect.stringContaining('Reload the page.') })
  expect(server.join('main', {}, { resume }).welcome).toMatchObject({ resumed: true, seat: 1 })
})
