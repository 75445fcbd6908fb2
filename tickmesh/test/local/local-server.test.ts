import { axis2, defineBots, defineGame, defineRules, defineState, fixed, int, request, stateOf } from 'tickmesh'
import type { Room } from 'tickmesh/client'
import { localServer, playLocally } from 'tickmesh/local'
import { afterEach, expect, it, vi } from 'vitest'

const game = defineGame({
  id: 'local',
  tickRate: 60,
  snapshotRate: 20,
  input: { move: axis2() },
  entities: {
    dot: {
      fields: { x: fixed(0, 800, 1 / 256) },
      motion(dot, { move }, dt) {
        dot.x += move.x * 200 * dt
      },
    },
  },
})

const rules = defineRules(game, {
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat, x: 100 }),
})

interface Dots {
  readonly dot: Iterable<{ readonly owner: number; readonly x: number }>
}

/** Resolves when the room shows what `isShown` looks for. */
function shows(
  room: { onFrame(listener: (view: Dots) => void): () => void },
  isShown: (xOf: (seat: number) => number) => boolean,
): Promise<void> {
  return new Promise((resolve) => {
    const stop = room.onFrame(({ dot }) => {
      const places = new Map([...dot].map(({ owner, x }) => [owner, x]))
      if (!isShown((seat) => places.get(seat) ?? 0)) return
      stop()
      resolve()
    })
  })
}

const ended = (room: Pick<Room<never>, 'onClose'>) =>
  new Promise<string>((resolve) => room.onClose(({ code }) => resolve(code)))

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllGlobals()
})

it('a player moves in a room whose server runs beside it', async () => {
  const room = await playLocally(game, rules, { sample: () => ({ move: { x: 1, y: 0 } }) })
  await shows(room, (xOf) => xOf(room.seat) > 120)
  await room.leave()
  expect(room.open).toBe(false)
})

it('a player gets its view of a private state', async () => {
  const state = defineState({
    initial: () => ({ cards: [0] }),
    view: ({ cards }, player) => ({ card: cards[player?.seat ?? 0] }),
  })
  const cards = defineGame({ id: 'cards', state: stateOf<typeof state>() })
  const room = await playLocally(cards, defineRules(cards, { state, onJoin: (room) => room.state.cards.push(7) }))
  expect(room.state).toEqual({ card: 7 })
  await room.leave()
})

it('an async rule writes in the function that it returns, and any other write changes nothing', async () => {
  const logged = vi.spyOn(console, 'error').mockImplementation(() => {})
  const sale = request({}, { gold: int(0, 100) })
  const messages = { toServer: { buy: sale, payFirst: sale, payAfter: sale } }
  const shop = defineGame({ id: 'shop', attributes: { room: { gold: 0 } }, messages })
  const shopRules = defineRules(shop, {
    onJoin: async (room) => () => room.setAttributes({ gold: 100 }),
    messages: {
      async buy(room) {
        await Promise.resolve()
        return () => ({ gold: --room.attributes.gold })
      },
      payFirst: async (room) => ({ gold: --room.attributes.gold }),
      payAfter: (room) => Promise.resolve().then(() => ({ gold: --room.attributes.gold })),
    },
  })
  const room = await playLocally(shop, shopRules, { development: false })
  expect(await room.request('buy', {})).toEqual({ gold: 99 })
  for (const name of ['payFirst', 'payAfter'] as const) await expect(room.request(name, {})).rejects.toThrow()
  expect(await room.request('buy', {})).toEqual({ gold: 98 })
  expect(logged.mock.calls.map(([text]) => text)).toEqual([
    expect.stringMatching(/payFirst.*BAD_STATE/s),
    expect.stringMatching(/payAfter.*BAD_STATE/s),
  ])
  await room.leave()
})

it("the page's console names the limit that has undone a call of the rules", async () => {
  const logged = new Promise<string>((resolve) => vi.spyOn(console, 'error').mockImplementation(resolve))
  const onTick: typeof rules.onTick = (room) => {
    for (let n = 0; n < 400; n++) room.spawn('dot')
  }
  const room = await playLocally(game, { ...rules, onTick }, { development: false })
  expect(await logged).toMatch(/^\[tickmesh\] rules.onTick threw.*no entity "dot" can be spawned.*already 256/)
  await room.leave()
})

it('a player who left joins again, in a new room', async () => {
  const room = await playLocally(game, rules)
  await room.leave()
  const again = await room.joinAgain()
  expect({ open: again.open, old: room.open, resumed: again.resumed }).toEqual({
    open: true,
    old: false,
    resumed: false,
  })
  await again.leave()
})

it('two players of one server see each other move, with a delay if the network has one', {
  tags: ['long'],
}, async () => {
  const server = localServer(game, rules, { network: { rttMs: 60, jitterMs: 10, loss: 0.02 } })
  const ann = await server.join({ sample: () => ({ move: { x: 1, y: 0 } }) })
  const ben = await server.join({ sample: () => ({ move: { x: -1, y: 0 } }) })
  const watcher = await server.spectate()
  await Promise.all([ann, ben, watcher].map((room) => shows(room, (xOf) => xOf(ann.seat) > 120 && xOf(ben.seat) < 80)))
  expect(ben.stats.rttMs).toBeGreaterThan(55)
  const codes = Promise.all([ann, ben].map(ended))
  server.close()
  expect(await codes).toEqual(['SERVER_STOPPING', 'SERVER_STOPPING'])
})

it('bots play in the page', async () => {
  const bots = defineBots(game, { fill: 2, play: () => ({ move: { x: 1, y: 0 } }) })
  const room = await playLocally(game, rules, { bots })
  await shows(room, (xOf) => xOf(2) > 110)
  await room.leave()
})

it('an error in the rules is shown with its stack, and the match goes on', async () => {
  const show = vi.spyOn(console, 'error').mockImplementation(() => {})
  const broken = defineRules(game, {
    ...rules,
    onTick({ tick }) {
      if (tick > 30) throw new TypeError('onTick broke')
    },
  })
  const room = await playLocally(game, broken)
  await vi.waitUntil(() => show.mock.calls.length > 0, { timeout: 10_000 })
  await shows(room, () => true)
  expect(room.open).toBe(true)
  await room.leave()
  expect(show.mock.calls.flat().join()).toMatch(/onTick broke[\s\S]*local-server\.test\.ts/)
})

it('joining fails as on a server if the rules refuse the player', async () => {
  vi.spyOn(console, 'error').mockImplementation(() => {})
  const broken = defineRules(game, {
    onJoin() {
      throw new TypeError('onJoin broke')
    },
  })
  await expect(playLocally(game, broken)).rejects.toThrow('The game has an error')
})

it('the game stands still while the page is hidden, and then goes on', async () => {
  const page = Object.assign(new EventTarget(), { hidden: true, hasFocus: () => true })
  vi.stubGlobal('document', page)
  const show = (isShown: boolean): void => {
    page.hidden = !isShown
    page.dispatchEvent(new Event('visibilitychange'))
  }
  const server = localServer(game, rules)
  const joining = server.join({ sample: () => ({ move: { x: 1, y: 0 } }) })
  expect(server.rooms.size).toBe(0)
  show(true)
  const room = await joining
  await shows(room, (xOf) => xOf(room.seat) > 110)
  const stalled = new Promise<void>((resolve) => room.onStall(({ kind }) => kind === 'waiting' && resolve()))
  show(false)
  await stalled
  const tick = server.rooms.get('main')?.tick ?? 0
  await new Promise<void>((resolve) => room.onFrame(() => resolve()))
  expect(server.rooms.get('main')?.tick).toBe(tick)
  show(true)
  await shows(room, (xOf) => xOf(room.seat) > 130)
  server.close()
})

it('a page that plays locally gets the warnings of its client in the console', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  const warning = defineRules(game, {
    onTick(room) {
      for (const player of room.players.values())
        for (let count = 0; count < 100; count++) room.warn(player, 'Mind the gap.')
    },
  })
  const room = await playLocally(game, warning)
  await vi.waitFor(() => expect(warn).toHaveBeenCalledWith(expect.stringContaining('notices get lost')), 10_000)
  await room.leave()
})
