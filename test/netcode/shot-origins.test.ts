/** Tests that a ray starts where the screen drew the shooter, on the page and on the server, and that a page cannot abuse that. */
import type { Rules } from '@tickmesh/server'
import {
  axis,
  button,
  circle,
  defineGame,
  fixed,
  float32,
  int,
  openJournal,
  press,
  Replay,
  sphere,
} from '@tickmesh/shared'
import type { Lane, Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'
import { LinkSniffer } from '../../tickmesh/src/commands/bench/link-sniffer.ts'
import { changingOrigins } from './modified-client.ts'

const WAY = 0.25
const STEP = 1 / 1024

interface Options {
  readonly in3D?: boolean
  readonly floats?: boolean
  readonly tickRate?: number
  readonly inputDelayTicks?: number
  readonly pageDelayTicks?: number
  readonly displayHz?: number
  readonly path?: Path
  readonly held?: boolean
  readonly stands?: boolean
  /** How far the shooter runs in a tick. */
  readonly way?: number
  /** The ray has an `origin` of its own, and the step does not read `self`. */
  readonly ownOrigin?: boolean
  /** From this click on, the page's inputs get lost for 70 ms. */
  readonly losesClick?: number
  /** The trigger also teleports the shooter, or makes the rules push it. */
  readonly twist?: 'teleport' | 'push'
  readonly tap?: (link: Link, game: ReturnType<typeof makeGame>['game']) => Link
  readonly tapServer?: (link: Link) => Link
}

/** Where a ray has started, the drawn height of the eyes, and where the shooter really was. */
interface Shot {
  readonly y: number
  readonly eye: number
  readonly realY: number
  readonly tick: number
}

/** The shooter strafes along y, and shoots along x at a wall that it cannot miss. So a hit has the y of the ray's start. */
function makeGame({ in3D, floats, tickRate = 60, inputDelayTicks = 0, twist, ownOrigin, way = WAY }: Options) {
  const place = floats ? float32() : fixed(-500, 500, STEP)
  const fields = { x: place, y: place, z: place }
  const shots = { page: new Map<number, Shot>(), server: new Map<number, Shot>() }
  const game = defineGame({
    id: 'origins',
    tickRate,
    inputDelayTicks,
    input: { strafe: axis(), trigger: button(), fire: press() },
    commands: { push: {} },
    entities: {
      hero: {
        fields: { ...fields, eye: fixed(0, 2, STEP), wait: int(0, 7), shots: int(0, 999), lastY: place },
        step(hero, { strafe, trigger, fire }, ctx) {
          hero.y += strafe * way
          hero.eye = Math.max(0, Math.min(2, hero.eye + strafe / 64))
          if (hero.wait > 0) hero.wait--
          if (fire === 0 && !(trigger && hero.wait === 0)) return
          hero.wait = 7
          if (twist === 'teleport') {
            hero.y += 3
            hero.teleported()
          } else if (twist === 'push' && hero.shots % 3 === 0) ctx.command('push')
          const seen = ctx.seenBy(hero)
          const query = ownOrigin ? { origin: hero } : {}
          hero.lastY = (in3D ? seen.raycast3(hero, 1, 0, 0, query) : seen.raycast(hero, 0, query))?.y ?? 499
          const shot = { y: hero.lastY, eye: (ownOrigin ? hero : seen.self).eye, realY: hero.y, tick: ctx.tick }
          shots[ctx.predicting ? 'page' : 'server'].set(hero.shots++, shot)
        },
      },
      wall: { fields, hitbox: in3D ? sphere(300) : circle(300) },
    },
  })
  return { game, shots }
}

async function play(options: Options) {
  const { displayHz = 144, path = { rttMs: 60 }, held, stands, tap, tapServer, pageDelayTicks, tickRate = 60 } = options
  const { game, shots } = makeGame(options)
  const rules: Rules<NonNullable<typeof game.shape>> = {
    onCreate: (room) => void room.spawn('wall', { x: 400 }),
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
    commands: {
      push(room) {
        for (const hero of room.world.hero) hero.y += 2
      },
    },
  }
  const chunks: Uint8Array[] = []
  const record = () => ({ sink: { write: (bytes: Uint8Array) => void chunks.push(bytes), end() {} }, startedAt: '' })
  const lab = new Lab({ game, rules, seed: 1, development: false, groupsTicks: true, record })
  const input = { strafe: 0, trigger: false }
  let lostUntilMs = 0
  const room = await lab.join({
    path,
    displayHz,
    sample: () => input,
    ...(pageDelayTicks !== undefined && { inputDelayTicks: pageDelayTicks }),
    tapClient: (link) =>
      tap?.(link, game) ??
      Object.assign(new LinkSniffer(link, {}), {
        send: (lane: Lane, bytes: Uint8Array) => lab.scheduler.now() >= lostUntilMs && link.send(lane, bytes),
      }),
    ...(tapServer && { tapServer }),
  })
  let frame = { y: 0, eye: 0 }
  /** By the tick of an input, the frame that was on the screen when it was made. */
  const frames = new Map<number, typeof frame>()
  room.onFrame((view) => {
    const { y = 0, eye = 0 } = view.hero.ownedBy(1) ?? {}
    frame = { y, eye }
    const next = room.tick + (options.inputDelayTicks ?? 0) + 1
    for (let tick = next; tick < next + tickRate / 10; tick++) frames.set(tick, frame)
  })
  await lab.run(1_000)
  const correctionsBefore = room.stats.corrections
  const clicked: (typeof frame)[] = []
  input.trigger = held === true
  for (let n = 0; n < 24; n++) {
    // Every third click comes right after a turn, which no frame has shown yet.
    if (n % 3 === 0 && !stands) input.strafe = n % 6 === 0 ? 1 : -1
    await lab.run(n % 3 === 0 ? 4 : 51)
    if (n === options.losesClick) lostUntilMs = lab.scheduler.now() + 70
    if (!held) room.press('fire')
    clicked.push(frame)
    await lab.run(37)
  }
  input.trigger = false
  await lab.run(700)
  const { lateInputs } = room.stats
  const corrections = room.stats.corrections - correctionsBefore
  lab.host.close()
  const judged = [...shots.server.values()]
  const drawn = held ? judged.map(({ tick }) => frames.get(tick)) : clicked
  const origins = judged.map(({ y, eye }) => ({ y, eye }))
  expect(judged.length).toBeGreaterThan(10)
  return { game, judged, origins, drawn, corrections, lateInputs, shots, recording: Buffer.concat(chunks) }
}

describe('a ray starts where the screen drew the shooter', () => {
  it.each<[string, Options]>([
    ['at 60 Hz', { displayHz: 60 }],
    ['in 3D, with floats, over datagrams', { in3D: true, floats: true, path: { rttMs: 60, ordered: false } }],
    ['with two ticks for each frame', { tickRate: 120, displayHz: 60 }],
    ['for a bot without a display', { displayHz: 0 }],
    ['with an input delay', { inputDelayTicks: 4 }],
    ['for held fire on a link that leaves out unchanged inputs', { held: true }],
    ['for held fire with an input delay', { held: true, inputDelayTicks: 4 }],
  ])('%s, and the page predicts the same bits', { tags: ['long'] }, async (_, options) => {
    const { origins, drawn, corrections, judged } = await play(options)
    expect(origins).toEqual(drawn)
    expect(judged.filter(({ y, realY }) => y !== realY).length).toBeGreaterThan(judged.length / 2)
    expect(corrections).toBe(0)
  })

  it('for a press that comes late', async () => {
    const path = { rttMs: 60, ordered: false }
    const { origins, drawn, judged, lateInputs } = await play({ path, losesClick: 10 })
    expect(lateInputs).toBeGreaterThan(0)
    expect(Math.max(...judged.map(({ y, realY }) => Math.abs(y - realY)))).toBeGreaterThan(2 * WAY)
    expect(origins).toEqual(drawn)
  })

  it('and the recording replays these shots', async () => {
    const { game, recording, judged } = await play({ held: true })
    const replay = new Replay(openJournal(recording, game))
    const starts = new Map<number, unknown>()
    while (replay.step()) starts.set(replay.tick, Reflect.get(replay.world.byName.hero?.ownedBy(1) ?? {}, 'lastY'))
    expect(judged.map(({ tick }) => starts.get(tick))).toEqual(judged.map(({ y }) => y))
  })
})

describe('a ray starts at the shooter itself', () => {
  it.each<[string, Options]>([
    ['if the page has a longer input delay than the game', { pageDelayTicks: 5 }],
    ['if the shooter has teleported since the frame', { twist: 'teleport', displayHz: 0 }],
  ])('%s, and the page predicts that', { tags: ['long'] }, async (_, options) => {
    const { judged, shots } = await play(options)
    expect(judged.map(({ y }) => y)).toEqual(judged.map(({ realY }) => realY))
    expect(shots.page).toEqual(shots.server)
  })

  it.each([false, true])(
    'if that is its `origin`, and held fire then sends no origins; 3D: %s',
    { tags: ['long'] },
    async (in3D) => {
      const sent: unknown[] = []
      const tap: Options['tap'] = (link, game) =>
        changingOrigins(link, game, (origin) => (sent[sent.length] = [...origin]))
      const { judged } = await play({ in3D, ownOrigin: true, held: true, tap })
      expect(judged.map(({ y }) => y)).toEqual(judged.map(({ realY }) => realY))
      expect(sent).toEqual([])
    },
  )

  it('while a correction lets a standing shooter slide, and the page predicts that', async () => {
    const { judged, drawn, shots } = await play({ twist: 'push', stands: true, path: { rttMs: 10 } })
    expect(drawn.filter((frame, n) => frame?.y !== judged[n]?.realY).length).toBeGreaterThan(10)
    expect(shots.page).toEqual(shots.server)
  })
})

describe('a page that claims other origins', () => {
  const claiming = (raw: number): Options['tap'] & {} => {
    return (link, game) => changingOrigins(link, game, (origin) => origin.map((int, at) => (at % 2 ? raw : int)))
  }

  it.each([2 ** 31 - 1, -(2 ** 31), 0x7fc00000])(
    'gains nothing by the value %i while it stands',
    { tags: ['long'] },
    async (raw) => {
      const { origins } = await play({ stands: true, floats: raw === 0x7fc00000, tap: claiming(raw) })
      expect(origins).toEqual(origins.map(() => ({ y: 0, eye: 0 })))
    },
  )

  it('gains nothing by a float so large that the way of a tick is lost in rounding', async () => {
    // Doubles just above 2^52 are whole numbers, so subtracting a way of 0.75 takes away 1.
    const [huge = 0] = new Int32Array(Float32Array.of(1.875 * 2 ** 52).buffer)
    const tap: Options['tap'] = (link, game) =>
      changingOrigins(link, game, (origin) => origin.map((int, at) => (at === 3 ? huge : int)))
    const { judged } = await play({ tap, held: true, floats: true, way: 0.75 })
    const gains = judged.map(({ y, realY }) => y - realY)
    expect(Math.max(...gains)).toBeGreaterThan(0)
    expect(Math.max(...gains)).toBeLessThanOrEqual(3 * 0.75)
  })

  it.each([100, -100])(
    'gains at most the way of one tick towards %i m while it runs',
    { tags: ['long'] },
    async (metres) => {
      const tap: Options['tap'] = (link, game) =>
        changingOrigins(link, game, (origin) => origin.map((int, at) => (at === 3 ? metres / STEP : int)))
      const { judged, origins, drawn } = await play({ tap, held: true })
      expect(origins).not.toEqual(drawn)
      // Honest screens draw the shooter up to two ticks before its place.
      expect(Math.max(...judged.map(({ y, realY }) => Math.abs(y - realY)))).toBe(3 * WAY)
    },
  )
})
