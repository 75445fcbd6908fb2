/** Tests that screens show a teleport as one jump, with each choice of `predict`, and that nothing of the old place stays. */
import { defineGame, fixed, int, type ShapeOf } from '@tickmesh/shared'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const flat = physics2d({ unitsPerMetre: 100 })
const space = physics3d({ unitsPerMetre: 100, gravity: { x: 0, y: 0, z: 0 } })
/** A ball teleports itself to `toX` in tick `atTick`, so clients can predict that. */
const PORTAL = { atTick: int(0, 100_000), toX: int(0, 4_000) }
const HOME = 100

function step(ball: { x: number; atTick: number; toX: number; teleported(): void }, _: unknown, ctx: { tick: number }) {
  if (ball.atTick !== ctx.tick) return
  ball.x = ball.toX
  ball.teleported()
}

const flatGame = (predict: 'own' | 'all' | 'near') =>
  defineGame({
    id: 'portals',
    predict,
    snapshotRate: 20,
    input: {},
    entities: {
      ball: { fields: { ...flat.fields, ...PORTAL }, body: flat.body({ shape: { kind: 'circle', radius: 12 } }), step },
    },
  })
type Portals = ShapeOf<ReturnType<typeof flatGame>>

/** The game's code treats these as `flatGame`, whose fields they have in part or in full. */
const otherGames = {
  '3D': defineGame({
    id: 'portals',
    input: {},
    entities: {
      ball: {
        fields: { ...space.fields, ...PORTAL },
        body: space.body({ shape: { kind: 'sphere', radius: 12 } }),
        step,
      },
    },
  }),
  'no bodies': defineGame({
    id: 'portals',
    input: {},
    entities: { ball: { fields: { x: fixed(0, 4_000, 1 / 16), y: fixed(0, 4_000, 1 / 16), ...PORTAL }, step } },
  }),
}

type Kind = 'own' | 'all' | 'near' | keyof typeof otherGames
const gameOf = (kind: Kind) =>
  kind === '3D' || kind === 'no bodies' ? (otherGames[kind] as unknown as ReturnType<typeof flatGame>) : flatGame(kind)

const PATHS = { good: { rttMs: 80, ordered: true }, bad: { rttMs: 200, jitterMs: 30, loss: 0.15, ordered: false } }

/** A player with a ball of its own at y = 0, who watches one more ball. */
async function watch(kind: Kind, path: keyof typeof PATHS, displayHz: number) {
  const lab = new Lab<Portals>({ game: gameOf(kind), rules: {}, seed: 2, development: false, graceMs: 10_000 })
  const page = await lab.join({ path: PATHS[path], redials: () => PATHS[path], displayHz })
  const room = lab.host.rooms.get('main')
  if (room === undefined) throw new Error('the room has ended.')
  room.call(() => room.spawn('ball', { owner: page.seat, x: HOME, y: 0 }))
  await lab.run(1_500)
  let id = 0
  let places: number[] = []
  page.onFrame((view) => {
    const x = view.ball.get(id)?.x
    if (x !== undefined && x !== places.at(-1)) places.push(x)
  })
  const change = (fields: { x?: number; toX?: number; atTick?: number }) =>
    room.call(() => Object.assign(room.world.ball.get(id) ?? {}, fields))
  return {
    lab,
    change,
    teleport(x: number) {
      change({ x })
      room.call(() => room.world.ball.get(id)?.teleported())
    },
    /** The ball teleports itself in half a second. Returns that tick. */
    plan(toX: number) {
      change({ toX, atTick: room.tick + 30 })
      return room.tick + 30
    },
    until: (tick: number) => lab.runUntil(() => room.tick >= tick, 1_000),
    /** Spawns the ball, and returns the places at which the screen has shown it, one after the other. */
    async placesOf(ball: { owner: number; y: number }, happen: () => unknown) {
      places = []
      id = room.call(() => room.spawn('ball', { x: HOME, ...ball })).id
      await lab.run(600)
      await happen()
      await lab.run(1_200)
      const shown = room.world.ball.get(id)
      if (shown !== undefined) room.call(() => room.despawn(shown))
      return places
    },
  }
}

describe('a teleport is one jump', () => {
  it.each([
    ['near', 'without'],
    ['3D', 'with'],
  ] as const)('for the other player in `testMatch`: %s, %s `teleported()`', { tags: ['long'] }, async (kind, call) => {
    const match = testMatch(gameOf(kind), {}, { network: { rttMs: 80 } })
    const [ann, bob] = [await match.join(), await match.join()]
    match.room.call(() => match.room.spawn('ball', { owner: bob.seat, x: HOME, y: 60 }))
    const { id } = match.room.call(() => match.room.spawn('ball', { owner: ann.seat, x: HOME }))
    const places: number[] = []
    bob.room.onFrame((view) => {
      const x = view.ball.get(id)?.x
      if (x !== undefined && x !== places.at(-1)) places.push(x)
    })
    const wanted = [HOME, 2_000, HOME, 2_000]
    for (const x of wanted) {
      const ball = match.room.world.ball.get(id)
      match.room.call(() => {
        Object.assign(ball ?? {}, { x })
        if (call === 'with') ball?.teleported()
      })
      await match.run(317)
    }
    expect(places).toEqual(wanted)
  })

  const KINDS = ['near', '3D', 'own', 'all', 'no bodies'] as const
  const SCREENS = [
    ['good', 144],
    ['bad', 0],
  ] as const

  for (const kind of KINDS)
    it.each(SCREENS)(`with ${kind}, on a %s network, at %i Hz`, { tags: ['long'] }, async (path, displayHz) => {
      const { lab, placesOf, teleport, plan } = await watch(kind, path, displayHz)
      // The distance matters only with `predict: 'near'`, which is also the default of the game in 3D.
      const distances = kind === 'near' || kind === '3D' ? [60, 110, 1_500] : [60]
      const balls = [0, 1, 2].flatMap((owner) => distances.map((y) => ({ owner, y })))
      for (const ball of balls) {
        expect(await placesOf(ball, () => teleport(2_000))).toEqual([HOME, 2_000])
        expect(await placesOf(ball, () => teleport(HOME + 30))).toEqual([HOME, HOME + 30])
        expect(await placesOf(ball, () => plan(2_000))).toEqual([HOME, 2_000])
        const twice = await placesOf(ball, async () => {
          teleport(2_000)
          await lab.run(34)
          teleport(3_000)
        })
        // The screen may miss the place between.
        expect(twice.filter((x) => x !== 2_000)).toEqual([HOME, 3_000])
        const whileAway = await placesOf(ball, () => {
          const [player] = lab.host.runner.roomNamed('main')?.seats.players ?? []
          player?.connection.link.close({ code: 'CONNECTION_LOST', message: '' })
          teleport(2_000)
          return lab.run(1_500)
        })
        expect(whileAway).toEqual([HOME, 2_000])
      }
    })
})

describe.each(['near', 'no bodies'] as const)('with %s, a predicted teleport', (kind) => {
  const own = { owner: 1, y: 60 }

  it('jumps again if the server has chosen another place', { tags: ['long'] }, async () => {
    const { placesOf, plan, until, change } = await watch(kind, 'good', 60)
    const places = await placesOf(own, async () => {
      await until(plan(2_000) - 1)
      change({ toX: 3_000 })
    })
    expect(places).toEqual([HOME, 2_000, 3_000])
  })

  it('ends the slide of an earlier correction', async () => {
    const { placesOf, plan, until, change } = await watch(kind, 'good', 60)
    const places = await placesOf(own, async () => {
      await until(plan(2_000) - 12)
      change({ x: 300 })
    })
    expect(places.filter((x) => x > HOME && x < 300).length).toBeGreaterThan(1)
    expect(places.filter((x) => x > 300)).toEqual([2_000])
  })
})

it('a body does not jump back when a snapshot confirms its predicted teleport', { tags: ['long'] }, async () => {
  const { placesOf, plan } = await watch('near', 'bad', 144)
  // At these distances, the ball is shown at about the moment of the newest snapshot.
  for (let y = 66; y < 90; y++) expect(await placesOf({ owner: 0, y }, () => plan(2_000))).toEqual([HOME, 2_000])
})

it.each([0, 144])(
  'a body that is moved without `teleported()` jumps if the way is long, and else slides without flying on, at %i Hz',
  { tags: ['long'] },
  async (displayHz) => {
    const { placesOf, change } = await watch('near', 'bad', displayHz)
    for (const owner of [0, 1, 2])
      for (const y of [60, 90, 110, 150, 1_500]) {
        expect(await placesOf({ owner, y }, () => change({ x: 2_000 }))).toEqual([HOME, 2_000])
        const places = await placesOf({ owner, y }, () => change({ x: 300 }))
        expect(Math.min(...places)).toBeGreaterThanOrEqual(HOME)
        expect(Math.max(...places)).toBeLessThan(330)
      }
  },
)
