/** Pages and shards of the last release of Tickmesh play together with today's, in both roles. */
import { expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { hasLastRelease, LAST_RELEASE, startPeer, unpackPeer } from './last-release/peers.ts'

const PATIENCE = { timeout: 40_000, interval: 100 }
const ROOM = 'duel'

type Peer = ReturnType<typeof startPeer>
interface Shard {
  readonly life: string
  readonly standbys?: readonly unknown[]
  readonly tick?: number
  /** For how many ticks the room has rested. */
  readonly skippedTicks?: number
  readonly dots?: readonly number[]
  readonly bargeX?: number
  readonly problems: readonly string[]
}

const soon = (peer: Peer, name: string, ...args: unknown[]) => expect.poll(() => peer.call(name, ...args), PATIENCE)
const shardOf = (peer: Peer) => peer.call<Shard>('shard', ROOM)
const serve = (peer: Peer, name: string, seeds: string[], ingress: 'redirect' | 'proxy' = 'redirect') =>
  peer.call<{ url: string; address: string }>('serve', name, seeds, ingress)

/** The bytes of inputs that a page sends in a tick, over a second. Its input never changes. */
async function bytesPerTick(page: Peer): Promise<number> {
  const sent = () => page.call<{ tick: number; bytes: number }>('sent')
  const before = await sent()
  await expect.poll(async () => (await sent()).tick, PATIENCE).toBeGreaterThan(before.tick + 20)
  const after = await sent()
  return (after.bytes - before.bytes) / (after.tick - before.tick)
}

/** Returns a check that each page can send a message, keeps its seat, and sees the other player move. */
function playing(pages: readonly Peer[]): (when: string) => Promise<void> {
  const lines: string[] = []
  return async (when) => {
    for (const [index, page] of pages.entries()) {
      lines.push(`${when} ${index}`)
      await page.call('say', lines.at(-1))
      await soon(page, 'page').toMatchObject({ seat: index + 1, open: true, lines })
      const drawnX = async () => (await page.call<{ drawnX: number }>('page')).drawnX
      const before = await drawnX()
      await expect.poll(drawnX, PATIENCE).toBeGreaterThan(before + 5)
    }
  }
}

async function useLobby(leader: Peer, friend: Peer, urls: readonly string[]): Promise<void> {
  await Promise.all([leader.call('enter', urls[0], 'Ada'), friend.call('enter', urls[1], 'Bo')])
  await Promise.all([leader.call('create', 'adas'), friend.call('create', 'bos')])
  await Promise.all([leader.call('chat', 'hi'), friend.call('chat', 'ho')])
  const both = { rooms: expect.arrayContaining(['adas', 'bos']), lines: expect.arrayContaining(['hi', 'ho']) }
  for (const page of [leader, friend]) await soon(page, 'lobby').toMatchObject(both)
  const code = await leader.call('createParty')
  await soon(friend, 'joinParty', code).toBe(code)
  await soon(leader, 'lobby').toMatchObject({ party: 2 })
  const room = await leader.call('quickMatch')
  await soon(friend, 'lobby').toMatchObject({ called: room })
}

/**
 * `npm run prove` gives each release both roles, and CI only the first. In CI, too, pages of both releases play on shards
 * of both, matches move both ways, and each release takes over from the other.
 */
const inEachRole = <Role>(...roles: Role[]) => roles.slice(0, rounds(1, roles.length))

const TODAY = 'this release'
const LAST = 'the last release'
const programOf = (release: string) => (release === TODAY ? undefined : unpackPeer(LAST_RELEASE))

it.runIf(hasLastRelease).each(inEachRole([LAST, TODAY], [TODAY, LAST]))(
  'a shard of %s shares lobby and matches with two of %s, moves a match there and back, and is outlived by it',
  async (founder, joiner) => {
    const [one, other] = [programOf(founder), programOf(joiner)]
    const [first, second, third] = [startPeer(one), startPeer(other), startPeer(other)]
    const [ada, bo] = [startPeer(other), startPeer(one)]
    const isOld = async (peer: Peer) => (await peer.call<string>('source')).includes('tickmesh-release-')
    expect([await isOld(first), await isOld(second)]).toEqual([founder !== TODAY, joiner !== TODAY])
    const { url, address } = await serve(first, 'first', [])
    await ada.call('join', url, ROOM)
    await bo.call('join', url, ROOM)
    const [{ url: otherUrl }] = await Promise.all([
      serve(second, 'second', [address]),
      serve(third, 'third', [address]),
    ])
    for (const shard of [first, second, third]) await soon(shard, 'shard').toMatchObject({ members: 3, hasLease: true })

    const playOn = playing([ada, bo])
    async function move(from: Peer, to: Peer): Promise<void> {
      await soon(from, 'move', ROOM, (await shardOf(to)).life).toBe('moved')
      await soon(to, 'shard', ROOM).toMatchObject({ dots: [expect.any(Number), expect.any(Number)] })
    }

    /** Pages leave out unchanged inputs. A message has about 11 bytes. */
    const expectFewUploads = () =>
      Promise.all([ada, bo].map((page) => expect.poll(() => bytesPerTick(page), PATIENCE).toBeLessThan(8)))

    await playOn('first')
    await expectFewUploads()
    await useLobby(ada, bo, [url, otherUrl])
    await soon(second, 'shard', ROOM).toMatchObject({ listedSeats: 5 })
    await move(first, second)
    await playOn('moved')
    await expectFewUploads()
    await move(second, first)
    await playOn('back')
    await soon(first, 'shard', ROOM).toMatchObject({
      seats: 5,
      standbys: [expect.objectContaining({ state: 'holding' })],
      problems: [],
    })
    first.kill()
    await playOn('outlived')
    for (const shard of [second, third]) expect((await shardOf(shard)).problems).toEqual([])
  },
  150_000,
)

it.runIf(hasLastRelease).each(inEachRole([LAST, TODAY], [TODAY, LAST]))(
  'a match with bodies that a shard of %s began is continued by its standby of %s',
  async (founder, joiner) => {
    const [one, other] = [programOf(founder), programOf(joiner)]
    const [first, second, third] = [startPeer(one, 'bodies'), startPeer(other, 'bodies'), startPeer(other, 'bodies')]
    const pages = [startPeer(one, 'bodies'), startPeer(other, 'bodies')]
    const { url, address } = await serve(first, 'first', [])
    for (const page of pages) await page.call('join', url, ROOM)
    await Promise.all([serve(second, 'second', [address]), serve(third, 'third', [address])])
    for (const shard of [first, second, third]) await soon(shard, 'shard').toMatchObject({ members: 3, hasLease: true })
    await soon(first, 'shard', ROOM).toMatchObject({ standbys: [expect.objectContaining({ state: 'holding' })] })
    const dotOf = async (peer: Peer) => (await shardOf(peer)).dots?.[0] ?? 0
    await expect.poll(() => dotOf(first), PATIENCE).toBeGreaterThan((await dotOf(first)) + 60)
    const before = await shardOf(first)
    expect(before.problems).toEqual([])

    first.kill()
    const newest = async () => Math.max(await dotOf(second), await dotOf(third))
    await expect.poll(newest, PATIENCE).toBeGreaterThan((before.dots?.[0] ?? 0) + 40)
    for (const [index, page] of pages.entries()) await soon(page, 'page').toMatchObject({ seat: index + 1, open: true })
    const after = [await shardOf(second), await shardOf(third)]
    expect(after.flatMap(({ problems }) => problems)).toEqual([])
    const bargeX = Math.max(...after.map((shard) => shard.bargeX ?? 0))
    expect(bargeX).toBeGreaterThan(before.bargeX ?? 0)
  },
  150_000,
)

it.runIf(hasLastRelease).each(inEachRole(LAST, TODAY))(
  'a resting room gets a standby of %s, rests on, and keeps its timer through a takeover',
  async (release) => {
    const other = programOf(release)
    const [first, second, third, page] = [startPeer(), startPeer(other), startPeer(other), startPeer()]
    const { url, address } = await serve(first, 'first', [])
    await page.call('beCalm')
    await page.call('join', url, ROOM)
    const rests = () => expect.poll(async () => (await shardOf(first)).skippedTicks, PATIENCE).toBeGreaterThan(20)
    await rests()
    await Promise.all([serve(second, 'second', [address]), serve(third, 'third', [address])])
    for (const shard of [first, second, third]) await soon(shard, 'shard').toMatchObject({ members: 3, hasLease: true })
    await soon(first, 'shard', ROOM).toMatchObject({ standbys: [expect.objectContaining({ state: 'holding' })] })
    await page.call('say', 'ring')
    await soon(page, 'page').toMatchObject({ lines: ['ring'] })
    await rests()

    first.kill()
    await soon(page, 'page').toMatchObject({ seat: 1, open: true, lines: ['ring', 'bell after 160'] })
    await page.call('say', 'back')
    await soon(page, 'page').toMatchObject({ lines: ['ring', 'bell after 160', 'back'] })
    for (const shard of [second, third]) expect((await shardOf(shard)).problems).toEqual([])
  },
  150_000,
)

it.runIf(hasLastRelease).each(inEachRole([TODAY, LAST], [LAST, LAST]))(
  'in a busy room on a shard of %s, pages of %s and of this release send their inputs in groups',
  async (release, releaseOfPage) => {
    const old = programOf(releaseOfPage)
    const shard = startPeer(programOf(release), 'busy')
    const [oldPage, newPage] = [startPeer(old, 'busy'), startPeer(undefined, 'busy')]
    const { url } = await serve(shard, 'first', [])
    for (const page of [oldPage, newPage]) await page.call('join', url, ROOM)

    async function ticksPerMessage(page: Peer): Promise<number> {
      const sent = () => page.call<{ tick: number; inputMessages: number }>('sent')
      const before = await sent()
      await expect.poll(async () => (await sent()).tick, PATIENCE).toBeGreaterThan(before.tick + 150)
      const after = await sent()
      return Math.round((after.tick - before.tick) / (after.inputMessages - before.inputMessages))
    }
    await expect.poll(() => ticksPerMessage(newPage), PATIENCE).toBe(3)
    const drawnX = async (page: Peer) => (await page.call<{ drawnX: number }>('page')).drawnX
    const before = [await drawnX(oldPage), await drawnX(newPage)]
    await expect.poll(() => ticksPerMessage(oldPage), PATIENCE).toBe(3)
    for (const [n, page] of [oldPage, newPage].entries())
      expect(await drawnX(page)).toBeGreaterThan((before[n] ?? 0) + 100)
  },
  150_000,
)

it.runIf(hasLastRelease)(
  'a cluster rolls from the last release to this one and back, shard by shard, while pages of both play a match',
  async () => {
    const start = async (release: string, name: string, seeds: string[]) => {
      const peer = startPeer(programOf(release), 'plain')
      return { ...peer, ...(await serve(peer, name, seeds)) }
    }
    const first = await start(LAST, 'first', [])
    const shards = [first, await start(LAST, 'second', [first.address])]
    const pages = [startPeer(programOf(LAST), 'plain'), startPeer(programOf(TODAY), 'plain')]
    for (const page of pages) await page.call('join', first.url, ROOM)
    const playOn = playing(pages)
    await playOn('before')
    for (const [step, release] of [TODAY, TODAY, LAST, LAST].entries()) {
      shards.push(
        await start(
          release,
          `step-${step}`,
          shards.map(({ address }) => address),
        ),
      )
      for (const shard of shards) await soon(shard, 'shard').toMatchObject({ members: 3, hasLease: true })
      await playOn(`joined ${step}`)
      for (const oldest of shards.splice(0, 1)) {
        expect((await shardOf(oldest)).problems).toEqual([])
        await oldest.call('stop')
        oldest.kill()
      }
      await playOn(`stopped ${step}`)
    }
    for (const shard of shards) expect((await shardOf(shard)).problems).toEqual([])
  },
  240_000,
)

it.runIf(hasLastRelease).each([
  [TODAY, LAST],
  [LAST, TODAY],
])(
  'a shard of %s proxies pages of both releases to a shard of %s',
  async (proxying, owning) => {
    const [proxy, owner] = [startPeer(programOf(proxying), 'plain'), startPeer(programOf(owning), 'plain')]
    const pages = [startPeer(programOf(LAST), 'plain'), startPeer(programOf(TODAY), 'plain')]
    const { address } = await serve(owner, 'owner', [], 'proxy')
    await soon(owner, 'openRoom', ROOM).toBe('here')
    const { url } = await serve(proxy, 'proxy', [address], 'proxy')
    await soon(proxy, 'shard').toMatchObject({ members: 2, hasLease: true })
    for (const page of pages) await page.call('beCalm')
    for (const page of pages) await page.call('join', url, ROOM)
    // A room goes idle only if the proxy has passed on all that the hellos say of their pages.
    await expect.poll(async () => (await shardOf(owner)).skippedTicks, PATIENCE).toBeGreaterThan(20)
    for (const page of pages) await page.call('say', 'hi')
    for (const page of pages) await soon(page, 'page').toMatchObject({ open: true, lines: ['hi', 'hi'] })
  },
  150_000,
)
