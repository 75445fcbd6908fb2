import { type LobbyPlace, NetError } from '@tickmesh/shared'
import {
  CONTROL,
  createLinkPair,
  decodeControl,
  Impairment,
  type Link,
  type LobbyHello,
  type LobbyServerMessage,
  PROTOCOL_VERSION,
  packControl,
  parseLobbyServerMessage,
  parseServerMessage,
  SERVER_CONTROL_LIMITS,
  versionText,
} from '@tickmesh/shared/internal'
import { describe, expect, it, vi } from 'vitest'
import { GameVersionCache } from '../../src/lobby/game-version-cache.ts'
import { LobbyServer } from '../../src/lobby/lobby-server.ts'
import type { LobbyBackend } from '../../src/lobby/lobby-service.ts'
import type { MatchCriteria } from '../../src/lobby/matchmaking/criteria.ts'
import type { ChatLine, ListedRoom, LobbyApi, Party, Presence } from '../../src/lobby/state/lobby-api.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

/** A fake of the cluster's lobby data. It has only the functions that the lobby server uses. */
class FakeLobby {
  readonly listed = new Map<string, ListedRoom>()
  readonly people = new Map<string, Presence>()
  readonly said: ChatLine[] = []
  readonly members: string[] = []
  readonly changes: string[] = []
  looks = 0

  readonly parties = {
    create: (leader: string): Party => {
      this.members.push(leader)
      return this.party() as Party
    },
    join: (id: string, player: string): boolean => id === 'PARTY' && this.members.push(player) > 0,
    leave: (_id: string, player: string): void => void this.members.splice(this.members.indexOf(player), 1),
    party: () => this.party(),
    of: (player: string) => (this.members.includes(player) ? this.party() : undefined),
  }

  private party(): Party | undefined {
    const [leader] = this.members
    return leader === undefined ? undefined : { id: 'PARTY', leader, members: [...this.members] }
  }

  put(id: string, players: number, attributes: ListedRoom['attributes'] = {}): void {
    const epoch = { generation: 1, view: 1, k: 1 }
    const about = { owner: 'a'.repeat(16), url: 'ws://a', epoch, state: 'open', maxPlayers: 8 } as const
    this.listed.set(id, { id, players, attributes, ...about })
    this.changes.push(id)
  }

  remove(id: string): void {
    this.listed.delete(id)
    this.changes.push(id)
  }

  get version(): number {
    return this.changes.length
  }

  *rooms(): Generator<ListedRoom> {
    this.looks++
    yield* this.listed.values()
  }

  say(channel: string, from: string, text: string): void {
    this.said.push({ id: `${this.said.length}`, channel, from, text, atMs: this.said.length })
  }

  watchSharing = () => () => true
  room = (id: string) => this.listed.get(id)
  lines = (channel: string) => this.said.filter((line) => line.channel === channel)
  setPresent = (one: Presence) => void this.people.set(one.id, one)
  removePresent = (id: string) => void this.people.delete(id)
  present = () => this.people.values()
  person = (id: string) => this.people.get(id)
  shardsServing = () => undefined
  changedSince = (version: number) => this.changes.slice(version)
  countOf = () => ({
    rooms: this.listed.size,
    players: [...this.listed.values()].reduce((sum, { players }) => sum + players, 0),
  })
}

class Rig {
  readonly lobby = new FakeLobby()
  readonly asked: MatchCriteria[] = []
  readonly summoned: ReadonlyMap<string, LobbyPlace>[] = []
  readonly away = new Map<string, unknown>()
  readonly created: unknown[][] = []
  /** If this error is set, requests for a place in a room fail with it. */
  failure: unknown
  /** If true, requests for a place in a room never finish. */
  holds = false
  readonly server: TestServer<Walkers>
  readonly desk: LobbyServer

  constructor(authenticate?: (asked: { auth?: string | undefined }) => unknown, hidesUrls = false, limits = {}) {
    let timer: ConstructorParameters<typeof LobbyServer>[0]['timer'] | undefined
    let drawn = 1
    const backend: LobbyBackend = {
      urlsBeside: () => [],
      lobby: this.lobby as unknown as LobbyApi,
      isAlone: false,
      onAttach: undefined,
      runtime: undefined,
      versions: new GameVersionCache(),
      maxPlayers: 8,
      create: async ({ id, attributes }) => {
        this.created.push([id, attributes])
        return this.place(id ?? 'drawn')
      },
      find: (room) => this.place(room),
      idOf: async (room) => room,
      match: async (seeker) => {
        this.asked.push(seeker)
        return seeker.players.map(({ id }) => ({ room: 'match', url: 'ws://b', ticket: `for ${id}` }))
      },
      seekersOf: async () => new Map([...this.away].map(([id, identity]) => [id, { id, identity }])),
      summon: (_party, places) => void this.summoned.push(places),
    }
    const late = {
      nowMs: () => timer?.nowMs() ?? 0,
      wakeAt: (ms: number, run: () => void) => timer?.wakeAt(ms, run) ?? (() => {}),
    }
    const entropy = (): number => drawn++ * 7919
    this.desk = new LobbyServer({ backend, timer: late, entropy, hidesUrls, log: () => {} })
    this.server = new TestServer(walkers, walkerRules, {
      limits,
      lobby: this.desk,
      ...(authenticate && { authenticate }),
    })
    const { scheduler } = this.server
    timer = { nowMs: () => scheduler.now(), wakeAt: (ms, run) => scheduler.at(ms, run) }
  }

  private async place(room: string): Promise<LobbyPlace> {
    if (this.failure !== undefined) throw this.failure
    if (this.holds) await new Promise(() => {})
    return { room, url: 'ws://a', ticket: 't' }
  }

  async run(ms: number): Promise<void> {
    for (let spent = 0; spent < ms; spent += 50) {
      this.server.run(50)
      await new Promise((resolve) => setImmediate(resolve))
    }
  }

  async visit(about: Partial<LobbyHello> = {}, back = new Impairment({})): Promise<Visitor> {
    const [near, far] = createLinkPair(this.server.scheduler, {}, back)
    this.server.host.accept(far, { address: '203.0.113.7' })
    const client = new Visitor(near)
    const hello = { t: 'lobby', protocol: PROTOCOL_VERSION, game: walkers.id, schema: walkers.schemaHash }
    client.send({ ...hello, ...about })
    await this.run(100)
    return client
  }
}

/** A lobby client without the client SDK. It only encodes and decodes messages. */
class Visitor {
  readonly link: Link
  readonly heard: LobbyServerMessage[] = []
  readonly others: { t: string; code?: string }[] = []
  closed: string | undefined

  constructor(link: Link) {
    this.link = link
    link.attach({
      onMessage: (_lane, bytes) => this.take(bytes.slice()),
      onClose: ({ code }) => {
        this.closed = code
      },
    })
  }

  private take(bytes: Uint8Array): void {
    if (bytes[0] !== CONTROL) return
    const decoded = decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS)
    if (!decoded.ok) throw new Error(decoded.problem)
    const parsed = parseLobbyServerMessage(decoded.value)
    if (parsed.ok) this.heard.push(parsed.message)
    else {
      const other = parseServerMessage(decoded.value)
      if (other.ok) this.others.push(other.message)
    }
  }

  send(message: object): void {
    this.link.send('reliable', packControl(message))
  }

  of<T extends LobbyServerMessage['t']>(t: T): Extract<LobbyServerMessage, { t: T }>[] {
    return this.heard.filter((message): message is Extract<LobbyServerMessage, { t: T }> => message.t === t)
  }

  get you(): string {
    return this.of('lobby-welcome')[0]?.you ?? ''
  }

  get ids(): string[] {
    const ids = new Set<string>()
    for (const { all, put, gone } of this.of('rooms')) {
      if (all) ids.clear()
      for (const { id } of put) ids.add(id)
      for (const id of gone) ids.delete(id)
    }
    return [...ids].sort()
  }
}

describe('the list of rooms', () => {
  it('arrives complete, then only as changes, and is computed once for all clients with the same filter', async () => {
    const rig = new Rig()
    rig.lobby.put('one', 2)
    rig.lobby.put('two', 1, { mode: 'duel' })
    const filter = { attributes: { mode: 'duel' } }
    const [all, some] = [await rig.visit(), await rig.visit({ filter })]
    for (let n = 0; n < 10; n++) await rig.visit({ filter: { attributes: { mode: 'duel' }, prefixes: {} } })
    expect([all.ids, some.ids]).toEqual([['one', 'two'], ['two']])
    await rig.run(400)
    const before = { looks: rig.lobby.looks, told: all.of('rooms').length }
    await rig.run(2_000)
    expect({ looks: rig.lobby.looks, told: all.of('rooms').length }).toEqual(before)
    rig.lobby.put('two', 3, { mode: 'duel' })
    rig.lobby.remove('one')
    await rig.run(400)
    // The server has read all rooms once for each of the two filters, and not for the changes.
    expect(rig.lobby.looks).toBe(2)
    const last = all.of('rooms').at(-1)
    expect(last).toMatchObject({ all: false, gone: ['one'], rooms: 1, players: 3 })
    expect(last?.put.map(({ id, players }) => [id, players])).toEqual([['two', 3]])
    all.send({ t: 'filter', filter: { freeSeats: 6 } })
    await rig.run(100)
    expect([all.ids, all.of('rooms').at(-1)?.all]).toEqual([[], true])
  })

  it('never contains private rooms, nor data that only the cluster needs', async () => {
    const rig = new Rig()
    rig.lobby.put('secret', 1, { private: true })
    rig.lobby.put('known', 1)
    const client = await rig.visit({ filter: { attributes: { private: true } } })
    await rig.run(400)
    expect(client.ids).toEqual([])
    client.send({ t: 'filter', filter: {} })
    await rig.run(400)
    expect(client.ids).toEqual(['known'])
    expect(Object.keys(client.of('rooms').at(-1)?.put[0] ?? {}).sort()).toEqual(
      ['attributes', 'id', 'maxPlayers', 'players', 'state'].sort(),
    )
  })

  it('leaves out rooms whose id has the form of a code, unless the game lists them', async () => {
    const rig = new Rig()
    for (const id of ['E4MESK', 'e4mesk', 'E4MESK7', 'ROOM-1']) rig.lobby.put(id, 1)
    rig.lobby.put('ARENA2', 1, { private: false })
    expect((await rig.visit()).ids).toEqual(['ARENA2', 'E4MESK7', 'ROOM-1', 'e4mesk'])
  })

  it('arrives in several messages if it is long, and has at most 100 rooms by default', async () => {
    const rig = new Rig()
    for (let n = 0; n < 450; n++) rig.lobby.put(`room-${n}`, 1)
    const client = await rig.visit({ filter: { limit: 500 } })
    expect(client.ids.length).toBe(450)
    expect(Math.max(...client.of('rooms').map(({ put }) => put.length))).toBe(100)
    const viewers = await Promise.all([rig.visit({ filter: { limit: 3 } }), rig.visit()])
    expect(viewers.map(({ ids }) => ids.length)).toEqual([3, 100])
  })
})

describe('a visitor', () => {
  it('that sends an invalid message is dropped with the reason, and no other client', async () => {
    const rig = new Rig()
    const neighbour = await rig.visit()
    for (const rubbish of [
      { t: 'filter', filter: { limit: 0 } },
      { t: 'find', q: 1, room: 'no room!' },
      { t: 'x' },
      [1],
    ]) {
      const client = await rig.visit()
      client.send(rubbish)
      await rig.run(100)
      expect([client.closed, client.others.at(-1)?.t]).toEqual(['MALFORMED', 'bye'])
    }
    const shouting = await rig.visit()
    shouting.link.send('reliable', new Uint8Array([1, 2, 3]))
    await rig.run(300)
    expect(shouting.closed).toBe('MALFORMED')
    expect([neighbour.closed, rig.desk.size, rig.lobby.people.size]).toEqual([undefined, 1, 1])
  })

  it('that asks too often, or has too many open requests, is refused for a while', async () => {
    const rig = new Rig()
    const client = await rig.visit()
    for (let q = 1; q <= 12; q++) client.send({ t: 'find', q, room: 'one' })
    await rig.run(100)
    const codes = () => client.of('answer').map(({ code }) => code ?? 'ok')
    expect(codes().filter((code) => code === 'ok').length).toBe(8)
    expect(codes().filter((code) => code === 'TOO_FAST').length).toBe(4)
    await rig.run(3_000)
    // Requests for a place in a room have a lower rate limit than other requests.
    client.send({ t: 'find', q: 13, room: 'one' })
    client.send({ t: 'party', q: 14, act: 'create' })
    await rig.run(2_000)
    client.send({ t: 'find', q: 15, room: 'one' })
    await rig.run(100)
    expect(client.of('answer').slice(-3)).toMatchObject([
      { q: 13, code: 'TOO_FAST' },
      { q: 14, party: {} },
      { q: 15, place: { room: 'one', url: 'ws://a', ticket: 't' } },
    ])
    for (let n = 0; n < 4; n++) {
      client.send({ t: 'ping', id: n })
      await rig.run(10_000)
    }
    rig.holds = true
    for (let q = 20; q < 28; q++) client.send({ t: 'find', q, room: 'one' })
    await rig.run(2_000)
    client.send({ t: 'find', q: 28, room: 'one' })
    await rig.run(100)
    expect(client.of('answer').at(-1)).toMatchObject({ q: 28, code: 'TOO_FAST' })
  })

  it('learns why a request failed, but no details of internal errors', async () => {
    const rig = new Rig()
    const client = await rig.visit()
    rig.failure = new NetError('ROOM_FULL', 'all seats are taken.', 'Choose another.')
    client.send({ t: 'find', q: 1, room: 'one' })
    await rig.run(100)
    expect(client.of('answer').at(-1)).toMatchObject({ q: 1, code: 'ROOM_FULL' })
    rig.failure = new Error('password 1234')
    client.send({ t: 'find', q: 2, room: 'one' })
    await rig.run(100)
    const answer = client.of('answer').at(-1)
    expect(answer).toMatchObject({ q: 2, code: 'INTERNAL' })
    expect(answer?.message).not.toContain('1234')
  })

  it('that chats too fast is ignored; others get each line once, even if it arrives late', async () => {
    const rig = new Rig()
    const [ada, bo] = [await rig.visit({ name: 'Ada' }), await rig.visit()]
    bo.send({ t: 'listen', channel: 'all' })
    await rig.run(50)
    for (let n = 0; n < 20; n++) ada.send({ t: 'say', channel: 'all', text: `line ${n}`, n })
    await rig.run(50)
    rig.lobby.said.unshift({ id: 'late', channel: 'all', from: 'Cy', text: 'before', atMs: -1 })
    await rig.run(500)
    const texts = bo.of('lines').flatMap(({ lines }) => lines.map(({ from, text }) => `${from} ${text}`))
    expect(texts).toEqual([...[0, 1, 2, 3, 4, 5].map((n) => `Ada line ${n}`), 'Cy before'])
    expect(ada.of('lines')).toEqual([])
    ada.send({ t: 'listen', channel: 'all' })
    await rig.run(100)
    expect(ada.of('lines').flatMap(({ lines }) => lines).length).toBe(7)
  })

  it('can listen to 16 channels at most', async () => {
    const rig = new Rig()
    const client = await rig.visit()
    for (let n = 0; n < 17; n++) {
      client.send({ t: 'listen', channel: `c${n}` })
      rig.lobby.say(`c${n}`, 'Bo', 'hello')
    }
    await rig.run(300)
    expect(client.of('lines').map(({ channel }) => channel)).toEqual(Array.from({ length: 16 }, (_, n) => `c${n}`))
  })

  it('that does not read is dropped before much data waits for it', async () => {
    const rig = new Rig()
    for (let n = 0; n < 500; n++) rig.lobby.put(`room-${n}`, 1, { about: 'x'.repeat(120), more: 'y'.repeat(120) })
    // The network to the client is so slow that most data has to wait on the server.
    const client = await rig.visit({ filter: { limit: 500 } }, new Impairment({ bandwidth: 500 }))
    for (let n = 0; n < 10; n++) {
      for (let i = 0; i < 500; i++) rig.lobby.put(`room-${i}`, n, { about: 'x'.repeat(120), more: 'y'.repeat(120) })
      await rig.run(250)
    }
    expect(rig.desk.size).toBe(0)
    expect(rig.server.host.stats.peersDropped).toBe(1)
    client.link.close({ code: 'LEFT', message: '' })
  })

  it('that is silent stays, because its browser answers the pings of the server, also without the code of the page', {
    tags: ['long'],
  }, async () => {
    const rig = new Rig()
    const client = await rig.visit()
    await rig.run(10 * 60_000)
    expect([client.closed, rig.desk.size]).toEqual([undefined, 1])
  })

  it('that is silent gets pings often enough for any proxy, however long the server would wait for it', async () => {
    const rig = new Rig(undefined, false, { idleMs: 600_000 })
    const { link } = await rig.visit()
    const pinged = vi.spyOn(link as typeof link & { answerPing(): void }, 'answerPing')
    await rig.run(5 * 60_000)
    expect(pinged.mock.calls.length).toBeGreaterThanOrEqual(14)
  })

  it('that comes back over a new connection keeps its id, and the old connection is closed', async () => {
    const rig = new Rig()
    const [ada] = [await rig.visit({ resume: '', name: 'Ada' }), await rig.visit()]
    const { resume } = ada.of('lobby-welcome')[0] ?? {}
    const again = await rig.visit({ ...(resume === undefined ? {} : { resume }), name: 'Ada' })
    await rig.run(500)
    expect([again.you, ada.closed, ada.others.at(-1)?.code, again.closed]).toEqual([
      ada.you,
      'REPLACED',
      'REPLACED',
      undefined,
    ])
    expect([rig.desk.size, rig.lobby.people.size]).toEqual([2, 2])
    expect((await rig.visit({ resume: 'made up' })).you).not.toBe(ada.you)
  })

  it('that leaves, or does not come back in time, disappears from the list of people and from its party', async () => {
    const rig = new Rig()
    const [ada, bo] = [await rig.visit({ name: 'Ada' }), await rig.visit({ name: 'Bo' })]
    expect(bo.of('present')[0]?.put.map(({ name }) => name)).toEqual(['Ada', 'Bo'])
    ada.send({ t: 'party', q: 1, act: 'create' })
    await rig.run(50)
    bo.send({ t: 'party', q: 1, act: 'join', code: 'party' })
    await rig.run(300)
    expect(
      ada
        .of('party-is')
        .at(-1)
        ?.party?.members.map(({ name }) => name),
    ).toEqual(['Ada', 'Bo'])
    const { you } = ada
    ada.send({ t: 'leave' })
    await rig.run(1_300)
    expect(ada.closed).toBe('LEFT')
    expect(bo.of('present').at(-1)).toMatchObject({ all: false, gone: [you] })
    expect(bo.of('party-is').at(-1)?.party).toMatchObject({ leader: bo.you, members: [{ id: bo.you, name: 'Bo' }] })
    bo.link.close({ code: 'CONNECTION_LOST', message: '' })
    await rig.run(32_000)
    expect([rig.lobby.people.size, rig.lobby.members, rig.desk.size]).toEqual([0, [], 0])
    expect(rig.server.scheduler.pending).toBe(0)
  })
})

describe('the lobby', () => {
  it('of a server that has closed keeps no timer for party members who could come back', async () => {
    const rig = new Rig()
    const ada = await rig.visit({ resume: '', name: 'Ada' })
    ada.send({ t: 'party', q: 1, act: 'create' })
    await rig.run(300)
    rig.desk.close()
    rig.server.host.close()
    await rig.run(300)
    expect([ada.closed, rig.desk.size, rig.server.scheduler.pending]).toEqual(['SERVER_STOPPING', 0, 0])
  })

  it('forgets a client that was dropped while it got its first lists', async () => {
    const rig = new Rig()
    const attributes = Object.fromEntries(Array.from({ length: 12 }, (_, n) => [`about-${n}`, 'x'.repeat(64)]))
    for (let n = 0; n < 500; n++) rig.lobby.put(`room-${n}`, 1, attributes)
    await rig.visit({ filter: { limit: 500 } }, new Impairment({ bandwidth: 500 }))
    await rig.run(300)
    expect(rig.server.host.stats.peersDropped).toBe(1)
    expect([rig.desk.size, rig.lobby.people.size]).toEqual([0, 0])
  })

  it('creates a private room with a short code', async () => {
    const rig = new Rig()
    const client = await rig.visit()
    client.send({ t: 'create', q: 1, code: true, attributes: { mode: 'duel' } })
    await rig.run(100)
    expect(rig.created[0]?.[0]).toMatch(/^[A-HJKMNP-Z2-9]{6}$/)
    expect(rig.created[0]?.[1]).toEqual({ mode: 'duel', private: true })
  })

  it('gives no URL of a shard to clients who can reach only one address', async () => {
    const rig = new Rig(undefined, true)
    const visitor = await rig.visit()
    visitor.send({ t: 'find', q: 1, room: 'den' })
    await rig.run(100)
    expect(visitor.of('answer')[0]?.place?.url).toBe('')
  })

  it('gives each member of a party a seat under its own identity, and only the leader may start the search', async () => {
    const rig = new Rig(({ auth }) => ({ id: auth }))
    const [ada, bo] = [await rig.visit({ auth: 'ada' }), await rig.visit({ auth: 'bo' })]
    rig.lobby.members.push(ada.you, bo.you, 'there-1', 'nowhere-1')
    rig.away.set('there-1', { id: 'cy' })
    bo.send({ t: 'match', q: 1 })
    ada.send({ t: 'match', q: 1, attributes: { region: 'eu' }, skill: 1200 })
    // The search waits a moment for the member whom no shard knows.
    await rig.run(3_500)
    expect(bo.of('answer')[0]?.code).toBe('BAD_STATE')
    expect(rig.asked).toEqual([
      {
        players: [
          { id: ada.you, identity: { id: 'ada' }, credentials: { auth: 'ada', address: expect.any(String) } },
          { id: bo.you, identity: { id: 'bo' }, credentials: { auth: 'bo', address: expect.any(String) } },
          { id: 'there-1', identity: { id: 'cy' } },
        ],
        attributes: { region: 'eu' },
        skill: 1200,
        skillRange: 300,
        version: versionText(walkers.schemaHash),
      },
    ])
    expect(ada.of('answer')[0]?.place?.ticket).toBe(`for ${ada.you}`)
    expect(bo.of('called')[0]?.place.ticket).toBe(`for ${bo.you}`)
    expect([...(rig.summoned[0]?.keys() ?? [])]).toEqual([bo.you, 'there-1'])
  })

  it('removes members from a party if no shard has served them for half a minute, and the party gets a new leader', async () => {
    const rig = new Rig()
    const bo = await rig.visit()
    rig.lobby.members.push('dead-1', bo.you)
    await rig.run(29_000)
    expect(rig.lobby.members).toEqual(['dead-1', bo.you])
    await rig.run(3_000)
    expect(rig.lobby.members).toEqual([bo.you])
    expect(bo.of('party-is').at(-1)?.party?.leader).toBe(bo.you)
  })
})

it('a server outside a cluster refuses lobby clients', async () => {
  const server = new TestServer(walkers, walkerRules)
  const [near, far] = createLinkPair(server.scheduler)
  server.host.accept(far)
  const client = new Visitor(near)
  client.send({ t: 'lobby', protocol: PROTOCOL_VERSION, game: walkers.id, schema: walkers.schemaHash })
  server.run(100)
  expect(client.others[0]).toMatchObject({ t: 'refused', code: 'BAD_STATE' })
})

it('a client with a banned address or identity can neither join a room nor open the lobby', async () => {
  const banned = new Set<string>()
  const refused = async (address: string, hello: object, hasLogins = true): Promise<string | undefined> => {
    const logins = hasLogins && { authenticate: ({ auth }: { auth?: string | undefined }) => ({ id: auth }) }
    const server = new TestServer(walkers, walkerRules, { banned: () => new Set(banned), ...logins })
    const [near, far] = createLinkPair(server.scheduler)
    server.host.accept(far, { address })
    const client = new Visitor(near)
    client.send({
      protocol: PROTOCOL_VERSION,
      game: walkers.id,
      schema: walkers.schemaHash,
      create: true,
      ...hello,
    })
    for (let n = 0; n < 4; n++) {
      server.run(20)
      await new Promise((resolve) => setImmediate(resolve))
    }
    return client.others.find(({ t }) => t === 'refused')?.code
  }
  for (const t of ['hello', 'lobby']) {
    const usual = t === 'hello' ? undefined : 'BAD_STATE'
    banned.clear()
    expect(await refused('203.0.113.7', { t, auth: 'mallory' })).toBe(usual)
    banned.add('203.0.113.7').add('2001:db8:1:2::99')
    expect(await refused('203.0.113.7', { t, auth: 'ada' })).toBe('JOIN_REFUSED')
    expect(await refused('2001:db8:1:2::/64', { t, auth: 'ada' })).toBe('JOIN_REFUSED')
    expect(await refused('203.0.113.7', { t }, false)).toBe('JOIN_REFUSED')
    expect(await refused('203.0.113.8', { t, auth: 'ada' })).toBe(usual)
    banned.add('mallory')
    expect(await refused('203.0.113.8', { t, auth: 'mallory' })).toBe('JOIN_REFUSED')
  }
})
