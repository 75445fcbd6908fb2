/** Which pages get an entity without a place, such as the `stage` of a game with rounds. */
import { defineGame, defineRules, fixed, int } from 'tickmesh'
import { checkGame, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { dungeon, NEAR, type Speed } from './dungeon.ts'

const byStage: Speed = (_, { world }) => world.stage.at(0).speed
const ALWAYS = { ...NEAR, always: ['stage'] } as const
const byAnyStage: Speed = (_, { world }) => [...world.stage][0]?.speed

afterEach(() => void vi.restoreAllMocks())

function play(...args: Parameters<typeof dungeon>) {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const { game, rules } = dungeon(...args)
  return { match: testMatch(game, rules), warn }
}

describe('an entity with max: 1 that `always` lists', () => {
  it.each([true, false])(
    'is in the first snapshot of a page whose step reads it (development: %s)',
    async (development) => {
      const lines: string[] = []
      const lab = new Lab({
        ...dungeon(byStage, ALWAYS),
        seed: 1,
        development,
        log: ({ event }) => void lines.push(event),
      })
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

  it('does not wait for the byte budget', async () => {
    const { match } = play(byStage, {
      ...NEAR,
      budgetBytesPerSecond: 100,
      maxStalenessMs: 2000,
      always: ['tile', 'stage'],
    })
    const ann = await match.join()
    for (let speed = 1; speed < 6; speed++) {
      match.room.call(() => {
        for (const tile of match.room.world.tile) tile.speed = 90 * speed
        match.room.world.stage.at(0).speed = speed
      })
      await match.run(300)
      expect(ann.state('stage')).toMatchObject([{ speed }])
    }
  })

  it('is still there after a reconnect', async () => {
    const { match, warn } = play(byStage, ALWAYS)
    const ann = await match.join()
    ann.disconnect()
    await match.run(300)
    await ann.reconnect()
    await match.run(300)
    expect(ann.state('stage')).toMatchObject([{ speed: 70 }])
    expect(warn).not.toHaveBeenCalled()
  })

  it('causes no warning', async () => {
    const { match, warn } = play(byStage, ALWAYS)
    const ann = await match.join()
    await match.run(200)
    expect(ann.state('stage')).toMatchObject([{ speed: 70 }])
    expect(warn).not.toHaveBeenCalled()
  })
})

describe('an entity with max: 1, and without a place or an owner', () => {
  const ADVICE = "add 'stage' to interest.always"

  it('stays hidden, even from a client whose step reads it', async () => {
    const { match } = play(byAnyStage)
    const ann = await match.join()
    await match.run(300)
    expect(ann.state('stage')).toEqual([])
  })

  it('is seen only by its owner once it has one', async () => {
    const { match } = play(byAnyStage)
    const [ann, bob] = [await match.join(), await match.join()]
    match.room.call(() => (match.room.world.stage.at(0).owner = bob.seat))
    await match.run(400)
    expect([ann.state('stage').length, bob.state('stage').length]).toEqual([0, 1])
  })

  it('is named in development if a step needs it', async () => {
    const { match, warn } = play(byAnyStage)
    await match.join()
    await match.run(200)
    expect(warn.mock.calls).toEqual([[expect.stringMatching(`entities.hero.step uses .*${ADVICE}`)]])
  })

  it('is named by the check if a step needs it', { tags: ['long'] }, async () => {
    const problems = JSON.stringify(await checkGame(dungeon(byAnyStage), { seconds: 1 }))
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
