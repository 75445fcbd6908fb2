/** A body at rest is not computed. So it must notice by itself when what held it has changed. */
import { defineGame, grid, int, level } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { upgraderOf } from '../../../server/src/room/backup/upgrade-room.ts'
import { line } from '../../../server/test/host/two-shards.ts'
import { benchTop } from './bench-top.ts'

describe.each([2, 3] as const)('a crate at rest in %dD', (dimensions) => {
  const point = (y: number) => ({ x: 0, y, ...(dimensions === 3 && { z: 0 }) })
  const box = (width: number, height: number) => ({ kind: 'box', width, height, ...(dimensions === 3 && { depth: 1 }) })
  const floorAt = (y: number) => [{ name: 'floor', shape: { ...box(9, 1), at: point(y - 0.5) } }]

  /** One release of a game. The crate lies at 0.5. */
  function yard({ map = undefined, floor = 0, gravity = -10, body = {}, step = undefined, ...more } = {}) {
    const scenery = map === undefined ? floorAt(floor) : ({ y }) => floorAt(y)
    const physics = (dimensions === 3 ? physics3d : physics2d)({ gravity: point(gravity), scenery })
    const { fields } = physics
    const game = defineGame({
      id: 'yard',
      input: {},
      predict: 'all',
      ...(map !== undefined && { level: level() }),
      entities: {
        crate: { max: 2, fields, body: physics.body({ shape: box(1, 1), ...body }), ...(step && { step }) },
        shelf: { max: 2, fields, body: physics.body({ shape: box(3, 1), kind: 'fixed' }) },
      },
      ...more,
    })
    const rules = {
      lasting: true,
      upgrade: map === undefined || { level: () => map },
      onCreate(room) {
        if (map !== undefined) room.setLevel(map)
        room.spawn('crate', { y: 0.5 })
      },
    }
    return { game, rules, physics }
  }

  const CHANGES = [
    ['the map is edited', { map: { y: 0 } }, { map: { y: -2 } }, -1.5],
    ['the scenery in the code moves', {}, { floor: -2 }, -1.5],
    ['its shape gets smaller', {}, { body: { shape: box(1, 0.2) } }, 0.1],
    ['gravity turns round', {}, { gravity: 10, body: { drag: 4 } }, undefined],
  ] as const

  function expectMoved(y: number, to: number | undefined): void {
    if (to === undefined) expect(Math.abs(y - 0.5)).toBeGreaterThan(1)
    else expect(y).toBeCloseTo(to, 1)
  }

  async function wokenAs(before, after) {
    const first = testMatch(before.game, before.rules)
    await first.join()
    await first.until(() => before.physics.isResting(first.room.world.crate.at(0)))
    const [saved] = first.state('crate')
    await first.stop()
    const match = testMatch(after.game, after.rules, { database: first.database })
    return { saved, match, page: await match.join() }
  }

  it.each(CHANGES)(
    'moves when its world wakes after %s, also on the page',
    { tags: ['long'] },
    async (_what, before, after, y) => {
      const { match, page } = await wokenAs(yard(before), yard(after))
      await match.run(1_500)
      expectMoved(match.state('crate')[0].y, y)
      expectMoved(page.state('crate')[0].y, y)
    },
  )

  it('falls, whichever tick takes its shelf away before it rests', { tags: ['long'] }, async () => {
    const { game } = yard({ floor: -2 })
    // It comes to rest in tick 40.
    for (let tick = 37; tick <= 43; tick++) {
      const match = testMatch(game, {
        onCreate(room) {
          room.spawn('crate', { y: 0.5 })
          room.spawn('shelf', { y: -0.5 })
        },
        onTick(room) {
          if (room.tick === tick) room.despawn(room.world.shelf.at(0))
        },
      })
      await match.join()
      await match.run(2_000)
      expect(match.state('crate')[0].y, `tick ${tick}`).toBeCloseTo(-1.5, 1)
      await match.stop()
    }
  })

  it('rests on, untouched, when its world wakes unchanged', { tags: ['long'] }, async () => {
    const { saved, match, page } = await wokenAs(yard({ map: { y: 0 } }), yard({ map: { y: 0 } }))
    expect([match.state('crate'), page.state('crate')]).toEqual([[saved], [saved]])
    await match.until(() => match.room.stats.isResting)
    expect([match.state('crate'), page.state('crate')]).toEqual([[saved], [saved]])
  })

  // Whether a room wakes its bodies does not depend on the dimensions.
  const WAYS = dimensions === 2 ? ['is upgraded', 'goes on in a build without a name'] : []
  describe.each(WAYS)('in a resting room that %s', (way) => {
    const changes = CHANGES.slice(way === 'is upgraded' ? 0 : 1)
    it.each(changes)('moves after %s', { tags: ['long'] }, async (_what, before, after, y) => {
      const [first, second] = [before, after].map((release) => {
        const { game, rules } = yard(release)
        const passing = { game, rules: { ...rules, lasting: false } }
        return { ...passing, lab: new Lab({ ...passing, seed: 1 }) }
      })
      const old = first.lab.host.runner.openRoom('main', {
        epoch: [1, 1, 1],
        created: {},
        standby: { ...line(), mayRest: true },
      })
      await first.lab.join({ room: 'main', path: { rttMs: 20 }, displayHz: 0 })
      await first.lab.runUntil(() => old.forRules.stats.isResting, 5_000)
      expect(old.forRules.stats.isResting).toBe(true)
      const keyframe = old.backup.keyframe('for-restart')
      const { runner } = second.lab.host
      const copy = way === 'is upgraded' ? upgraderOf(second).upgrade(keyframe) : runner.openReplica(keyframe)
      const room = runner.restoreRoom('main', { epoch: [1, 2, 1], created: {}, standby: line() }, copy)
      // The room waits for its player first.
      await second.lab.runUntil(() => room.forRules.tick > keyframe.tick + 120, 30_000)
      expectMoved(room.forRules.world.crate.at(0).y, y)
    })
  })

  it.each([
    ['despawned', (world, shelf) => world.despawn(shelf)],
    ['teleported', (_world, shelf) => Object.assign(shelf, { x: 7 })],
  ])('falls when the shelf under it is %s', (_how, remove) => {
    const { game, physics } = yard()
    const { add, run, world } = benchTop(game)
    const [shelf, crate] = [add('shelf', { y: 2.5 }), add('crate', { y: 3.5 })]
    run(60)
    expect(physics.isResting(crate())).toBe(true)
    remove(world, shelf())
    run(90)
    expect(crate().y).toBeCloseTo(0.5, 1)
  })

  it.each([
    { gravity: -10, tickRate: 60 },
    { gravity: -1, tickRate: 120 },
    { gravity: -10, tickRate: 20, body: { drag: 3 } },
  ])('falls when the cell of a grid is dug on which its step held it, with %j', (options) => {
    const { game } = yard({
      ...options,
      grids: { ground: grid(1, 1, int(0, 1, { initial: 1 })) },
      step(crate, _input, { world }) {
        if (world.ground.get(0, 0) === 1) Object.assign(crate, { y: 3, vy: 0 })
      },
    })
    const { add, run, world } = benchTop(game)
    const crate = add('crate', { y: 3 })
    run(options.tickRate)
    world.byName.ground.set(0, 0, 0)
    run(options.tickRate)
    expect(crate().y).toBeLessThan(2.6)
  })
})
