import { expect, it, onTestFinished, vi } from 'vitest'
import { StandaloneLobby } from '../../src/lobby/standalone-lobby.ts'
import { ListingPublisher } from '../../src/lobby/state/listing-publisher.ts'
import { testHash } from '../cluster/lobby/lobby-net.ts'
import { TestServer } from '../raw-client.ts'
import { walkerRules, walkers } from '../test-game.ts'

it('a single server lists a new room at once, without reading its other rooms', async () => {
  let drawn = 0
  const own = new StandaloneLobby({
    timer: { nowMs: () => 0, wakeAt: () => () => {} },
    entropy: () => ++drawn,
    log: () => {},
    wallMs: () => 0,
    hash: testHash,
    maxPlayers: walkers.maxPlayers,
  })
  own.start(new TestServer(walkers, walkerRules).host)
  const list = vi.spyOn(ListingPublisher.prototype, 'list')
  onTestFinished(() => list.mockRestore())
  for (let n = 0; n < 20; n++) await own.create({ id: `room-${n}` })
  expect([...own.lobby.rooms()]).toHaveLength(20)
  expect(list).toHaveBeenCalledTimes(20)
})
