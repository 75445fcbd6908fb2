/** A game without entities and inputs: what its moves and its waiting cost, and how it notices a dead connection. */
import { CONTROL, decodeControl, lengthened, packControl, shortened } from '@tickmesh/shared/internal'
import { defineGame, defineRules, int, request } from 'tickmesh'
import { checkGame, syncTest } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

const card = int(0, 51)
const declared = {
  id: 'cards',
  attributes: { room: { top: 0 } },
  messages: { toServer: { play: { card }, draw: request({}, { card }) }, toClient: { played: { card } } },
}
const hooks = {
  onCreate: (room) => void room.schedule('timeUp', 100_000),
  timers: { timeUp: (room) => room.setAttributes({ top: -1 }) },
  messages: {
    play: (room, _, values) => room.broadcast('played', values),
    draw(room) {
      room.setAttributes({ top: 9 })
      return { card: 9 }
    },
  },
}
const game = defineGame(declared)
const rules = defineRules(game, hooks)

/** As the hello of the last release, or one that its shard has passed on. */
function withoutQuiet(bytes: Uint8Array): Uint8Array {
  const { takesQuiet, ...hello } = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1)).value : {}
  return takesQuiet ? packControl(hello) : bytes
}

async function table({ change = (bytes) => bytes, path = { rttMs: 60 }, ...options } = {}) {
  const lab = new Lab({ seed: 1, game, rules, ...options })
  const wire = { up: [], down: [], isCut: false }
  const tap = (way) => (link) => {
    let isDead = false
    return {
      ordered: link.ordered,
      bufferedBytes: 0,
      attach: (receiver) => link.attach(receiver),
      close: (reason) => isDead || link.close(reason),
      send(lane, bytes) {
        wire[way].push(bytes.length)
        isDead ||= wire.isCut
        if (!isDead) link.send(lane, change(bytes))
      },
    }
  }
  const redials = () => (wire.isCut ? undefined : path)
  const ann = await lab.join({ path, redials, displayHz: 0, tapClient: tap('up'), tapServer: tap('down') })
  /** Returns the ticks, and the sizes of the messages, that `action` and the next `ms` cause. */
  const cost = async (ms: number, action = () => {}) => {
    const { ticks } = lab.host.runner.loop
    Object.assign(wire, { up: [], down: [] })
    action()
    await lab.run(ms)
    return { ticks: lab.host.runner.loop.ticks - ticks, up: wire.up, down: wire.down }
  }
  const timeUntil = async (isDone) => {
    const startMs = lab.scheduler.now()
    await lab.runUntil(isDone, 30_000)
    return lab.scheduler.now() - startMs
  }
  await lab.run(700)
  return { lab, ann, wire, cost, timeUntil, room: lab.host.rooms.get('main') }
}

describe('in a game without entities and inputs', () => {
  it('a room is idle soon after a join, and a move costs one tick and a few bytes', async () => {
    const { ann, cost, room } = await table()
    expect(room.stats.isResting).toBe(true)
    const heard = []
    ann.onMessage('played', ({ card }) => heard.push(card))
    expect(await cost(100, () => ann.send('play', { card: 7 }))).toEqual({ ticks: 1, up: [4], down: [4, 2] })
    const asked = await cost(100, () => ann.request('draw').then(({ card }) => heard.push(card, ann.attributes.top)))
    // The attribute, the response and the confirmation.
    expect([asked.ticks, asked.up.length, asked.down.length]).toEqual([1, 1, 3])
    expect(heard).toEqual([7, 9, 9])
  })

  it('waiting costs a beat in 8 s and a tick a minute, and a timer is on time', async () => {
    const { lab, ann, cost, room } = await table()
    await cost(100, () => room.call(() => room.unschedule('timeUp')))
    const { ticks, up, down } = await cost(90_000)
    // Ten beats with their answers. One of these is a ping.
    expect([ticks, up.length, down.length]).toEqual([1, 10, 11])
    expect(Math.abs(ann.tick - room.tick)).toBeLessThan(10)
    const dueMs = lab.scheduler.now() + 15_000
    room.call(() => room.schedule('timeUp', 15_000))
    await lab.runUntil(() => ann.attributes.top === -1, 20_000)
    expect(lab.scheduler.now()).toBeCloseTo(dueMs + 50, -2.5)
    expect(ann.stats.reconnects).toBe(0)
  })

  it('a silently dead connection is replaced, sooner after a move, which then counts once', async () => {
    for (const [moves, maxMs] of [
      [0, 12_500],
      [1, 5_100],
    ]) {
      const { lab, ann, wire, timeUntil } = await table()
      const heard = []
      ann.onMessage('played', ({ card }) => heard.push(card))
      wire.isCut = true
      if (moves > 0) ann.send('play', { card: 7 })
      expect(await timeUntil(() => ann.connection.state !== 'connected')).toBeLessThan(maxMs)
      wire.isCut = false
      await lab.run(10_000)
      expect([ann.connection.state, heard.length]).toEqual(['connected', moves])
    }
  })

  it('a room also goes idle over a slow path that loses datagrams, and loses no move', { tags: ['long'] }, async () => {
    for (const seed of [1, 2, 3, 4]) {
      const path = { rttMs: 300, jitterMs: 80, loss: 0.15, ordered: false }
      const { lab, ann, cost, room } = await table({ seed, path })
      room.call(() => room.unschedule('timeUp'))
      const heard = []
      ann.onMessage('played', ({ card }) => heard.push(card))
      for (const card of [1, 2, 3]) {
        await lab.join({ path, displayHz: 0 })
        ann.send('play', { card })
        void ann.request('draw').then(() => heard.push(-card))
        await lab.run(5_000)
      }
      expect([(await cost(30_000)).ticks, ann.stats.reconnects, heard]).toEqual([0, 0, [1, -1, 2, -2, 3, -3]])
    }
  })

  it('the server notices a silent client', async () => {
    const { wire, timeUntil, room } = await table()
    const [player] = room.players.values()
    wire.isCut = true
    expect(await timeUntil(() => !player.connected)).toBeLessThan(15_500)
  })

  it('a client that asks for no quiet connection gets the long forms, and a beat in 2 s', async () => {
    const { ann, cost } = await table({ change: withoutQuiet })
    expect(await cost(100, () => ann.send('play', { card: 7 }))).toEqual({ ticks: 1, up: [15], down: [15, 15] })
    expect((await cost(4_100)).down).toHaveLength(2)
  })

  it("a response still waits for its handler's event", async () => {
    const ringing = defineGame({ ...declared, events: { bell: {} } })
    const draw = (room) => ({ card: room.emit('bell', {}) ?? 1 })
    const { lab, ann } = await table({
      game: ringing,
      rules: defineRules(ringing, { messages: { ...hooks.messages, draw } }),
    })
    let atResponse = 0
    const before = ann.stats.frames
    void ann.request('draw').then(() => (atResponse = ann.stats.frames))
    await lab.run(500)
    expect(atResponse).toBeGreaterThan(before)
  })

  it('an overloaded room goes idle all the same', async () => {
    const { lab, ann, room } = await table()
    const { pace } = [...lab.host.runner.rooms.values()][0].time
    for (let tick = 0; tick < 300; tick++) pace.measure(20, 20, true)
    expect(room.stats.overload).toBe(3)
    ann.send('play', { card: 1 })
    await lab.run(100)
    expect(room.stats).toMatchObject({ isResting: true, overload: 0 })
  })

  it('the checks have no complaint', { tags: ['long'] }, async () => {
    expect(await checkGame({ game, rules }, { seconds: 2 })).toEqual([])
    await syncTest(game, rules, { seconds: 1 })
  })
})

it('the short forms are those of msg and got, and of nothing else', () => {
  for (const message of [
    { t: 'msg', i: 63, v: ['x'.repeat(300), 1] },
    { t: 'got', heard: 70_000 },
  ]) {
    const long = packControl(message)
    expect(shortened(long).length).toBeLessThan(long.length - 10)
    expect(lengthened(shortened(long))).toEqual(long)
  }
  const other = packControl({ t: 'got', heard: 1, inherited: 1 })
  expect(shortened(other)).toBe(other)
  for (const rubbish of [[14], [14, 0], [15]])
    expect(decodeControl(lengthened(Uint8Array.from(rubbish)).subarray(1)).ok).toBe(false)
})
