/** Secrets that last for less than the time between two snapshots, or for a part of a tick. */
import { bool, defineGame, defineRules, defineState, fixed, int, press, stateOf, watchable } from 'tickmesh'
import type { Interest } from 'tickmesh/server'
import { type TestMatch, testMatch, testSecret } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'

const LONG = { tags: ['long'] }
const TICK_MS = 1000 / 60
const TICKS_PER_SNAPSHOT = 6
const FAR = 3_000
const place = fixed(0, 4_000, 1 / 16)
const at = { x: place, y: place }
const night = defineState({ initial: () => ({ isDark: false, cameraX: 0, secret: 0 }), view: () => ({}) })

const gameOf = (predict: 'own' | 'all') =>
  defineGame({
    id: 'night',
    snapshotRate: 60 / TICKS_PER_SNAPSHOT,
    predict,
    watch: watchable({ maxMsAgo: 500 }),
    state: stateOf<typeof night>(),
    input: { plot: press(), wave: press() },
    events: { waved: {}, bang: { ...at, value: int(0, 9) } },
    entities: {
      hero: { fields: { isHidden: bool() }, step: (_hero, { wave }, ctx) => void (wave && ctx.emit('waved', {})) },
      bat: { max: 40, fields: { ...at, tint: int(0, 9), isHidden: bool() } },
    },
  })
type Night = NonNullable<ReturnType<typeof gameOf>['shape']>
type Room = TestMatch<Night>['room']
/** What the rules do in consecutive ticks. */
type Script = readonly ((room: Room, secret: number) => unknown)[]

const visible: Interest<Night>['visible'] = ({ state }, _viewer, { type, isHidden }) =>
  !isHidden && !(type === 'bat' && state.isDark)
const CAMERA: Interest<Night> = { grid: { radius: 100 }, center: ({ state }) => ({ x: state.cameraX, y: 0 }) }

const set = (room: Room, values: object) => [...room.world.bat].map((bat) => Object.assign(bat, values))
const setState = (room: Room, values: Partial<Room['state']>) => Object.assign(room.state, values)
const wait = () => {}

/** Plays the script in each phase of the snapshots. Returns all tints and places that a player has drawn. */
async function play(interest: Interest<Night>, script: Script, { predict = 'own' as 'own' | 'all', bats = 1 } = {}) {
  const game = gameOf(predict)
  const drawn = { tints: new Set<number>(), xs: new Set<number>() }
  let startTick = Number.POSITIVE_INFINITY
  const rules = defineRules(game, {
    state: night,
    interest,
    onCreate(room) {
      for (let n = 0; n < bats; n++) room.spawn('bat')
    },
    onTick: (room) => void script[room.tick - startTick]?.(room as Room, room.state.secret),
  })
  await testSecret(game, rules, {
    secrets: [0, 3],
    server: { spectators: {} },
    async play(match, secret) {
      startTick = Number.POSITIVE_INFINITY
      const [rival, watcher, spectator] = [await match.join(), await match.join(), await match.spectate()]
      const { room } = match
      rival.room.onFrame(({ bat }) => {
        for (const { tint, x } of bat) drawn.tints.add(tint) && drawn.xs.add(x)
      })
      await match.run(400)
      room.call(() => {
        room.state.secret = secret
        room.players.get(watcher.seat)?.watch(room.players.get(rival.seat), { msAgo: 100 })
      })
      for (let phase = 0; phase < TICKS_PER_SNAPSHOT; phase++) {
        startTick = (Math.ceil(room.tick / TICKS_PER_SNAPSHOT) + 1) * TICKS_PER_SNAPSHOT + phase
        await match.run(5 * TICKS_PER_SNAPSHOT * TICK_MS)
      }
      expect([rival, watcher].map(({ room }) => room.stats.checkFailures)).toEqual([0, 0])
      return { rival, watcher, spectator }
    },
  })
  return drawn
}

describe('the extra snapshot for a short-lived entity', () => {
  const spawnSpark = (room: Room) => room.spawn('bat', { tint: 9, y: 1 })
  function endSparks(room: Room): void {
    for (const bat of [...room.world.bat]) if (bat.y === 1) room.despawn(bat)
  }

  it('lacks that entity if it is hidden in its last tick', () =>
    play(
      { visible },
      [
        spawnSpark,
        (room, tint) => [set(room, { tint }), setState(room, { isDark: true })],
        (room) => [endSparks(room), setState(room, { isDark: false })],
      ],
      { bats: 0 },
    ))

  it('has that entity, but no other that is hidden in that tick', LONG, async () => {
    const { tints } = await play({ visible }, [
      (room, tint) => [set(room, { tint, isHidden: true }), spawnSpark(room)],
      (room) => [endSparks(room), set(room, { tint: 0, isHidden: false })],
    ])
    expect(tints).toEqual(new Set([0, 9]))
  })

  it('has nothing that `center` shows only from the next tick on', LONG, () =>
    play(CAMERA, [
      (room, tint) => [set(room, { x: FAR, tint }), room.spawn('bat', { x: FAR, y: 1, tint })],
      (room) => [endSparks(room), set(room, { tint: 0 }), setState(room, { cameraX: FAR })],
      (room) => [set(room, { x: 0 }), setState(room, { cameraX: 0 })],
    ]),
  )
})

describe('a teleport between two snapshots', () => {
  function blink(room: Room, times: number): void {
    for (const bat of room.world.bat) for (let n = 0; n < times; n++) bat.teleported()
  }
  const cloakedBlink: Script = [
    (room) => set(room, { isHidden: true }),
    blink,
    (room) => set(room, { isHidden: false, x: room.tick % 50 }),
  ]

  it('does not show if the entity was hidden', () => play({ visible }, cloakedBlink))

  it('nor with `predict: all`', LONG, () => play({ visible }, cloakedBlink, { predict: 'all' }))

  it('nor by which updates wait for the budget', LONG, () => {
    const flutter = (room: Room) => set(room, { tint: room.tick % 10 })
    const script = [flutter, ...cloakedBlink, ...Array.from({ length: 12 }, () => flutter)]
    return play({ visible, budgetBytesPerSecond: 100, maxStalenessMs: 500 }, script, { bats: 40 })
  })

  it('does not show if the entity was far away, but its return does', LONG, async () => {
    const { xs } = await play(CAMERA, [
      (room) => [set(room, { x: FAR }), blink(room, 1)],
      blink,
      (room) => [set(room, { x: 50 }), blink(room, 1)],
      ...Array.from({ length: 8 }, () => wait),
      (room) => [set(room, { x: 0 }), blink(room, 1)],
    ])
    expect(xs).toEqual(new Set([0, 50]))
  })
})

it('an event goes by the `center` of its moment, however many came before it in the tick', LONG, () => {
  const center: Interest<Night>['center'] = ({ state }) => Array(32).fill({ x: state.cameraX, y: 0 })
  return play({ grid: { radius: 100 }, center }, [
    (room, value) => {
      for (let n = 0; n < 20; n++) room.emit('bang', { x: 0, y: 0, value: 0 })
      room.state.cameraX = FAR
      room.emit('bang', { x: 0, y: 0, value })
      room.state.cameraX = 0
    },
  ])
})

it("an army's `center` is not asked again for each event of a tick", async () => {
  let calls = 0
  const center = () => Array(33).fill({ x: 0 * calls++, y: 0 })
  const match = testMatch(gameOf('own'), { state: night, interest: { grid: { radius: 100 }, center } })
  await match.join()
  const before = calls
  match.room.call(() => {
    for (let n = 0; n < 20; n++) match.room.emit('bang', { x: 0, y: 0, value: 0 })
  })
  expect(calls - before).toBeLessThanOrEqual(1)
})

it('a kill cam does not tell how often the watched player has pressed before', LONG, async () => {
  const game = gameOf('own')
  const rules = defineRules(game, {
    state: night,
    interest: { visible },
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, isHidden: true }),
  })
  await testSecret(game, rules, {
    secrets: [0, 2],
    network: { jitterMs: 0, loss: 0 },
    async play(match, presses) {
      const [watched, watcher] = [await match.join(), await match.join()]
      const { room } = match
      const isOwn: boolean[] = []
      watcher.room.onEvent('waved', (_, { own }) => void isOwn.push(own))
      for (let n = 0; n < 2; n++) {
        // The watched client must send at the same times, or its screen would have other delays.
        watched.press('plot')
        if (n < presses) watched.press('wave')
        await match.run(500)
      }
      room.call(() => room.players.get(watcher.seat)?.watch(room.players.get(watched.seat), { msAgo: 0 }))
      await match.run(300)
      watched.press('wave')
      await match.run(700)
      expect(isOwn).toEqual([true])
      return watcher
    },
  })
})
