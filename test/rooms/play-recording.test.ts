/** A recording as a room: what a page gets from it, in virtual time. */
import type { ClientHost } from '@tickmesh/client'
import { playRecording } from '@tickmesh/client/replay'
import { defineGame, fixed, grid, int, list, openJournal, stick, teamOnly } from '@tickmesh/shared'
import { JournalVerifier, type ShapeOf, VirtualScheduler } from '@tickmesh/shared/internal'
import { defineRules } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { beforeAll, expect, it } from 'vitest'
import { createReplayRoom } from '../../client-sdk/src/replay/create-replay-room.ts'
import { idlePeriodsOf } from '../../client-sdk/src/replay/idle-periods.ts'
import type { PlaybackOptions } from '../../client-sdk/src/replay/recording-playback.ts'

const gameWith = (pace: number) =>
  defineGame({
    id: 'film',
    tickRate: 20,
    snapshotRate: 20,
    maxPlayers: 4,
    input: { move: stick() },
    events: { step: { cell: int(0, 99) } },
    attributes: { room: { joins: 0, map: { name: 'wood' } }, player: { name: '' } },
    grids: { ground: grid(100, 1, int(0, 4)) },
    entities: {
      fox: {
        fields: { x: fixed(0, 1000, 1 / 256), trail: list(int(0, 99), 100), plan: teamOnly(int(0, 9)) },
        step(fox, { move }, ctx) {
          const cell = Math.floor(fox.x / 10)
          fox.x += move.x * pace
          if (Math.floor(fox.x / 10) === cell) return
          fox.trail.push(cell)
          ctx.world.ground.set(cell, 0, fox.owner)
          ctx.emit('step', { cell })
        },
      },
    },
  })
const game = gameWith(2)
const rules = defineRules(game, {
  onJoin(room, player) {
    player.team = 7
    player.setAttributes({ name: `P${player.seat}` })
    room.setAttributes({ joins: room.attributes.joins + 1 })
    room.spawn('fox', { owner: player.seat })
  },
})

let bytes: Uint8Array
const heard: number[][] = []

/** Ann runs for 12 s. Bob joins and Ann leaves. Then nothing happens for a minute, until Bob runs. */
beforeAll(async () => {
  const match = testMatch(game, rules, { record: true })
  const ann = await match.join()
  ann.room.onEvent('step', ({ cell }) => void heard.push([cell]))
  ann.hold({ move: { x: 1, y: 0 } })
  await match.run(12_000)
  ann.hold({ move: { x: 0, y: 0 } })
  const bob = await match.join()
  await match.run(1_000)
  await ann.room.leave()
  await match.run(60_000)
  bob.hold({ move: { x: 1, y: 0 } })
  await match.run(1_000)
  bytes = match.recording()
})

function play(options: PlaybackOptions = {}, played = game) {
  const time = new VirtualScheduler()
  const host: ClientHost = {
    now: () => time.now(),
    at: (ms, run) => time.at(ms, run),
    requestFrame: (run) => time.at(time.now() + 20, run),
    isAway: () => false,
    random: () => 0,
  }
  const room = createReplayRoom<ShapeOf<typeof game>>(openJournal(bytes, played), host, options)
  const run = (ms: number) => time.runUntil(time.now() + ms)
  let picture = { x: -1, trail: [0], ground: [0] }
  room.onFrame((view, { own }) => {
    const fox = view.fox.ownedBy(own)
    const ground = Array.from({ length: 100 }, (_, x) => view.ground.get(x, 0))
    picture = { x: fox?.x ?? -1, trail: [...(fox?.trail ?? [])], ground }
  })
  const pictureAt = (tick: number) => {
    room.seek(tick)
    run(20)
    return picture
  }
  return { room, run, pictureAt }
}

it('reports the events that the player got, once and as its own, and pauses at the end', () => {
  const { room, run } = play({ speed: 8 })
  const own: number[][] = []
  room.onEvent('step', ({ cell }, info) => void (room.seat === 1 && info.own && own.push([cell])))
  run(20_000)
  expect(heard.length).toBeGreaterThan(40)
  expect(own).toEqual(heard)
  expect([room.playing, room.open, room.position]).toEqual([false, true, room.lastTick])
  room.play()
  expect(room.position).toBe(room.firstTick)
})

it('moves at its speed, stands while paused, and reports no events for a seek', () => {
  const { room, run } = play({ speed: 2 })
  run(1_020)
  expect(room.position - room.firstTick).toBeCloseTo(40)
  room.pause()
  let events = 0
  room.onEvent('step', () => void events++)
  room.seek(200.5)
  run(1_000)
  expect([room.position, events]).toEqual([200.5, 0])
})

it('draws between two ticks, and the same lists and grids for a moment wherever it comes from', () => {
  const { room, pictureAt } = play({ paused: true })
  const middle = pictureAt(200.5)
  expect(middle.x).toBe(pictureAt(200).x + 1)
  expect(middle.trail.length).toBeGreaterThan(30)
  expect(middle.ground.filter((seat) => seat === 1)).toHaveLength(middle.trail.length)
  for (const from of [room.lastTick, 0, 201, 199, 700]) {
    pictureAt(from)
    expect(pictureAt(200.5)).toEqual(middle)
  }
})

it('has the players and attributes of the moment, in new objects, and follows a player who is there', () => {
  const { room } = play({ paused: true })
  const first = room.attributes
  const seen: unknown[] = []
  room.onPlayers(() => seen.push([room.seat, ...[...room.players.values()].map(({ attributes }) => attributes.name)]))
  room.seek(255)
  expect([room.team, room.isTeammate(2), room.isTeammate(3), room.attributes.joins]).toEqual([7, true, false, 2])
  room.seek(room.lastTick)
  room.seek(100)
  room.seek(50)
  expect(seen).toEqual([
    [1, 'P1', 'P2'],
    [2, 'P2'],
    [1, 'P1'],
  ])
  expect(first.joins).toBe(1)
  expect(room.attributes.map).toBe(first.map)
  for (const part of [room.attributes, first.map, room.players.get(1)?.attributes])
    expect(Object.isExtensible(part ?? {})).toBe(false)
  expect(room.players).toHaveProperty('clear', undefined)
  room.follow(0)
  expect(room.seat).toBe(0)
})

it('checks a rest in one step', () => {
  const check = new JournalVerifier(openJournal(bytes, game))
  let steps = 0
  while (check.step()) steps++
  expect(check.replay.tick).toBe(check.replay.lastTick)
  expect(steps).toBeLessThan(check.replay.lastTick / 2)
})

it('shows a minute without a move as one rest', () => {
  const seconds = idlePeriodsOf(openJournal(bytes, game)).map(({ from, to }) => (to - from) / game.tickRate)
  expect(seconds).toHaveLength(1)
  expect(seconds[0]).toBeGreaterThan(50)
})

it('stops with an error where a changed step gives another result, and can seek away from it', () => {
  const { room, run } = play({}, gameWith(3))
  run(2_000)
  expect(room.error).toMatchObject({ what: 'diverged' })
  expect(room.playing).toBe(false)
  room.seek(room.firstTick)
  expect(room.error).toBeUndefined()
})

it('takes a file, refuses wrong values, and closes', async () => {
  const room = await playRecording(game, new Blob([bytes.slice()]))
  expect(() => room.seek(Number.NaN)).toThrow('seek() got NaN')
  expect(() => room.follow(5)).toThrow('the seats 1 to 4')
  expect(() => Object.assign(room, { speed: 0 })).toThrow('call pause()')
  const closed = new Promise((resolve) => room.onClose(resolve))
  await room.leave()
  expect(await closed).toMatchObject({ code: 'LEFT' })
  await expect(playRecording(game, bytes.subarray(0, -3))).rejects.toMatchObject({ what: 'truncated' })
})
