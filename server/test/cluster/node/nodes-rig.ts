/** Shards with a real `ClusterNode` each, on the simulated network. Their rooms are only names, unless a test brings real ones. */
import { type NetworkOptions, SimulatedNetwork } from '../../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../../shared/test/network/simulated-process.ts'
import type { SavedMembership } from '../../../src/cluster/membership/api.ts'
import { LEASE_TIMES } from '../../../src/cluster/membership/default-timeouts.ts'
import { MEMBERSHIP_RULES } from '../../../src/cluster/membership/lease-rules.ts'
import { ClusterNode } from '../../../src/cluster/node/cluster-node.ts'
import type { ClusterNodeHost, ClusterNodeOptions, PeerEnvelope } from '../../../src/cluster/node/cluster-node-api.ts'
import type { CopyClaim } from '../../../src/cluster/ownership/api.ts'
import type { RoomEpoch } from '../../../src/core/membership.ts'
import { drawShardId } from '../../../src/core/shard-id.ts'
import { hash } from '../ownership/test-membership.ts'
import { NO_MOVES } from './no-migrations.ts'

const addressOf = (index: number) => `10.0.0.${index + 1}:7946`

/** Names for three shards, and the options with which they start a cluster together. */
export const THREE = ['shard-0', 'shard-1', 'shard-2']
export const FOUNDED_BY_THREE = { founding: { kind: 'list', names: THREE }, seeds: [0, 1, 2].map(addressOf) } as const

export class RigNode extends SimulatedProcess {
  readonly name: string
  readonly address = addressOf(this.index)
  readonly url: string
  /** Why each of its nodes has ended. */
  readonly ended: string[] = []
  readonly notes: string[] = []
  /** The rooms that run here, and those of which this shard has a copy. */
  readonly running = new Map<string, RoomEpoch>()
  readonly copies = new Map<string, CopyClaim>()
  tookOverMs: number | undefined
  remembered: SavedMembership | undefined
  /** How far the wall clock is ahead. */
  aheadMs = 0
  readonly #rig: NodesRig
  #node: ClusterNode | undefined

  constructor(rig: NodesRig, name: string) {
    super(rig)
    this.#rig = rig
    this.name = name
    this.url = `ws://${name}`
  }

  get node(): ClusterNode {
    if (this.#node === undefined) throw new Error(`${this.name} has no node yet. Call begin() first.`)
    return this.#node
  }

  /** Starts a node with a new shard id. The arguments replace the rig's own options and callbacks. */
  begin(options: Partial<ClusterNodeOptions> = {}, host: Partial<ClusterNodeHost> = {}): this {
    const { name, address, url } = this
    const random = () => this.#rig.random.uint32()
    this.running.clear()
    this.#node = new ClusterNode(
      {
        cluster: 'rig',
        life: drawShardId(random),
        self: { name, address, url, zone: '', weight: 10, draining: false },
        founding: { kind: this.index === 0 ? 'alone' : 'join' },
        seeds: [addressOf(0)],
        schema: 'rig',
        memory: this.remembered,
        rules: MEMBERSHIP_RULES,
        times: LEASE_TIMES,
        random,
        wallMs: () => 1_700_000_000_000 + this.nowMs + this.aheadMs,
        hash,
        ...options,
      },
      {
        ...this.#rooms(),
        ...this.#sockets(),
        remember: (memory) => {
          this.remembered = memory
        },
        leaseChanged: () => {},
        viewInstalled: () => {},
        lifeEnded: (reason) => this.ended.push(reason),
        note: (event, message) => this.note(event, message),
        ...host,
      },
      this.nowMs,
    )
    this.start(this.#node)
    return this
  }

  /** Calls a protocol of the node, as the rest of a shard does. */
  call(task: (node: ClusterNode, nowMs: number) => void): void {
    this.accept((nowMs) => this.node.call(nowMs, () => task(this.node, nowMs)))
  }

  note(event: string, message: string): void {
    this.notes.push(`${event}: ${message}`)
  }

  #rooms() {
    const { running, copies } = this
    return {
      ...NO_MOVES,
      open: (id, epoch) => running.set(id, epoch).has(id),
      takeOver: (id, epoch) => {
        if (!copies.delete(id)) return false
        this.tookOverMs = this.nowMs
        return running.set(id, epoch).has(id)
      },
      holds: () => copies.values(),
      lost: () => {},
      close: (id) => running.delete(id),
      load: () => Math.min(1, running.size / 1_000),
      loadOf: () => 0,
      heldTo: () => {},
      holdersChanged: () => {},
      openReplica: () => undefined,
    } satisfies Partial<ClusterNodeHost>
  }

  #sockets(): Pick<ClusterNodeHost, 'sendGossip' | 'exchangeGossip' | 'sendPeer'> {
    const from = this.address
    const reach = (address: string, sent: PeerEnvelope | Uint8Array) => {
      const to = this.#rig.nodes.find((one) => one.address === address)
      this.#rig.onSend?.(sent, to)
      return to
    }
    return {
      sendGossip: (address, packet) => {
        const to = reach(address, packet)
        this.send(to, 'datagram', (nowMs) => to?.node.network.packet(from, packet, nowMs))
      },
      exchangeGossip: (address, request, id) => {
        const to = reach(address, request)
        this.exchange(
          to,
          (nowMs) => to?.node.network.request(from, request, nowMs),
          (bytes, nowMs) => this.node.network.answer(id, bytes, nowMs),
        )
      },
      sendPeer: (address, envelope, lane) => {
        const to = reach(address, envelope)
        this.send(
          to,
          lane,
          (nowMs) => to?.node.network.message(envelope, nowMs, lane === 'datagram' ? from : undefined),
          (nowMs) => this.node.network.refused(address, nowMs),
        )
      },
    }
  }
}

export class NodesRig extends SimulatedNetwork<RigNode> {
  readonly nodes = this.endpoints
  /** Sees each message between protocols, and the bytes of gossip, when they are sent. */
  onSend: ((sent: PeerEnvelope | Uint8Array, to: RigNode | undefined) => void) | undefined

  /** The first of the named shards starts a cluster, and the others join it. */
  constructor(names: readonly string[] = [], options: NetworkOptions = {}) {
    super({ startMs: 1_000, weather: { delayMs: 0.3 }, ...options })
    for (const name of names) this.add(name).begin()
  }

  /** Adds a machine. Its shard starts with `begin`. */
  add(name: string): RigNode {
    return new RigNode(this, name)
  }

  /** Ends a process. The others dial it again at once, as their connections break, and are refused. */
  stop(dead: RigNode): void {
    dead.kill()
    const nothing = () => {}
    for (const other of this.nodes)
      other.send(dead, 'stream', nothing, (nowMs) => other.node.network.refused(dead.address, nowMs))
  }

  /** Starts a shard again. It has lost its saved membership, unless it had ended by itself. */
  restart(shard: RigNode, founds = false): void {
    if (shard.ended.length === 0) shard.remembered = undefined
    shard.begin({ founding: { kind: founds ? 'alone' : 'join' } })
  }

  override describe(): string {
    return this.nodes.flatMap(({ name, notes }) => notes.slice(-5).map((note) => `${name}: ${note}`)).join('\n')
  }
}
