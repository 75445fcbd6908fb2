/** Rooms with many entities: armies that see, and hordes that walk without a `motion`. */
import { defineGame, fixed, int, linear, press, type ShapeOf } from 'tickmesh'
import type { Rules } from 'tickmesh/server'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'

const place = fixed(-4096, 4096, 1 / 256)
const fields = { x: place, y: place }

describe('an army', () => {
  const game = defineGame({
    id: 'army',
    tickRate: 20,
    snapshotRate: 5,
    input: {},
    events: { clash: fields },
    messages: { toClient: { shout: {} } },
    entities: {
      unit: { max: 300, fields },
      foe: { max: 300, fields },
      spark: {
        max: 301,
        fields: { ...fields, age: int(0, 9) },
        step: (spark, _input, ctx) => void (spark.age++ > 0 && ctx.despawn(spark)),
      },
    },
  })
  const rules: Rules<ShapeOf<typeof game>> = {
    interest: { grid: { radius: 4, around: ['unit'] } },
    onJoin(room, { seat }) {
      for (let n = 0; n < 300; n++) {
        room.spawn('unit', { owner: seat, x: 10 * n })
        room.spawn('foe', { x: 10 * n, y: n % 2 === 1 ? 3 : 9 })
      }
    },
  }

  it('sees foes, events and messages near its last unit, too', async () => {
    const match = testMatch(game, rules)
    const ann = await match.join()
    await match.run(1000)
    expect(ann.state('foe').map(({ y }) => y)).toEqual(Array(150).fill(3))
    match.room.call(() => {
      for (const foe of [...match.room.world.foe].filter(({ x }) => x >= 2980)) {
        match.room.emit('clash', { x: foe.x, y: foe.y })
        match.room.sendToViewers(foe, 'shout', {})
      }
    })
    await match.run(1000)
    expect(ann.events('clash')).toMatchObject([{ x: 2990 }])
    expect(ann.messages('shout')).toHaveLength(1)
  })

  it('sees an entity that lives for one tick, however many of them are out of sight', { tags: ['long'] }, async () => {
    const match = testMatch(game, {
      ...rules,
      onTick(room) {
        if (room.tick < 20 || room.tick >= 40 || room.tick % 5 !== 0) return
        for (let n = 0; n <= 300; n++) room.spawn('spark', { y: n === 300 ? 1 : 99 })
      },
    })
    const ann = await match.join()
    const sparks = new Set<number>()
    ann.room.onFrame((view) => {
      for (const { id } of view.spark) sparks.add(id)
    })
    await match.run(2600)
    expect(sparks.size).toBe(4)
  })
})

describe('400 monsters without a motion', () => {
  const SPEED = 3
  /** The monsters that the server had for each shot. */
  let judged: string[] = []
  const placesOf = (monsters: Iterable<{ x: number; y: number }>) => [...monsters].map(({ x, y }) => [x, y]).join()
  const game = defineGame({
    id: 'horde',
    tickRate: 20,
    input: { fire: press() },
    entities: {
      hero: {
        fields,
        step(hero, { fire }, ctx) {
          if (fire && !ctx.predicting) judged.push(placesOf(ctx.seenBy(hero).world.monster))
        },
      },
      monster: {
        max: 400,
        fields,
        step(monster, _input, { dt }) {
          const share = (SPEED * dt) / Math.sqrt(monster.x * monster.x + monster.y * monster.y)
          monster.x -= monster.x * share
          monster.y -= monster.y * share
        },
      },
      // These can wait for the budget, so that some snapshots are partial.
      bat: {
        fields: { ...fields, vx: place },
        motion: linear(['x', 'vx']),
        step(bat, _input, ctx) {
          bat.vx = 8 * ctx.random() - 4
          ctx.move(bat)
        },
      },
    },
  })

  async function watch({ bats = 0, budget = 0, loss = 0 }) {
    judged = []
    const rules: Rules<ShapeOf<typeof game>> = {
      interest: { grid: { radius: 60, around: ['hero'] }, ...(budget > 0 && { budgetBytesPerSecond: budget }) },
      onCreate(room) {
        for (let n = 0; n < 400; n++)
          room.spawn('monster', { x: (30 + n / 20) * Math.cos(n), y: (30 + n / 20) * Math.sin(n) })
        for (let n = 0; n < bats; n++) room.spawn('bat')
      },
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    }
    const match = testMatch(game, rules, { network: { rttMs: 100, loss, link: loss > 0 ? 'webrtc' : 'websocket' } })
    const ann = await match.join()
    // The samples lie midway between the arrivals of two snapshots.
    await match.run(2025)
    const speeds: number[] = []
    const drawn = new Set<string>()
    ann.room.onFrame((view) => void drawn.add(placesOf(view.monster)))
    for (let n = 0; n < 20; n++) {
      const before = ann.state('monster')
      if (n === 5) ann.press('fire')
      await match.run(50)
      for (const [at, { x, y }] of ann.state('monster').entries())
        speeds.push(Math.hypot(x - (before[at]?.x ?? 0), y - (before[at]?.y ?? 0)) * 20)
    }
    const uneven = speeds.filter((speed) => Math.abs(speed - SPEED) > 0.2 * SPEED).length / speeds.length
    return { uneven, drawn, stats: ann.room.stats }
  }

  it('walk evenly within half of the default budget', { tags: ['long'] }, async () => {
    const { uneven, stats } = await watch({})
    expect(uneven).toBe(0)
    expect(stats.bytesIn / 3).toBeLessThan(2000)
  })

  it('walk evenly while other updates wait', { tags: ['long'] }, async () => {
    expect((await watch({ bats: 200 })).uneven).toBe(0)
  })

  it('are hit where they were drawn, while packets are lost and other updates wait', { tags: ['long'] }, async () => {
    const { drawn, stats } = await watch({ bats: 200, loss: 0.1 })
    expect(stats.framesLost).toBeGreaterThan(0)
    expect(stats.checkFailures).toBe(0)
    expect(judged.map((places) => drawn.has(places))).toEqual([true])
  })

  it('still wait for a budget that the author has set', { tags: ['long'] }, async () => {
    expect((await watch({ budget: 4000 })).uneven).toBeGreaterThan(0.5)
  })
})
