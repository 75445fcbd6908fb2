import { type LobbyLine, NetError } from '@tickmesh/shared'
import {
  CONTROL,
  createLinkPair,
  decodeControl,
  type Link,
  packControl,
  VirtualScheduler,
} from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { autoReload, type Lobby, type LobbyOptions, lobbyOver } from '../src/index.ts'
import { pond } from './pond-game.ts'
import { TestHost } from './pond-lab.ts'

type Plain = Readonly<Record<string, unknown>>

/** Fake shards with a lobby. The test decides what they send and when links close. */
class Shards {
  readonly scheduler = new VirtualScheduler()
  readonly host = new TestHost(this.scheduler, 0, 60)
  readonly dialled: string[] = []
  readonly links: Link[] = []
  readonly heard: Plain[] = []
  readonly ends: string[] = []
  /** Addresses that cannot be reached. */
  readonly down = new Set<string>()
  /** If set, it is sent in place of a welcome, and the link is closed. */
  refusal: Plain | undefined
  /** If true, shards answer nothing, as if the network had silently stopped. */
  silent = false
  private visits = 0

  readonly dial = async (url: string): Promise<Link> => {
    this.dialled.push(url)
    if (this.down.has(url)) throw new NetError('CONNECT_FAILED', 'there is no such server.', '')
    const [near, far] = createLinkPair(this.scheduler, { delayMs: 10 }, { delayMs: 10 })
    far.attach({
      onMessage: (_lane, bytes) => {
        const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1)) : undefined
        const message = (decoded?.ok === true ? decoded.value : {}) as Plain
        this.heard.push(message)
        if (message.t === 'lobby') this.greet(far)
        if (message.t === 'ping' && !this.silent) this.say({ t: 'pong', id: message.id, serverMs: 0 }, far)
      },
      onClose: ({ code }) => void this.ends.push(code),
    })
    this.links.push(far)
    return near
  }

  private greet(link: Link): void {
    if (this.refusal === undefined) {
      this.say({ t: 'lobby-welcome', you: `me-${++this.visits}` }, link)
      return this.say(rooms([], [], true), link)
    }
    this.say(this.refusal, link)
    link.close({ code: 'BAD_STATE', message: '' })
  }

  say(message: object, link = this.links.at(-1)): void {
    link?.send('reliable', packControl(message))
  }

  of(t: string): Plain[] {
    return this.heard.filter((message) => message.t === t)
  }

  async run(ms: number): Promise<void> {
    for (let spent = 0; spent < ms; spent += 20) {
      this.scheduler.runUntil(this.scheduler.now() + 20)
      await new Promise((resolve) => setImmediate(resolve))
    }
  }

  async enter(options: LobbyOptions = {}, urls: readonly string[] = ['ws://a']): Promise<Lobby> {
    const entering = lobbyOver(pond, urls, options, this.host, this.dial)
    entering.catch(() => {})
    await this.run(100)
    return entering
  }
}

const room = (id: string, players: number) => ({ id, state: 'open', players, maxPlayers: 8, attributes: {} })
const rooms = (put: object[], gone: string[] = [], all = false) => ({
  t: 'rooms',
  all,
  put,
  gone,
  rooms: 9,
  players: 20,
})
const place = { room: 'one', url: 'ws://b', ticket: 't' }
const codeOf = (question: Promise<unknown>): Promise<string> =>
  question.then(
    () => 'answered',
    (error: unknown) => (error instanceof NetError ? error.code : String(error)),
  )
const ids = (lobby: Lobby): string => lobby.rooms.map(({ id, players }) => `${id} ${players}`).join()

describe('a lobby', () => {
  it('has only frozen lists', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const objectsIn = (value: unknown): unknown[] =>
      typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : []
    const all = () => [lobby.rooms, lobby.counts, lobby.present, lobby.party, lobby.lines('all')].flatMap(objectsIn)
    const empty = all()
    shards.say(rooms([room('one', 1)]))
    shards.say({ t: 'present', all: true, put: [{ id: 'a', name: 'Ada', where: '' }], gone: [] })
    shards.say({ t: 'party-is', party: { code: 'ABCDEF', leader: 'a', members: [{ id: 'a', name: 'Ada' }] } })
    shards.say({ t: 'lines', channel: 'all', lines: [{ id: '1', from: 'Ada', text: 'hi', atMs: 1 }] })
    await shards.run(100)
    expect([...empty, ...all()].map(Object.isFrozen)).toEqual(Array(4 + 11).fill(true))
  })

  it('sends name and credential, and keeps the list of rooms up to date, the fullest first', async () => {
    const shards = new Shards()
    const filter = { attributes: { mode: 'duel' } }
    const lobby = await shards.enter({ name: 'Ada', auth: async () => 'secret', filter })
    expect(shards.heard[0]).toMatchObject({
      t: 'lobby',
      game: pond.id,
      schema: pond.schemaHash,
      name: 'Ada',
      auth: 'secret',
      filter,
    })
    expect([lobby.you, lobby.connected]).toEqual(['me-1', true])
    const seen: string[] = []
    lobby.onRooms(() => seen.push(ids(lobby)))
    const { rooms: before } = lobby
    shards.say(rooms([room('a', 1), room('b', 3), room('c', 3)], [], true))
    await shards.run(40)
    shards.say(rooms([room('a', 4)], ['b']))
    await shards.run(40)
    shards.say(rooms([room('d', 0)], [], true))
    await shards.run(40)
    expect(seen).toEqual(['b 3,c 3,a 1', 'a 4,c 3', 'd 0'])
    expect(lobby.counts).toEqual({ rooms: 9, players: 20 })
    expect(lobby.rooms).not.toBe(before)
    lobby.setFilter({ freeSeats: 2 })
    await shards.run(40)
    expect(shards.of('filter')).toEqual([{ t: 'filter', filter: { freeSeats: 2 } }])
  })

  it('matches answers to requests in any order, and fails with the error that the shard gives', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const [found, made, matched, party] = [
      lobby.find('one'),
      codeOf(lobby.create({ code: true })),
      lobby.quickMatch({ skill: 3, skillRange: 9 }),
      lobby.joinParty('ABC'),
    ]
    await shards.run(40)
    const q = (t: string) => shards.of(t)[0]?.q
    expect(shards.of('match')[0]).toMatchObject({ skill: 3, range: 9 })
    shards.say({ t: 'answer', q: q('party'), party: { code: 'ABC', leader: 'x', members: [] } })
    shards.say({ t: 'answer', q: q('match'), place: { room: 'two', url: 'ws://c' } })
    shards.say({ t: 'answer', q: q('create'), code: 'NOT_READY', message: 'no view' })
    shards.say({ t: 'answer', q: q('find'), place })
    shards.say({ t: 'answer', q: q('find'), code: 'INTERNAL', message: 'twice' })
    await shards.run(40)
    expect(await Promise.all([found, made, matched])).toMatchObject([
      place,
      'NOT_READY',
      { room: 'two', url: 'ws://c' },
    ])
    expect((await party).code).toBe('ABC')
  })

  it('fails a request that gets no answer or an invalid one', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const [silent, strange] = [codeOf(lobby.find('one')), codeOf(lobby.find('two'))]
    await shards.run(40)
    shards.say({ t: 'answer', q: shards.of('find')[1]?.q, place: { room: 7 } })
    shards.say({ t: 'rooms', put: 'nonsense' })
    shards.say({ t: 'later', than: 'this client' })
    await shards.run(40)
    expect(await strange).toBe('MALFORMED')
    await shards.run(15_000)
    expect([await silent, lobby.connected]).toEqual(['TIMED_OUT', true])
  })

  it('refuses invalid requests itself and says what is wrong, so that no shard closes the connection', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const heard = shards.heard.length
    expect(await codeOf(lobby.find('no/room'))).toBe('ROOM_NOT_FOUND')
    expect(await codeOf(lobby.joinParty('x'.repeat(13)))).toBe('BAD_ARGUMENT')
    expect(() => lobby.say('all', 'x'.repeat(301))).toThrow(/say.text/)
    expect(() => lobby.setFilter({ limit: 0 })).toThrow(/filter/)
    await shards.run(40)
    expect([shards.heard.length, lobby.connected]).toEqual([heard, true])
  })

  it('reconnects to the next address after a loss, listens to its channels again, and gets a new id', async () => {
    const shards = new Shards()
    const lobby = await shards.enter({}, ['ws://a', 'ws://b', 'ws://c'])
    const states: boolean[] = []
    const parties: unknown[] = []
    lobby.onConnection((connected) => states.push(connected))
    lobby.onParty((party) => parties.push(party?.code))
    expect(lobby.lines('all')).toEqual([])
    shards.say(rooms([room('a', 1)], [], true))
    shards.say({ t: 'party-is', party: { code: 'ABC', leader: 'me-1', members: [] } })
    const line = (id: string, atMs: number): LobbyLine => ({ id, from: 'Bo', text: id, atMs })
    shards.say({ t: 'lines', channel: 'all', lines: [line('one', 1), line('three', 3)] })
    await shards.run(40)
    shards.down.add('ws://b')
    const asked = codeOf(lobby.find('one'))
    shards.links[0]?.close({ code: 'CONNECTION_LOST', message: '' })
    await shards.run(30)
    expect([await asked, lobby.connected, ids(lobby)]).toEqual(['CONNECTION_LOST', false, 'a 1'])
    expect(await codeOf(lobby.find('one'))).toBe('CONNECTION_LOST')
    await shards.run(2_000)
    expect(shards.dialled).toEqual(['ws://a', 'ws://b', 'ws://c'])
    expect([states, lobby.you, parties]).toEqual([[false, true], 'me-2', ['ABC', undefined]])
    expect(shards.of('listen').map(({ channel }) => channel)).toEqual(['all', 'all'])
    shards.say({ t: 'lines', channel: 'all', lines: [line('one', 1), line('two', 2), line('three', 3)] })
    await shards.run(40)
    expect(lobby.lines('all').map(({ id }) => id)).toEqual(['one', 'two', 'three'])
    shards.say(rooms([], [], true))
    await shards.run(40)
    expect(lobby.rooms).toEqual([])
  })

  it('asks the next shard what a shard that stops has not answered, and what the page asks meanwhile', async () => {
    const shards = new Shards()
    const lobby = await shards.enter({}, ['ws://a', 'ws://b'])
    const asked = [lobby.quickMatch()]
    await shards.run(20)
    shards.links[0]?.close({ code: 'SERVER_STOPPING', message: '' })
    await shards.run(40)
    expect(lobby.connected).toBe(false)
    asked.push(lobby.find('one'))
    await shards.run(2_000)
    expect(shards.dialled).toEqual(['ws://a', 'ws://b'])
    const [, again, found] = [...shards.of('match'), ...shards.of('find')]
    for (const question of [again, found]) shards.say({ t: 'answer', q: question?.q, place })
    await shards.run(40)
    expect((await Promise.all(asked)).map(({ room }) => room)).toEqual(['one', 'one'])
    expect([shards.of('match').length, shards.of('find').length]).toEqual([2, 1])
  })

  it('tells the page that its question failed if the lobby is closed before another shard is found', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const asked = codeOf(lobby.quickMatch())
    shards.down.add('ws://a')
    shards.links[0]?.close({ code: 'SERVER_STOPPING', message: '' })
    await shards.run(40)
    lobby.close()
    expect([await asked, await codeOf(lobby.quickMatch())]).toEqual(['LEFT', 'CONNECTION_LOST'])
  })

  it('waits longer after each failed attempt, and never gives up', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    shards.down.add('ws://a')
    shards.links[0]?.close({ code: 'CONNECTION_LOST', message: '' })
    await shards.run(60_000)
    const tries = shards.dialled.length
    expect(tries).toBeGreaterThan(12)
    expect(tries).toBeLessThan(60)
    shards.down.clear()
    await shards.run(6_000)
    expect(lobby.connected).toBe(true)
  })

  it('keeps its id and its party where the shard takes it back, and asks for that with the token of the last welcome', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    expect(shards.of('lobby')[0]?.resume).toBe('')
    shards.say({ t: 'lobby-welcome', you: 'me-1', resume: 'secret' })
    shards.say({ t: 'party-is', party: { code: 'ABC', leader: 'me-1', members: [] } })
    await shards.run(40)
    shards.links[0]?.close({ code: 'CONNECTION_LOST', message: '' })
    await shards.run(20)
    const parties: unknown[] = []
    lobby.onParty((party) => parties.push(party?.code))
    await shards.run(2_000)
    expect(shards.of('lobby')[1]?.resume).toBe('secret')
    // This shard did not take the client back.
    expect([lobby.you, parties]).toEqual(['me-2', [undefined]])
    shards.say({ t: 'party-is', party: { code: 'ABC', leader: 'me-2', members: [] } })
    shards.say({ t: 'lobby-welcome', you: 'me-2' })
    await shards.run(40)
    expect([lobby.party?.code, parties]).toEqual(['ABC', [undefined, 'ABC']])
  })

  it('sorts rooms as the filter says', async () => {
    const shards = new Shards()
    const lobby = await shards.enter({ filter: { sort: 'fewest-players' } })
    shards.say(rooms([room('b', 1), room('a', 3), room('c', 1)], [], true))
    await shards.run(40)
    expect(ids(lobby)).toBe('b 1,c 1,a 3')
    lobby.setFilter({ sort: 'id' })
    shards.say(rooms([room('d', 9)]))
    await shards.run(40)
    expect(ids(lobby)).toBe('a 3,b 1,c 1,d 9')
  })

  it('dials the next address after each loss, not the one that it has just lost', async () => {
    const shards = new Shards()
    await shards.enter({}, ['ws://a', 'ws://b', 'ws://c'])
    for (let n = 0; n < 3; n++) {
      shards.links.at(-1)?.close({ code: 'CONNECTION_LOST', message: '' })
      await shards.run(500)
    }
    expect(shards.dialled).toEqual(['ws://a', 'ws://b', 'ws://c', 'ws://a'])
  })

  it('notices a dead connection, and connects again', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    await shards.run(60_000)
    expect(shards.dialled.length).toBe(1)
    shards.silent = true
    await shards.run(9_000)
    shards.silent = false
    await shards.run(2_000)
    expect([shards.dialled.length, lobby.connected]).toEqual([2, true])
  })

  it('is called once to a match, even if two shards say so', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const called: (string | undefined)[] = []
    lobby.onCalled(({ ticket }) => called.push(ticket))
    for (const ticket of ['t', 't', 'u']) shards.say({ t: 'called', place: { ...place, ticket } })
    await shards.run(40)
    expect(called).toEqual(['t', 'u'])
  })

  it('keeps a call of its party for half a minute if the page has no listener yet', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const called: string[] = []
    shards.say({ t: 'called', place })
    await shards.run(10_000)
    const stop = lobby.onCalled(({ room }) => {
      stop()
      called.push(room)
    })
    await shards.run(20)
    lobby.onCalled(({ room }) => called.push(room))()
    await shards.run(20)
    expect(called).toEqual(['one'])
    shards.say({ t: 'called', place: { ...place, ticket: 'another' } })
    await shards.run(31_000)
    lobby.onCalled(({ room }) => called.push(room))
    await shards.run(20)
    expect(called).toEqual(['one'])
  })

  it('tells the shard when it is closed, fails open requests, and stops completely', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const ended: string[] = []
    lobby.onClose(({ code }) => ended.push(code))
    const asked = codeOf(lobby.find('one'))
    lobby.close()
    lobby.close()
    expect(await asked).toBe('LEFT')
    await shards.run(200)
    expect([ended, shards.of('leave').length, shards.dialled.length, shards.scheduler.pending]).toEqual([
      ['LEFT'],
      1,
      1,
      0,
    ])
  })

  it('cannot be opened if the server has none, if no server answers in time, or if that is cancelled', async () => {
    const shards = new Shards()
    shards.refusal = { t: 'refused', code: 'BAD_STATE', message: 'no shard of a cluster' }
    expect(await codeOf(shards.enter())).toBe('BAD_STATE')
    shards.down.add('ws://a').add('ws://b')
    shards.dialled.length = 0
    const vain = codeOf(shards.enter({}, ['ws://a', 'ws://b']))
    await shards.run(2_000)
    expect([await vain, shards.dialled]).toEqual(['CONNECT_FAILED', ['ws://a', 'ws://b']])
    shards.down.clear()
    shards.refusal = { t: 'nothing' }
    const late = codeOf(lobbyOver(pond, ['ws://a'], { timeoutMs: 500 }, shards.host, () => new Promise(() => {})))
    const abort = new AbortController()
    const taken = codeOf(lobbyOver(pond, ['ws://a'], { signal: abort.signal }, shards.host, shards.dial))
    abort.abort()
    await shards.run(600)
    expect([await late, await taken]).toEqual(['TIMED_OUT', 'LEFT'])
    expect(await codeOf(lobbyOver(pond, [], {}, shards.host, shards.dial))).toBe('BAD_ARGUMENT')
  })
})

describe('a visitor whose page is reloaded', () => {
  async function reloaded() {
    const shards = new Shards()
    const kept = new Map<string, string>()
    const leaving = new Set<() => void>()
    shards.host.page = {
      onHide: (run) => {
        leaving.add(run)
        return () => leaving.delete(run)
      },
      onReturn: () => () => {},
      read: (key) => kept.get(key),
      write: (key, value) => void (value === undefined ? kept.delete(key) : kept.set(key, value)),
      wallMs: () => shards.scheduler.now(),
    }
    const hide = () => {
      for (const run of leaving) run()
      leaving.clear()
    }
    await shards.enter()
    shards.say({ t: 'lobby-welcome', you: 'me-1', resume: 'secret' })
    await shards.run(40)
    hide()
    return { shards, hide }
  }

  it('is still the same visitor if the page is reloaded again before the lobby is open', async () => {
    const { shards, hide } = await reloaded()
    lobbyOver(pond, ['ws://a'], {}, shards.host, () => new Promise(() => {})).catch(() => {})
    await shards.run(40)
    hide()
    await shards.enter()
    expect(shards.of('lobby').at(-1)?.resume).toBe('secret')
  })

  it('is still the same visitor if the lobby has refused the page for its version before the reload', async () => {
    const { shards, hide } = await reloaded()
    let reloads = 0
    const visit = await autoReload({ host: shards.host, reload: () => reloads++ }).lobby(shards.enter())
    shards.say({ t: 'lobby-welcome', you: 'me-1', resume: 'secret' })
    shards.refusal = { t: 'refused', code: 'SCHEMA_MISMATCH', message: 'another version.' }
    await shards.run(40)
    shards.links.at(-1)?.close({ code: 'SERVER_STOPPING', message: '' })
    await shards.run(1_000)
    expect([visit.connected, reloads]).toEqual([false, 1])
    hide()
    shards.refusal = undefined
    await shards.enter()
    expect(shards.of('lobby').at(-1)?.resume).toBe('secret')
  })

  it('reloads when the lobby says that it is outdated, but not while it joins a room', async () => {
    const { shards } = await reloaded()
    let reloads = 0
    const watching = autoReload({ host: shards.host, reload: () => reloads++ })
    await watching.lobby(shards.enter())
    let refuse = (_error: NetError) => {}
    const joining = watching.room(
      new Promise<never>((_resolve, reject) => {
        refuse = reject
      }),
    )
    shards.say({ t: 'version', outdated: true })
    await shards.run(100)
    expect([watching.state, reloads]).toEqual(['waiting', 0])
    refuse(new NetError('ROOM_FULL', 'the room is full.', ''))
    expect(await codeOf(joining)).toBe('ROOM_FULL')
    await shards.run(100)
    expect(reloads).toBe(1)
  })

  it('follows a call that comes just after the word of a new version, and reloads later', async () => {
    const { shards } = await reloaded()
    let reloads = 0
    const watching = autoReload({ host: shards.host, reload: () => reloads++ })
    const visit = await watching.lobby(shards.enter())
    visit.onOutdated(() => void watching.room(new Promise<never>(() => {})))
    shards.say({ t: 'version', outdated: true })
    await shards.run(100)
    expect([watching.state, reloads]).toEqual(['waiting', 0])
  })

  it.each([
    ['hears a call again if the last page had no listener for it', false, 1],
    ['ignores a call that the last page has heard', true, 0],
  ])('%s', async (_name, listens, calls) => {
    const { shards, hide } = await reloaded()
    const called = { t: 'called', place: { room: 'pond', url: 'ws://a', ticket: 'first' } }
    const before = await shards.enter()
    if (listens) before.onCalled(() => {})
    shards.say({ t: 'lobby-welcome', you: 'me-1', resume: 'secret' })
    shards.say(called)
    await shards.run(40)
    hide()
    const heard: unknown[] = []
    ;(await shards.enter()).onCalled((place) => heard.push(place))
    shards.say(called)
    await shards.run(40)
    expect(heard).toHaveLength(calls)
  })

  it('is still the same visitor after a call whose signal was aborted before', async () => {
    const { shards } = await reloaded()
    expect(await codeOf(shards.enter({ signal: AbortSignal.abort() }))).toBe('LEFT')
    await shards.enter()
    expect(shards.of('lobby').at(-1)?.resume).toBe('secret')
  })
})

describe('a lobby whose server restarts', () => {
  const refusal = { t: 'refused', code: 'SERVER_STOPPING', message: 'The server is stopping.' }

  it('is entered as soon as the server is back, and meanwhile the page hears why it waits', async () => {
    const shards = new Shards()
    shards.refusal = refusal
    const reasons: string[] = []
    const entering = shards.enter({ onRetry: ({ code }) => reasons.push(code) })
    await shards.run(1_000)
    shards.refusal = undefined
    await shards.run(4_000)
    expect((await entering).connected).toBe(true)
    expect(new Set(reasons)).toEqual(new Set(['SERVER_STOPPING']))
  })

  it('gives the reason of the server if that takes too long', async () => {
    const shards = new Shards()
    shards.refusal = refusal
    const entering = shards.enter({ timeoutMs: 2_000 }).catch((error: unknown) => error)
    await shards.run(2_100)
    const error = await entering
    expect([(error as NetError).code, String(error)]).toEqual([
      'SERVER_STOPPING',
      expect.stringContaining('The server is stopping. The client retried for 2000 ms.'),
    ])
  })
})

describe('what a page keeps of a lobby', () => {
  const people = (names: readonly string[], all = false) => ({
    t: 'present',
    all,
    put: names.map((name) => ({ id: name, name, where: '' })),
    gone: [],
  })

  it('is the same object until something in it changes, also when the shard sends everything again', async () => {
    const shards = new Shards()
    const lobby = await shards.enter()
    const party = () => ({
      t: 'party-is',
      party: { code: 'ABC', leader: 'Ada', members: [{ id: 'Ada', name: 'Ada' }] },
    })
    const everything = () => {
      shards.say(rooms([room('a', 1), room('b', 3)], [], true))
      shards.say(people(['Ada', 'Bob'], true))
      shards.say(party())
      return shards.run(40)
    }
    await everything()
    const { rooms: list, counts, present, party: mine } = lobby
    const heard: string[] = []
    lobby.onRooms(() => heard.push('rooms'))
    lobby.onPresent(() => heard.push('present'))
    lobby.onParty(() => heard.push('party'))
    await everything()
    expect(heard).toEqual([])
    expect(
      [lobby.rooms, lobby.counts, lobby.present, lobby.party].map((now, n) => now === [list, counts, present, mine][n]),
    ).toEqual([true, true, true, true])
    shards.say(rooms([room('a', 4)]))
    shards.say(people(['Eve']))
    await shards.run(40)
    expect(heard).toEqual(['rooms', 'present'])
    expect(ids(lobby)).toBe('a 4,b 3')
    expect(lobby.rooms[1]).toBe(list[0])
    expect(lobby.present.slice(0, 2)).toEqual(present)
    expect(lobby.present[0]).toBe(present[0])
  })

  it('includes the empty list of a channel', async () => {
    const lobby = await new Shards().enter()
    expect(lobby.lines('all')).toBe(lobby.lines('all'))
  })
})
