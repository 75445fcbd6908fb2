/** A store recycles blocks by their age. These tests look at every world that is kept for a while. */
import { defineGame, openJournal, Replay, SeededRandom, stick } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { COUNTED, counters, countOn, Faults, faultOf } from './counters.ts'

const BAD = { rttMs: 250, jitterMs: 120, loss: 0.08, ordered: false }
const TIGHT = { grid: { x: 'x', y: 'y', radius: 40, limitsSpectators: false }, budgetBytesPerSecond: 300 }

function labOf({ definition = {}, more = {}, host = {} } = {}) {
  const faults = new Faults()
  const { game, rules } = counters(faults, definition)
  const log = ({ level, message }) => level === 'error' && faults.found.add(`log: ${message}`)
  const lab = new Lab({ game, rules: { ...rules, ...more }, seed: 1, spectators: { maxDelayMs: 30_000 }, log, ...host })
  const random = new SeededRandom(2)
  const sample = () => ({ move: { x: random.int(-1, 1), y: 0 }, jump: random.next() < 0.05 ? 1 : 0 })
  const join = async (place: string, options: object = {}) => {
    const room = await lab.join({ path: BAD, room: 'main', sample, displayHz: 30, ...options })
    room.onFrame((view) => {
      faults.look(place, view, room.seat)
      faults.look(`${place}, newest snapshot`, room.debug.server, room.seat)
    })
    return room
  }
  const expectSound = (...places: string[]) => {
    expect([...faults.found]).toEqual([])
    for (const place of places) expect(faults.looks[place], place).toBeGreaterThan(20)
  }
  return { lab, faults, join, expectSound, room: () => lab.host.rooms.get('main') }
}

/** Holds back what arrives over a link, as a frozen network or tab does. */
function freezer() {
  let held: (() => void)[] | undefined
  const tapClient = (link) => {
    const attach = link.attach.bind(link)
    link.attach = (receiver) => {
      const onMessage = (lane, bytes, ...rest) => {
        const copy = bytes.slice()
        if (held === undefined) receiver.onMessage(lane, bytes, ...rest)
        else held.push(() => receiver.onMessage(lane, copy, ...rest))
      }
      attach({ onMessage, onClose: (reason) => receiver.onClose(reason) })
    }
    return link
  }
  const freeze = async (lab, ms: number) => {
    held = []
    await lab.run(ms)
    const late = held
    held = undefined
    for (const deliver of late) deliver()
  }
  return { tapClient, freeze }
}

describe('a page, and what the server rewinds to, never show a recycled block', () => {
  async function expectSoundThroughFreeze(_: string, setting: object, options: object): Promise<void> {
    const { lab, join, expectSound } = labOf(setting)
    const { tapClient, freeze } = freezer()
    const rooms = [await join('ann', { ...options, tapClient }), await join('bob')]
    await lab.run(6_000)
    await freeze(lab, 3_500)
    await lab.run(5_000)
    expect(rooms.map(({ open }) => open)).toEqual([true, true])
    expectSound('ann', 'bob', 'seenBy')
  }
  const title = 'with %s, also after the network has frozen'

  it.each([
    ['the longest input delay', { definition: { snapshotRate: 2 } }, { inputDelayTicks: 30 }],
    ["predict: 'all'", { definition: { predict: 'all' } }, {}],
    ['a long rewind', { host: { maxRewindMs: 1_000 } }, { path: { rttMs: 800, jitterMs: 100 } }],
    ['a display that draws once in 4 s', {}, { displayHz: 0.25 }],
  ])(title, expectSoundThroughFreeze)

  it.each([
    ['2 snapshots a second', { definition: { snapshotRate: 2 } }, {}],
    ['60 snapshots a second', { definition: { snapshotRate: 60 } }, {}],
    ['240 ticks a second', { definition: { tickRate: 240, snapshotRate: 20 } }, {}],
  ])(title, expectSoundThroughFreeze)

  it.each([
    ['interest with a small budget', { more: { interest: TIGHT } }, {}],
    ['interest and 2 snapshots a second', { definition: { snapshotRate: 2 }, more: { interest: TIGHT } }, {}],
  ])(title, expectSoundThroughFreeze)

  it.each([
    ['without interest', {}],
    ['with interest', { interest: TIGHT }],
  ])('for spectators with a long delay, also after the end of the room, %s', async (_, more) => {
    const { lab, join, expectSound, faults, room } = labOf({ more, host: { spectators: { maxDelayMs: 10_000 } } })
    await join('ann')
    await lab.run(12_000)
    const { tapClient, freeze } = freezer()
    const late = await join('late', { spectateMs: 10_000, tapClient })
    await join('live', { spectateMs: 0 })
    await lab.run(3_000)
    await freeze(lab, 900)
    await lab.run(3_000)
    room().call(() => room().close())
    const before = faults.looks.late
    await lab.run(12_000)
    expect(late.open).toBe(false)
    expect(faults.looks.late - before).toBeGreaterThan(1_500)
    expectSound('late', 'live')
  })

  it.each([
    ['without interest', {}],
    ['with interest', { interest: TIGHT }],
  ])('while a player is away for long, and when it is back, %s', async (_, more) => {
    const faults = new Faults()
    const { game, rules } = counters(faults)
    const bots = { fill: 3, play: ({ view, seat }) => ({ jump: Number(faults.look('bot', view, seat) ?? seat % 2) }) }
    const match = testMatch(game, { ...rules, ...more }, { bots, server: { graceMs: 30_000 } })
    const ann = await match.join()
    ann.room.onFrame((view) => faults.look('ann', view, ann.seat))
    await match.run(1_000)
    ann.disconnect()
    await match.run(8_000)
    await ann.reconnect()
    const { n } = ann.own('counter')
    await match.run(4_000)
    expect(ann.own('counter').n).toBeGreaterThan(n + 200)
    expect([...faults.found]).toEqual([])
    expect(faults.looks.bot).toBeGreaterThan(1_000)
  })
})

it("bodies that `predict: 'near'` draws at moments of their own have the lists of those moments", async () => {
  const physics = physics2d({ unitsPerMetre: 100 })
  const ball = {
    fields: { ...physics.fields, ...COUNTED },
    body: physics.body({ shape: { kind: 'circle', radius: 20 } }),
    step(entity, { move }) {
      countOn(entity)
      if (entity.owner > 0) entity.vx = 200 * move.x
    },
  }
  const game = defineGame({
    id: 'balls',
    predict: 'near',
    snapshotRate: 10,
    input: { move: stick() },
    entities: { ball },
  })
  const rules = {
    onCreate(room) {
      for (const x of [60, 300, 2_000]) room.spawn('ball', { x })
    },
    onJoin: (room, { seat }) => void room.spawn('ball', { owner: seat }),
  }
  const lab = new Lab({ game, rules, seed: 1 })
  const { tapClient, freeze } = freezer()
  const page = await lab.join({ path: BAD, tapClient, displayHz: 30, sample: () => ({ move: { x: 1, y: 0 } }) })
  const faults: unknown[] = []
  page.onFrame((view) => faults.push(...[...view.ball].map((each) => faultOf(each, page.seat))))
  await lab.run(3_500)
  await freeze(lab, 3_000)
  await lab.run(1_500)
  expect(faults.length).toBeGreaterThan(500)
  expect(faults.filter(Boolean).slice(0, 5)).toEqual([])
})

it.each(['inputs', 'states'])(
  'a standby that was 10 s behind takes over with the right blocks, from %s',
  async (mode) => {
    const { lab, join, faults, room } = labOf({ host: { clusterMs: () => 0 } })
    const waiting: unknown[] = []
    const lineTo = (append) => ({ mode, heldTick: Number.POSITIVE_INFINITY, urls: [], append })
    const standby = lineTo((record) => waiting.push(record))
    const core = lab.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })
    await join('ann')
    await lab.run(2_000)
    const other = labOf({ host: { clusterMs: () => 0 } })
    const replica = other.lab.host.runner.openReplica(core.backup.keyframe())
    waiting.length = 0
    await lab.run(10_000)
    for (const record of waiting) replica.append(record)
    replica.replay(Number.POSITIVE_INFINITY)
    const cluster = { epoch: [1, 2, 1], created: {}, standby: lineTo(() => {}) }
    const restored = other.lab.host.runner.restoreRoom('main', cluster, replica)
    const textOf = ({ world }) =>
      JSON.stringify([...world.counter].map(({ n, last, word, pair, mine }) => [n, last, word, pair, mine]))
    expect(textOf(other.room())).toBe(textOf(room()))
    // A keyframe has all the snapshots that the room has taken over.
    expect(other.lab.host.runner.openReplica(restored.backup.keyframe()).tick).toBe(room().tick)
    await other.join('bob')
    await other.lab.run(3_000)
    other.expectSound('bob', 'seenBy')
    expect([...faults.found]).toEqual([])
  },
)

describe('a recording has the right blocks', () => {
  async function recorded(play, server = {}) {
    const faults = new Faults()
    const { game, rules } = counters(faults)
    const parts: Uint8Array[] = []
    const record = () => ({ sink: { write: (bytes) => void parts.push(bytes), end() {} }, startedAt: '' })
    const errors: string[] = []
    const log = ({ level, message }) => level !== 'info' && errors.push(message)
    const lab = new Lab({ game, rules, seed: 1, record, log, ...server })
    const page = await lab.join({ path: { rttMs: 50 }, room: 'main', displayHz: 10 })
    page.onFrame((view) => faults.look('page', view, page.seat))
    await play(lab.host.rooms.get('main'), lab)
    expect([page.open, errors]).toEqual([true, []])
    lab.host.close()
    const replay = new Replay(openJournal(Buffer.concat(parts), game))
    while (replay.step()) faults.look('replay', replay.world.byName)
    expect([...faults.found]).toEqual([])
    expect(replay.tick).toBe(replay.lastTick)
    return { replay, faults }
  }

  it('wherever a replay seeks to, if rules write between ticks', async () => {
    const { replay, faults } = await recorded(async (room, lab) => {
      for (let n = 0; n < 300; n++) {
        await lab.run(85)
        room.call(() => {
          for (const counter of room.world.counter) countOn(counter, 3)
          room.despawn([...room.world.counter].filter(({ owner }) => owner === 0)[n % 3])
          countOn(room.spawn('counter', {}), n)
        })
      }
    })
    const random = new SeededRandom(1)
    for (let n = 0; n < 12; n++) {
      replay.seek(random.int(replay.firstTick + 1, replay.lastTick))
      faults.look('seek', replay.world.byName)
      expect(replay.world.byName.clock.get(0, 0)).toBe(replay.tick)
    }
    expect([...faults.found]).toEqual([])
  })

  it('if rules fill a table, and a further spawn throws', async () => {
    await recorded(
      async (room, lab) => {
        room.call(() => {
          while (room.canSpawn('counter')) countOn(room.spawn('counter', {}), 1)
        })
        await lab.run(25_000)
        expect(() => room.call(() => room.spawn('counter', { word: 'late' }))).toThrow(/TOO_LARGE/)
        await lab.run(100)
      },
      { development: false },
    )
  })

  it('if rules try to write to an entity that they have despawned long ago', async () => {
    await recorded(
      async (room, lab) => {
        const gone = room.call(() => room.spawn('counter', {}))
        await lab.run(100)
        room.call(() => room.despawn(gone))
        await lab.run(100)
        expect(() => room.call(() => Object.assign(gone, { last: [4, 5, 6] }))).toThrow(/READ_ONLY/)
        // The keyframe after 10 s has the snapshots from before and after the next entity has taken that row.
        await lab.runUntil(() => room.tick > 580, 10_000)
        room.call(() => room.spawn('counter', {}))
        await lab.run(1_000)
      },
      { development: false },
    )
  })
})
