/** A client predicts a rival whose step needs what that client never gets. */
import {
  axis,
  clamp,
  defineGame,
  defineRules,
  fixed,
  float32,
  int,
  level,
  list,
  ownerOnly,
  parentRef,
  press,
  privateInput,
  publicInput,
  record,
  teamOnly,
} from 'tickmesh'
import { checkGame } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { checkWithCopies } from '../../tickmesh/src/testing/check/check-game.ts'

const place = fixed(0, 4000, 1 / 256)

interface Setup {
  readonly by: 'open' | 'goal' | 'plan' | 'path' | 'order' | 'run' | 'aim' | 'areTeammates'
  readonly predict?: 'own' | 'all' | ((entity: { owner: number }, seat: number) => boolean)
  readonly isFloat?: boolean
  readonly hasHat?: boolean
  readonly areMates?: boolean
  readonly goal?: number
  readonly aims?: boolean
  readonly hasInterest?: boolean
  readonly spectates?: boolean
}

/** Heroes start at 500, and walk to their goal at one unit a tick. */
function lane({ by, predict = 'all', isFloat, hasHat, areMates, hasInterest, goal = 3000 }: Setup) {
  const game = defineGame({
    id: 'lane',
    predict,
    input: { run: privateInput(axis()), aim: axis() },
    entities: {
      hero: {
        max: 4,
        fields: {
          ...{ x: isFloat ? float32() : place, y: place, open: place, goal: ownerOnly(place), plan: teamOnly(place) },
          ...{ path: ownerOnly(list(place, 2)), order: ownerOnly(record({ x: place })), mana: ownerOnly(int(0, 9)) },
        },
        step(hero, input, ctx) {
          hero.mana = (hero.mana + 1) % 10
          const { x, open, goal, plan, path, order, owner } = hero
          const areTeammates = ctx.areTeammates(owner, owner) ? open : x
          const to = {
            open,
            goal,
            plan,
            path: [...path][0] ?? x,
            order: order.x,
            run: x + input.run,
            aim: x + input.aim,
            areTeammates,
          }
          hero.x += clamp(to[by] - x, -1, 1)
        },
      },
      hat: { max: 4, fields: { x: place, y: place, on: hasHat ? parentRef() : int(0, 1) } },
    },
  })
  const rules = defineRules(game, {
    ...(hasInterest && { interest: { visible: () => true } }),
    onJoin(room, player) {
      player.team = areMates ? 1 : player.seat
      const goals = { open: goal, goal, plan: goal, path: [goal], order: { x: goal } }
      const { id } = room.spawn('hero', { owner: player.seat, x: 500, ...goals })
      if (hasHat) room.spawn('hat', { x: 500, on: id })
    },
  })
  return { game, rules }
}

async function play(setup: Setup) {
  const warnings: string[] = []
  const lab = new Lab({
    ...lane(setup),
    seed: 1,
    spectators: {},
    log: ({ event, message }) => void (event === 'hidden-guess' && warnings.push(message)),
  })
  const player = {
    path: { rttMs: 100 },
    sample: () => ({ run: 1, aim: setup.aims ? Math.sin(lab.scheduler.now() / 50) : 0 }),
    report: () => {},
  }
  const [first] = [await lab.join(player), await lab.join(player)]
  const ann = setup.spectates ? await lab.join({ ...player, spectateMs: 0 }) : first
  const room = lab.host.rooms.get('main')
  const frames: { x: number; hat: number; tick: number; viewTick: number }[] = []
  ann.onFrame(({ hero, hat }, { tick, viewTick }) =>
    frames.push({ x: hero.ownedBy(2)?.x ?? 0, hat: [...hat][1]?.x ?? 0, tick, viewTick }),
  )
  await lab.run(2500)
  /** How far the last frames draw the walking rival from its true position at that time. */
  const errorAt = (time: 'tick' | 'viewTick') => {
    const start = (room?.world.hero.ownedBy(2)?.x ?? 0) - (room?.tick ?? 0)
    return Math.max(...frames.slice(-20).map((frame) => Math.abs(frame.x - start - frame[time])))
  }
  return { lab, room, warnings, frames, errorAt }
}

it.each<Setup>([
  { by: 'goal' },
  { by: 'goal', predict: () => true },
  { by: 'goal', isFloat: true },
  { by: 'goal', hasHat: true },
  { by: 'goal', predict: () => true, hasInterest: true },
  { by: 'goal', spectates: true },
  { by: 'goal', aims: true },
  { by: 'plan' },
  { by: 'path' },
  { by: 'order' },
  { by: 'areTeammates' },
])('the secret is named: %o', { tags: ['long'] }, async (setup) => {
  const { warnings, frames } = await play(setup)
  expect(warnings).toEqual([expect.stringMatching(`^\\S+\\.${setup.by} .*wrong hero.x`)])
  if (setup.hasHat) expect(frames.at(-1)?.hat).toBeCloseTo(frames.at(-1)?.x ?? 0, 1)
})

it.each<Setup>([{ by: 'open' }, { by: 'plan', areMates: true }, { by: 'goal', predict: 'own' }])(
  'hidden fields that no client misses change nothing: %o',
  async (setup) => {
    const { warnings, errorAt } = await play(setup)
    expect(warnings).toEqual([])
    expect(errorAt(setup.predict === 'own' ? 'viewTick' : 'tick')).toBeLessThan(0.1)
  },
)

it.each<Setup>([{ by: 'run' }, { by: 'aim', aims: true }])(
  'an input that is not public needs no warning: %o',
  { tags: ['long'] },
  async (setup) => {
    expect((await play(setup)).warnings).toEqual([])
  },
)

it('a client draws what `predict` says, also of a rival with a secret', { tags: ['long'] }, async () => {
  for (const by of ['goal', 'plan', 'path'] as const) {
    const { warnings, errorAt } = await play({ by })
    expect(warnings).toEqual([expect.stringContaining(`fields.${by} `)])
    expect(errorAt('viewTick')).toBeGreaterThan(0.5)
  }
  const { warnings, errorAt } = await play({ by: 'goal', predict: (hero, seat) => hero.owner === seat })
  expect(warnings).toEqual([])
  expect(errorAt('viewTick')).toBeLessThan(0.1)
})

it('a rival who joins the team is predicted rightly, without a jump', { tags: ['long'] }, async () => {
  const { lab, room, errorAt, frames } = await play({ by: 'plan' })
  for (const player of room?.players.values() ?? []) room?.call(() => (player.team = 1))
  await lab.run(4000)
  expect(errorAt('tick')).toBeLessThan(0.1)
  const xs = frames.map(({ x }) => x).filter((x) => x > 0)
  expect(Math.max(...xs.map((x, n) => Math.abs(x - (xs[n - 1] ?? x))))).toBeLessThan(5)
})

it('`tickmesh check` warns, and `checkGame` does not fail a test for it', { tags: ['long'] }, async () => {
  const checked = lane({ by: 'goal' }) as unknown as Parameters<typeof checkWithCopies>[0]
  const copies = { forServer: async () => checked, forPage: async () => checked.game }
  const found = expect.objectContaining({ level: 'warning', code: 'HIDDEN_GUESS', where: 'entities.hero.fields.goal' })
  expect(await checkWithCopies(checked, copies, { seconds: 1 })).toContainEqual(found)
  expect(await checkGame(checked, { seconds: 1 })).not.toContainEqual(found)
})

it('a rival who turns and dashes is drawn the same with an unrelated hidden field', { tags: ['long'] }, async () => {
  const pathWith = async (hides: boolean) => {
    const game = defineGame({
      id: 'dash',
      predict: 'all',
      input: { run: publicInput(axis()), dash: press() },
      entities: {
        hero: {
          fields: { x: place, y: place, boost: int(0, 9), ammo: hides ? ownerOnly(int(0, 9)) : int(0, 9) },
          step(hero, { run, dash }) {
            hero.boost = dash ? 9 : Math.max(0, hero.boost - 1)
            hero.x += run * (1 + hero.boost)
          },
        },
      },
    })
    const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 2000 }) })
    const lab = new Lab({ game, rules, seed: 1 })
    let samples = 0
    const sample = () => ({ run: ++samples % 22 < 11 ? 1 : -1, dash: samples % 17 === 0 })
    const path = { rttMs: 100 }
    const [ann] = [await lab.join({ path }), await lab.join({ path, sample })]
    const xs: number[] = []
    ann.onFrame(({ hero }) => xs.push(hero.ownedBy(2)?.x ?? 0))
    await lab.run(5000)
    expect(ann.stats.corrections).toBeGreaterThan(20)
    return xs
  }
  expect(await pathWith(true)).toEqual(await pathWith(false))
})

it.each([1.2, 3])(
  'a rival that the rules have held back by %d a tick is drawn in the present',
  { tags: ['long'] },
  async (gust) => {
    const game = defineGame({
      id: 'wind',
      predict: 'all',
      input: {},
      entities: {
        hero: {
          fields: { x: place, y: place, ammo: ownerOnly(int(0, 9)) },
          step(hero) {
            hero.x += 3
          },
        },
      },
    })
    const rules = defineRules(game, {
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: room.world.hero.ownedBy(1)?.x ?? 9 }),
      onTick(room) {
        for (const hero of room.world.hero) hero.x -= gust
      },
    })
    const lab = new Lab({ game, rules, seed: 1, development: false })
    const player = { path: { rttMs: 100 }, report: () => {} }
    const [ann] = [await lab.join(player), await lab.join(player)]
    let gap = Number.NaN
    ann.onFrame(({ hero }) => {
      gap = Number(hero.ownedBy(1)?.x) - Number(hero.ownedBy(2)?.x)
    })
    await lab.run(2000)
    expect(Math.abs(gap)).toBeLessThan(1)
  },
)

it.each([false, true])(
  'an input that a motion reads after the level is named, and its entity still moves; with interest: %s',
  { tags: ['long'] },
  async (hasInterest) => {
    const game = defineGame({
      id: 'ice',
      level: level<{ pace: number }>(),
      input: { run: axis() },
      entities: {
        hero: {
          fields: { x: place, y: place },
          motion(hero, held, _dt, map) {
            hero.x += map.pace * held.run
          },
        },
      },
    })
    const rules = defineRules(game, {
      ...(hasInterest && { interest: { visible: () => true } }),
      onCreate: (room) => room.setLevel({ pace: 1 }),
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    })
    const warnings: string[] = []
    const lab = new Lab({
      game,
      rules,
      seed: 1,
      log: ({ level, message }) => void (level !== 'info' && warnings.push(message)),
    })
    const player = { path: { rttMs: 100 }, sample: () => ({ run: 1 }) }
    const [ann] = [await lab.join(player), await lab.join(player)]
    await lab.run(1500)
    expect(warnings).toEqual([expect.stringContaining('input.run is no publicInput, but a motion')])
    expect(ann.debug.server.hero.ownedBy(2)?.x).toBeGreaterThan(60)
  },
)
