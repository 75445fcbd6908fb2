/** Pages keep `room.attributes` and the like, for example in React's state, and compare them with the next ones. */
import { describe, expect, it } from 'vitest'
import type { Room } from '../src/index.ts'
import { JoinedRoom } from '../src/room/joined-room.ts'
import { RoomAttributes } from '../src/session/room-attributes.ts'
import type { Pond } from './pond-game.ts'
import { PondLab } from './pond-lab.ts'
import { B, PondShards, SECOND } from './pond-shards.ts'

type Welcome = ConstructorParameters<typeof RoomAttributes>[0]
type Plain = Welcome['attributes']

const LOST = { code: 'CONNECTION_LOST', message: 'cut' } as const

/** The server's list of players in messages of at most 32, as it sends them to a newcomer. */
function listOf(players: readonly (readonly [seat: number, attributes: Plain])[], attributes: Plain = {}) {
  const copies = structuredClone(players) as Welcome['players']
  const more: (readonly [seat: number, patch: { set: Plain }])[][] = []
  for (let at = 32; at < copies.length; at += 32)
    more.push(copies.slice(at, at + 32).map(([seat, set]) => [seat, { set }]))
  return { welcome: { attributes: { ...attributes }, players: copies.slice(0, 32) } as unknown as Welcome, more }
}

function known(list: ReturnType<typeof listOf>) {
  const attributes = new RoomAttributes(list.welcome)
  for (const players of list.more) attributes.patch({ players })
  attributes.listed()
  const heard: string[] = []
  attributes.listeners.add(() => heard.push('attributes'))
  attributes.playerListeners.add(() => heard.push('players'))
  return { attributes, heard }
}

const crowd = (count: number) => Array.from({ length: count }, (_, n) => [n + 1, { name: `p${n + 1}` }] as const)

/** Freezes the data and all that it contains, as some stores do with what a page puts into them. */
function frozen<Data>(data: Data): Data {
  if (typeof data === 'object' && data !== null) for (const value of Object.values(Object.freeze(data))) frozen(value)
  return data
}

describe('attributes that a page keeps', () => {
  it('are another object after a change, the old one stays as it was, and unchanged parts are the same', async () => {
    const cards = [{ id: 1, up: false }, { id: 2 }]
    const lab = new PondLab({ roomAttributes: { wind: 1, marks: { a: { n: 1 }, b: { n: 2 } }, cards } })
    const { room, player } = await lab.join()
    const before = frozen(room.attributes) as unknown as { marks: Record<string, unknown>; cards: unknown[] }
    player.tell({
      t: 'attr',
      tick: 1,
      room: { set: { cards: [{ id: 1, up: true }, { id: 2 }] }, in: { marks: { in: { a: { set: { n: 5 } } } } } },
    })
    await lab.run(60)
    const after = room.attributes as unknown as typeof before
    expect(after).not.toBe(before)
    expect(before).toEqual({ wind: 1, marks: { a: { n: 1 }, b: { n: 2 } }, cards })
    expect(after).toEqual({ wind: 1, marks: { a: { n: 5 }, b: { n: 2 } }, cards: [{ id: 1, up: true }, { id: 2 }] })
    expect(after.marks.b).toBe(before.marks.b)
    expect(after.cards[0]).not.toBe(before.cards[0])
    expect(after.cards[1]).toBe(before.cards[1])
    expect(room.attributes).toBe(after)
  })

  it('are the same object, and no listener is called, after a message that changes nothing', async () => {
    const lab = new PondLab({ roomAttributes: { wind: 1, marks: { a: [1] } } })
    const { room, player } = await lab.join()
    const { attributes, players } = room
    const heard: string[] = []
    room.onAttributes(() => heard.push('attributes'))
    room.onPlayers(() => heard.push('players'))
    player.tell({
      t: 'attr',
      tick: 1,
      room: { set: { wind: 1 }, unset: ['gone'], in: { marks: { set: { a: [1] } } } },
      players: [[1, { set: { score: 0 } }]],
    })
    player.tell({ t: 'attr', tick: 2, players: [[3, null]] })
    // This does not fit: there is no object `wind`.
    player.tell({ t: 'attr', tick: 3, room: { set: { marks: 1 }, in: { wind: { set: { a: 1 } } } } })
    await lab.run(60)
    expect(room.attributes).toBe(attributes)
    expect(room.players).toBe(players)
    expect(heard).toEqual([])
  })
})

describe('players that a page keeps', () => {
  it('are another map after a change, in which unchanged players are the same', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    player.tell({ t: 'attr', tick: 1, players: [[2, { set: { name: 'Bo', score: 1 } }]] })
    await lab.run(60)
    const { players, attributes } = room
    player.tell({ t: 'attr', tick: 2, players: [[1, { set: { score: 9 } }]] })
    await lab.run(60)
    expect(room.players).not.toBe(players)
    expect([players.get(1)?.attributes.score, room.players.get(1)?.attributes.score]).toEqual([0, 9])
    expect(room.players.get(2)).toBe(players.get(2))
    expect(room.attributes).toBe(attributes)
    player.tell({ t: 'attr', tick: 3, players: [[2, null]] })
    await lab.run(60)
    expect([players.size, room.players.size]).toEqual([2, 1])
  })

  it('are copied once for many changes that the page has not read in between', () => {
    const { attributes } = known(listOf(crowd(1000)))
    const { players } = attributes
    const score = (seat: number) => attributes.patch({ players: [[seat, { set: { score: seat } }]] })
    score(1)
    const after = attributes.players
    expect(after).not.toBe(players)
    score(2)
    const other = new Set<unknown>()
    for (let seat = 3; seat < 1000; seat++) score(seat)
    other.add(attributes.players)
    expect(after.get(2)?.attributes).toEqual({ name: 'p2' })
    expect(attributes.players.get(999)?.attributes).toEqual({ name: 'p999', score: 999 })
  })
})

describe('the id and the connection of a player', () => {
  const welcome = (more: object = {}) =>
    ({
      seat: 1,
      playerId: 'ann',
      attributes: {},
      players: [
        [1, {}],
        [2, { name: 'Bo' }],
      ],
      ...more,
    }) as unknown as Welcome
  const ids = [
    [1, 'ann'],
    [2, 'bob'],
  ] as const
  const shown = ({ players }: RoomAttributes) =>
    [...players.values()].map(({ id, connected }) => (connected ? id : `${id} is away`))

  it('come from the server', () => {
    const attributes = new RoomAttributes(welcome({ ids, connected: [[2, false]] }))
    expect(shown(attributes)).toEqual(['ann', 'bob is away'])
    const heard: string[] = []
    attributes.listeners.add(() => heard.push('attributes'))
    attributes.playerListeners.add(() => heard.push('players'))
    attributes.patch({ players: [], connected: [[2, true]] })
    expect([shown(attributes), heard]).toEqual([['ann', 'bob'], ['attributes']])
    attributes.patch({ players: [[2, null]] })
    attributes.patch({ players: [[2, { set: {} }]], ids: [[2, 'dan']] })
    expect(shown(attributes)).toEqual(['ann', 'dan'])
  })

  it('tell after a reconnect whether somebody else has the seat', () => {
    const attributes = new RoomAttributes(welcome({ ids }))
    const { players } = attributes
    const heard: string[] = []
    attributes.playerListeners.add(() => heard.push('players'))
    attributes.replace(
      welcome({
        ids,
        players: [
          [1, {}],
          [2, { name: 'Bob' }],
        ],
      }),
    )
    expect(heard).toEqual([])
    attributes.replace(
      welcome({
        ids: [
          [1, 'ann'],
          [2, 'dan'],
        ],
        players: [
          [1, {}],
          [2, { name: 'Bob' }],
        ],
      }),
    )
    expect([shown(attributes), heard]).toEqual([['ann', 'dan'], ['players']])
    expect(attributes.players.get(1)).toBe(players.get(1))
  })
})

describe('a reconnect', () => {
  it('leaves everything the same, and calls no listener, if nothing changed meanwhile', async () => {
    const lab = new PondLab({ graceMs: 20_000, roomAttributes: { wind: 1, marks: { a: 1 } } })
    const { room, player } = await lab.join({ fate: () => 'ordered' })
    const { attributes, players } = room
    const heard: string[] = []
    room.onAttributes(() => heard.push('attributes'))
    room.onPlayers(() => heard.push('players'))
    player.link.close(LOST)
    await lab.run(1_000)
    expect(room.stats.reconnects).toBe(1)
    expect(room.attributes).toBe(attributes)
    expect(room.players).toBe(players)
    expect(heard).toEqual([])
  })

  it.each([1, 32, 33, 64, 100])('changes nothing in a room of %s players, whose list comes in parts', (count) => {
    const list = () => listOf(crowd(count), { wind: 1 })
    const { attributes, heard } = known(list())
    const { players, ofRoom } = attributes
    const { welcome, more } = list()
    attributes.replace(welcome)
    for (const players of more) attributes.patch({ players })
    attributes.listed()
    expect(attributes.players).toBe(players)
    expect(attributes.ofRoom).toBe(ofRoom)
    expect(heard).toEqual([])
  })

  it('changes nothing if the server lists few players in a message, because they have many attributes', () => {
    const { attributes, heard } = known(listOf(crowd(3)))
    const { players } = attributes
    attributes.replace(listOf(crowd(1)).welcome)
    for (const [seat, set] of crowd(3).slice(1)) attributes.patch({ players: [[seat, { set }]] })
    attributes.listed()
    expect(attributes.players).toBe(players)
    expect(heard).toEqual([])
  })

  it.each([3, 40, 65])('reports who came, left or changed meanwhile, among %s players', (count) => {
    const { attributes, heard } = known(listOf(crowd(count)))
    const before = attributes.players
    const now = [...crowd(count), [count + 1, { name: 'new' }] as const].filter(([seat]) => seat !== count - 1)
    const { welcome, more } = listOf(now.map(([seat, { name }]) => [seat, seat === count ? { other: 1 } : { name }]))
    attributes.replace(welcome)
    for (const players of more) attributes.patch({ players })
    attributes.listed()
    expect(before.size).toBe(count)
    expect([...attributes.players.keys()]).toEqual(now.map(([seat]) => seat))
    expect(attributes.players.get(count)?.attributes).toEqual({ other: 1 })
    expect(attributes.players.get(1)).toBe(before.get(1))
    expect(new Set(heard)).toEqual(new Set(['attributes', 'players']))
  })

  it('applies a change that follows a list of exactly 32 players', () => {
    const { attributes } = known(listOf(crowd(32)))
    attributes.replace(listOf(crowd(32)).welcome)
    attributes.patch({ players: [[5, { set: { score: 1 } }]] })
    expect(attributes.players.get(5)?.attributes).toEqual({ name: 'p5', score: 1 })
    expect(attributes.players.size).toBe(32)
  })
})

describe('room.connection', () => {
  it('is the same object until `onConnection` reports another one, also during a planned move', async () => {
    const lab = new PondShards([B])
    const room = await lab.play()
    const { connection } = room
    const seen = new Set<unknown>()
    lab.a.stopped = true
    lab.a.owns = false
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND)
    lab.a.players[0]?.tell({ t: 'moved', url: B, room: 'main', epoch: SECOND })
    for (let n = 0; n < 200; n++) {
      await lab.run(5)
      seen.add(room.connection)
    }
    expect({ url: room.url, states: lab.states }).toEqual({ url: B, states: [] })
    expect([...seen]).toEqual([connection])
    expect(room.connection).toBe(connection)
  })
})

describe('a room in the hands of a framework', () => {
  it('can be taken apart: its functions work without the room before them', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    const { onAttributes, onPlayers, onConnection, onClose, onFrame, onMessage, press, send, leave }: Room<Pond> = room
    const heard: string[] = []
    const stop = onAttributes(() => heard.push('attributes'))
    onPlayers(() => heard.push('players'))
    onConnection(() => heard.push('connection'))
    onMessage('told', ({ words }) => heard.push(words))
    onClose(({ code }) => heard.push(code))
    onFrame(() => {})()
    press('fire')
    send('say', { words: 'hello' })
    player.tell({ t: 'attr', tick: 1, players: [[2, { set: {} }]] })
    player.tell({ t: 'msg', i: 0, v: ['ahoy'] })
    await lab.run(200)
    stop()
    await leave()
    expect(player.applied[0]).toBe(1)
    expect(heard).toEqual(['attributes', 'players', 'ahoy', 'LEFT'])
  })

  it('is no plain object, so Vue does not wrap it, which would break it', async () => {
    const { room } = await new PondLab().join()
    expect(room).toBeInstanceOf(JoinedRoom)
    expect(Object.prototype.toString.call(room)).toBe('[object Room]')
  })
})

describe('a listener', () => {
  it('that two components added is called once, and until both have removed it', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    let calls = 0
    const listener = () => {
      calls++
    }
    const [first, second] = [room.onAttributes(listener), room.onAttributes(listener)]
    const change = async (score: number) => {
      player.tell({ t: 'attr', tick: 1, players: [[1, { set: { score } }]] })
      await lab.run(60)
      return calls
    }
    expect(await change(1)).toBe(1)
    first()
    first()
    expect(await change(2)).toBe(2)
    second()
    expect(await change(3)).toBe(2)
  })

  it('for the end is called, too, if the room ended before it was added', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    player.link.close(LOST)
    await lab.run(100)
    const heard: string[] = []
    room.onClose(({ code }) => heard.push(code))
    room.onClose(({ code }) => heard.push(`not ${code}`))()
    expect(heard).toEqual([])
    await Promise.resolve()
    expect(heard).toEqual(['CONNECTION_LOST'])
  })
})
