/** The options and defaults of interest that say from where a player sees, and how many bytes it gets. */
import { defineGame, fixed, linear, type Predict, press, type ShapeOf } from 'tickmesh'
import type { Interest, Rules } from 'tickmesh/server'
import { checkGame, testMatch } from 'tickmesh/testing'
import { afterEach, describe, expect, it, vi } from 'vitest'

afterEach(() => void vi.restoreAllMocks())

const place = fixed(0, 1000, 1 / 256)
const fields = { x: place, y: place }

describe('a bullet that passes a distant player', () => {
  const game = defineGame({
    id: 'corridor',
    input: { fire: press() },
    messages: { toClient: { hum: {} } },
    entities: {
      hero: {
        fields,
        step(hero, { fire }, ctx) {
          if (fire) ctx.spawn('bullet', { x: hero.x, vx: 600 })
        },
      },
      bullet: {
        fields: { ...fields, vx: place },
        motion: linear(['x', 'vx']),
        step: (bullet, _input, ctx) => (bullet.x > 400 ? ctx.despawn(bullet) : ctx.move(bullet)),
      },
    },
  })
  type Corridor = ShapeOf<typeof game>
  const rulesOf = (interest: Interest<Corridor>): Rules<Corridor> => ({
    interest,
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 300 * (seat - 1) }),
    onTick(room) {
      const other = room.world.hero.ownedBy(2)
      if (other) room.sendToViewers(other, 'hum', {})
    },
  })

  async function fire(interest: Interest<Corridor>) {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    const match = testMatch(game, rulesOf(interest))
    const [ann] = [await match.join(), await match.join()]
    let isShown = false
    ann.room.onFrame((view) => {
      isShown ||= view.hero.count > 1
    })
    ann.press('fire')
    await match.run(800)
    return { isShown, isHeard: ann.messages('hum').length > 0, warnings: warn.mock.calls.flat() }
  }

  it('shows nothing if `around` names only the hero', async () => {
    const seen = await fire({ grid: { radius: 80, around: ['hero'] } })
    expect(seen).toEqual({ isShown: false, isHeard: false, warnings: [] })
  })

  it('shows the player if `around` names bullets, too', async () => {
    const seen = await fire({ grid: { radius: 80, around: ['hero', 'bullet'] } })
    expect(seen).toEqual({ isShown: true, isHeard: true, warnings: [] })
  })

  it('is an error of checkGame if the rule does not say which types see', { tags: ['long'] }, async () => {
    const problems = await checkGame({ game, rules: rulesOf({ grid: { x: 'x', y: 'y', radius: 80 } }) }, { seconds: 2 })
    expect(problems).toMatchObject([{ level: 'error', remedy: expect.stringContaining("around: ['hero']") }])
  })

  it.each<[Interest<Corridor>, string]>([
    [{ grid: { radius: 80 } }, 'does not say which entities see'],
    [{ grid: { x: 'x', y: 'y', radius: 80 } }, 'does not say which entities see'],
    [{ grid: { radius: 80, around: [] } }, 'around is []'],
    [{ grid: { radius: 80, around: ['heroe' as never] } }, 'These have a place: hero, bullet'],
    [{ grid: { radius: 80, around: 'hero' as never } }, 'around is "hero"'],
    [{ grid: { radius: 80, around: ['hero'] }, center: () => undefined }, 'both `center` and `grid.around`'],
  ])('cannot be fired with the rule %j', async (interest, text) => {
    await expect(fire(interest)).rejects.toThrow(text)
  })
})

describe('bees that a page predicts, and that need more than 4,000 bytes a second', { tags: ['long'] }, () => {
  async function corrections(predict: Predict, budget?: number): Promise<number> {
    const game = defineGame({
      id: 'bees',
      predict: predict as 'all',
      input: {},
      entities: {
        hero: { fields },
        bee: {
          fields,
          step(bee, _input, ctx) {
            bee.x += 4 * ctx.random() - 2
            bee.y += 4 * ctx.random() - 2
          },
        },
      },
    })
    const match = testMatch(game, {
      onCreate(room) {
        for (let n = 0; n < 120; n++) room.spawn('bee', { x: 500, y: 500 })
      },
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 500, y: 500 }),
      interest: { grid: { radius: 900, around: ['hero'] }, ...(budget && { budgetBytesPerSecond: budget }) },
    })
    const ann = await match.join()
    await match.run(500)
    const before = ann.room.stats.corrections
    await match.run(500)
    return ann.room.stats.corrections - before
  }

  it.each<[string, Predict, number?]>([
    ["'all' and no budget", 'all'],
    ['a function and no budget', () => true],
    ['a budget of Infinity', 'all', Infinity],
  ])('are never corrected with %s', async (_, predict, budget) => {
    expect(await corrections(predict, budget)).toBe(0)
  })

  it('still wait for a budget that the author has set', async () => {
    expect(await corrections('all', 4000)).toBeGreaterThan(0)
  })
})
