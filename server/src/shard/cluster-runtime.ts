/**
 * Runs the cluster node of a shard with real sockets, DNS, a timer, and a file for the membership.
 *
 * If the shard is removed from the cluster, its rooms are closed. After a moment it joins again by itself, with a new
 * shard id. Nothing that arrives from the network can make this code throw. Leases and timeouts use a clock that never
 * goes back.
 */
import { randomBytes } from 'node:crypto'
import type { TLSSocket } from 'node:tls'
import xxhash from 'xxhash-wasm'
import { joinAddress } from '../cluster/gossip/addresses.ts'
import type { ShardCallbacks } from '../cluster/hosting/api.ts'
import type { SavedMembership } from '../cluster/membership/api.ts'
import { LEASE_TIMES } from '../cluster/membership/default-timeouts.ts'
import { MEMBERSHIP_RULES } from '../cluster/membership/lease-rules.ts'
import type { PreviousGenerationShards } from '../cluster/membership/previous-generation-shards.ts'
import { advertisedHost, type CheckedClusterOptions } from '../cluster/net/cluster-options.ts'
import { ClusterPort } from '../cluster/net/cluster-port.ts'
import type { Keyring } from '../cluster/net/keyring.ts'
import { MembershipFile } from '../cluster/net/membership-file.ts'
import { MembershipSaver } from '../cluster/net/membership-saver.ts'
import { NodeTickTimer } from '../cluster/net/node-tick-timer.ts'
import { NO_PEER_COUNTS, type PeerCounts, PeerTransport } from '../cluster/net/peer-transport.ts'
import { SeedResolver } from '../cluster/net/seed-resolver.ts'
import { linkTo } from '../cluster/net/tie-breaker-adapter.ts'
import { openAuthority } from '../cluster/net/tie-breakers/open-authority.ts'
import type { Authority } from '../cluster/net/tie-breakers/store-api.ts'
import { ClusterNode } from '../cluster/node/cluster-node.ts'
import type { ClusterNodeHost, ClusterNodeOptions } from '../cluster/node/cluster-node-api.ts'
import { type ClusterAddress, drawShardId } from '../core/shard-id.ts'

/**
 * What the runtime reports to its server.
 *
 * - `leaseChanged`: all rooms must pause when the lease is lost. They must also check the lease in each tick, because
 *   after a pause of the process, it can have ended before this is called
 * - `lifeEnded`: rooms that are still open must close. The shard joins again by itself, unless the server stops
 */
export type RuntimeEvents = Pick<ClusterNodeHost, 'leaseChanged' | 'viewInstalled' | 'lifeEnded' | 'note'>

export interface RuntimeParts {
  /** The address that clients connect to. */
  readonly url: string
  readonly keyring: Keyring
  /** A plain object: methods of a class would get lost. */
  readonly callbacks: ShardCallbacks
  readonly events: RuntimeEvents
  /** Gets each membership that is saved. */
  readonly earlier: PreviousGenerationShards
  /** Receives connections of players that another shard passes on to this shard, and the calls of its console. */
  readonly player: (socket: TLSSocket) => void
  /** Receives the crash notices of other shards. */
  readonly noticed?: (notice: string) => void
  readonly node: Pick<
    ClusterNodeOptions,
    | 'schema'
    | 'version'
    | 'buildName'
    | 'code'
    | 'upgrades'
    | 'maxPlayers'
    | 'holders'
    | 'rebalance'
    | 'samplePresence'
    | 'region'
    | 'durableBans'
    | 'returnMs'
  >
}

/** What the network code of the cluster has counted. */
export interface RuntimeCounts extends PeerCounts {
  /** Messages and connection attempts that could not be decrypted. */
  readonly undecryptable: number
  /** Connections that were refused or closed because of a limit. */
  readonly limited: number
  /** For how long the newest membership could not be saved to the data folder, in ms; 0 if it is saved. */
  readonly unsavedMs: number
}

const LEAVE_MS = 6_000
const FIRST_RESTART_MS = 250
const MAX_RESTART_MS = 5_000
/** A shard that is removed sooner than this after its start waits longer after each attempt to join again. */
const STABLE_UPTIME_MS = 30_000

export class ClusterRuntime {
  readonly #options: CheckedClusterOptions
  readonly #parts: RuntimeParts
  readonly #hash: (text: string) => number
  readonly #file: MembershipFile | undefined
  readonly #saver: MembershipSaver | undefined
  readonly #seeds: SeedResolver
  #authority: Authority | undefined
  #port: ClusterPort | undefined
  #transport: PeerTransport | undefined
  #address: ClusterAddress = ''
  /** The membership that was saved last, by this process or an earlier one. */
  #memory: SavedMembership | undefined
  #node: ClusterNode | undefined
  #bornMs = 0
  #restartMs = FIRST_RESTART_MS
  readonly #timer: NodeTickTimer
  #restart: NodeJS.Timeout | undefined
  #closing: PromiseWithResolvers<void> | undefined
  #closed = false

  private constructor(options: CheckedClusterOptions, parts: RuntimeParts, hash: (text: string) => number) {
    this.#options = options
    this.#parts = parts
    this.#hash = hash
    const file = options.dataDir === undefined ? undefined : new MembershipFile(options.dataDir, options.cluster)
    this.#file = file
    this.#saver =
      file &&
      new MembershipSaver({
        file: {
          folder: file.folder,
          write: (memory) => file.write(memory, this.name),
          look: (done) => file.look(done),
        },
        note: parts.events.note,
        nowMs: () => performance.now(),
        after: (ms, run) => {
          const timer = setTimeout(run, ms).unref()
          return () => clearTimeout(timer)
        },
      })
    this.#timer = new NodeTickTimer(
      () => performance.now(),
      () => this.call((node, nowMs) => node.tick(nowMs)),
    )
    this.#seeds = new SeedResolver({
      names: options.join,
      changed: (addresses) => this.call((node, nowMs) => node.network.seeds(addresses, nowMs)),
      note: parts.events.note,
    })
  }

  /** Opens the cluster port and starts to look for other shards. Throws PORT_IN_USE. */
  static async open(options: CheckedClusterOptions, parts: RuntimeParts): Promise<ClusterRuntime> {
    const { h32 } = await xxhash()
    const runtime = new ClusterRuntime(options, parts, (text) => h32(text))
    await runtime.#open()
    return runtime
  }

  async #open(): Promise<void> {
    const { host, port, advertise, cluster, authority } = this.#options
    this.#authority = typeof authority === 'string' ? await openAuthority(authority) : authority
    this.#memory = this.#file?.read()
    this.#parts.earlier.open(this.#memory, (memory) => this.#saver?.save(memory))
    if (this.#options.bootstrap.kind === 'alone' && this.#file === undefined && authority === undefined) {
      const problem =
        'this shard may start a cluster alone, but has no `dataDir`. After a restart it may start a second cluster beside'
      this.#parts.events.note(
        'no-data-dir',
        `${problem} the shards that are still running. Set "dataDir" if there will be other shards.`,
      )
    }
    const reachedAt = advertisedHost(this.#options)
    const { note } = this.#parts.events
    const opened = await ClusterPort.open({
      host,
      port,
      keyring: this.#parts.keyring,
      receiver: {
        packet: (from, packet) => this.call((node, nowMs) => node.network.packet(from, packet, nowMs)),
        asked: (from, request) => this.call((node, nowMs) => node.network.request(from, request, nowMs)) ?? 'close',
        datagram: (from, bytes) => this.#transport?.datagram(from, bytes),
        stream: (socket, from, proved) => this.#transport?.accept(socket, from, proved),
      },
      note,
    })
    this.#port = opened
    this.#address = joinAddress(reachedAt, advertise.port ?? opened.port)
    this.#transport = new PeerTransport({
      cluster,
      keyring: this.#parts.keyring,
      sendDatagram: (to, bytes) => opened.sendDatagram(to, bytes),
      noticed: this.#parts.noticed,
      received: (envelope, from) =>
        this.call((node, nowMs) => {
          node.network.message(envelope, nowMs, from)
          // A lease request can make this shard's own round due. A timer for that would be one more wake-up.
          if (envelope.part === 'view' && node.nextMs <= nowMs) node.tick(nowMs)
        }),
      refused: (address) => this.call((node, nowMs) => node.network.refused(address, nowMs)),
      note,
      player: this.#parts.player,
    })
    try {
      this.#startNode()
    } catch (error) {
      await this.close()
      throw error
    }
    this.#seeds.start()
  }

  /** The address at which other shards reach this shard. */
  get address(): ClusterAddress {
    return this.#address
  }

  /** The name of this shard in the cluster: the option `name`, or else its address. */
  get name(): string {
    return this.#options.name ?? this.#address
  }

  /**
   * The cluster node, to read from it. Undefined while this shard neither belongs to a cluster nor tries to join one. To
   * change something, use `call`.
   */
  get node(): ClusterNode | undefined {
    return this.#node
  }

  get counts(): RuntimeCounts {
    const peers = this.#transport?.counts ?? NO_PEER_COUNTS
    const port = this.#port?.counts ?? { undecryptable: 0, limited: 0 }
    const undecryptable = peers.undecryptable + port.undecryptable
    return {
      ...peers,
      undecryptable,
      limited: port.limited,
      unsavedMs: this.#saver?.unsavedMs ?? 0,
    }
  }

  /**
   * Calls the node, if there is one, and sets the timer for its next call. If the node throws, its state can be wrong,
   * so it is replaced by a new one.
   */
  call<Result>(use: (node: ClusterNode, nowMs: number) => Result): Result | undefined {
    const node = this.#node
    if (node === undefined) return undefined
    const nowMs = performance.now()
    try {
      const result = node.call(nowMs, () => use(node, nowMs))
      this.wake()
      return result
    } catch (error) {
      const { events } = this.#parts
      events.note(
        'failed',
        `the cluster node ${node.life} failed, and a new one replaces it. Please report this: ${error instanceof Error ? (error.stack ?? error.message) : error}`,
      )
      if (this.#node !== node) return undefined
      events.leaseChanged(false)
      this.#onNodeEnded(node.life, 'the cluster node failed. The shard joins again with a new id')
      return undefined
    }
  }

  /** Needs neither the node nor the event loop. */
  sendNotice(to: ClusterAddress, notice: string): void {
    this.#transport?.sendNotice(to, notice)
  }

  /** Sets the timer again. Call this after a callback of the node has used one of its protocols. */
  wake(): void {
    if (this.#node !== undefined) this.#timer.arm(this.#node.nextMs)
  }

  /** Leaves the cluster, which takes six seconds at most, and closes the port. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    clearTimeout(this.#restart)
    this.#seeds.close()
    if (this.#node !== undefined) {
      this.#closing = Promise.withResolvers()
      const patience = setTimeout(this.#closing.resolve, LEAVE_MS)
      this.call((node, nowMs) => node.leave(nowMs))
      await this.#closing.promise
      clearTimeout(patience)
    }
    this.#timer.stop()
    this.#saver?.close()
    this.#node = undefined
    this.#transport?.close()
    await this.#port?.close()
    if (typeof this.#options.authority === 'string') await this.#authority?.close?.()
  }

  #startNode(): void {
    const { cluster, bootstrap, zone, weight, capacity } = this.#options
    const { url, node: nodeOptions, events } = this.#parts
    const shardId = drawShardId(random32)
    this.#bornMs = performance.now()
    const node: ClusterNode = new ClusterNode(
      {
        ...nodeOptions,
        ...(capacity === undefined ? {} : { capacity }),
        cluster,
        life: shardId,
        self: { name: this.name, address: this.#address, url, zone, weight, draining: false },
        founding: bootstrap,
        authority:
          this.#authority &&
          linkTo(this.#authority, (task) => this.call((asked, nowMs) => asked === node && task(nowMs))),
        seeds: this.#seeds.addresses,
        memory: this.#memory,
        rules: MEMBERSHIP_RULES,
        times: LEASE_TIMES,
        random: random32,
        wallMs: () => Date.now(),
        hash: this.#hash,
      },
      this.#host(shardId),
      this.#bornMs,
    )
    this.#node = node
    events.note('life-began', `this shard (${this.name}) runs with the id ${shardId} at ${this.#address}`)
    if (this.#options.isZoneOfContainer)
      events.note(
        'zone-is-container',
        `the zone is "${zone}", the host name of this container. So a match and its standby may share a machine. Set --zone to the name of the machine`,
      )
    this.wake()
  }

  /**
   * The functions that the node calls on this server. The end of a node that has been replaced is ignored, and so are
   * late gossip answers to it.
   */
  #host(shardId: string): ClusterNodeHost {
    const { callbacks, events } = this.#parts
    return {
      ...callbacks,
      sendGossip: (to, packet) => this.#port?.sendGossip(to, packet),
      exchangeGossip: (to, request, id) => {
        this.#port?.exchange(to, request, (answer) =>
          this.call((node, nowMs) => node.life === shardId && node.network.answer(id, answer, nowMs)),
        )
      },
      sendPeer: (address, envelope, lane) => this.#transport?.send(address, envelope, lane),
      remember: (memory) => {
        this.#memory = memory
        this.#parts.earlier.remember(memory)
      },
      leaseChanged: (hasLease) => events.leaseChanged(hasLease),
      viewInstalled: (membership, before) => {
        this.#transport?.keepOpen(membership.members.map(({ address }) => address).filter((to) => to !== this.#address))
        events.viewInstalled(membership, before)
      },
      lifeEnded: (reason, isReplaced) => this.#onNodeEnded(shardId, reason, isReplaced),
      // If the others have another key, this shard waits in vain. The log must say that. Otherwise the operator might
      // let this shard start a second cluster.
      note: (event, message) => {
        const otherKey = event === 'waiting' ? this.#port?.otherKey : undefined
        events.note(event, otherKey === undefined ? message : `this shard cannot run matches: ${otherKey}`)
      },
      otherKey: () => this.#port?.otherKey,
    }
  }

  #onNodeEnded(shardId: string, reason: string, isReplaced = false): void {
    if (this.#node !== undefined && this.#node.life !== shardId) return
    this.#node = undefined
    this.#transport?.keepOpen([])
    this.#parts.events.lifeEnded(reason, isReplaced)
    if (this.#closed) {
      this.#closing?.resolve()
      return
    }
    const lived = performance.now() - this.#bornMs
    this.#restartMs = lived > STABLE_UPTIME_MS ? FIRST_RESTART_MS : Math.min(this.#restartMs * 2, MAX_RESTART_MS)
    clearTimeout(this.#restart)
    this.#restart = setTimeout(() => this.#startNode(), this.#restartMs)
  }
}

function random32(): number {
  return randomBytes(4).readUInt32LE()
}
