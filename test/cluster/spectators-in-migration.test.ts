/** A delayed spectator, while its room moves to another shard or is taken over. */
import type { Rules } from '@tickmesh/server/host'
import { defineGame, int, list } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { SpectatedCluster } from './spectated-cluster.ts'

const DELAY_MS = 2_000
const GOAL_MS = 100
const LONG = { tags: ['long'] }

function makeShow(build: string) {
  return defineGame({
    id: 'show',
    build,
    input: {},
    attributes: { room: { goals: 0 } },
    messages: { toClient: { goal: { n: int(0, 999) } } },
    events: { cheer: { n: int(0, 999) } },
    entities: { board: { max: 1, fields: { x: int(0, 9), y: int(0, 9), goals: list(int(0, 999), 999) } } },
  })
}
const show = makeShow('first')
type Show = ShapeOf<typeof show>

/** Each goal is an attribute, a broadcast, an event and an item of a list. */
function rulesOf(everyMs: number): Rules<Show> {
  return {
    upgrade: true,
    onCreate(room) {
      room.spawn('board', {})
      room.scheduleEvery('goal', everyMs)
    },
    timers: {
      goal(room) {
        const n = room.attributes.goals + 1
        room.setAttributes({ goals: n })
        room.broadcast('goal', { n })
        room.emit('cheer', { n })
        room.world.board.at(0)?.goals.push(n)
      },
    },
  }
}

async function watching({ more = {} as Rules<Show>, next = show, delayMs = DELAY_MS, everyMs = GOAL_MS } = {}) {
  const version = { game: show, rules: { ...rulesOf(everyMs), ...more } }
  const other = { ...version, game: next }
  const cluster = new SpectatedCluster<Show>(show, [version, other, other])
  const player = await cluster.join()
  player.onMessage('goal', () => {})
  const room = await cluster.watch(delayMs)
  const seen = { messages: [] as number[], events: [] as number[], attributes: [] as number[], picture: 0 }
  const frozen = { sinceMs: cluster.nowMs, longestMs: 0 }
  room.onMessage('goal', ({ n }) => seen.messages.push(n))
  room.onEvent('cheer', ({ n }) => seen.events.push(n))
  room.onAttributes(() => seen.attributes.push(room.attributes.goals))
  room.onFrame((view) => {
    const goals = view.board.at(0)?.goals.length ?? 0
    if (goals !== seen.picture) frozen.sinceMs = cluster.nowMs
    frozen.longestMs = Math.max(frozen.longestMs, cluster.nowMs - frozen.sinceMs)
    seen.picture = goals
  })
  await cluster.run(500)
  const expectAll = (): void => {
    const { messages, events, attributes, picture } = seen
    for (const all of [messages, events]) expect(all).toEqual(all.map((_, at) => (all[0] ?? 0) + at))
    expect(attributes).toEqual([...attributes].sort((a, b) => a - b))
    const due = player.attributes.goals - delayMs / everyMs
    for (const newest of [messages.at(-1), events.at(-1), attributes.at(-1), picture])
      expect(Math.abs((newest ?? 0) - due)).toBeLessThan(3)
  }
  return { cluster, player, room, seen, frozen, expectAll }
}

async function expectSeamlessMove(how: Parameters<typeof watching>[0]): Promise<void> {
  const { cluster, room, frozen, expectAll } = await watching(how)
  const states: string[] = []
  room.onConnection(({ state }) => states.push(state))
  expect(await cluster.move()).toBe('moved')
  await cluster.run(DELAY_MS + 1_000)
  expectAll()
  expect(frozen.longestMs).toBeLessThan(GOAL_MS + 300)
  expect([room.stats.moves, states, cluster.shard(0).server.host.stats.connections]).toEqual([1, [], 0])
}

it('a spectator with a delay misses nothing in a move, and its picture goes on', () => expectSeamlessMove({}))

it.each<[string, Parameters<typeof watching>[0]]>([
  ['without a delay', { delayMs: 0 }],
  ['in a room with interest', { more: { interest: { visible: () => true } } }],
  ['who sees around a point', { more: { interest: { grid: { radius: 5 }, center: () => ({ x: 0, y: 0 }) } } }],
])('so does a spectator %s', LONG, (_name, how) => expectSeamlessMove(how))

it('it misses nothing if the room moves on, and back, within its delay', LONG, async () => {
  const { cluster, frozen, expectAll } = await watching()
  for (const ms of [0, 700, 0]) {
    expect(await cluster.move()).toBe('moved')
    await cluster.run(ms)
  }
  await cluster.run(DELAY_MS + 1_000)
  expectAll()
  expect(frozen.longestMs).toBeLessThan(GOAL_MS + 500)
})

it('it misses nothing if the room rests on its next shard', LONG, async () => {
  const { cluster, expectAll } = await watching({ everyMs: 1_300 })
  await cluster.move()
  let hasRested = false
  for (let ms = 0; ms < DELAY_MS + 3_000; ms += 100) {
    await cluster.run(100)
    hasRested ||= cluster.owner.server.host.runner.roomNamed('main')?.lifecycle.idle.isOn === true
  }
  expect(hasRested).toBe(true)
  expectAll()
})

it('it misses nothing if its link breaks', LONG, async () => {
  const { cluster, expectAll } = await watching()
  cluster.cut()
  await cluster.run(1_000)
  expectAll()
})

it('it misses nothing if the target refuses the room', LONG, async () => {
  const { cluster, expectAll } = await watching()
  cluster.shard(1).server.host.runner.state = 'stopped'
  expect(await cluster.move()).toBe('refused')
  await cluster.run(DELAY_MS + 1_000)
  expectAll()
})

it('it sees the end of a match that has ended on the next shard meanwhile', LONG, async () => {
  const { cluster, player, room, seen } = await watching()
  await cluster.move()
  await cluster.run(500)
  const served = cluster.owner.server.host.rooms.get('main')
  served?.call(() => served.close())
  await cluster.run(DELAY_MS + 1_000)
  expect([room.open, seen.messages.at(-1), seen.picture]).toEqual([
    false,
    player.attributes.goals,
    player.attributes.goals,
  ])
  expect(seen.messages).toEqual(seen.messages.map((_, at) => (seen.messages[0] ?? 0) + at))
})

it('a lasting room that only it keeps awake waits for it on the next shard, but not for ever', LONG, async () => {
  const version = { game: show, rules: { ...rulesOf(GOAL_MS), lasting: true }, store: new MemoryStore(() => 0) }
  const cluster = new SpectatedCluster<Show>(show, [version, version, version])
  const room = await cluster.watch(DELAY_MS)
  expect(await cluster.move()).toBe('moved')
  await cluster.run(2 * DELAY_MS)
  expect([room.open, cluster.owner.server.host.rooms.get('main')?.stats.spectators]).toEqual([true, 1])
  await cluster.until(room.leave())
  await cluster.run(25_000)
  expect(() => cluster.owner).toThrow('no shard runs the room')
})

it('a shard that drains stays in the cluster until its spectators have gone on', LONG, async () => {
  const { cluster, expectAll } = await watching()
  const { owner } = cluster
  cluster.drain()
  await cluster.run(DELAY_MS - 200)
  expect([owner.server.host.rooms.size, owner.ended]).toEqual([0, []])
  await cluster.run(3_000)
  expect(owner.ended).toHaveLength(1)
  expectAll()
})

it('in an upgrade, it sees the old version to its end, and then has to reload', LONG, async () => {
  const { cluster, player, room, seen, frozen } = await watching({ next: makeShow('next') })
  const closed = new Promise((resolve) => room.onClose(({ code }) => resolve(code)))
  cluster.drain()
  expect(await cluster.until(closed)).toBe('SCHEMA_MISMATCH')
  expect(seen.messages.at(-1)).toBe(player.attributes.goals)
  expect(frozen.longestMs).toBeLessThan(GOAL_MS + 300)
})

it.each<[string, (cluster: SpectatedCluster<Show>) => unknown]>([
  ['its shard dies', (cluster) => cluster.kill(cluster.owner)],
  ['the old shard has to stop', (cluster) => cluster.move().then(() => cluster.shard(0).server.host.close())],
])('if %s, it misses what was in the delay, and nothing goes back or comes twice', LONG, async (_name, happen) => {
  const { cluster, player, room, seen } = await watching()
  await happen(cluster)
  await cluster.run(DELAY_MS + 3_000)
  const { messages, attributes } = seen
  const gaps = messages.map((n, at) => n - (messages[at - 1] ?? n - 1) - 1).filter((gap) => gap !== 0)
  expect(gaps).toHaveLength(1)
  expect(gaps[0]).toBeLessThanOrEqual(DELAY_MS / GOAL_MS + 1)
  expect(attributes).toEqual([...attributes].sort((a, b) => a - b))
  expect(room.open).toBe(true)
  expect(player.attributes.goals - seen.picture).toBeLessThan(DELAY_MS / GOAL_MS + 8)
})

it('a spectator gets no message of a tick that is lost with a failed migration', LONG, async () => {
  const { cluster, player, seen } = await watching()
  await cluster.run(DELAY_MS)
  const { owner } = cluster
  const { runner } = owner.server.host
  for (const other of cluster.rig.shards) if (other !== owner) cluster.rig.cut(owner.index, other.index)
  await cluster.run(3 * GOAL_MS)
  runner.roomNamed('main')?.lifecycle.stop()
  const [logged, all] = [player.attributes.goals, Number(runner.rooms.get('main')?.forRules.attributes.goals)]
  runner.dropRoom('main', { code: 'NOT_READY', message: 'Another shard has the room.' })
  await cluster.run(DELAY_MS + 200)
  expect(all).toBeGreaterThan(logged)
  expect(seen.messages.at(-1)).toBe(logged)
})
