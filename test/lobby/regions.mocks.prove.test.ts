/**
 * Whole clients, also React's hooks, with the servers of two regions in virtual time. Only the WebSocket is replaced.
 * For that, Vitest must load the server and the client anew, which takes seconds.
 */
import { NetError, SeededRandom } from '@tickmesh/shared'
import { createLinkPair, type Link, type Scheduler } from '@tickmesh/shared/internal'
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest'
import { join } from '../../client-sdk/src/join/join.ts'
import { lobby } from '../../client-sdk/src/lobby/lobby.ts'
import { TravelFollower } from '../../client-sdk/src/travel-follower.ts'
import { Saves } from '../../server/src/features/saves/saves.ts'
import { RoomHost } from '../../server/src/host/room-host.ts'
import { StandaloneLobby } from '../../server/src/lobby/standalone-lobby.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { testHash } from '../../server/test/cluster/lobby/lobby-net.ts'
import { useLobby, useRoom } from '../../tickmesh/src/react/index.ts'
import { hooked } from '../../tickmesh/test/react-root.ts'
import { purse, type TownRules, town, townRules } from '../saves/town.ts'

const network = vi.hoisted(() => new Map<string, () => Link>())
vi.mock('../../client-sdk/src/connection/websocket-link.ts', () => ({
  async connectWebSocket(url: string) {
    const link = network.get(url)?.()
    if (link === undefined) throw new NetError('CONNECT_FAILED', `${url} could not be reached.`)
    return link
  },
}))

const scheduler: Scheduler = {
  now: () => performance.now(),
  at(timeMs, run) {
    const timeout = setTimeout(run, Math.ceil(timeMs - performance.now()))
    return () => clearTimeout(timeout)
  },
}
const timer = { nowMs: scheduler.now, wakeAt: scheduler.at }
const regions = { us: 'ws://us', eu: 'ws://eu' }
const ids = new SeededRandom(1)
const ann = { auth: 'ann', development: false }
const ends: (() => unknown)[] = []
let store: MemoryStore
let homes: Record<string, string>

const rules: TownRules = { ...townRules, lasting: (id) => id in homes, homeRegion: (id) => homes[id] }

function start(region: keyof typeof regions, maxRooms = 10) {
  const parts = { timer, log() {}, entropy: () => ids.uint32(), wallMs: timer.nowMs, region }
  const own = new StandaloneLobby({ ...parts, hash: testHash, maxPlayers: town.maxPlayers })
  const saves = new Saves({ ...parts, store })
  const authenticate = ({ auth }: { auth?: string | undefined }) => auth
  const host = new RoomHost(town, rules, {
    ...parts,
    ...own.hostOptions,
    saves,
    authenticate,
    maxRooms,
    roomIdleMs: 300,
  })
  own.start(host as unknown as RoomHost)
  const way = { delayMs: region === 'eu' ? 5 : 40 }
  network.set(regions[region], () => {
    const [near, far] = createLinkPair(scheduler, way, way)
    host.accept(far)
    return near
  })
  ends.push(() => [own.close(), host.close()])
  return {
    host,
    goldIn: (id: string) => [...(host.rooms.get(id)?.players.values() ?? [])].map((player) => purse.of(player).gold),
    /** The room's first player spends one gold, and travels. */
    send(from: string, to: string) {
      const room = host.rooms.get(from)
      const [player] = room?.players.values() ?? []
      if (room === undefined || player === undefined) throw new Error(`the room ${from} has no player in ${region}`)
      room.call(() => {
        purse.change(player, (data) => void data.gold--)
        room.travel(player, { room: to, noRefund: true })
      })
    },
  }
}

async function until(isDone: () => boolean): Promise<void> {
  for (let passed = 0; !isDone(); passed += 20) {
    if (passed > 20_000) throw new Error(`waited in vain for ${isDone}`)
    await vi.advanceTimersByTimeAsync(20)
    // React renders in a turn of the event loop.
    await new Promise(setImmediate)
  }
}

async function settled<Result>(promise: Promise<Result>): Promise<Result> {
  let isSettled = false
  void Promise.allSettled([promise]).then(() => {
    isSettled = true
  })
  await until(() => isSettled)
  return promise
}

const fill = (region: string) => settled(join(town, regions, { ...ann, auth: region, region, room: 'main' }))

beforeEach(async () => {
  // Virtual time would run on while these load.
  await import('../../client-sdk/src/regions/join-regions.ts')
  await import('../../client-sdk/src/lobby/regional-lobby.ts')
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  store = new MemoryStore(timer.nowMs)
  homes = {}
})

afterEach(() => {
  for (const end of ends.splice(0).reverse()) end()
  network.clear()
  vi.useRealTimers()
})

afterAll(async () => {
  // React still tidies up.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

it('a traveller follows persistent rooms to their homes with its character, and stays there for other rooms', async () => {
  homes = { main: 'eu', harbour: 'us' }
  const servers = { eu: start('eu'), us: start('us') }
  const travelFollower = new TravelFollower({ game: town, options: {} })
  let room = await settled(travelFollower.start(regions, ann))
  const visited: unknown[] = []
  for (const to of ['harbour', 'cave', 'main']) {
    const here = () => servers[room.region === 'eu' ? 'eu' : 'us']
    here().send(room.id, to)
    await until(() => room.destination !== undefined)
    room = await settled(travelFollower.next(room))
    visited.push([room.id, room.region, here().goldIn(to)])
  }
  expect(visited).toEqual([
    ['harbour', 'us', [9]],
    ['cave', 'us', [8]],
    ['main', 'eu', [7]],
  ])
})

it('a traveller turns back if the home of its destination is down', async () => {
  homes = { main: 'eu', harbour: 'us' }
  const eu = start('eu')
  const room = await settled(join(town, regions, { ...ann, region: 'eu' }))
  vi.stubGlobal('fetch', () => Promise.reject(new Error('no network')))
  eu.send('main', 'harbour')
  await until(() => room.destination !== undefined)
  await expect(settled(room.joinDestination(town))).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
  expect([(await settled(room.joinAgain())).region, eu.goldIn('main')]).toEqual(['eu', [9]])
})

it('joinAgain follows a persistent room whose home has moved', async () => {
  homes = { main: 'eu' }
  const [eu, us] = [start('eu'), start('us')]
  const room = await settled(join(town, regions, ann))
  await settled(room.leave())
  await until(() => eu.host.rooms.size === 0)
  homes = { main: 'us' }
  expect([room.region, (await settled(room.joinAgain())).region, us.goldIn('main')]).toEqual(['eu', 'us', [10]])
})

/** Each region has room for one match. That of `eu` runs, and does not fit a quick match. */
async function lobbyOfFullRegion(options: { region?: string } = {}) {
  const [eu] = [start('eu', 1), start('us', 1)]
  const taken = await fill('eu')
  const hall = await settled(lobby(town, regions, { auth: 'ann', ...options }))
  ends.push(() => hall.close())
  return { eu, hall, taken, startMs: performance.now(), match: () => hall.quickMatch({ attributes: { mode: 'duel' } }) }
}

it('quick match in a full region finds a seat in the next one within three seconds', async () => {
  const { hall, match, startMs } = await lobbyOfFullRegion()
  const place = await settled(match())
  expect(performance.now() - startMs).toBeLessThan(3_000)
  expect([hall.region, (await settled(join(town, place, ann))).region]).toEqual(['eu', 'us'])
})

it.each(['all regions are full', 'the player chose it', 'the player is in a party'])(
  'quick match waits for a seat in its own region if %s',
  async (why) => {
    const { hall, match, taken } = await lobbyOfFullRegion(why === 'the player chose it' ? { region: 'eu' } : {})
    if (why === 'all regions are full') await fill('us')
    if (why === 'the player is in a party') await settled(hall.createParty())
    setTimeout(() => void taken.leave(), 5_000)
    expect((await settled(match())).region).toBe('eu')
  },
)

it('useRoom keeps its seat for an equal list of regions, moves for another `region`, and follows a travel', async () => {
  homes = { harbour: 'eu' }
  const [eu, us] = [start('eu'), start('us')]
  const use = (region: string | undefined) => useRoom(town, { ...regions }, { ...ann, region })
  const page = await hooked<string | undefined, ReturnType<typeof use>>(use, undefined)
  ends.push(page.unmount)
  await until(() => page.now?.state === 'open')
  const { renders, now } = page
  page.render(undefined)
  await until(() => page.renders > renders)
  expect([page.now?.room === now?.room, now?.room?.region]).toEqual([true, 'eu'])
  page.render('us')
  await until(() => page.now?.room?.region === 'us')
  expect([eu.goldIn('main'), us.goldIn('main')]).toEqual([[], [10]])
  us.send('main', 'harbour')
  await until(() => page.now?.room?.id === 'harbour')
  expect([page.now?.room?.region, page.now?.isNewPlayer, eu.goldIn('harbour')]).toEqual(['eu', false, [9]])
})

it('useLobby enters the nearest region, and shows the lists of another one after following a party there', async () => {
  start('eu')
  start('us')
  await fill('us')
  const bob = await settled(lobby(town, regions, { auth: 'bob', region: 'us' }))
  const { code } = await settled(bob.createParty())
  const page = await hooked(() => useLobby(town, { ...regions }, { auth: 'ann' }), undefined)
  ends.push(page.unmount, () => bob.close())
  await until(() => page.now?.state === 'open')
  const hall = page.now?.lobby
  expect([hall?.region, page.now?.rooms]).toEqual(['eu', []])
  void hall?.joinParty(code)
  await until(() => page.now?.party?.members.length === 2)
  expect([page.now?.state, hall?.region, page.now?.rooms.map(({ id }) => id)]).toEqual(['open', 'us', ['main']])
})
