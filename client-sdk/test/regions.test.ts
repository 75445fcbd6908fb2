/** Choosing a region, in virtual time. `test/lobby/regions.sockets.test.ts` has real servers. */
import { type LobbyPlace, NetError, type NetErrorCode } from '@tickmesh/shared'
import { createLinkPair, type Link, packControl, VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it, onTestFinished, vi } from 'vitest'
import { isPlace } from '../src/api/regions-api.ts'
import type { JoinOptions, Regions, Room } from '../src/index.ts'
import type { ClientPage } from '../src/platform/client-host.ts'
import { CLIENT_PARTS } from '../src/regions/injected-client-functions.ts'
import { joinInRegions } from '../src/regions/join-regions.ts'
import { type RegionEnvironment, realEnvironment } from '../src/regions/region-environment.ts'
import { type Pond, pond } from './pond-game.ts'
import { TestHost } from './pond-lab.ts'

const REGIONS = { us: 'ws://us', eu: 'ws://eu', 'asia-east': 'ws://asia-east' }

interface FakeRegion {
  rttMs: number
  /** How long DNS and TLS take. */
  connectMs?: number
  state?: 'down' | 'silent'
  refuses?: NetErrorCode | NetError
  calls?: string
}

class Earth {
  readonly scheduler = new VirtualScheduler()
  readonly regions: Record<string, FakeRegion> & Record<keyof typeof REGIONS, FakeRegion> = {
    us: { rttMs: 100 },
    eu: { rttMs: 20 },
    'asia-east': { rttMs: 240 },
  }
  readonly tab = new Map<string, string | undefined>()
  readonly warnings: string[] = []
  readonly guests: (readonly string[])[] = []
  probed: string[] = []
  joins: { readonly name: string; readonly atMs: number; readonly ticket?: string | undefined }[] = []
  openLinks = 0
  world = this.load(false, new Map())

  load(wasReloaded: boolean, stored: Map<string, string>): RegionEnvironment {
    const wallMs = () => this.scheduler.now()
    const page: ClientPage = {
      onHide: () => () => {},
      onReturn: () => () => {},
      read: (key) => this.tab.get(key),
      write: (key, value) => void this.tab.set(key, value),
      guest: (urls) => ({ secret: `${this.guests.push(urls)}` }),
      wallMs,
    }
    const warn = (text: string) => void this.warnings.push(text)
    const host = Object.assign(new TestHost(this.scheduler, 0, 60), { page, warn })
    const storage = { getItem: (key: string) => stored.get(key) ?? null, setItem: stored.set.bind(stored) }
    return {
      host,
      parts: CLIENT_PARTS,
      open: (url, { signal }) => this.#dial(url, signal),
      storage,
      wasReloaded,
      written: new Set(),
      wallMs,
    }
  }

  reload(): void {
    this.world = { ...this.world, wasReloaded: true, written: new Set() }
  }

  async #dial(url: string, signal: AbortSignal | undefined): Promise<Link> {
    const name = url.slice('ws://'.length)
    const { rttMs, connectMs = rttMs * 2, state, calls = name } = this.regions[name] ?? { rttMs: 0, state: 'down' }
    this.probed.push(name)
    await new Promise<void>((resolve, reject) => {
      signal?.addEventListener('abort', reject)
      if (state !== 'silent') this.scheduler.at(this.scheduler.now() + connectMs, state === 'down' ? reject : resolve)
    })
    const [near, far] = createLinkPair(this.scheduler, { delayMs: rttMs / 2 }, { delayMs: rttMs / 2 })
    const answer = { t: 'probed', region: calls || undefined }
    this.openLinks++
    far.attach({ onMessage: () => far.send('reliable', packControl(answer)), onClose: () => void this.openLinks-- })
    return near
  }

  /** Resolves to the region of the room, or to the error's code. */
  async join(options: JoinOptions<Pond> = {}, where: Regions | LobbyPlace = REGIONS): Promise<string | undefined> {
    this.probed = []
    this.joins = []
    const startMs = this.scheduler.now()
    const joining = joinInRegions(
      pond,
      isPlace(where) ? (where.regions ?? {}) : where,
      isPlace(where) ? where : undefined,
      options,
      async (_game, at, { inRegion, ticket, signal }) => {
        if (signal?.aborted) throw new NetError('LEFT', 'cancelled.')
        const name = (typeof at === 'string' ? at : at.url).slice('ws://'.length)
        this.joins.push({ name, atMs: this.scheduler.now() - startMs, ticket })
        const { state, refuses = state ? 'CONNECT_FAILED' : undefined } = this.regions[name] ?? {}
        if (refuses !== undefined) throw typeof refuses === 'string' ? new NetError(refuses, name) : refuses
        return { region: inRegion } as Room<Pond>
      },
      CLIENT_PARTS,
      this.world,
    ).then(
      ({ region }) => region,
      ({ code }: NetError) => code,
    )
    for (let spent = 0; spent < 7_000; spent += 10) {
      this.scheduler.runUntil(this.scheduler.now() + 10)
      for (let turn = 0; turn < 40; turn++) await undefined
    }
    return joining
  }

  get tried(): string[] {
    return this.joins.map(({ name }) => name)
  }
}

it('joins the region with the shortest round trip, also if it is slower to connect, and closes its probes', async () => {
  const earth = new Earth()
  earth.regions.eu.connectMs = 600
  expect(await earth.join()).toBe('eu')
  expect([earth.openLinks, earth.scheduler.pending, earth.warnings]).toEqual([0, 0, []])
  expect(earth.guests).toEqual([Object.values(REGIONS)])
})

it('remembers the nearest region, until the player has travelled or a day has passed', async () => {
  const earth = new Earth()
  await earth.join()
  earth.regions.us.rttMs = 10
  expect([await earth.join(), earth.probed]).toEqual(['eu', ['eu']])
  earth.regions.eu.rttMs = 120
  expect(await earth.join()).toBe('us')
  earth.regions.eu.rttMs = 2
  expect([await earth.join(), earth.probed]).toEqual(['us', ['us']])
  earth.scheduler.runUntil(earth.scheduler.now() + 86_400_000)
  expect(await earth.join()).toBe('eu')
})

it.each(['down', 'silent'] as const)(
  'falls back from a region that is %s, and returns when it is back',
  async (state) => {
    const earth = new Earth()
    await earth.join()
    earth.regions.eu.state = state
    expect([await earth.join(), earth.tried]).toEqual(['us', ['us']])
    expect(earth.joins[0]?.atMs).toBeLessThan(3_000)
    expect(earth.warnings).toEqual([expect.stringContaining('no answer from the region eu')])
    await earth.join()
    expect(earth.joins[0]?.atMs).toBeLessThan(1_000)
    earth.regions.eu = { rttMs: 20 }
    expect(await earth.join()).toBe('eu')
  },
)

it('tries the regions by distance while they are full, and reports the error of the nearest', async () => {
  const earth = new Earth()
  earth.regions.eu.refuses = 'ROOM_FULL'
  earth.regions.us.refuses = 'SERVER_STOPPING'
  expect([await earth.join(), earth.tried]).toEqual(['asia-east', ['eu', 'us', 'asia-east']])
  earth.regions['asia-east'].refuses = 'TOO_MANY_CONNECTIONS'
  expect(await earth.join()).toBe('ROOM_FULL')
})

it('does not fall back if the player is refused, or a certain room is full', async () => {
  const earth = new Earth()
  earth.regions.eu.refuses = 'ROOM_FULL'
  expect([await earth.join({ room: 'final' }), earth.tried]).toEqual(['ROOM_FULL', ['eu']])
  earth.regions.eu.refuses = 'JOIN_REFUSED'
  expect([await earth.join(), earth.tried]).toEqual(['JOIN_REFUSED', ['eu']])
})

it('makes one real attempt if no region answers, and none after it was cancelled', async () => {
  const earth = new Earth()
  const abort = new AbortController()
  earth.scheduler.at(30, () => abort.abort())
  expect([await earth.join({ signal: abort.signal }), earth.tried, earth.openLinks]).toEqual(['LEFT', [], 0])
  for (const region of Object.values(earth.regions)) region.state = 'down'
  expect([await earth.join(), earth.tried]).toEqual(['CONNECT_FAILED', ['us']])
})

it('stays in the region that the player chose, without a probe', async () => {
  const earth = new Earth()
  expect([await earth.join({ region: 'us' }), earth.probed]).toEqual(['us', []])
  earth.regions.us.state = 'down'
  expect([await earth.join({ region: 'us' }), earth.tried]).toEqual(['CONNECT_FAILED', ['us']])
})

it.each<[Regions, JoinOptions<Pond>]>([
  [REGIONS, { region: 'mars' }],
  [{}, {}],
  [{ EU: 'ws://eu' }, {}],
  [{ eu: '' }, {}],
  [{ eu: [] }, {}],
  [{ eu: undefined as unknown as string }, {}],
])('refuses the list %j with %j', async (regions, options) => {
  expect(await new Earth().join(options, regions)).toBe('BAD_ARGUMENT')
})

it('follows a code or a link into its region, and an old link into the first one', async () => {
  const earth = new Earth()
  const link = { url: '', regions: REGIONS }
  expect(await earth.join({ room: 'ASIA-EAST-E4MESK', region: 'eu' })).toBe('asia-east')
  expect(await earth.join({}, { ...link, room: 'EU-E4MESK' })).toBe('eu')
  expect(await earth.join({}, { ...link, room: 'kitten', region: 'asia-east' })).toBe('asia-east')
  expect(await earth.join({}, { ...link, room: 'E4MESK' })).toBe('us')
  expect(await earth.join({ room: 'us-e4mesk' })).toBe('eu')
})

it('follows a persistent room to its home, without the ticket, and no further', async () => {
  const earth = new Earth()
  const livesIn = (region: string) => Object.assign(new NetError('JOIN_REFUSED', 'elsewhere.'), { region })
  earth.regions.eu.refuses = livesIn('asia-east')
  expect([await earth.join({ room: 'town', ticket: 't' }), earth.joins.at(-1)?.ticket]).toEqual([
    'asia-east',
    undefined,
  ])
  expect(await earth.join({}, { room: 'town', url: 'ws://eu', region: 'eu', regions: REGIONS })).toBe('asia-east')
  earth.regions['asia-east'].state = 'down'
  expect([await earth.join({ room: 'town' }), earth.tried]).toEqual(['CONNECT_FAILED', ['eu', 'asia-east']])
  earth.regions['asia-east'] = { rttMs: 240, refuses: livesIn('eu') }
  expect([await earth.join({ room: 'town' }), earth.tried]).toEqual(['JOIN_REFUSED', ['eu', 'asia-east']])
})

it("a reload returns to the tab's region, and waits for it if a seat is kept there", async () => {
  const earth = new Earth()
  earth.regions.eu.refuses = 'NOT_READY'
  expect(await earth.join()).toBe('us')
  earth.regions.eu = { rttMs: 20 }
  earth.reload()
  expect(await earth.join()).toBe('us')
  earth.reload()
  earth.tab.set(`tickmesh ws://us ${pond.id} main`, `${earth.scheduler.now() + 15_000} secret`)
  earth.regions.us.state = 'down'
  expect([await earth.join(), earth.tried]).toEqual(['CONNECT_FAILED', ['us']])
  earth.tab.delete(`tickmesh ws://us ${pond.id} main`)
  expect(await earth.join()).toBe('eu')
})

it('a reload finds the seat of a traveller outside of the region that the page names', async () => {
  const earth = new Earth()
  earth.regions.eu.refuses = Object.assign(new NetError('JOIN_REFUSED', 'elsewhere.'), { region: 'us' })
  expect(await earth.join({}, { room: 'town', url: '', region: 'eu', regions: REGIONS })).toBe('us')
  earth.regions.eu = { rttMs: 20 }
  earth.tab.set(`tickmesh ws://us ${pond.id} cave`, `${earth.scheduler.now() + 15_000} secret`)
  earth.reload()
  expect(await earth.join({ room: 'cave', region: 'eu' })).toBe('us')
})

it('a reloaded invite link finds the seat that the lobby gave at another URL', async () => {
  const earth = new Earth()
  const link = { room: 'EU-E4MESK', url: '', regions: REGIONS }
  await earth.join({}, { ...link, url: 'ws://eu-shard-2', region: 'eu' })
  expect([await earth.join({}, link), earth.tried]).toEqual(['eu', ['eu']])
  earth.tab.set(`tickmesh ws://eu-shard-2 ${pond.id} EU-E4MESK`, `${earth.scheduler.now() + 15_000} secret`)
  earth.reload()
  expect([await earth.join({}, link), earth.tried]).toEqual(['eu', ['eu-shard-2']])
})

it('warns of servers with no region or with another name', async () => {
  const earth = new Earth()
  earth.regions.eu.calls = ''
  earth.regions.us.calls = 'america'
  expect(await earth.join()).toBe('eu')
  expect(earth.warnings).toEqual([
    expect.stringMatching(/in no region.*--region eu/),
    expect.stringMatching(/"america".*--region us/),
  ])
})

it('counts a region as up while one of its shards answers', async () => {
  const earth = new Earth()
  earth.regions.dead = { rttMs: 20, state: 'silent' }
  expect(await earth.join({}, { us: 'ws://us', eu: ['ws://eu', 'ws://dead'] })).toBe('eu')
})

it.each([
  ['cluster, region-eu=8080, region-us-east=8180', { eu: 'game.example:8080', 'us-east': 'game.example:8180' }],
  ['cluster, region-eu=8080, region-name=fra1', { eu: 'game.example:8080' }],
  ['cluster, region-name=fra1, region-path=80/other', undefined],
  ['region-id=12', undefined],
])("a proxy's Server-Timing does not replace the author's regions: %s", (header, trial) => {
  const serverTiming = header.split(', ').map((entry) => {
    const [name, description = ''] = entry.split('=')
    return { name, description }
  })
  onTestFinished(() => void vi.unstubAllGlobals())
  vi.stubGlobal('location', { hostname: 'game.example' })
  vi.stubGlobal('performance', { now: () => 0, getEntriesByType: () => [{ serverTiming }] })
  expect(realEnvironment(CLIENT_PARTS).trial).toEqual(trial)
})
