/** Games whose fields have no room for all that `walk` does, such as those written before it jumped uphill. */
import { bool, defineGame, fixed, level, press, solidMesh, type Walker, type WalkOptions, walk } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import type { LevelMesh } from '../../shared/src/mesh/level-mesh.ts'
import { box, floor, merged, ramp } from '../../shared/test/mesh/shapes.ts'

const speed = fixed(-7, 7, 1 / 1024)
const fields = {
  x: fixed(-64, 64, 1 / 256),
  y: fixed(-1, 64, 1 / 256),
  z: fixed(-1, 1, 1 / 256),
  vx: speed,
  vy: fixed(-30, 8, 1 / 1024),
  vz: speed,
  grounded: bool(),
}

const SIZE = { radius: 0.4, height: 1.8 }
const HILL = merged(floor(), ramp(50, 30))

/** Returns the hero after each tick. The match throws at the first value that is out of range. */
async function play(caller: string, mesh: LevelMesh, start: Partial<Walker>, vx: number, options: WalkOptions = SIZE) {
  const solid = solidMesh(mesh)
  const game = defineGame({
    id: 'ranges',
    up: 'y',
    level: level(),
    input: { jump: press() },
    entities: {
      hero: {
        fields,
        motion: (hero, _held, dt) => walk(hero, dt, solid, options),
        step(hero, { jump }, ctx) {
          hero.vx = vx
          if (jump && hero.grounded) hero.vy = 8
          if (caller === 'motion') ctx.move(hero)
          if (caller === 'step') walk(hero, ctx.dt, solid, options)
          if (caller !== 'copy') return
          const { x, y, z, vy, vz, grounded } = hero
          const copy = { x, y, z, vx, vy, vz, grounded }
          walk(copy, ctx.dt, solid, options)
          Object.assign(hero, copy)
        },
      },
    },
  })
  const track: Walker[] = []
  const match = testMatch(game, {
    onCreate: (room) => room.setLevel({}),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, ...start }),
    onTick({ world }) {
      for (const hero of world.hero) {
        if (caller === 'rules') walk(hero, 1 / game.tickRate, solid, options)
        track.push({ ...hero })
      }
    },
  })
  const ann = await match.join()
  await match.run(500)
  ann.press('jump')
  await match.run(500)
  return track
}

const takeOff = (track: Walker[]) => track.find(({ vy }) => vy > 0)?.vy
/** The jump's speed, less one tick of gravity. */
const FLAT_TAKE_OFF = 8 - 20 / 60

describe.each(['motion', 'step', 'rules'])('walk in the %s', (caller) => {
  it('starts a jump uphill at the top of the range of vy', async () => {
    const track = await play(caller, HILL, { x: -1 }, 7)
    expect(track.find(({ vy }) => vy > 0)).toMatchObject({ vy: 8, grounded: false })
  })

  it('starts a jump uphill as on flat ground with `jumpsUphill: false`', async () => {
    const track = await play(caller, HILL, { x: -1 }, 7, { ...SIZE, jumpsUphill: false })
    expect(takeOff(track)).toBeCloseTo(FLAT_TAKE_OFF)
  })

  it('keeps a character in the range of its position if the way out of a wall is beyond it', async () => {
    const track = await play(caller, merged(floor(), box([-9, 0, 0.7], [9, 9, 0.8])), { z: 0.9 }, 0)
    expect(track.at(-1)?.z).toBe(1)
  })
})

it('a plain copy of an entity starts a jump uphill as on flat ground, so its vy fits into the field', async () => {
  expect(takeOff(await play('copy', merged(floor(), ramp(50, 10)), { x: -1 }, 7))).toBeCloseTo(FLAT_TAKE_OFF)
})
