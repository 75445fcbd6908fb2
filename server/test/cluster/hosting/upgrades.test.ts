/** Tests matches that move on to another version of their game: in a cluster in virtual time, and after a restart. */
import { axis, defineGame, type Field, int, press, type Shape } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { Rules } from '../../../src/index.ts'
import type { RawClient } from '../../raw-client.ts'
import { logInputs } from '../../room/backup/log-inputs.ts'
import { type RestartedShard, RestartRig, type Version } from './restart-rig.ts'

interface Counter {
  shots: number
  owner: number
}

/** Each player has a counter, which counts its presses. A timer counts the room's seconds. */
function version(
  build: string,
  fields: Record<string, Field<number, 'public'>>,
  rules: object = {},
  calls: string[] = [],
): Version {
  const game = defineGame({
    id: 'counters',
    build,
    input: { move: axis(), fire: press() },
    attributes: { room: { seconds: 0 } },
    entities: {
      counter: {
        fields: { ...fields, shots: int(0, 1_000) },
        step(counter, input) {
          counter.shots = Number(counter.shots) + input.fire
        },
      },
    },
  })
  const all: Rules<Shape> = {
    commands: {},
    onCreate: (room) => room.scheduleEvery('second', 1_000),
    onJoin: (room, { seat }) => room.spawn('counter', { owner: seat }),
    onDisconnect: () => calls.push('onDisconnect'),
    onRestore: () => calls.push('onRestore'),
    timers: { second: (room) => room.setAttributes({ seconds: Number(room.attributes.seconds) + 1 }) },
    ...rules,
  }
  return { game, rules: all }
}

const OLD = version('old', { hp: int(0, 100, { initial: 80 }) })

/** A match with two players on the first shard. The two other shards run `next`. */
function playing(next: Version, first = OLD, hello: object = {}) {
  const rig = new RestartRig(0, [first, next, next])
  const [old, ...others] = rig.shards as [RestartedShard, ...RestartedShard[]]
  rig.run(5_000)
  old.call((node, nowMs) => node.rooms.create({ id: 'main', version: node.versions.own }, nowMs, () => {}))
  rig.run(500)
  const players = [old.server.join('main', {}, hello), old.server.join('main', {}, hello)] as const
  old.server.play(players, 30)
  const owners = () => rig.shards.filter(({ rooms }) => rooms.epochOf('main') !== undefined)
  const drain = () => old.accept((nowMs) => old.node.drain(nowMs))
  return { rig, old, others, players, owners, drain }
}

function roomOf(shard: RestartedShard | undefined) {
  const room = shard?.server.host.rooms.get('main')
  if (room === undefined) throw new Error('the room does not run here')
  return room
}

function countersOf(shard: RestartedShard | undefined): (Counter & Record<string, unknown>)[] {
  return [...(roomOf(shard).world.counter ?? [])] as never
}

function reload(shard: RestartedShard | undefined, { welcome }: RawClient): RawClient | undefined {
  const client = shard?.server.connect()
  client?.hello({ room: 'main', resume: welcome?.resume })
  return client
}

it('a match moves on to a version with an added field, and waits for its players to reload into their seats', {
  tags: ['long'],
}, () => {
  const calls: string[] = []
  const next = version('new', { mana: int(0, 9, { initial: 3 }), hp: int(0, 200) }, { upgrade: true }, calls)
  const { rig, old, players, owners, drain } = playing(next)
  const ids = [...roomOf(old).players.values()].map(({ id }) => id)
  drain()
  rig.run(1_500)
  const [owner, ...more] = owners()
  expect([owner === old, more, old.server.host.rooms.size]).toEqual([false, [], 0])
  expect(players.map(({ closed }) => closed?.code)).toEqual(['SCHEMA_MISMATCH', 'SCHEMA_MISMATCH'])
  const { tick, attributes } = roomOf(owner)
  const { seconds } = attributes
  rig.run(1_000)
  expect(roomOf(owner).tick).toBe(tick)

  const back = players.map((player) => reload(owner, player))
  rig.run(2_300)
  expect(back.map((client) => [client?.welcome?.seat, client?.welcome?.resumed])).toEqual([
    [1, true],
    [2, true],
  ])
  expect([...roomOf(owner).players.values()].map(({ id }) => id)).toEqual(ids)
  expect(countersOf(owner).map(({ owner: seat, hp, mana }) => [seat, hp, mana])).toEqual([
    [1, 80, 3],
    [2, 80, 3],
  ])
  expect(Number(roomOf(owner).attributes.seconds) - Number(seconds)).toBeGreaterThanOrEqual(2)
  expect(back[0]?.statuses.at(-1)).toBe('ok')
  expect(calls).toEqual(['onRestore'])
  expect(rig.shards.filter(({ node }) => node.standby.held.has('main')).length).toBe(1)
})

it('a resting match moves on with its seats and its timer', { tags: ['long'] }, () => {
  const { rig, old, players, owners, drain } = playing(version('new', {}, { upgrade: true }), OLD)
  for (let n = 0; n < 180; n++)
    old.server.play(
      players.filter((player) => player.of('rest').length === 0),
      1,
    )
  expect(roomOf(old).stats.isResting).toBe(true)
  drain()
  rig.run(1_500)
  const [owner] = owners()
  expect(owner === old).toBe(false)
  const back = players.map((player) => reload(owner, player))
  const pausedTick = roomOf(owner).tick
  rig.run(2_300)
  expect(back.map((client) => client?.welcome?.seat)).toEqual([1, 2])
  const { tick, attributes } = roomOf(owner)
  expect(tick).toBeGreaterThan(pausedTick + 100)
  expect(attributes.seconds).toBe(Math.floor(tick / 60))
})

it('every press that the old version has confirmed counts once, although it was sent for a later tick', {
  tags: ['long'],
}, () => {
  const { old, players, owners, drain } = playing(version('new', {}, { upgrade: true }))
  const [player] = players
  const pressed: number[] = []
  drain()
  while (player.closed === undefined && pressed.length < 300) {
    const tick = old.server.nextTick(player) + 10
    player.input(tick, [0], [1])
    pressed.push(tick)
    old.server.run(1000 / 60)
  }
  const confirmed = Math.max(...player.heads.map(({ newestInputTick }) => newestInputTick))
  const shots = countersOf(owners()[0])[0]?.shots ?? 0
  expect(shots).toBeGreaterThan(0)
  expect(shots).toBe(pressed.filter((tick) => tick <= confirmed).length)
})

it('pages are paused before an upgrade, and the presses that they had made by then all count', () => {
  const { old, players, owners, drain } = playing(version('new', {}, { upgrade: true }))
  const [player] = players
  let pressed = 0
  drain()
  // Three inputs are under way when the notice arrives.
  for (let underWay = 3; underWay > 0 && pressed < 300; pressed++) {
    if (isPaused(player)) underWay--
    player.input(old.server.nextTick(player) + 2, [0], [1])
    old.server.run(1000 / 60)
  }
  old.server.run(1_500)
  expect(player.closed?.code).toBe('SCHEMA_MISMATCH')
  expect(countersOf(owners()[0])[0]?.shots).toBe(pressed)
})

const isPaused = (player: RawClient) => player.of('notice').some(({ kind, confirm }) => kind === 'paused' && confirm)

function pausedForUpgrade() {
  const match = playing(version('new', {}, { upgrade: true }))
  match.drain()
  for (let ms = 0; ms < 2_000 && !isPaused(match.players[0]); ms += 10) match.old.server.run(10)
  return match
}

it('an upgrade waits for the last press of a slow page, and begins as soon as all pages have stopped', () => {
  const { old, players, owners } = pausedForUpgrade()
  const [slow, quick] = players
  quick.control({ t: 'stopped' })
  old.server.run(600)
  slow.input(old.server.nextTick(slow), [0], [1])
  slow.control({ t: 'stopped' })
  old.server.run(200)
  expect([slow.closed?.code, countersOf(owners()[0])[0]?.shots]).toEqual(['SCHEMA_MISMATCH', 1])
})

it('a player who joins just before an upgrade is paused, too', () => {
  const { old } = pausedForUpgrade()
  const late = old.server.join()
  old.server.run(100)
  expect(isPaused(late)).toBe(true)
})

it('pages that were paused for an upgrade play on if it is called off', () => {
  const { old, players, owners } = pausedForUpgrade()
  old.call((node, nowMs) => node.moves.abort('main', nowMs))
  old.server.run(20)
  expect(owners()).toEqual([old])
  for (const player of players) expect(player.of('notice').at(-1)?.kind).toBe('resumed')
})

it('players who do not reload are away after a few seconds, and the match goes on without them', {
  tags: ['long'],
}, () => {
  const calls: string[] = []
  const { rig, owners, drain } = playing(version('new', {}, { upgrade: true }, calls))
  drain()
  rig.run(6_000)
  expect([roomOf(owners()[0]).stats.away, calls]).toEqual([2, ['onRestore', 'onDisconnect', 'onDisconnect']])
})

const throwing = () => {
  throw new Error('oops')
}

it.each([
  ['a value that does not fit', { hp: int(0, 50) }, {}, 'counter.hp is 80, which int(0, 50) cannot hold'],
  ['an async function', {}, { upgrade: { roomAttributes: async () => throwing() } }, 'roomAttributes is async'],
  ['a timer that is gone', {}, { timers: {} }, 'there is no rules.timers.second'],
  [
    'a function that throws',
    {},
    { upgrade: { entities: { counter: throwing } } },
    'entities.counter threw Error: oops',
  ],
])(
  'with %s, a match plays on where it is without a stop, and the log says why once',
  { tags: ['long'] },
  (_, fields, rules, why) => {
    const { rig, old, players, owners, drain } = playing(version('new', fields, { upgrade: true, ...rules }))
    const { tick } = roomOf(old)
    drain()
    old.server.play(players, 300)
    expect([owners(), players[0].closed, roomOf(old).tick - tick]).toEqual([[old], undefined, 300])
    const said = rig.shards.flatMap(({ notes }) => notes).filter((note) => note.startsWith('room-not-upgraded'))
    expect(said).toEqual([expect.stringContaining(why)])
    expect(old.rooms.areAllDeclined).toBe(true)
  },
)

it('a match continues on its version if the conversion fails only after the room has stopped', {
  tags: ['long'],
}, () => {
  let calls = 0
  const failsLater = () => calls++ > 0 && throwing()
  const next = version('new', {}, { upgrade: { roomAttributes: failsLater } })
  const { rig, old, players, owners, drain } = playing(next)
  drain()
  rig.run(3_000)
  expect([owners(), players[0].closed?.code]).toEqual([[old], 'STALE_EPOCH'])
  const back = reload(old, players[0]) as RawClient
  rig.run(100)
  back.input(old.server.nextTick(back) + 2, [0], [1])
  rig.run(200)
  expect(countersOf(old)[0]?.shots).toBe(1)
})

it('a match stays where it is if the other version has `upgrade: false`', { tags: ['long'] }, () => {
  const { rig, old, owners, drain } = playing(version('new', {}, { upgrade: false }))
  drain()
  rig.run(3_000)
  expect([owners(), old.node.moves.counts.aborted]).toEqual([[old], 0])
})

type Values = Record<string, unknown>

/** A later version that counts hearts, of 20 points each. */
function withHearts(counter: (now: Values, earlier: Values) => void): Version {
  const roomAttributes = (_: Values, earlier: Values) => Object.assign(earlier, { mode: 'points' })
  const playerAttributes = (_: Values, earlier: Values) => Object.assign(earlier, { isBack: true })
  const back = { to: 'earlier', entities: { counter }, roomAttributes, playerAttributes }
  return version('later', { hp: int(0, 5, { initial: 3 }) }, { upgrade: { back } })
}

const toPoints = (now: Values, earlier: Values) =>
  Object.assign(earlier, { hp: Number(now.hp) * 20 + Number(now.owner) })

it("in a rollback, the later build's functions convert the match, and those of the earlier one do not run", {
  tags: ['long'],
}, () => {
  const earlier = version('earlier', { hp: int(0, 100) }, { upgrade: { entities: { counter: throwing } } })
  const { rig, owners, drain } = playing(earlier, withHearts(toPoints))
  drain()
  rig.run(1_500)
  const { attributes, players } = roomOf(owners()[0])
  expect(countersOf(owners()[0]).map(({ hp }) => hp)).toEqual([61, 62])
  expect(attributes).toMatchObject({ mode: 'points' })
  expect([...players.values()].map((player) => player.attributes)).toEqual([{ isBack: true }, { isBack: true }])
})

it('the way back has no effect on a move to a third build', { tags: ['long'] }, () => {
  const { rig, old, owners, drain } = playing(
    version('third', { hp: int(0, 100) }, { upgrade: true }),
    withHearts(throwing),
  )
  drain()
  rig.run(1_500)
  expect([old.server.host.rooms.size, countersOf(owners()[0]).map(({ hp }) => hp)]).toEqual([0, [3, 3]])
})

it.each([
  ['rules.upgrade.back.entities.counter threw Error: oops', throwing],
  [
    'sets "ph", but the earlier build has no such field',
    (_: Values, earlier: Values) => Object.assign(earlier, { ph: 1 }),
  ],
  ['after rules.upgrade.back.entities.counter', (_: Values, earlier: Values) => Object.assign(earlier, { hp: 101 })],
])('a match does not move back, and the log says: %s', { tags: ['long'] }, (why, counter) => {
  const { rig, old, owners, drain } = playing(
    version('earlier', { hp: int(0, 100) }, { upgrade: true }),
    withHearts(counter),
  )
  drain()
  rig.run(1_500)
  expect([owners(), old.notes.join()]).toEqual([[old], expect.stringContaining(why)])
})

/** Restarts all shards with `next`, and a journal of the old version that has `ticks` ticks after its keyframe. */
function restarted(next: Version, ticks: number, first = OLD, hasInputs = true) {
  const { old, players } = playing(next, first)
  const records: Parameters<typeof old.journals.record>[1][] = []
  old.journals.record = (_, record) => void records.push(record)
  const keyframe = old.server.host.runner.roomNamed('main')?.backup.keyframe('for-restart')
  const room = old.server.host.runner.roomNamed('main')
  if (hasInputs && room !== undefined) logInputs(room)
  // Both players send each input in time, because a guessed tick is always stored as a state.
  for (let n = 0; n < 6; n++) {
    players[0].input(old.server.nextTick(players[0]), [0], [n === 0 ? 1 : 0])
    old.server.play([players[1]], 1)
  }
  const rig = new RestartRig(0, [next, next, next])
  const [shard] = rig.shards
  if (keyframe !== undefined) shard?.journals.put('main', { keyframe, records: records.slice(0, ticks) })
  rig.run(8_000)
  return shard
}

it('a shard that starts with the journal of another version upgrades the match', { tags: ['long'] }, () => {
  const shard = restarted(version('new', { mana: int(0, 9, { initial: 3 }) }, { upgrade: true }), 0)
  expect(countersOf(shard).map(({ mana }) => mana)).toEqual([3, 3])
})

it('after a crash, a build with the same schema computes the last ticks itself, and upgrades the match', () => {
  const shard = restarted(version('new', { hp: int(0, 100, { initial: 80 }) }, { upgrade: true }), 5)
  expect(countersOf(shard).map(({ shots }) => shots)).toEqual([1, 0])
})

it('after a crash, a build with another schema upgrades a journal of states', { tags: ['long'] }, () => {
  const shard = restarted(version('new', { mana: int(0, 9) }, { upgrade: true }), 5, undefined, false)
  expect(countersOf(shard).map(({ shots }) => shots)).toEqual([1, 0])
})

it.each([
  ['the rules have `upgrade: false`', { upgrade: false }, 0],
  ['can only be computed with the code of its version', { upgrade: true }, 5],
])('a journal of another version stays on disk if %s', { tags: ['long'] }, (why, rules, ticks) => {
  const shard = restarted(version('new', {}, rules), ticks)
  expect([shard?.server.host.rooms.size, shard?.journals.unused]).toEqual([0, ['main']])
  expect(shard?.notes.join()).toContain(why)
})

it('a journal that needs the way back of its version stays on disk', () => {
  const shard = restarted(version('earlier', { hp: int(0, 100) }, { upgrade: true }), 0, withHearts(toPoints))
  expect([shard?.server.host.rooms.size, shard?.journals.unused]).toEqual([0, ['main']])
  expect(shard?.notes.join()).toContain('it needs `rules.upgrade.back`')
})
