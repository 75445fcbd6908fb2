/** Whatever code writes a game's hazards, pickups, gates, buffs and stuns, a stall gains nothing against them. */
import * as fc from 'fast-check'
import { defineGame, fixed, stick } from 'tickmesh'
import { expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../scripts/rigs/rounds.ts'
import { violationsIn } from './late-inputs-audit.ts'
import { courses, playCourse } from './late-inputs-course.ts'
import { scriptedMatch } from './late-inputs-rig.ts'

function search(arbitrary, numRuns, seed) {
  const property = fc.property(arbitrary, async (course) => {
    expect(violationsIn(await playCourse(course))).toEqual([])
  })
  return fc.assert(property, { numRuns, seed: searchSeed(seed), endOnFailure: true })
}

it('a stalled player is seen along its path, no write acts outside its ticks, and inputs run whole', () =>
  search(courses, 2, 1))

it('that holds for many more courses', { tags: ['long'] }, () => search(courses, searchRounds(60, 150, 5_000), 2))

it('the same checks pass for a timely player', { tags: ['long'] }, () =>
  search(
    courses.map((course) => ({ ...course, stalls: [] })),
    searchRounds(10, 30, 1_000),
    3,
  ),
)

it("the guide's ship catches each star that it passes in a stall", async () => {
  const place = fixed(0, 1000, 1 / 256)
  const game = defineGame({
    id: 'stars',
    input: { move: stick() },
    attributes: { player: { score: 0 } },
    entities: {
      ship: {
        fields: { x: place, y: place },
        motion(ship, { move }, dt) {
          ship.x += move.x * 400 * dt
          ship.y += move.y * 400 * dt
        },
      },
      star: { fields: { x: place, y: place } },
    },
  })
  const rules = {
    onCreate(room) {
      // The ship passes their edges, where each is 39 units wide.
      for (let x = 150; x < 900; x += 100) room.spawn('star', { x, y: 535 })
    },
    onJoin: (room, { seat }) => void room.spawn('ship', { owner: seat, x: 100, y: 500 }),
    onTick(room) {
      for (const ship of room.world.ship)
        room.world.star.within(ship.x, ship.y, 40, (star) => {
          const player = room.players.get(ship.owner)
          player.setAttributes({ score: player.attributes.score + 1 })
          star.y = 0
          star.teleported()
        })
    },
  }
  const match = await scriptedMatch(game, rules, (tick) => ({ move: { x: Number(tick >= 5), y: 0 } }))
  await match.stall(0, 100)
  await match.until(260)
  expect(match.player.attributes.score).toBe(8)
})
