/** Bodies together with other features of a room. */
import { SeededRandom } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { Lab } from '../../../src/testing/lab.ts'
import { makePlayground, PILE, playgroundRules, scriptedInput } from './playground.ts'
import { hashEntities } from './recompute.ts'

const PATH = { rttMs: 60, jitterMs: 10 }

function labOf(playground, seed: number, moreRules = {}) {
  const { game } = playground
  const { rules } = playgroundRules(playground)
  const lab = new Lab({ game, rules: { ...rules, ...moreRules }, seed, spectators: {} })
  const random = new SeededRandom(seed)
  const play = (options = {}) =>
    lab.join({ path: PATH, displayHz: 0, sample: scriptedInput(() => random.next(), 1 / 30), ...options })
  return { lab, play, world: () => [...lab.host.rooms.values()][0].world }
}

it.each([2, 3] as const)(
  'in %iD, two rooms of one game in one process do not disturb each other',
  { tags: ['long'] },
  async (dimensions) => {
    const hashesOf = async (seeds: number[]) => {
      const playground = makePlayground(dimensions)
      const labs = seeds.map((seed) => labOf(playground, seed))
      for (const { play } of labs) await play()
      const hashes = labs.map(() => [])
      for (let turn = 0; turn < 40; turn++) {
        for (const [index, { lab, world }] of labs.entries()) {
          await lab.run(17)
          hashes[index].push(hashEntities(playground.game, [...world().crate][0].ints))
        }
      }
      return hashes
    }
    const [[alone], [other, beside]] = [await hashesOf([1]), await hashesOf([2, 1])]
    expect(beside).toEqual(alone)
    expect(other).not.toEqual(alone)
    expect(new Set(alone).size).toBeGreaterThan(30)
  },
)

/** Returns a function that gives the places of the bodies in the newest display frame. */
function screenOf(room) {
  let screen = {}
  room.onFrame((view) => {
    screen = placesIn(view)
  })
  return () => screen
}

const placesIn = (world) =>
  Object.fromEntries(
    ['player', 'crate', 'weight'].map((type) => [
      type,
      [...world[type]].map(({ x, y }) => [x.toFixed(3), y.toFixed(3)]),
    ]),
  )

it.each([
  { feature: 'an input delay', join: { inputDelayTicks: 3 } },
  { feature: 'interest', rules: { interest: { grid: { around: ['player'], radius: 13 } } }, hidden: { weight: [] } },
  { feature: 'a spectator', watches: true },
])(
  'with $feature, a screen shows the bodies where they come to rest on the server',
  { tags: ['long'] },
  async ({ join, rules, hidden, watches }) => {
    const onJoin = (room, { seat }) => void room.spawn('player', { owner: seat, x: 6, y: 0.7 })
    const { lab, play, world } = labOf(makePlayground(2), 1, { ...rules, onJoin, onTick: undefined })
    let input = {}
    const player = await play({ ...join, displayHz: watches ? 0 : 30, sample: () => input })
    const screen = screenOf(watches ? await lab.join({ path: PATH, spectateMs: 500, displayHz: 30 }) : player)
    await lab.run(1_200)
    const before = placesIn(world())
    input = { move: { x: 1, y: 0 }, shoot: 1 }
    await lab.run(50)
    input = { move: { x: 0, y: 0 }, shoot: 0 }
    await lab.run(4_000)
    const after = placesIn(world())
    expect(after.crate).toHaveLength(PILE)
    expect(after.crate).not.toEqual(before.crate)
    expect(screen()).toEqual({ ...after, ...hidden })
  },
)
