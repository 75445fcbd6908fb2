/** Which pages get an entity without a place, such as the `stage` of a game with rounds. */
import { defineGame, defineRules, fixed, int } from 'tickmesh'
import { checkGame, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { rotating } from '../../scripts/rigs/rounds.ts'
import { dungeon, NEAR, type Speed } from './dungeon.ts'

const byStage: Speed = (_, { world }) => world.stage.at(0).speed
const byAnyStage: Speed = (_, { world }) => [...world.stage][0]?.speed

afterEach(() => void vi.restoreAllMocks())

function play(...args: Parameters<typeof dungeon>) {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const { game, rules } = dungeon(...args)
  return { match: testMatch(game, rules), warn }
}

describe('before edition 5, an entity with max: 1, and without a place or an owner', () => {
  it.each([true, false])(
    'is in the first snapshot of a page whose step reads it (development: %s)',
    async (development) => {
      const lines: string[] = []
      const lab = new Lab({ ...dungeon(byStage), seed: 1, development, log: ({ event }) => void lines.push(event) })
      for (let n = 0; n < 3; n++) {
        const room = await lab.join({ path: { rttMs: 60 }, sample: () => ({}) })
        const speeds = new Set<number | undefined>()
        room.onFrame((view) => void speeds.add([...view.stage][0]?.speed))
        await lab.run(600)
        expect([...speeds]).toEqual([70])
        expect(room.stats.ownCorrections).toBe(0)
      }
      expect(lines).not.toContain('hidden-read')
    },
  )

  it.each([true, false])(
    'comes when a round begins, before any player moves (development: %s)',
    { meta: rotating(2) },
    async (development) => {
      const { game, rules } = dungeon((_, { world }, _use, run) =>
        [...world.stage][0]?.speed === 100 && run ? 100 : 0,
      )
      const lab = new Lab({ game, rules, seed: 1, development })
      const held = { run: false }
      const rooms = []
      for (let n = 0; n < 4; n++) rooms.push(await lab.join({ path: { rttMs: 60 }, sample: () => held }))
      await lab.run(500)
      const world = lab.host.rooms.get('main')?.world
      for (const stage of world?.stage ?? []) stage.speed = 100
      await lab.run(250)
      held.run = true
      await lab.run(500)
      expect(world?.hero.at(3).y).toBeGreaterThan(20)
      expect(rooms.map(({ stats }) => stats.ownCorrections)).toEqual([0, 0, 0, 0])
    },
  )

  it('does not wait for the byte budget', async () => {
    const { match } = play(byStage, { ...NEAR, budgetBytesPerSecond: 100, maxStalenessMs: 2000, always: ['tile'] })
    const ann = await match.join()
    for (let speed = 1; speed < 6; speed++) {
      for (const tile of match.room.world.tile) tile.speed = 90 * speed
      match.room.world.stage.at(0).speed = speed
      await match.run(300)
      expect(ann.state('stage')).toMatchObject([{ speed }])
    }
  })

  it('goes to a page whose step only paints cells with it', async () => {
    const { match } = play((hero, ctx, use) => void ctx.world.mud.set(hero.x / 10, 0, byAnyStage(hero, ctx, use) ?? 0))
    const ann = await match.join()
    expect(ann.state('stage')).toHaveLength(1)
  })

  it('is still there after a reconnect', async () => {
    const { match, warn } = play(byStage)
    const ann = await match.join()
    ann.disconnect()
    await match.run(300)
    await ann.reconnect()
    await match.run(300)
    expect(ann.state('stage')).toMatchObject([{ speed: 70 }])
    expect(warn).not.toHaveBeenCalled()
  })

  it('comes once a step reads it for the first time', async () => {
    const { match } = play((hero, ctx, use) => (use ? byAnyStage(hero, ctx, use) : 0))
    const [ann, bob] = [await match.join(), await match.join()]
    ann.press('use')
    await match.run(400)
    expect([ann.state('stage').length, bob.state('stage').length]).toEqual([1, 0])
  })

  it('does not go to the next player in the same seat, unless its step reads it, too', async () => {
    const { match } = play((hero, ctx, use) => (use ? byAnyStage(hero, ctx, use) : 0))
    const [ann] = [await match.join(), await match.join()]
    const { seat } = ann
    ann.press('use')
    await match.run(400)
    await ann.leave()
    const next = await match.join()
    await match.run(200)
    expect([next.seat, next.state('stage')]).toEqual([seat, []])
  })

  it.each<[string, Speed]>([
    ['no step reads it', () => 0],
    ['a step reads it only on the server', (hero, ctx, use) => (ctx.predicting ? 0 : byStage(hero, ctx, use))],
    ['a step only asks whether it exists', (_, { world }) => world.stage.count * 50],
    [
      'a step reads it, but predicts the same without it',
      (hero, ctx, use) => (byAnyStage(hero, ctx, use) === 1 ? 50 : 0),
    ],
  ])('stays hidden if %s', async (_, speedOf) => {
    const { match } = play(speedOf)
    const ann = await match.join()
    await match.run(300)
    expect(ann.state('stage')).toEqual([])
  })

  it('stays hidden if `visible` refuses it', async () => {
    const { match } = play(byAnyStage, { ...NEAR, visible: (_room, _viewer, { type }) => type !== 'stage' })
    const ann = await match.join()
    await match.run(300)
    expect(ann.state('stage')).toEqual([])
  })

  it('is seen only by its owner once it has one', async () => {
    const { match } = play(byAnyStage)
    const [ann, bob] = [await match.join(), await match.join()]
    match.room.world.stage.at(0).owner = bob.seat
    await match.run(400)
    expect([ann.state('stage').length, bob.state('stage').length]).toEqual([0, 1])
  })
})

describe('in edition 5, an entity with max: 1, and without a place or an owner', () => {
  const ADVICE = "add 'stage' to interest.always"

  it.each([
    [4, 1],
    [5, 0],
  ] as const)('in edition %i, reaches a client whose step reads it %i times', async (edition, count) => {
    const { match } = play(byAnyStage, NEAR, 'own', edition)
    const ann = await match.join()
    await match.run(200)
    expect(ann.state('stage')).toHaveLength(count)
  })

  it('reaches every client if `always` lists it, without a warning', async () => {
    const { match, warn } = play(byStage, { ...NEAR, always: ['stage'] }, 'own', 5)
    const ann = await match.join()
    await match.run(200)
    expect(ann.state('stage')).toMatchObject([{ speed: 70 }])
    expect(warn).not.toHaveBeenCalled()
  })

  it('is named in development if a step needs it', async () => {
    const { match, warn } = play(byAnyStage, NEAR, 'own', 5)
    await match.join()
    await match.run(200)
    expect(warn.mock.calls).toEqual([[expect.stringMatching(`entities.hero.step uses .*${ADVICE}`)]])
  })

  it('is named by the check if a step needs it', { tags: ['long'] }, async () => {
    const problems = JSON.stringify(await checkGame(dungeon(byAnyStage, NEAR, 'own', 5), { seconds: 1 }))
    expect(problems).toContain('HIDDEN_READ')
    expect(problems).toContain(ADVICE)
  })

  it.each([
    ['all', 1],
    ['own', 0],
  ] as const)("with predict: '%s', is named %i times if only an unowned entity needs it", async (predict, count) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const place = fixed(0, 500, 1 / 16)
    const game = defineGame({
      id: 'wind',
      edition: 5,
      predict,
      input: {},
      entities: {
        hero: { fields: { x: place, y: place } },
        leaf: {
          fields: { x: place, y: place },
          step(leaf, _input, { world }) {
            for (const { wind } of world.stage) leaf.x = (leaf.x + wind) % 50
          },
        },
        stage: { max: 1, fields: { wind: int(0, 9) } },
      },
    })
    const rules = defineRules(game, {
      interest: { grid: { radius: 100, around: ['hero'] } },
      onCreate(room) {
        room.spawn('stage', { wind: 1 })
        room.spawn('leaf', {})
      },
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    })
    const match = testMatch(game, rules)
    await match.join()
    await match.run(200)
    expect(warn.mock.calls.filter(([line]) => line.includes(ADVICE) && line.includes('leaf.step'))).toHaveLength(count)
  })
})

it('a deck of entities without a place stays hidden, even if a step loops over it', async () => {
  const { match } = play((_, { world }) => [...world.card][0]?.speed)
  const ann = await match.join()
  await match.run(300)
  expect(ann.state('card')).toEqual([])
})
