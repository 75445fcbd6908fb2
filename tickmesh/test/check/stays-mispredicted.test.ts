import { axis2, defineGame, defineRules, fixed, int, list, type Rules, type ShapeOf } from 'tickmesh'
import { type TestNetwork, testMatch } from 'tickmesh/testing'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'

interface Hero {
  x: number
  energy: number
  readonly trail: { readonly length: number; push(item: number): unknown; clear(): void }
}
interface Context {
  readonly predicting: boolean
  readonly tick: number
}

function gameWith(step: (hero: Hero, ctx: Context) => void = () => {}, predict: 'own' | 'all' = 'own') {
  return defineGame({
    id: 'walk',
    tickRate: 30,
    snapshotRate: 15,
    predict,
    input: { move: axis2() },
    entities: {
      hero: {
        max: 8,
        fields: { x: fixed(-9000, 9000, 1 / 8), energy: int(0, 9999), age: int(0, 9999), trail: list(int(0, 9), 4) },
        step(hero, { move }, ctx) {
          hero.x += 4 * move.x
          step(hero, ctx)
        },
      },
    },
  })
}
type Walk = ReturnType<typeof gameWith>
type Tick = NonNullable<Rules<ShapeOf<Walk>>['onTick']>

const RIGHT = { move: { x: 1, y: 0 } }
const LEFT = { move: { x: -1, y: 0 } }
const BAD: TestNetwork = { rttMs: 200, jitterMs: 120, loss: 0.15, link: 'webrtc' }
const driftsOnServer = (hero: Hero, { predicting }: Context) => {
  if (!predicting && hero.x !== 0) hero.x += Math.sign(hero.x)
}

function matchOf(game: Walk, onTick: Tick = () => {}, network: TestNetwork = {}) {
  const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }), onTick })
  return testMatch(game, rules, { network })
}

let warnings: string[] = []
beforeEach(() => {
  warnings = []
  vi.spyOn(console, 'warn').mockImplementation((text: string) => void warnings.push(text))
})
afterEach(() => void vi.restoreAllMocks())

describe('a prediction that stays wrong', () => {
  it.each(['own', 'all'] as const)('is reported once, with field, values and causes (predict: %s)', async (predict) => {
    const match = matchOf(gameWith(driftsOnServer, predict))
    ;(await match.join()).hold(RIGHT)
    await match.run(4_000)
    expect(warnings).toHaveLength(1)
    const [, server, page] =
      /hero\.x of entity 1 .*server has (\d+), the page predicted (\d+)/.exec(warnings[0] ?? '') ?? []
    expect(Number(server) - Number(page)).toBe(2)
    expect(warnings[0]).toMatch(/variable outside the world.*interest.*rules/s)
  })

  it('is reported on a bad network, too', { tags: ['long'] }, async () => {
    const match = matchOf(gameWith(driftsOnServer), undefined, BAD)
    ;(await match.join()).hold(RIGHT)
    // Snapshots that guess a late input do not count, so this takes 7 to 19 s, by the seed.
    await match.run(25_000)
    expect(warnings).toEqual([expect.stringContaining('hero.x')])
  })

  it('is reported while another player walks elsewhere', async () => {
    const match = matchOf(gameWith(driftsOnServer))
    const [ann, bob] = [await match.join(), await match.join()]
    ann.hold(RIGHT)
    bob.hold(LEFT)
    await match.run(3_000)
    expect(warnings).toEqual([expect.stringContaining('hero.x')])
  })

  it('shows the items of a list', async () => {
    const match = matchOf(
      gameWith(({ trail }, { predicting }) => {
        trail.clear()
        trail.push(predicting ? 1 : 2)
      }),
    )
    await match.join()
    await match.run(2_000)
    expect(warnings).toEqual([expect.stringMatching(/hero\.trail .*server has \[2\], the page predicted \[1\]/)])
  })
})

describe('an honest wrong prediction is not reported:', () => {
  const pushApart: Tick = ({ world }) => {
    const [a, b] = [...world.hero]
    if (a === undefined || b === undefined) return
    const overlap = Math.max(0, 30 - (b.x - a.x)) / 2
    a.x -= overlap
    b.x += overlap
  }

  it.each([
    ['one player pushes another along', {}],
    ['two players push against each other', LEFT],
  ])('%s', { tags: ['long'] }, async (_, held) => {
    const match = matchOf(gameWith(), pushApart)
    const [ann, bob] = [await match.join(), await match.join()]
    ann.hold(RIGHT)
    bob.hold(held)
    await match.run(5_000)
    expect(ann.room.stats.ownCorrections).toBeGreaterThan(50)
    expect(warnings).toEqual([])
  })

  it('one player pulls another on a long rope', async () => {
    const match = matchOf(gameWith(), ({ world }) => {
      const [a, b] = [...world.hero]
      if (a !== undefined && b !== undefined) b.x = Math.max(b.x, a.x - 200)
    })
    const [ann, bob] = [await match.join(), await match.join()]
    ann.hold(RIGHT)
    await match.run(6_000)
    expect(bob.room.stats.ownCorrections).toBeGreaterThan(50)
    expect(warnings).toEqual([])
  })

  it.each([{}, BAD])(
    'the rules move the player now and then, and count its age (%o)',
    { tags: ['long'] },
    async (network) => {
      const onTick: Tick = ({ world, tick }) => {
        for (const hero of world.hero) {
          hero.age++
          if (tick % 4 === 0) hero.x -= 10
        }
      }
      const match = matchOf(gameWith(), onTick, network)
      ;(await match.join()).hold(RIGHT)
      await match.run(8_000)
      // Another warning rightly says that the rules move a lone player.
      expect(warnings.filter((text) => !text.includes('corrected a lone player'))).toEqual([])
    },
  )

  it('inputs are late or lost, and the player reconnects', async () => {
    const match = matchOf(gameWith(), undefined, { ...BAD, loss: 0.4 })
    let calls = 0
    const ann = await match.join({ sample: () => (calls++ % 3 === 0 ? LEFT : RIGHT) })
    await match.run(4_000)
    ann.disconnect()
    await match.run(3_000)
    await ann.reconnect()
    await match.run(4_000)
    expect(ann.room.stats.ownCorrections).toBeGreaterThan(0)
    expect(warnings).toEqual([])
  })

  it('the step draws secret random numbers', async () => {
    const game = defineGame({
      id: 'dice',
      input: {},
      entities: {
        die: {
          fields: { x: fixed(0, 100, 1 / 8) },
          step(die, _, ctx) {
            if (!ctx.predicting) die.x = 100 * ctx.secretRandom()
          },
        },
      },
    })
    const match = testMatch(
      game,
      defineRules(game, { onJoin: (room, { seat }) => void room.spawn('die', { owner: seat }) }),
    )
    await match.join()
    await match.run(3_000)
    expect(warnings).toEqual([])
  })
})
