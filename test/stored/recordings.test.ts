import { readFileSync } from 'node:fs'
import { parsePrior } from '@tickmesh/shared/internal'
import { openJournal, Replay } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { tankRules, tanks, tanksWith } from './games/tanks.ts'
import { CHESTS, village } from './games/village.ts'
import { contentsOf } from './room-contents.ts'
import { readStored, releasesSince } from './stored-files.ts'

it('each release has stored files', () => {
  const page = readFileSync(new URL('../../docs/internals/compatibility.md', import.meta.url), 'utf8')
  expect(releasesSince('0.1.0').sort()).toEqual(page.match(/(?<=^\| )\d+\.\d+\.\d+(?= \| `)/gm)?.sort())
})

it.each(releasesSince('0.1.0'))('a recording of %s replays as it did in that release', (release) => {
  const journal = openJournal(readStored(release, 'tanks.tickmesh'), tanks)
  const replay = new Replay(journal)
  const events: Record<string, number> = {}
  const moments = []
  while (replay.step()) {
    for (const { name } of replay.events(replay.tick)) events[name] = (events[name] ?? 0) + 1
    if (replay.tick % 180 === 0) moments.push(contentsOf(replay, replay.world.byName))
  }
  const { head, firstTick, lastTick, endReason } = journal
  const { match } = JSON.parse(readStored(release, 'tanks.json').toString())
  expect({ room: head.room, startedAt: head.startedAt, firstTick, lastTick, endReason, events, moments }).toEqual(match)
})

it.each(releasesSince('0.3.0'))('a recording of %s keeps its lists and strings', (release) => {
  const replay = new Replay(openJournal(readStored(release, 'village.tickmesh'), village))
  while (replay.step());
  const chests = JSON.stringify([...(replay.world.byName.chest ?? [])], ['x', 'label', 'inside', 'kind', 'count'])
  expect(JSON.parse(chests)).toEqual(CHESTS)
})

it.each(releasesSince('0.1.0'))(
  'a prior of %s has the same probabilities, and still fits its game',
  async (release) => {
    const { prior, models } = JSON.parse(readStored(release, 'tanks-prior.json.gz').toString())
    expect([...parsePrior(prior, models.length).models]).toEqual(models)
    const match = testMatch(tanksWith(prior), tankRules)
    const { room } = await match.join()
    await match.run(200)
    expect([...room.debug.server.tank].map(({ x, y, shells }) => [x, y, shells])).toEqual([[100, 300, 50]])
  },
)
