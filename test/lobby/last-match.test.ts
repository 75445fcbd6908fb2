/** Tests that a quick match leads a reloaded page back to its seat, and only then. */
import { joinThrough } from '@tickmesh/client'
import type { LobbyPlace } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { pond } from '../../client-sdk/test/pond-game.ts'
import { PondLab } from '../../client-sdk/test/pond-lab.ts'
import { Tab as RoomTab } from '../../client-sdk/test/tab.ts'
import { walkers } from '../../server/test/test-game.ts'
import { LobbyShards, Tab } from './lobby-shards.ts'

const DUEL = { attributes: { mode: 'duel' } }
const GRACE_MS = 15_000

/** Returns what a page stores if it joins at `place` and is then reloaded. */
async function storedBy({ url, room }: LobbyPlace, resumeAfterReload: boolean) {
  const lab = new PondLab({ graceMs: GRACE_MS })
  const tab = new RoomTab(lab)
  const dial = async () => {
    const { link, far } = lab.connect(tab.host, true)
    lab.server.accept(far)
    return link
  }
  await lab.settle(joinThrough({ ...pond, id: walkers.id }, url, tab.host, dial, { room, resumeAfterReload }))
  tab.leave()
  return tab.kept
}

/** A player gets the last seat of a room by a quick match, and reloads the page. */
async function reloaded(resumeAfterReload = true) {
  const net = new LobbyShards(1)
  const others = await net.open(new Tab(), [0])
  for (let seat = 1; seat < walkers.maxPlayers; seat++) {
    await net.get(others.quickMatch(DUEL))
    await net.run(600)
  }
  const tab = new Tab()
  const place = await net.get((await net.open(tab, [0])).quickMatch(DUEL))
  for (const [key, value] of await storedBy(place, resumeAfterReload)) tab.storage.set(key, value)
  await net.leavePage(tab)
  tab.wasReloaded = true
  return { net, tab, place }
}

describe('the first quick match of a reloaded page', () => {
  it('gives the room that has kept the seat, and the next one searches again', async () => {
    const { net, tab, place } = await reloaded()
    const hall = await net.open(tab, [0])
    const { ticket: _, ...withoutTicket } = place
    expect(await net.get(hall.quickMatch(DUEL))).toEqual(withoutTicket)
    expect((await net.get(hall.quickMatch(DUEL))).ticket).toBeDefined()
  })

  it.each(['without resumeAfterReload', 'after a link', 'after the grace time', 'for another mode'])(
    'reserves a new seat %s',
    async (how) => {
      const { net, tab } = await reloaded(how !== 'without resumeAfterReload')
      if (how === 'after a link') tab.wasReloaded = false
      if (how === 'after the grace time') await net.run(2 * GRACE_MS)
      const hall = await net.open(tab, [0])
      const place = await net.get(hall.quickMatch(how === 'for another mode' ? { attributes: { mode: 'race' } } : DUEL))
      expect(place.ticket).toBeDefined()
    },
  )
})
