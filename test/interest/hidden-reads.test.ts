/** Development and `tickmesh check` name a predicted step that needs what its page lacks. */
import { checkGame, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { YardMatch } from '../physics/near-game.ts'
import { dungeon, NEAR, type Speed } from './dungeon.ts'

afterEach(() => void vi.restoreAllMocks())

/** Two players play for a moment, and the first one presses once. */
async function warningsOf(played: ReturnType<typeof dungeon>, development = true): Promise<string[]> {
  const lines: string[] = []
  const lab = new Lab({
    ...played,
    seed: 1,
    development,
    log: ({ event, message }) => void (event === 'hidden-read' && lines.push(message)),
  })
  const player = { path: { rttMs: 20 }, sample: () => ({}), displayHz: 0 }
  const [ann] = [await lab.join(player), await lab.join(player)]
  await lab.run(200)
  ann.press('use')
  await lab.run(200)
  return lines
}

const third: Speed = (_, { world }) => world.tile.at(3).speed
const ofOther =
  (field: 'mana' | 'mood'): Speed =>
  (hero, { world }) =>
    world.hero.ownedBy(3 - hero.owner)?.[field]

const sumWithin =
  (radius: number): Speed =>
  (hero, { world }) => {
    let sum = 0
    world.tile.within(hero.x, hero.y, radius, (tile) => {
      sum += tile.speed / 10
    })
    return sum
  }

describe('a predicted step that needs what interest hides', () => {
  it.each<[string, Speed, string]>([
    ['ctx.world.tile.at(3)', third, 'by its id'],
    ['ctx.world.tile.count', (_, { world }) => world.tile.count, 'counts only the others'],
    ['a loop over ctx.world.tile', (_, { world }) => [...world.tile][0]?.speed, 'further away than 300'],
    ['ctx.world.tile.get(id)', (hero, { world }) => world.tile.get(hero.goal)?.speed, "add 'tile' to interest.always"],
    ['ctx.world.tile.within(…)', sumWithin(600), 'widen the view'],
    ['ctx.world.hero.ownedBy(seat)', (hero, { world }) => world.hero.ownedBy(3 - hero.owner) && 50, 'each hero'],
    ['ctx.world.mud.get(…)', (_, { world }) => world.mud.get(499, 0), 'cellSize of 10'],
    ['a loop over ctx.world.card', (_, { world }) => [...world.card][0]?.speed, 'card has no fields "x" and "y"'],
    ['a loop over ctx.world.pole', (_, { world }) => [...world.pole][0]?.speed, 'interest.extents'],
  ])('is named once, with its read: %s', { tags: ['long'] }, async (read, speedOf, hint) => {
    const warnings = await warningsOf(dungeon(speedOf))
    expect(warnings).toEqual([expect.stringContaining(`entities.hero.step uses ${read}, but`)])
    expect(warnings[0]).toContain('So the page predicts a wrong hero.y.')
    expect(warnings[0]).toContain(hint)
  })

  it('is named if it reads only once, at a press', async () => {
    const warnings = await warningsOf(dungeon((hero, ctx, use) => (use ? third(hero, ctx, use) : 0)))
    expect(warnings).toEqual([expect.stringContaining('tile.at(3)')])
  })

  it('is named if it only paints cells with what it has read', async () => {
    const paint: Speed = (hero, ctx, use) => void ctx.world.mud.set(hero.x / 10, 0, third(hero, ctx, use) ?? 0)
    expect(await warningsOf(dungeon(paint))).toEqual([expect.stringMatching(/tile\.at\(3\).*wrong cells of mud/)])
  })

  it("is named with predict: 'all'", async () => {
    expect(await warningsOf(dungeon(third, NEAR, 'all'))).toEqual([expect.stringContaining('tile.at(3)')])
  })

  it('is named if `visible` hides the entity', async () => {
    const played = dungeon(sumWithin(100), { visible: (_room, _viewer, it) => !(it.type === 'tile' && it.isCloaked) })
    expect(await warningsOf(played)).toEqual([expect.stringContaining('each tile that interest.visible refuses')])
  })

  it('is named if `center` looks away from the hero', async () => {
    const played = dungeon(sumWithin(100), { grid: { radius: 300 }, center: () => ({ x: 4000, y: 0 }) })
    expect(await warningsOf(played)).toEqual([expect.stringContaining('tile.within')])
  })

  it('is named by testMatch before the page throws', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const { game, rules } = dungeon((_, { world }) => world.tile.at(15).speed)
    const match = testMatch(game, rules)
    await expect(match.join().then(() => match.run(500))).rejects.toThrow('a page has only the entities that it sees')
    expect(warn).toHaveBeenCalledWith(expect.stringMatching(/tile\.at\(15\).*the step throws on the page/))
  })

  it('is an error of checkGame', { tags: ['long'] }, async () => {
    const problems = await checkGame(dungeon(third), { seconds: 1 })
    expect(problems.filter(({ code }) => code === 'HIDDEN_READ')).toEqual([
      {
        level: 'error',
        code: 'HIDDEN_READ',
        where: 'entities.hero.step',
        message: expect.stringMatching(/tile\.at\(3\).*wrong hero\.y\.$/),
        remedy: expect.stringMatching(/^Find a near tile.*interest\.always\.$/),
      },
    ])
  })

  it('is not looked for in production', async () => {
    expect(await warningsOf(dungeon(third), false)).toEqual([])
  })
})

describe("a predicted step that needs another player's private field", () => {
  it.each([
    ['mana', 'hero.mana is ownerOnly'],
    ['mood', 'hero.mood is teamOnly'],
  ] as const)('is named, also without interest: %s', async (field, text) => {
    expect(await warningsOf(dungeon(ofOther(field), null))).toEqual([expect.stringContaining(text)])
  })

  it('is fine if the two are teammates', async () => {
    const { game, rules } = dungeon(ofOther('mood'))
    const onJoin: typeof rules.onJoin = (room, player) => {
      player.team = 1
      return rules.onJoin?.(room, player)
    }
    expect(await warningsOf({ game, rules: { ...rules, onJoin } })).toEqual([])
  })
})

describe('no warning comes for a step that', () => {
  it.each<[string, Speed]>([
    [
      'loops over all, and uses the near ones',
      (hero, { world }) => [...world.tile].find(({ x }) => x === hero.x)?.speed,
    ],
    ['searches within the view', sumWithin(250)],
    ['reads the cell under the hero', (hero, { world }) => world.mud.get(hero.x / 10, hero.y / 10)],
    ['paints near and far cells', (_, { world }) => void world.mud.fill(0, 0, 500, 1, 2)],
    ['reads its own private field', (hero, { world }) => world.hero.ownedBy(hero.owner)?.mana],
    ['reads hidden things only on the server', (hero, ctx, use) => (ctx.predicting ? 0 : third(hero, ctx, use))],
    [
      'loops by index',
      (hero, { world }) => {
        for (let n = 0; n < world.tile.count; n++) if (world.tile.at(n).x === hero.x) return world.tile.at(n).speed
        return 0
      },
    ],
  ])('%s', { tags: ['long'] }, async (_, speedOf) => {
    expect(await warningsOf(dungeon(speedOf))).toEqual([])
  })

  it('reads a type in `always`', async () => {
    expect(await warningsOf(dungeon(third, { ...NEAR, always: ['tile'] }))).toEqual([])
  })
})

describe('a predicted body', () => {
  it.each([
    [5, [expect.stringContaining('entities.player.body touches a ball')]],
    [300, []],
  ])('is named if it touches a hidden one (radius %d)', { tags: ['long'] }, async (radius, expected) => {
    const lines: string[] = []
    const match = new YardMatch(
      () => {},
      { interest: { grid: { around: ['player'], radius } } },
      { log: ({ event, message }) => void (event === 'hidden-read' && lines.push(message)) },
    )
    await match.join({ x: 0, y: 0 })
    await match.onServer((room) => {
      room.spawn('ball', { x: -500, y: 0, vx: 600 })
      room.spawn('ball', { x: 900, y: 500, vx: 100 })
    })
    await match.lab.run(1500)
    expect(lines).toEqual(expected)
  })
})
