/** How a level gets to clients, and how players go on to the next one. */
import { inflateRawSync } from 'node:zlib'
import { defineGame, defineRules, level } from 'tickmesh'
import { playLocally } from 'tickmesh/local'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { strangersLevel } from '../../shared/test/wire/reference-level.ts'
import { game, laneOf, RIGHT, rulesWith } from './lane-game.ts'
import { PieceTap } from './piece-tap.ts'

const path = { rttMs: 40 }
const LANE = laneOf(60, 64, 350_000)
const SIZE = game.level?.pack(LANE).bytes.length ?? 0
const labOf = (more = {}) => new Lab({ game, rules: rulesWith(() => LANE), seed: 1, development: false, ...more })

describe('a client gets a large level', () => {
  it.each([
    ['a WebSocket', { rttMs: 100, loss: 0.05 }],
    ['datagrams', { rttMs: 100, jitterMs: 40, loss: 0.1, ordered: false }],
  ] as const)(
    'once, over %s with losses, and not again when it reconnects',
    { tags: ['long'] },
    async (_name, lossy) => {
      const [lab, tap] = [labOf(), new PieceTap()]
      const room = await lab.join({ path: lossy, redials: () => lossy, tapClient: tap.wrap, sample: () => RIGHT })
      expect(strangersLevel(tap.pieces, inflateRawSync)).toEqual(room.level)
      await lab.run(200)
      tap.cut()
      await lab.run(3_000)
      expect([room.stats.reconnects, room.debug.server.runner.at(0).x, tap.bytes]).toEqual([1, 60, SIZE])
    },
  )

  it('from where it was, if the connection breaks in the middle', async () => {
    const [lab, tap] = [labOf(), new PieceTap()]
    tap.onPiece = () => tap.pieces.length === 7 && tap.cut()
    const room = await lab.join({ path, redials: () => path, tapClient: tap.wrap })
    expect([room.level.wall, room.stats.reconnects, tap.bytes]).toEqual([60, 1, SIZE])
  })

  it('over a slow line, although that takes longer than the time limit of join', async () => {
    const lab = labOf()
    const toClient = { delayMs: 20, bandwidth: 30_000, queueBytes: 1_000_000 }
    const room = await lab.join({ path: { rttMs: 40, toClient }, timeoutMs: 3_000, sample: () => RIGHT })
    expect(lab.scheduler.now()).toBeGreaterThan(9_000)
    await lab.run(2_000)
    expect([room.open, room.debug.server.runner.at(0).x]).toEqual([true, 60])
  })

  it('only if its rules have let it in', async () => {
    const onJoin = () => {
      throw new Error('members only')
    }
    const lab = new Lab({ game, rules: { ...rulesWith(() => LANE), onJoin }, seed: 1, log: () => {} })
    const tap = new PieceTap()
    await expect(lab.join({ path, tapClient: tap.wrap })).rejects.toThrow()
    expect(tap.bytes).toBe(0)
  })

  it('no faster than it acknowledges it, and is dropped if it acknowledges nothing', async () => {
    const [lab, tap] = [labOf({ limits: { stuckMs: 2_000 } }), new PieceTap()]
    const deaf: PieceTap['wrap'] = (link) => {
      const send = link.send.bind(link)
      link.send = (lane, bytes) => (Buffer.from(bytes).includes('have') ? undefined : send(lane, bytes))
      return tap.wrap(link)
    }
    await expect(lab.join({ path, tapClient: deaf })).rejects.toMatchObject({ code: 'TOO_SLOW' })
    expect(tap.bytes).toBe(262_144)
  })
})

it('playLocally gives the rules the options of the room, and the page their level', async () => {
  const rules = defineRules(game, { onCreate: (room) => room.setLevel(laneOf(Number(room.options.wall))) })
  const room = await playLocally(game, rules, { roomOptions: { wall: 12 } })
  expect(room.level).toEqual(laneOf(12))
  await room.leave()
})

describe('players go on to the next map together', () => {
  const MAPS = ['desert', 'forest']
  const tour = defineGame({
    id: 'tour',
    level: level<{ name: string }>(),
    input: {},
    entities: {},
    attributes: { room: { next: '' } },
  })

  it('in a new room with the same id', async () => {
    const maps = [...MAPS]
    const rules = defineRules(tour, { onCreate: (room) => room.setLevel({ name: maps.shift() ?? '' }) })
    const lab = new Lab({ game: tour, rules, seed: 1 })
    const options = { path, redials: () => path }
    const rooms = [await lab.join(options), await lab.join(options)]
    const next: typeof rooms = []
    for (const room of rooms) room.onClose(async () => next.push(await room.joinAgain()))
    const served = lab.host.rooms.get('main')
    served?.call(() => served.close('The round is over.'))
    await lab.run(2_000)
    expect(rooms.map((room) => room.level.name)).toEqual(['desert', 'desert'])
    expect(next.map((room) => `${room.level.name} ${room.players.size}`)).toEqual(['forest 2', 'forest 2'])
  })

  it('in a room that the rules name', async () => {
    const rules = defineRules(tour, { onCreate: (room) => room.setLevel({ name: room.id.split('-')[1] ?? 'desert' }) })
    const lab = new Lab({ game: tour, rules, seed: 1 })
    const rooms = [await lab.join({ path, room: 'cup' }), await lab.join({ path, room: 'cup' })]
    const cup = lab.host.rooms.get('cup')
    cup?.call(() => {
      cup.setAttributes({ next: 'cup-forest' })
      cup.close()
    })
    await lab.runUntil(() => rooms.every(({ open }) => !open), 2_000)
    const next = []
    for (const { attributes } of rooms) next.push(await lab.join({ path, room: attributes.next }))
    await lab.run(100)
    expect(next.map((room) => `${room.level.name} ${room.players.size}`)).toEqual(['forest 2', 'forest 2'])
  })
})
