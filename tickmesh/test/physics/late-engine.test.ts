/** In a page, and after `require`, a game is defined before Rapier has loaded. */
import { defineGame } from 'tickmesh'
import { syncTest, testMatch, testUpgrade } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { EngineLoader } from '../../src/physics/engine-loader.ts'
import { PhysicsSetup } from '../../src/physics/physics-setup.ts'
import { loader } from '../../src/physics/rapier2d.ts'

function lateGame(id = 'late') {
  const late = new EngineLoader(2, async () => {
    await loader.load()
    await new Promise((resolve) => setImmediate(resolve))
    return loader.engine
  })
  const physics = new PhysicsSetup(late, { gravity: { x: 0, y: -10 } })
  const ball = { max: 4, fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 1 } }) }
  return defineGame({ id, input: {}, entities: { ball } })
}
const rules = { upgrade: true, onCreate: (room) => void room.spawn('ball', {}) }

async function played(game, more = {}) {
  const match = testMatch(game, { ...rules, ...more }, { record: true })
  await match.join()
  await match.run(300)
  return match
}

it.each([{}, { interest: { visible: () => true } }])(
  'testMatch waits for Rapier, and plays the same match: %j',
  async (more) => {
    const game = lateGame()
    const [early, later] = [await played(game, more), await played(game, more)]
    expect(early.state('ball')[0].y).toBeLessThan(-0.4)
    expect(early.recording()).toEqual(later.recording())
  },
)

it('testMatch waits for the Rapier of a further game', async () => {
  const hall = defineGame({ id: 'hall', input: {}, entities: {} })
  const cave = lateGame('cave')
  const match = testMatch(hall, {}, { games: [{ game: cave, rules }] })
  const { seat } = await match.join()
  match.room.call(() => match.room.travel(match.room.players.get(seat), { game: 'cave', room: 'cave-1' }))
  await match.run(1_000)
  expect(match.roomOf(cave, 'cave-1').players.size).toBe(1)
})

it('syncTest and testUpgrade wait for Rapier', async () => {
  expect(await syncTest(lateGame(), rules, { seconds: 1, players: 1 })).toMatchObject({ difference: undefined })
  const recordings = [(await played(lateGame())).recording()]
  const result = await testUpgrade(lateGame(), rules, { from: lateGame(), recordings, times: 1, playMs: 50 })
  expect(result).toEqual({ tried: 1, failed: 0, failures: [] })
})
