/**
 * Shards with a lobby and rooms, and pages that use them through the SDK, all in virtual time. Shards run the real lobby
 * data, matchmaking and connections. Only the choice of a room's shard is faked: the first shard of a version runs its rooms.
 */

import { type Lobby, type LobbyOptions, lobbyOver } from '@tickmesh/client'
import { NetError } from '@tickmesh/shared'
import { createLinkPair, type Link, versionText } from '@tickmesh/shared/internal'
import type { PerIpLimits } from '../../server/src/connections/per-ip-limits.ts'
import { runsVersion, type VersionOf } from '../../server/src/core/game-versions.ts'
import type { CreateRequest, LocateAnswer } from '../../server/src/core/room-location.ts'
import { Saves } from '../../server/src/features/saves/saves.ts'
import { accountFromAuth } from '../../server/src/host/memory-saves.ts'
import type { LobbyOptions as ServerLobby } from '../../server/src/lobby/lobby-options.ts'
import { LobbyServer } from '../../server/src/lobby/lobby-server.ts'
import { type LobbyRuntime, LobbyService } from '../../server/src/lobby/lobby-service.ts'
import { MatchmakingService } from '../../server/src/lobby/matchmaking/matchmaking-service.ts'
import { setUpQueues } from '../../server/src/lobby/ranked/queued-clients.ts'
import { LOBBY_LIMITS, LOBBY_RULES } from '../../server/src/lobby/state/convergence-rules.ts'
import { ListingPublisher } from '../../server/src/lobby/state/listing-publisher.ts'
import { Lobby as LobbyData } from '../../server/src/lobby/state/lobby.ts'
import type { LogLine } from '../../server/src/log/log-line.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { lifeOf, membershipOf, testHash } from '../../server/test/cluster/lobby/lobby-net.ts'
import { TestServer } from '../../server/test/raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../../server/test/test-game.ts'
import { SimulatedNetwork } from '../../shared/test/network/simulated-network.ts'

const EPOCH = { generation: 1, view: 1, k: 1 }
const HIDDEN_TIMER_MS = 60_000
const TICKETS = { audience: 'test', keys: [{ id: 'key', secret: new Uint8Array(32).fill(7) }] }

type Shard = ReturnType<LobbyShards['add']>

/** A browser tab. Its storage outlives a reload. */
export class Tab {
  readonly storage = new Map<string, string>()
  /** Browsers run the timers of a page that was hidden for some minutes only once a minute. */
  hidden = false
  /** If false, nothing that servers send arrives. */
  hears = true
  /** How many bytes servers have sent to this tab. */
  bytes = 0
  /** Called when the page is left. */
  readonly onHide = new Set<() => void>()
  /** How many pages were open in this tab. The code of earlier ones does not run any more. */
  pages = 1
  /** True if the player has opened the newest page by the Reload button. */
  wasReloaded = false
  /** The build name of the next page. */
  build: string | undefined
}

export class LobbyShards {
  private readonly network = new SimulatedNetwork({ weather: { delayMs: 2 } })
  readonly scheduler = this.network.time
  readonly shards: Shard[] = []
  /** If false, changes of the lobby's data do not reach the other shards. */
  spreads = true
  /** The limits of the one address that all pages share. By default there are none. */
  budget: PerIpLimits | undefined
  /** How long a shard takes to reserve a seat. */
  seatMs = 0
  /** The build name that each shard is said to run. Later shards have joined later. */
  private readonly builds: readonly string[]
  private readonly draining = new Set<string>()
  private readonly limits: typeof LOBBY_LIMITS
  private membership = 0
  /** How many tickets are being signed. That takes real time, so the virtual time waits for it. */
  private signing = 0
  private drawn = 1
  private readonly links: { readonly shard: number; readonly tab: Tab; readonly near: Link }[] = []

  /** With this, a page's `auth` is its account. */
  private readonly ranked: (ServerLobby & { readonly store: Store }) | undefined

  constructor(count: number, builds: readonly string[] = [], ranked?: LobbyShards['ranked'], limits = LOBBY_LIMITS) {
    this.limits = limits
    this.ranked = ranked
    this.builds = builds
    for (let n = 0; n < count; n++) this.shards.push(this.add(n))
    this.agree()
  }

  server(index: number): TestServer<Walkers> {
    const shard = this.shards[index]
    if (shard === undefined) throw new Error(`there is no shard ${index}.`)
    return shard.server
  }

  async run(ms: number): Promise<void> {
    for (let spent = 0; spent < ms; spent += 20) {
      this.scheduler.runUntil(this.scheduler.now() + 20)
      for (const { lobby, services, lister, server, isUp } of this.shards) {
        if (!isUp) continue
        for (const id of server.host.rooms.keys())
          lister.list(id, EPOCH, server.host.runner.roomNamed(id), { draining: false, standbys: [] })
        lobby.tick(this.scheduler.now())
        services.tick(this.scheduler.now())
      }
      do await new Promise((resolve) => setImmediate(resolve))
      while (this.signing > 0)
    }
  }

  /** Runs until the promise is settled. */
  async get<Result>(promise: Promise<Result>): Promise<Result> {
    let open = true
    const done = (): void => {
      open = false
    }
    promise.then(done, done)
    for (let spent = 0; open && spent < 20_000; spent += 20) await this.run(20)
    return promise
  }

  /** Opens the lobby on a page of `tab`, through the shards with these indexes. */
  open(tab: Tab, shards: readonly number[], options: LobbyOptions = {}): Promise<Lobby> {
    const { scheduler } = this
    const { pages } = tab
    const urls = shards.map((shard) => `ws://${lifeOf(shard)}`)
    const page = {
      onHide: (run: () => void) => {
        tab.onHide.add(run)
        return () => void tab.onHide.delete(run)
      },
      onReturn: () => () => {},
      read: (key: string) => tab.storage.get(key),
      write: (key: string, value: string | undefined) =>
        void (value === undefined ? tab.storage.delete(key) : tab.storage.set(key, value)),
      wallMs: () => scheduler.now(),
    }
    const host = {
      now: () => scheduler.now(),
      at: (timeMs: number, run: () => void) =>
        scheduler.at(
          tab.hidden ? Math.ceil(timeMs / HIDDEN_TIMER_MS) * HIDDEN_TIMER_MS : timeMs,
          () => tab.pages === pages && run(),
        ),
      requestFrame: undefined,
      isAway: () => tab.hidden,
      random: () => 0.5,
      page,
      wasReloaded: tab.wasReloaded,
    }
    return this.get(
      lobbyOver({ ...walkers, build: tab.build }, urls, options, host, async (url) => this.dial(tab, urlIndex(url))),
    )
  }

  /** Closes the page as a browser does: without a word to the server. */
  async leavePage(tab: Tab): Promise<void> {
    for (const run of [...tab.onHide]) run()
    tab.onHide.clear()
    tab.pages++
    this.breakLinks(tab)
    await this.run(20)
  }

  breakLinks(tab: Tab): void {
    for (const { near, tab: of } of this.links)
      if (of === tab) near.close({ code: 'CONNECTION_LOST', message: 'the network broke.' })
  }

  /** Kills a shard. The others remove it after `withinMs`. */
  async kill(index: number, withinMs = 500): Promise<void> {
    const shard = this.shards[index]
    if (shard === undefined) return
    shard.isUp = false
    for (const { near, shard: of } of this.links)
      if (of === index) near.close({ code: 'CONNECTION_LOST', message: 'the shard died.' })
    await this.run(withinMs)
    this.agree()
  }

  /** The shard takes no new rooms, or takes them again. */
  drain(index: number, drains = true): void {
    if (drains) this.draining.add(lifeOf(index))
    else this.draining.delete(lifeOf(index))
    this.agree()
  }

  private readonly versionOf: VersionOf = (life) =>
    versionText(walkers.schemaHash, this.builds[this.shards.findIndex((shard) => shard.life === life)])

  private async dial(tab: Tab, index: number): Promise<Link> {
    const shard = this.shards[index]
    if (shard?.isUp !== true) throw new NetError('CONNECT_FAILED', 'the shard is down.', '')
    const [near, far] = createLinkPair(this.scheduler, { delayMs: 10 }, { delayMs: 10 })
    const send = far.send.bind(far)
    far.send = (lane, bytes) => {
      tab.bytes += bytes.length
      if (tab.hears) send(lane, bytes)
    }
    const { budget } = this
    shard.server.host.accept(far, { address: '203.0.113.7', ...(budget && { budget }) })
    this.links.push({ shard: index, tab, near })
    return near
  }

  private agree(): void {
    this.membership++
    const up = this.shards.flatMap(({ isUp, life }) => (isUp ? [life] : []))
    const plain = membershipOf(this.membership, up)
    const members = plain.members.map((one) => ({ ...one, draining: this.draining.has(one.life) }))
    const next = { ...plain, members }
    for (const shard of this.shards) {
      if (!shard.isUp) continue
      const before = shard.view
      shard.view = next
      shard.lobby.viewInstalled(next, before, this.scheduler.now())
      shard.services.viewInstalled(next, before)
    }
  }

  private add(index: number) {
    const { scheduler } = this
    const life = lifeOf(index)
    const random = (): number => Math.imul(this.drawn++, 0x9e3779b1) ^ (this.drawn << 7)
    const to = (shardId: string): Shard | undefined => this.shards.find((one) => one.life === shardId && one.isUp)
    const send = (shardId: string, deliver: () => void): void =>
      this.network.datagram(index, Number.parseInt(shardId, 16), deliver)
    this.network.attach({ listens: true, boot: 1 })
    const lobby = new LobbyData(
      {
        life,
        hash: testHash,
        random,
        clusterNowMs: () => scheduler.now(),
        limits: this.limits,
        rules: LOBBY_RULES,
        samplePresence: true,
      },
      {
        send: (shardId, message) =>
          send(
            shardId,
            () => this.spreads && to(shardId)?.lobby.receive(life, structuredClone(message), scheduler.now()),
          ),
      },
    )
    const options = {
      life,
      random,
      maxPlayers: walkers.maxPlayers,
      lobby,
      isSingleton: (): boolean => services.singleton === life,
    }
    const services: MatchmakingService = new MatchmakingService(
      {
        ...options,
        shardId: options.life,
        versionOf: this.versionOf,
        create: (request, _nowMs, done) => void this.create(index, request).then(done),
      },
      {
        send: (shardId, message) =>
          send(shardId, () => to(shardId)?.services.receive(life, structuredClone(message), scheduler.now())),
      },
    )
    const runtime = (): LobbyRuntime => ({
      node: shard.isUp ? { life, lobby, services, view: shard.view, versions: { of: this.versionOf } } : undefined,
      nowMs: () => scheduler.now(),
      wake: () => {},
      locate: async (id) => this.locate(index, id),
      create: (request) => this.create(index, request),
    })
    const service = new LobbyService(
      runtime,
      async (room, identities) => {
        await new Promise<void>((resolve) => void scheduler.at(scheduler.now() + this.seatMs, resolve))
        this.signing++
        return server.host.reserveAll(room, identities, 30_000).finally(() => {
          this.signing--
        })
      },
      true,
    )
    const timer = {
      nowMs: () => scheduler.now(),
      wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run),
    }
    const log = ({ message }: LogLine): void => {
      throw new Error(message)
    }
    const saves = this.ranked && new Saves({ store: this.ranked.store, timer, entropy: random, log: () => {} })
    const ranks = saves && { boards: saves.boards, openQueues: setUpQueues(this.ranked?.queues, [walkers], saves) }
    const desk = new LobbyServer({ ranks, backend: service, timer, entropy: random, log })
    const lister = new ListingPublisher(
      () => lobby,
      () => {},
    )
    const server: TestServer<Walkers> = new TestServer(
      walkers,
      walkerRules,
      {
        ...(saves && { saves, authenticate: accountFromAuth }),
        lobby: desk,
        tickets: TICKETS,
        wallMs: () => scheduler.now(),
        onRoomEnded: (room) => lister.unlist(room),
      },
      scheduler,
    )
    const shard = { life, lobby, services, server, desk, lister, isUp: true, view: membershipOf(0, [life]) }
    queueMicrotask(() => service.attach(desk.parties))
    return shard
  }

  private locate(from: number, id: string): LocateAnswer {
    const at = this.shards.findIndex(({ server, isUp }) => isUp && server.host.runner.roomNamed(id) !== undefined)
    if (at === -1) return { kind: 'none' }
    if (at === from) return { kind: 'here', id, epoch: EPOCH }
    return { kind: 'there', place: { id, owner: lifeOf(at), url: `ws://${lifeOf(at)}`, epoch: EPOCH } }
  }

  private async create(from: number, { id = `room-${this.drawn++}`, attributes = {}, version }: CreateRequest) {
    if (this.locate(from, id).kind === 'none')
      this.shards
        .find(({ isUp, life }) => isUp && runsVersion(life, version, this.versionOf))
        ?.server.host.runner.openRoom(id, { created: attributes })
    return this.locate(from, id)
  }
}

function urlIndex(url: string): number {
  return Number.parseInt(url.slice('ws://'.length), 16)
}
