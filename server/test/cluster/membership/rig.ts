/**
 * Machines on the simulated network, to test the membership protocol alone. After every event the rig checks the
 * guarantees of memberships and leases, and throws if one is broken.
 */
import { SimulatedNetwork } from '../../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../../shared/test/network/simulated-process.ts'
import { MembershipProtocol } from '../../../src/cluster/consensus/protocol.ts'
import type { Bootstrap, SavedMembership } from '../../../src/cluster/membership/api.ts'
import { type LeaseTimes, MEMBERSHIP_RULES, type MembershipRules } from '../../../src/cluster/membership/lease-rules.ts'
import { type MembershipMessage, parseMembershipMessage } from '../../../src/cluster/membership/messages.ts'
import type { AuthorityLink } from '../../../src/cluster/membership/tie-breaker-api.ts'
import { compareMemberships, type Membership, memberOf } from '../../../src/core/membership.ts'
import type { PeerLane } from '../../../src/core/protocol-interface.ts'
import { drawShardId } from '../../../src/core/shard-id.ts'

export interface RigOptions {
  readonly seed?: number
  readonly rules?: MembershipRules
  readonly times?: LeaseTimes
  readonly askEveryMs?: number
  readonly evidenceMs?: number
  /** Set this to false in large runs. The rig then does not parse messages and checks nothing, which is faster. */
  readonly parse?: boolean
}

const TIMES: LeaseTimes = { leaseMs: 750, clockBound: 1.25 }

interface MachineOptions {
  readonly memory?: SavedMembership | undefined
  readonly offsetMs?: number
  readonly rate?: number
  readonly zone?: string
  readonly region?: string
  /** The protocol of another release. */
  readonly Protocol?: typeof MembershipProtocol
}

export class Machine extends SimulatedProcess {
  readonly name: string
  readonly zone: string
  readonly shardId: string
  readonly founding: Bootstrap
  readonly membership: MembershipProtocol
  readonly notes: string[] = []
  /** False after a crash. A shard that was removed is alive, but does nothing more. */
  alive = true
  removed: string | undefined
  memory: SavedMembership | undefined
  readonly #rig: Rig

  constructor(rig: Rig, name: string, founding: Bootstrap, options: MachineOptions = {}) {
    super(rig)
    const { memory, offsetMs = 0, rate = 1, zone = '', Protocol = MembershipProtocol } = options
    const { rules = MEMBERSHIP_RULES, times = TIMES, askEveryMs = 100, evidenceMs = 2_000 } = rig.options
    const random = () => rig.random.uint32()
    this.#rig = rig
    this.name = name
    this.zone = zone
    this.shardId = drawShardId(random)
    this.founding = founding
    this.memory = memory
    this.offsetMs = offsetMs
    this.rate = rate
    rig.byShardId.set(this.shardId, this)
    let before: Membership | undefined
    this.membership = new Protocol(
      {
        cluster: 'test',
        region: options.region,
        life: this.shardId,
        self: { name, address: `${name}:7946`, url: `ws://${name}`, zone, weight: 10, draining: false },
        founding,
        authority: rig.authority?.(this),
        memory,
        rules,
        times,
        askEveryMs,
        evidenceMs,
        random,
        wallMs: () => 1_000_000 + rig.nowMs,
      },
      { send: (to, message, lane) => rig.carry(this, to, message, lane) },
      {
        viewInstalled: (membership) => {
          rig.installed(this, membership, before)
          before = membership
        },
        removed: (reason) => {
          this.removed = reason
          this.silence()
        },
        remember: (saved) => {
          this.memory = saved
        },
        note: (_event, message) => this.notes.push(message),
      },
    )
  }

  get leaseEndMs(): number {
    return this.isUp ? this.global(this.membership.leaseEndMs) : Number.NEGATIVE_INFINITY
  }

  protected override ran(): void {
    this.#rig.check(this)
  }
}

export class Rig extends SimulatedNetwork<Machine> {
  readonly options: RigOptions
  readonly machines = this.endpoints
  readonly byShardId = new Map<string, Machine>()
  /** The text of each membership that a shard has installed, by generation and number. */
  readonly decided = new Map<string, string>()
  /** True if a crashed machine refuses connections. That happens when only the process has ended. */
  refuses = false
  /** Returns how a new machine reaches its authority, if it has one. */
  authority: ((machine: Machine) => AuthorityLink | undefined) | undefined

  constructor(options: RigOptions = {}) {
    super({ seed: options.seed ?? 1, weather: { delayMs: 1, spreadMs: 4, lateMs: 3_000 } })
    this.options = options
  }

  add(name: string, bootstrap: Bootstrap, options: MachineOptions = {}): Machine {
    const machine = new Machine(this, name, bootstrap, options)
    machine.start(machine.membership)
    this.gossip()
    return machine
  }

  /** The first machine starts a cluster, and the others join. Returns when all are members. */
  grow(size: number): Machine[] {
    for (let i = 0; i < size; i++) this.add(`m${i}`, { kind: i === 0 ? 'alone' : 'join' })
    this.until(() => this.machines.every(({ membership }) => membership.view?.members.length === size), 60_000)
    this.run(2_000)
    return [...this.machines]
  }

  /** Tells each running machine about all other running machines. */
  gossip(): void {
    const running = this.machines.filter(({ isUp }) => isUp)
    const known = running.map(({ shardId, name }) => ({ life: shardId, name, address: `${name}:7946` }))
    for (const machine of running) machine.accept((nowMs) => machine.membership.knowShards(known, nowMs))
  }

  crash(machine: Machine): void {
    machine.alive = false
    machine.kill()
    if (this.options.parse !== false) this.after(500, () => this.gossip())
  }

  restart(machine: Machine, bootstrap: Bootstrap = machine.founding): Machine {
    machine.alive = false
    machine.kill()
    return this.add(machine.name, bootstrap, machine)
  }

  holds(machine: Machine): boolean {
    return machine.leaseEndMs > this.nowMs
  }

  override describe(): string {
    return this.machines
      .filter(({ alive }) => alive)
      .map((machine) => {
        const { generation, number, members = [] } = machine.membership.view ?? {}
        const view = `${generation}.${number} [${members.map(({ name }) => name)}]`
        return `${machine.name} ${machine.removed ?? 'alive'} view ${view} lease ${this.holds(machine)}`
      })
      .join('\n')
  }

  carry(from: Machine, shardId: string, message: MembershipMessage, lane: PeerLane): void {
    const parsed = this.options.parse === false ? message : parseMembershipMessage(message)
    if (parsed === undefined)
      throw new Error(`the parser refuses a message that the protocol sent: ${JSON.stringify(message)}`)
    const to = this.byShardId.get(shardId)
    from.send(
      to,
      lane,
      (nowMs) => to?.membership.receive(from.shardId, parsed, nowMs),
      (nowMs) => this.refuses && from.membership.connectionRefused(shardId, nowMs),
    )
  }

  /** Checks that all shards have the same members under the same number, and that none returns to an earlier one. */
  installed(machine: Machine, membership: Membership, before: Membership | undefined): void {
    if (this.options.parse === false) return
    const id = `${membership.generation}.${membership.number}`
    const text = JSON.stringify(membership)
    const known = this.decided.get(id)
    if (known !== undefined && known !== text) throw new Error(`there are two memberships ${id}:\n${known}\n${text}`)
    this.decided.set(id, text)
    if (before !== undefined && compareMemberships(before, membership) >= 0)
      throw new Error(`${machine.name} went back to membership ${id}`)
  }

  /** Checks that the lease of a removed shard has ended before another shard may take over its rooms. */
  check(machine: Machine): void {
    if (this.options.parse === false) return
    for (const other of this.machines) {
      if (other === machine || !other.alive) continue
      this.#checkPair(machine, other)
      this.#checkPair(other, machine)
    }
  }

  #checkPair(newer: Machine, older: Machine): void {
    const membership = newer.membership.view
    const old = older.membership.view
    if (
      membership === undefined ||
      old === undefined ||
      newer.removed !== undefined ||
      compareMemberships(membership, old) <= 0
    )
      return
    if (memberOf(membership, older.shardId) !== undefined) return
    const takenMs = Math.max(newer.global(newer.membership.takeoverFromMs), this.nowMs)
    if (older.leaseEndMs > takenMs + 1e-6) {
      throw new Error(
        `at ${this.nowMs} ms: ${newer.name} may take over rooms from ${takenMs} on, but ${older.name} has a lease until ${older.leaseEndMs}\n${this.describe()}`,
      )
    }
  }
}
