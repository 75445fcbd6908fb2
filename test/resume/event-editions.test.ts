// @module-tag long
/** From edition 5, events record their emitter. So a game with events has another schema there than in edition 4. */
import { openJournal } from '@tickmesh/shared'
import { defineGame, int } from 'tickmesh'
import { testMatch, testUpgrade } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { ResumeRig, WAYS } from './resume-rig.ts'

function gameOf(edition: number) {
  const step = (bell, _input, ctx) => void (ctx.tick % 4 === 0 && ctx.emit('rang', { size: bell.size }))
  const entities = { bell: { fields: { size: int(0, 9) }, step } }
  return defineGame({ id: 'yard', edition, tickRate: 20, input: {}, events: { rang: { size: int(0, 9) } }, entities })
}
const onCreate = (room) => void room.spawn('bell', { size: 1 })

describe.each([
  [4, 5],
  [5, 4],
])('a game with events that changes from edition %d to %d', (from, to) => {
  it('keeps its saved world, and sends events', async () => {
    const first = testMatch(gameOf(from), { lasting: true, onCreate })
    await first.join()
    first.room.world.bell.at(0).size = 7
    await first.run(500)
    await first.stop()
    const second = testMatch(gameOf(to), { lasting: true, onCreate }, { database: first.database })
    const events: unknown[] = []
    const ann = await second.join()
    ann.room.onEvent('rang', (values) => void events.push(values))
    await second.run(1_000)
    expect([second.room.world.bell.count, events.at(-1)]).toEqual([1, { size: 7 }])
  })

  it.each(['move', 'restart'])('keeps a running match through a %s', async (way) => {
    const rules = { lasting: false }
    const yard = new ResumeRig(gameOf(to), rules, { game: gameOf(from), rules })
    await yard.join('ann')
    yard.room.spawn('bell', { size: 7 })
    yard.rig.run(1_000)
    const { tick } = yard.room
    await WAYS[way].go(yard)
    expect([yard.core.match.game.schemaHash, yard.room.tick >= tick]).toEqual([gameOf(to).schemaHash, true])
    expect([yard.room.world.bell.at(0).size, yard.room.players.size]).toEqual([7, 1])
  })

  it('cannot replay its recordings, but can test the upgrade with them', async () => {
    const match = testMatch(gameOf(from), { onCreate }, { record: true })
    await match.join()
    await match.run(500)
    expect(() => openJournal(match.recording(), gameOf(to))).toThrow(/definition|schema|version/)
    const options = { from: gameOf(from), recordings: [match.recording()], times: 1, playMs: 500 }
    expect((await testUpgrade(gameOf(to), { upgrade: true }, options)).failures).toEqual([])
  })
})
