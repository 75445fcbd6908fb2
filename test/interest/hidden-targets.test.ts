/** Shots hit what interest hides from the shooter. The page learns nothing else of it, and development accepts that. */
import {
  bool,
  circle,
  defineGame,
  entityRef,
  fixed,
  grid,
  int,
  linear,
  press,
  type ShapeOf,
  type StepContext,
} from 'tickmesh'
import type { Interest, Rules } from 'tickmesh/server'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

const place = fixed(0, 2000, 1 / 64)
const speed = fixed(-1000, 1000, 1 / 64)
const moving = { x: place, y: place, vx: speed }

function define(
  onFire: (hero: never, ctx: never) => void,
  onFlight: (bullet: never, ctx: never) => void,
  predictsAll = false,
) {
  return defineGame({
    id: 'bushes',
    ...(predictsAll && { predict: () => true }),
    input: { fire: press() },
    commands: { hit: { target: entityRef() } },
    grids: { rock: grid(200, 1, int(0, 1), { cellSize: 10 }) },
    entities: {
      hero: {
        fields: { x: place, y: place, aim: place },
        step: (hero, { fire }, ctx) => void (fire && onFire(hero as never, ctx as never)),
      },
      bullet: {
        fields: moving,
        motion: linear(['x', 'vx']),
        step(bullet, _input, ctx) {
          ctx.move(bullet)
          if (bullet.x > 600 || bullet.x === 0) ctx.despawn(bullet)
          else onFlight(bullet as never, ctx as never)
        },
      },
      deer: { max: 6, fields: { ...moving, hides: bool() }, motion: linear(['x', 'vx']), hitbox: circle(10) },
      hare: { max: 6, fields: { ...moving, hides: bool() }, motion: linear(['x', 'vx']) },
      card: { fields: { value: int(0, 9) } },
    },
  })
}

type Bushes = ShapeOf<ReturnType<typeof define>>
type Context = StepContext<Bushes>
type Step<Name extends 'hero' | 'bullet'> = (entity: ReturnType<Context['world'][Name]['at']>, ctx: Context) => unknown
type Animal = { readonly x: number; readonly vx?: number; readonly hides?: boolean }

const UNDECIDED: Interest<Bushes> = {
  grid: { radius: 100, around: ['hero'] },
  visible: (_room, _viewer, entity) => !('hides' in entity && entity.hides),
}
const VIEW = { ...UNDECIDED, hitsHidden: true }
const IN_BUSH = { x: 40, hides: true }
const FAR = { x: 300 }
const launch: Step<'hero'> = (_, ctx) => ctx.spawn('bullet', { x: 1, vx: 600 })

interface Hunt {
  readonly animals: readonly Animal[]
  readonly onFire?: Step<'hero'>
  readonly onFlight?: Step<'bullet'>
  readonly interest?: Interest<Bushes> | null
  /** Whether the client predicts every entity that it receives, and shots are tested against that prediction. */
  readonly predictsAll?: boolean
}

/** A hero at x = 0 fires once. There is a deer and a hare for each of `animals`. */
async function hunt({ animals, onFire = launch, onFlight = () => {}, interest = VIEW, predictsAll }: Hunt) {
  const hits: number[] = []
  const warnings: string[] = []
  const drawn = new Set<number>()
  const rules: Rules<Bushes> = {
    ...(interest && { interest }),
    onCreate(room) {
      for (const animal of animals) for (const type of ['deer', 'hare'] as const) room.spawn(type, animal)
      room.spawn('card', { value: 7 })
      room.world.rock.set(150, 0, 1)
    },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    commands: {
      hit: (room, { target }) => void hits.push((room.world.deer.get(target) ?? room.world.hare.get(target))?.x ?? -1),
    },
  }
  const log = ({ event, message }: { event: string; message: string }) =>
    void (event.startsWith('hidden-') && warnings.push(message))
  const lab = new Lab({ game: define(onFire, onFlight, predictsAll), rules, seed: 1, development: true, log })
  const ann = await lab.join({ path: { rttMs: 100 }, sample: () => ({}) })
  ann.onFrame((view) => {
    for (const { x } of [...view.deer, ...view.hare]) drawn.add(x)
  })
  await lab.run(400)
  ann.press('fire')
  await lab.run(800)
  return { hits, warnings, drawn: [...drawn] }
}

const hitIn =
  (
    worldOf: (bullet: Parameters<Step<'bullet'>>[0], ctx: Context) => ReturnType<Context['seenBy']>['world'],
  ): Step<'bullet'> =>
  (bullet, ctx) =>
    worldOf(bullet, ctx).hare.within(bullet.x, bullet.y, 8, ({ id }) => {
      ctx.command('hit', { target: id })
      ctx.despawn(bullet)
    })

const ray: Step<'hero'> = (hero, ctx) => {
  const hit = ctx.seenBy(hero).raycast(hero, 0)
  if (hit) ctx.command('hit', { target: hit.id })
  hero.aim = hit?.distance ?? 0
}

describe.each([
  ['in a bush', IN_BUSH],
  ['beyond the view', FAR],
])('an animal %s is hit, never drawn, and no hidden read is reported', (_, animal) => {
  it.each<[string, Partial<Hunt>]>([
    ['by a ray', { onFire: ray }],
    ['by a bullet that uses seenBy', { onFlight: hitIn((bullet, ctx) => ctx.seenBy(bullet).world) }],
    ['by a bullet that uses ctx.world', { onFlight: hitIn((_, ctx) => ctx.world) }],
  ])('%s', { tags: ['long'] }, async (_, shot) => {
    expect(await hunt({ animals: [animal], ...shot })).toEqual({ hits: [animal.x], warnings: [], drawn: [] })
  })
})

const blast: Step<'hero'> = (hero, ctx) => ctx.seenBy(hero).within(0, 0, 90, (target) => ctx.command('hit', { target }))

describe.each<[string, Partial<Hunt>]>([
  ['a ray', { onFire: ray }],
  ['a blast', { onFire: blast }],
  ['a bullet', { onFlight: hitIn((bullet, ctx) => ctx.seenBy(bullet).world) }],
])('%s', (_, shot) => {
  it('passes through a hidden animal with hitsHidden: false', { tags: ['long'] }, async () => {
    const interest = { ...VIEW, hitsHidden: false }
    expect(await hunt({ animals: [IN_BUSH, { x: 80 }], interest, ...shot })).toMatchObject({ hits: [80], warnings: [] })
  })

  it('warns a game without hitsHidden once, and only if it hits a hidden animal', { tags: ['long'] }, async () => {
    const warningsOf = async (...animals: Animal[]) => (await hunt({ animals, interest: UNDECIDED, ...shot })).warnings
    expect(await warningsOf(IN_BUSH, IN_BUSH)).toEqual([expect.stringContaining('hitsHidden')])
    expect(await warningsOf({ x: 20 }, { x: 200, hides: true })).toEqual([])
  })
})

it('with hitsHidden: false, a ray passes through a hidden animal that the client would predict', async () => {
  const interest = { ...VIEW, hitsHidden: false }
  const { hits } = await hunt({ animals: [IN_BUSH, { x: 80 }], interest, onFire: ray, predictsAll: true })
  expect(hits).toEqual([80])
})

describe("the server's seenBy", () => {
  const animals = [FAR, { x: 50, vx: 9 }, IN_BUSH, { x: 900, vx: -70 }, { x: 60 }, { x: 700, vx: 33 }]
  async function seenWith(interest: Interest<Bushes> | null) {
    let seen: unknown
    const onFire: Step<'hero'> = (hero, ctx) => {
      const { deer, hare, rock, card } = ctx.seenBy(hero).world
      if (ctx.predicting) return
      // The animals that move tell the moment.
      const ages = [...deer, ...hare].map(({ x, vx }) =>
        vx ? (x - (animals.find((one) => 'vx' in one && one.vx === vx)?.x ?? 0)) / vx : 0,
      )
      const [age = 0] = ages.filter(Boolean)
      const isOneMoment = ages.every((each) => each === 0 || Math.abs(each - age) < 0.03)
      seen = {
        counts: [deer.count, hare.count],
        isInOrder: [deer, hare].every((table) => [...table].every(({ id }, n) => n === 0 || id > table.at(n - 1).id)),
        isOneMoment,
        isPast: ctx.tick * ctx.dt - age > 0.1,
        rock: rock.get(150, 0),
        cards: card.count,
      }
    }
    await hunt({ animals, onFire, interest })
    return seen
  }

  it('has shown and hidden entities and cells at one past moment, in their order, but none without a place', async () => {
    const whole = await seenWith(null)
    expect(whole).toMatchObject({ isInOrder: true, isOneMoment: true, isPast: true, rock: 1, cards: 1 })
    expect(await seenWith(VIEW)).toEqual({ ...(whole as object), cards: 0 })
  })
})

describe('development', { tags: ['long'] }, () => {
  const bounce: Step<'bullet'> = (bullet, ctx) =>
    ctx.seenBy(bullet).world.hare.within(bullet.x, bullet.y, 30, () => {
      bullet.vx = -600
    })

  it.each([110, 300])('accepts a bullet that bounces off something beyond the view, at %d', async (x) => {
    expect((await hunt({ animals: [{ x }], onFlight: bounce })).warnings).toEqual([])
  })

  it('names a missile that steers towards a hidden target', async () => {
    const onFlight: Step<'bullet'> = (bullet, ctx) => {
      for (const hare of ctx.seenBy(bullet).world.hare) bullet.y = hare.x
    }
    const { warnings } = await hunt({ animals: [IN_BUSH], onFlight })
    expect(warnings).toEqual([expect.stringContaining('bullet.step uses a loop over ctx.seenBy(…).world.hare')])
  })

  it('names a laser sight that measures the way to a hidden target', async () => {
    const onFire: Step<'hero'> = (hero, ctx) => {
      hero.aim = ctx.seenBy(hero).raycast(hero, 0)?.distance ?? 0
    }
    const { warnings } = await hunt({ animals: [IN_BUSH], onFire })
    expect(warnings).toEqual([expect.stringMatching(/hero\.step uses ctx\.seenBy\(…\)\.raycast\(…\).*wrong hero\.aim/)])
  })

  it('names a step that needs an entity without a place, even if it then gives a command', async () => {
    const onFire: Step<'hero'> = (hero, ctx) => {
      for (const card of ctx.world.card) {
        hero.aim = card.value
        ctx.command('hit', {})
      }
    }
    expect((await hunt({ animals: [], onFire })).warnings).toEqual([expect.stringContaining('ctx.world.card')])
  })
})
