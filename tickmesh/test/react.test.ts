import { EventEmitter, once } from 'node:events'
import { useRef } from 'react'
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { type JoinOptions, type Lobby, type LobbyOptions, otherGame, type Room } from '../src/client.ts'
import {
  axis,
  defineGame,
  defineRules,
  fixed,
  type Game,
  type LobbyLine,
  type LobbyRoom,
  NetError,
  type Shape,
  text,
} from '../src/index.ts'
import { type LocalServer, localServer, playLocally } from '../src/local/index.ts'
import {
  type JoinTarget,
  useAttributes,
  useChat,
  useFrame,
  useLobby,
  useNotice,
  usePlayers,
  useRoom,
  useRooms,
  useView,
} from '../src/react/index.ts'
import { hooked } from './react-root.ts'

const game = defineGame({
  id: 'kites',
  tickRate: 60,
  snapshotRate: 30,
  maxPlayers: 4,
  input: { climb: axis() },
  attributes: { room: { wind: { from: 'west' } }, player: { name: '' } },
  messages: { toServer: { turn: { to: text(9) } } },
  entities: {
    kite: {
      fields: { height: fixed(0, 100, 1 / 256) },
      motion(kite, { climb }, dt) {
        kite.height += climb * 50 * dt
      },
    },
  },
})
type Kites = typeof game extends Game<infer S extends Shape> ? S : never

const nameIn = (options: unknown) => (options as { name?: string } | undefined)?.name ?? 'Ada'

const rules = defineRules(game, {
  onJoin(room, player) {
    player.setAttributes({ name: nameIn(player.options) })
    room.spawn('kite', { owner: player.seat, height: 50 })
  },
  messages: { turn: (room, _player, { to }) => room.setAttributes({ wind: { from: to } }) },
})

let server: LocalServer<Kites>
const shown: { unmount(): void }[] = []
const joins: string[] = []
const target: JoinTarget<Kites> = (options) => {
  joins.push(options.room ?? 'main')
  return server.join(options)
}

const kickAll = () => {
  for (const room of server.rooms.values())
    for (const player of room.players.values()) room.call(() => room.kick(player, 'Out!'))
}

/** Joins the newest `server`. To join again takes until `isBack` resolves, as it does while a server starts. */
const restartable =
  (isBack: () => Promise<unknown>) =>
  async (options: JoinOptions<Kites>): Promise<Room<Kites>> => {
    const room = await server.join(options)
    room.joinAgain = async (changes) => {
      await isBack()
      return restartable(isBack)({ ...options, ...changes })
    }
    return room
  }

/** Shows a component that only calls these hooks, until the test is over. */
async function show<Props, Result>(use: (props: Props) => Result, props: Props) {
  const component = await hooked(use, props)
  shown.push(component)
  return component
}

const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 20_000, interval: 5 })

/** The names of the players in each room of the server. */
const inside = () =>
  Object.fromEntries(
    [...server.rooms].map(([id, room]) => [id, [...room.players.values()].map(({ attributes }) => attributes.name)]),
  )

beforeEach(() => {
  joins.length = 0
  server = localServer(game, rules)
})

afterEach(() => {
  for (const component of shown.splice(0)) component.unmount()
  server.close()
})

afterAll(async () => {
  // React still tidies up.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

it('useRooms follows a travel into another game, also on a server in the page', { tags: ['long'] }, async () => {
  const field = defineGame({ id: 'field', input: {}, entities: {} })
  const sendsOn = defineRules(field, {
    onJoin: (room, player) => void room.travel(player, { game: 'kites', room: 'sky' }),
  })
  const component = await show(
    () =>
      useRooms(field, (options) => playLocally(field, sendsOn, { ...options, games: [{ game, rules }] }), {
        games: [otherGame(game)],
      }),
    {},
  )
  await soon(() => component.now?.in(game)?.attributes.wind.from).toBe('west')
  expect([component.now?.in(field), component.now?.isNewPlayer]).toEqual([undefined, false])
})

describe('useRoom', () => {
  it('joins once in StrictMode, and leaves when the component goes', async () => {
    const match = await show(() => useRoom(game, target), {})
    await soon(() => [match.now?.state, match.now?.error]).toEqual(['open', undefined])
    expect(joins).toEqual(['main'])
    expect(inside()).toEqual({ main: ['Ada'] })
    match.unmount()
    await soon(() => inside().main ?? []).toEqual([])
  })

  it('leaves nobody in the room when the component goes while it joins', async () => {
    const match = await show(() => useRoom(game, target), {})
    await soon(() => joins).toEqual(['main'])
    match.unmount()
    const other = await server.join({ options: { name: 'Bob' } })
    await soon(inside).toEqual({ main: ['Bob'] })
    await other.leave()
  })

  it('goes to another room when `options.room` changes, and stays when other options change', async () => {
    const match = await show(
      ({ room, name }: { room: string; name: string }) => useRoom(game, target, { room, options: { name } }),
      { room: 'a', name: 'Ada' },
    )
    await soon(() => match.now?.room?.id).toBe('a')
    match.render({ room: 'a', name: 'Eve' })
    match.render({ room: 'b', name: 'Eve' })
    await soon(() => match.now?.room?.id).toBe('b')
    expect(joins).toEqual(['a', 'b'])
    expect(inside()).toMatchObject({ b: ['Eve'] })
    await soon(() => inside().a ?? []).toEqual([])
  })

  it('reports why joining failed, and joins again when asked', async () => {
    let isReady = false
    const match = await show(
      () =>
        useRoom(game, (options) =>
          isReady ? server.join(options) : Promise.reject(new NetError('ROOM_FULL', 'the room is full.', '')),
        ),
      {},
    )
    await soon(() => match.now?.error?.code).toBe('ROOM_FULL')
    expect(match.now?.state).toBe('closed')
    isReady = true
    match.now?.joinAgain()
    await soon(() => match.now?.state).toBe('open')
    expect(match.now?.error).toBeUndefined()
  })

  it('says why it cannot join yet, and opens the room when the server has started', async () => {
    const starts = new EventEmitter()
    const reasons: string[] = []
    const match = await show(
      () =>
        useRoom(
          game,
          async (options) => {
            if (options.retryMs !== 120_000) throw new Error('The page would not keep trying.')
            options.onRetry?.(new NetError('SERVER_STOPPING', 'the server is stopping.', ''))
            await once(starts, 'done')
            return server.join(options)
          },
          { onRetry: ({ code }) => reasons.push(code) },
        ),
      {},
    )
    await soon(() => match.now).toMatchObject({ state: 'closed', error: { code: 'SERVER_STOPPING' }, isRetrying: true })
    starts.emit('done')
    await soon(() => match.now).toMatchObject({ state: 'open', error: undefined, isRetrying: false })
    expect(reasons).toEqual(['SERVER_STOPPING'])
  })

  it('tells a room that ended from one that the player left', async () => {
    const match = await show(() => useRoom(game, target), {})
    await soon(() => match.now?.state).toBe('open')
    await match.now?.room?.leave()
    await soon(() => match.now?.state).toBe('closed')
    expect(match.now?.error).toBeUndefined()
    match.now?.joinAgain()
    await soon(() => match.now?.state).toBe('open')
    kickAll()
    await soon(() => match.now?.error?.code).toBe('KICKED')
  })

  it('joins again by itself after the server was started again, and keeps the old room until then', async () => {
    const restarts = new EventEmitter()
    const match = await show(
      () =>
        useRoom(
          game,
          restartable(() => once(restarts, 'done')),
        ),
      {},
    )
    await soon(() => match.now?.state).toBe('open')
    const before = match.now
    expect(before?.isNewPlayer).toBe(false)
    server.close()
    await soon(() => match.now?.state).toBe('reconnecting')
    expect(match.now?.room).toBe(before?.room)
    server = localServer(game, rules)
    restarts.emit('done')
    await soon(() => match.now?.state).toBe('open')
    expect(match.now?.room).not.toBe(before?.room)
    expect(match.now?.isNewPlayer).toBe(true)
    expect(inside()).toEqual({ main: ['Ada'] })
  })

  it('asks the player before it joins a fourth time, if the room ends at once each time', {
    tags: ['long'],
  }, async () => {
    const match = await show(
      () =>
        useRoom(
          game,
          restartable(async () => {}),
        ),
      {},
    )
    for (let ends = 1; ends <= 3; ends++) {
      await soon(() => match.now?.state).toBe('open')
      const { room } = match.now ?? {}
      server.close()
      server = localServer(game, rules)
      await soon(() => match.now?.room).not.toBe(room)
    }
    expect(match.now).toMatchObject({ state: 'closed', error: { code: 'SERVER_STOPPING' } })
    match.now?.joinAgain()
    await soon(() => match.now?.state).toBe('open')
  })

  it('never returns the old room for a new one', async () => {
    const seen = new Set<string>()
    const match = await show(
      ({ id }: { id: string }) => {
        const { room } = useRoom(game, target, { room: id })
        seen.add(`${id}: ${room?.id}`)
        return room?.id
      },
      { id: 'a' },
    )
    await soon(() => match.now).toBe('a')
    match.render({ id: 'b' })
    await soon(() => match.now).toBe('b')
    expect([...seen]).toEqual(['a: undefined', 'a: a', 'b: undefined', 'b: b'])
  })

  it('never returns a room that it has left, if the page goes back to it before the next one is joined', async () => {
    const seen = new Set<string>()
    const slowly: JoinTarget<Kites> = (options) => (options.room === 'b' ? new Promise(() => {}) : target(options))
    const match = await show(
      ({ id }: { id: string }) => {
        const { state, room } = useRoom(game, slowly, { room: id })
        seen.add(`${state} ${room?.open}`)
        return state
      },
      { id: 'a' },
    )
    await soon(() => match.now).toBe('open')
    match.render({ id: 'b' })
    await soon(() => inside().a ?? []).toEqual([])
    match.render({ id: 'a' })
    await soon(() => inside().a).toEqual(['Ada'])
    await soon(() => match.now).toBe('open')
    expect([...seen]).toEqual(['joining undefined', 'open true'])
  })

  it('leaves while the component is hidden, and joins again when it is shown', async () => {
    const match = await show(() => useRoom(game, target), {})
    await soon(() => match.now?.state).toBe('open')
    match.hide()
    await soon(() => inside().main ?? []).toEqual([])
    match.render({})
    await soon(() => inside().main).toEqual(['Ada'])
    await soon(() => [match.now?.state, match.now?.room?.open]).toEqual(['open', true])
  })

  it('samples with the newest props', async () => {
    const match = await show(
      ({ climb }: { climb: number }) => {
        const joined = useRoom(game, target, { sample: () => ({ climb }) })
        const heights = useRef<number[]>([])
        useFrame(joined.room, (view) => void heights.current.push(...[...view.kite].map(({ height }) => height)))
        return heights.current
      },
      { climb: 0 },
    )
    await soon(() => match.now?.at(-1)).toBe(50)
    match.render({ climb: 1 })
    await soon(() => match.now?.at(-1)).toBeGreaterThan(55)
  })
})

describe('useView', () => {
  it('renders again only when the value changes', async () => {
    const kites = await show(() => useView(useRoom(game, target).room, 0, (view) => view.kite.count), {})
    await soon(() => kites.now).toBe(1)
    const { renders } = kites
    const other = await server.join()
    await soon(() => kites.now).toBe(2)
    await other.leave()
    // StrictMode renders each component twice.
    expect(kites.renders - renders).toBe(2)
  })

  it('returns copies of entities, which keep their identity until they change', async () => {
    const [room, climber] = [await server.join(), await server.join()]
    let frames = 0
    room.onFrame(() => void frames++)
    const kites = await show(() => useView(room, [], (view) => view.kite), {})
    await soon(() => kites.now).toMatchObject([{ height: 50 }, { height: 50 }])
    const [before, { renders }, framesBefore] = [kites.now, kites, frames]
    await soon(() => frames).toBeGreaterThan(framesBefore + 3)
    expect(kites.renders).toBe(renders)

    const rulesRoom = server.rooms.get('main')
    rulesRoom?.call(() => {
      const kite = rulesRoom.world.kite.ownedBy(climber.seat)
      if (kite) kite.height = 70
    })
    await soon(() => kites.now?.[1]?.height).toBe(70)
    expect(before?.[1]?.height).toBe(50)
    expect(kites.now?.[0]).toBe(before?.[0])
  })
})

describe('a component that gets another room', () => {
  it('shows no value and no notice of the room before', async () => {
    const [a, b] = [await server.join({ room: 'a' }), await server.join({ room: 'b' })]
    await server.join({ room: 'a' })
    const seen = new Set<string>()
    const match = await show(
      ({ room }: { room: Room<Kites> | undefined }) => {
        const kites = useView(room, 0, (view) => view.kite.count)
        const line = `${room?.id}: ${kites} ${useNotice(room)?.message}`
        seen.add(line)
        return line
      },
      { room: a as Room<Kites> | undefined },
    )
    const rulesRoom = server.rooms.get('a')
    for (const player of rulesRoom?.players.values() ?? []) rulesRoom?.call(() => rulesRoom.warn(player, 'Slower.'))
    await soon(() => match.now).toBe('a: 2 Slower.')
    seen.clear()
    match.render({ room: b })
    await soon(() => match.now).toBe('b: 1 undefined')
    match.render({ room: undefined })
    await soon(() => match.now).toMatch(/^undefined/)
    expect([...seen]).toEqual(['b: 0 undefined', 'b: 1 undefined', 'undefined: 0 undefined'])
  })
})

describe('useNotice', () => {
  it('gives the newest notice of the server', async () => {
    const notice = await show(() => useNotice(useRoom(game, target).room), {})
    await soon(() => inside().main).toEqual(['Ada'])
    const [room] = server.rooms.values()
    const [player] = room?.players.values() ?? []
    for (const text of ['Slower.', 'Stop.']) if (player !== undefined) room?.call(() => room.warn(player, text))
    await soon(() => notice.now).toEqual({ kind: 'warning', message: 'Stop.' })
  })

  it('forgets that the server stops when it has stopped, and a notice of the operators when its time is over', async () => {
    const events = new EventEmitter()
    const on = (name: string) => (listener: (event: never) => void) => {
      const heard = (event: unknown) => listener(event as never)
      events.on(name, heard)
      return () => void events.off(name, heard)
    }
    const room = {
      onNotice: on('notice'),
      onConnection: on('connection'),
      onClose: on('close'),
    } as unknown as Room<Kites>
    const notice = await show(() => useNotice(room), {})
    await soon(() => events.listenerCount('notice')).toBe(1)
    const stopping = { kind: 'stopping', message: 'The server stops in 30 seconds.', ms: 30_000 }
    for (const [name, event] of [
      ['connection', { state: 'reconnecting' }],
      ['close', { code: 'SERVER_STOPPING' }],
      ['notice', { kind: 'warning', message: 'Maintenance.', ms: 1 }],
    ] as const) {
      events.emit('notice', stopping)
      await soon(() => notice.now).toEqual(stopping)
      events.emit(name, event)
      await soon(() => notice.now).toBeUndefined()
    }
  })
})

describe('useAttributes and usePlayers', () => {
  it('render again only when what they return has changed', async () => {
    const attributes = await show(() => useAttributes(useRoom(game, target).room), {})
    const players = await show(() => usePlayers(useRoom(game, target).room), {})
    await soon(() => players.now?.map(({ seat }) => seat)).toEqual([1, 2])
    await soon(() => attributes.now).toEqual({ wind: { from: 'west' } })
    const before = [attributes.now, players.now]
    const { renders } = players
    const other = await server.join()
    other.send('turn', { to: 'north' })
    await soon(() => attributes.now).toEqual({ wind: { from: 'north' } })
    expect(before[0]).toEqual({ wind: { from: 'west' } })
    await soon(() => players.now?.length).toBe(3)
    expect(before[1]).toHaveLength(2)
    // StrictMode renders each component twice.
    expect(players.renders - renders).toBe(2)
  })
})

/** A lobby on this page, in which the test says what happens. */
class FakeLobby implements Pick<Lobby, 'rooms' | 'counts' | 'present' | 'party' | 'connected'> {
  rooms: Lobby['rooms'] = []
  counts = { rooms: 0, players: 0 }
  present: Lobby['present'] = []
  party: Lobby['party']
  connected = true
  outdated = false
  isOpen = true
  readonly filters: unknown[] = []
  readonly chat = new Map<string, readonly LobbyLine[]>()
  readonly #listeners = new Set<() => void>()

  readonly #on = (listener: () => void) => {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }
  readonly onRooms = this.#on
  readonly onChat = this.#on
  readonly onPresent = this.#on
  readonly onParty = this.#on
  readonly onConnection = this.#on
  readonly onOutdated = this.#on
  readonly onClose = () => () => {}

  /** Like a real lobby, returns another empty list at the first call. */
  lines(channel: string): readonly LobbyLine[] {
    const known = this.chat.get(channel)
    if (known === undefined) this.chat.set(channel, [])
    return known ?? []
  }
  setFilter(filter: unknown): void {
    this.filters.push(filter)
  }
  close(): void {
    this.isOpen = false
  }
  change(run: () => void): void {
    run()
    for (const listener of this.#listeners) listener()
  }
}

describe('useLobby and useChat', () => {
  it('say why the page waits while the server restarts', async () => {
    const visit = new FakeLobby()
    let letIn = () => {}
    const enter = async ({ onRetry }: LobbyOptions) => {
      onRetry?.(new NetError('SERVER_STOPPING', 'The server is stopping.', ''))
      await new Promise<void>((resolve) => {
        letIn = resolve
      })
      return visit as unknown as Lobby
    }
    const hall = await show(() => useLobby(game, enter), {})
    await soon(() => hall.now).toMatchObject({ state: 'closed', isRetrying: true, error: { code: 'SERVER_STOPPING' } })
    letIn()
    await soon(() => hall.now).toMatchObject({ state: 'open', isRetrying: false, error: undefined })
    hall.unmount()
  })

  it.for([
    ['CONNECT_FAILED', 'open', 2],
    ['TIMED_OUT', 'open', 2],
    ['UNAUTHENTICATED', 'closed', 1],
  ] as const)('retry only if that can help: after %s', async ([code, state, attempts]) => {
    const enter = vi.fn(async () => new FakeLobby() as unknown as Lobby)
    enter.mockRejectedValueOnce(new NetError(code, 'No.', ''))
    const onRetry = vi.fn()
    const hall = await show(() => useLobby(game, enter, { onRetry }), {})
    await soon(() => hall.now).toMatchObject({ state, isRetrying: false })
    expect([enter.mock.calls.length, onRetry.mock.calls.length]).toEqual([attempts, attempts - 1])
  })

  it('show the rooms and lines as they change, and leave with the component', async () => {
    const names: unknown[] = []
    const visit = new FakeLobby()
    const enter = async ({ name }: LobbyOptions) => {
      names.push(name)
      return visit as unknown as Lobby
    }
    const hall = await show(
      ({ mode }: { mode: string }) => {
        const joined = useLobby(game, enter, { name: 'Ada', filter: { attributes: { mode } } })
        return { ...joined, lines: useChat(joined.lobby, 'all') }
      },
      { mode: 'duel' },
    )
    await soon(() => hall.now?.state).toBe('open')
    expect(names).toEqual(['Ada'])
    const room = { id: 'a', players: 1, maxPlayers: 4, state: 'open', attributes: {} } as unknown as LobbyRoom
    const line = { id: 'x', name: 'Bob', text: 'hi', atMs: 1 } as unknown as LobbyLine
    visit.change(() => {
      visit.rooms = [room]
      visit.counts = { rooms: 1, players: 1 }
      visit.chat.set('all', [line])
      visit.connected = false
      visit.outdated = true
    })
    await soon(() => hall.now).toMatchObject({
      state: 'reconnecting',
      rooms: [room],
      counts: { rooms: 1, players: 1 },
      lines: [line],
      isOutdated: true,
    })
    hall.render({ mode: 'team' })
    await soon(() => visit.filters.at(-1)).toEqual({ attributes: { mode: 'team' } })
    expect(names).toHaveLength(1)
    hall.unmount()
    await soon(() => visit.isOpen).toBe(false)
  })
})
