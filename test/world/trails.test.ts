/** A `trail` stays attached to its entity in every display frame. */
import {
  angle,
  axis,
  cos,
  defineGame,
  fixed,
  float32,
  int,
  list,
  record,
  sin,
  toPlain,
  trail,
  watchable,
} from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { LOCKED_SHOWN } from '../../shared/src/fields/row-view.ts'
import { World } from '../../shared/src/world/world.ts'

const LONG = { tags: ['long'] }
const place = fixed(0, 8_000, 1 / 64)
const point = record({ x: place, y: place })
const POINTS = 20
/** How far a snake moves in a tick, and in a display frame. */
const STRIDE = 5
const FRAME_STRIDE = 2.5
const distance = (a, b) => Math.hypot(a.x - b.x, a.y - b.y)

function add({ body, x, y }) {
  if (body.length === POINTS) body.shift()
  body.push({ x, y })
}

function addSpaced(snake) {
  const { x = 0, y = 0 } = snake.body.at(-1) ?? {}
  if ((snake.x - x) * (snake.x - x) + (snake.y - y) * (snake.y - y) >= 12 * 12) add(snake)
}

/** Returns the frames of a circling and swerving snake on the screens of its owner, a rival and a spectator. */
async function slither(body, grow, path, ms, onTick) {
  const game = defineGame({
    id: 'slither',
    tickRate: 30,
    snapshotRate: 15,
    watch: watchable({ maxMsAgo: 500 }),
    input: { turn: axis() },
    entities: {
      snake: {
        fields: { x: place, y: place, heading: angle(12), body },
        motion(snake, { turn }, dt) {
          snake.heading += turn * 3 * dt
          snake.x += cos(snake.heading) * 150 * dt
          snake.y += sin(snake.heading) * 150 * dt
        },
        step(snake, _input, ctx) {
          ctx.move(snake)
          grow(snake)
        },
      },
    },
  })
  const onJoin = (room, { seat }) => void room.spawn('snake', { owner: seat, x: 4_000, y: 4_000 })
  const lab = new Lab({ game, rules: { onJoin, ...(onTick && { onTick }) }, seed: 1, spectators: {} })
  const sample = () => ({ turn: Math.sin(lab.scheduler.now() / 700) > -0.3 ? 1 : -1 })
  const findings = []
  const report = (finding) => findings.push(finding)
  const join = (options) => lab.join({ path, report, room: 'main', ...options })
  const rooms = [await join({ sample }), await join({ sample }), await join({ spectateMs: 0 })]
  await lab.run(3_000)
  const screens = rooms.map((room) => {
    const frames = []
    room.onFrame((view, { watching }) => frames.push({ ...toPlain(view.snake.ownedBy(1)), watching }))
    return frames
  })
  await lab.run(ms)
  return { screens, rooms, findings, server: lab.host.runner.roomNamed('main').match.sim.world.byName }
}

const largestGap = (frames) => Math.max(...frames.map((snake) => distance(snake, snake.body.at(-1))))
const spacingsOf = (frames) => frames.flatMap(({ body }) => body.slice(1).map((one, n) => distance(one, body[n])))
const tailMovesOf = (frames) => frames.slice(1).map(({ body }, n) => distance(body[0], frames[n].body[0]))
function expectBetween(values, min, max) {
  expect(values.reduce((a, b) => Math.min(a, b))).toBeGreaterThan(min)
  expect(values.reduce((a, b) => Math.max(a, b))).toBeLessThan(max)
}

describe("a snake's trail", () => {
  it('begins at the head and glides with it, for its owner, a rival and a spectator', async () => {
    const { screens } = await slither(trail(point, POINTS), add, { rttMs: 60 }, 1_000)
    for (const frames of screens) {
      expect(largestGap(frames)).toBe(0)
      expectBetween(spacingsOf(frames), STRIDE - 0.1, STRIDE + 0.1)
      expectBetween(tailMovesOf(frames), FRAME_STRIDE - 0.5, FRAME_STRIDE + 0.5)
    }
  })

  it('also glides if points are added only every few ticks, and steps and snapshots keep them', LONG, async () => {
    const { screens, rooms, server } = await slither(trail(point, POINTS), addSpaced, { rttMs: 60 }, 3_000)
    for (const frames of screens) {
      expect(largestGap(frames)).toBe(0)
      expectBetween(spacingsOf(frames), 3 * STRIDE - 0.5, 3 * STRIDE + 0.1)
      expectBetween(tailMovesOf(frames), FRAME_STRIDE - 1, FRAME_STRIDE + 1)
    }
    const stored = server.snake.ownedBy(1).body
    expect(stored.includes(rooms[1].debug.server.snake.ownedBy(1).body.at(10))).toBe(true)
    expect(rooms[0].stats.ownCorrections).toBe(0)
  })

  it.each([
    ['lost datagrams', { rttMs: 200, jitterMs: 50, loss: 0.05, ordered: false }],
    ['a stalling stream', { rttMs: 100, jitterMs: 20, loss: 0.02 }],
  ])('stays whole while the head is extrapolated and blended, unlike a list, on %s', LONG, async (_, path) => {
    const { screens } = await slither(trail(point, POINTS), add, path, 10_000)
    for (const frames of screens) {
      expect(largestGap(frames)).toBe(0)
      // Two points on either side of a bend are closer than their way along it.
      expectBetween(spacingsOf(frames), STRIDE / 2, 2 * STRIDE + 0.1)
    }
    const control = await slither(list(point, POINTS), add, path, 10_000)
    expect(largestGap(control.screens[1])).toBeGreaterThan(3 * STRIDE)
  })

  it('stays on its head in a kill cam', LONG, async () => {
    const watch = ({ tick, players }) => {
      if (tick === 90) players.get(2).watch(players.get(1), { msAgo: 500, forMs: 3_000 })
    }
    const { screens } = await slither(trail(point, POINTS), addSpaced, { rttMs: 60 }, 1_000, watch)
    const frames = screens[1].filter(({ watching }) => watching)
    expect(frames.length).toBeGreaterThan(30)
    expect(largestGap(frames)).toBe(0)
  })

  it('follows the head while that slides after a correction', LONG, async () => {
    const push = ({ tick, world }) => {
      for (const snake of world.snake) if (tick % 30 === 0) snake.y += 20
    }
    const { screens, rooms } = await slither(trail(point, POINTS), add, { rttMs: 150 }, 2_000, push)
    expect(rooms[0].stats.ownCorrections).toBeGreaterThan(1)
    expect(screens.map(largestGap)).toEqual([0, 0, 0])
  })
})

describe('development', LONG, () => {
  const prepend = ({ body, x, y }) => body.assign([{ x, y }, ...body].slice(0, POINTS))
  const paint = ({ body, x, y }) => body.push({ x, y })
  const lookAhead = ({ body, x, y, heading }) =>
    body.assign([1, 2].map((n) => ({ x: x + 9 * n * cos(heading), y: y + 9 * n * sin(heading) })))

  it.each([
    ['a body that is pushed', list, add, 'trail(…)'],
    ['a body with fewer points', list, addSpaced, 'trail(…)'],
    ['a body whose head is first', list, prepend, "trail(…, { head: 'first' })"],
    ['a trail', trail, add, undefined],
    ['a line on the ground', list, paint, undefined],
    ['waypoints', list, lookAhead, undefined],
  ])('recommends a trail only for a list that follows its entity: %s', async (_, kind, grow, advice) => {
    const { findings } = await slither(kind(point, 200), grow, { rttMs: 60 }, 0)
    const expected = advice ? [`DRAWN_APART: Declare snake.body as ${advice} instead of list(…).`] : []
    expect([...new Set(findings.map(({ code, remedy }) => `${code}: ${remedy}`))]).toEqual(expected)
  })
})

describe('a trail in a display frame', () => {
  const define = (fields, more) => defineGame({ id: 'drawn', input: {}, entities: { snake: { fields, ...more } } })
  function drawn(fields, values, more) {
    const game = define(fields, more)
    const blocks = game.blocks.createStore()
    const live = new World(game, { blocks })
    live.initialize(live.spawn(0, 1, 0), values)
    live.settle()
    const frame = new World(game, { viewsLocked: LOCKED_SHOWN, isDrawn: true, blocks })
    frame.load(live.ints)
    return frame.find(1).body.toArray()
  }
  const flat = (head, points, options) =>
    drawn(
      { x: place, y: place, body: trail(point, 9, options) },
      { x: head[0], y: head[1], body: points.map(([x, y]) => ({ x, y })) },
    ).map(({ x, y }) => [x, y])

  it.each([
    ['around a corner', '20,14', '0,0 10,0 20,0 20,10', '4,0 14,0 20,4 20,14'],
    ['backwards, and the tail goes straight on', '35,0', '20,0 30,0 40,0 50,0', '5,0 15,0 25,0 35,0'],
    ['up to the edge of the field', '15,0', '0,0 10,0 20,0', '0,0 5,0 15,0'],
    ['with repeated points', '23,0', '0,0 0,0 10,0 20,0 20,0', '3,0 3,0 13,0 23,0 23,0'],
    ['with all points in one place', '9,9', '5,5 5,5', '9,9 9,9'],
    ['with a single point', '9,9', '5,5', '9,9'],
    ['without points', '9,9', '', ''],
  ])('slides %s', (_, head, points, expected) => {
    const parse = (text) => (text.match(/\S+/g) ?? []).map((pair) => pair.split(',').map(Number))
    expect(flat(parse(head)[0], parse(points))).toEqual(parse(expected))
    expect(flat(parse(head)[0], parse(points).reverse(), { head: 'first' })).toEqual(parse(expected).reverse())
  })

  it('takes three axes of any name and number type, and keeps the other fields of each point', () => {
    const body = trail(record({ colour: int(0, 9), up: float32(), left: int(0, 99), top: place }), 9)
    const points = [1, 2].map((colour) => ({ colour, left: 7, top: 8, up: 10 * colour }))
    const position = { x: 'left', y: 'top', z: 'up' }
    const fields = { left: place, top: place, up: place, body }
    expect(drawn(fields, { left: 7, top: 8, up: 22.5, body: points }, { position })).toEqual([
      { ...points[0], up: 12.5 },
      { ...points[1], up: 22.5 },
    ])
  })

  it('is refused unless its items are points like the position', () => {
    const refusal = /snake\.fields\.body is a trail, but its items are no points.*position \((x, y|it has none)\)/
    for (const item of [place, record({ x: place, top: place }), record({ x: place, y: angle(8) })])
      expect(() => define({ x: place, y: place, body: trail(item, 9) })).toThrow(refusal)
    expect(() => define({ body: trail(point, 9) })).toThrow(refusal)
    expect(() => trail(point, 9, { head: 'front' })).toThrow(/trail\(…\) got head: "front"/)
  })
})
