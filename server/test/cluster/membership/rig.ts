/**
 * Machines on a network in virtual time, to test the membership protocol alone. Clocks can be wrong, and machines can
 * stall, crash and restart. Each direction of a link can delay, lose, double or block packets. At every event the rig
 * checks the guarantees of memberships and leases, and throws if one is broken.
 */

import type { AuthorityLink } from '../../../src/cluster/authority/authority.ts'
import type { Bootstrap, SavedMembership } from '../../../src/cluster/membership/api.ts'
import { compareMemberships, type Membership, memberOf } from '../../../src/cluster/membership/membership.ts'
import { type MembershipMessage, parseMembershipMessage } from '../../../src/cluster/membership/messages.ts'
import { MembershipProtocol } from '../../../src/cluster/membership/protocol.ts'
import { type LeaseTimes, MEMBERSHIP_RULES, type MembershipRules } from '../../../src/cluster/membership/rules.ts'
import type { PeerLane } from '../../../src/cluster/protocol.ts'

export interface RigOptions {
  readonly seed?: number
  readonly rules?: MembershipRules
  readonly times?: LeaseTimes
  readonly askEveryMs?: number
  readonly evidenceMs?: number
  /** Set this to false in large runs. The rig then does not parse messages and checks nothing, which is faster. */
  readonly parse?: boolean
}

export interface Link {
  lossShare: number
  copyShare: number
  minMs: number
  maxMs: number
}

export class Machine {
  readonly name: string
  readonly shardId: string
  readonly founding: Bootstrap
  readonly offsetMs: number
  readonly rate: number
  zone: string
  membership: MembershipProtocol
  alive = true
  removed: string | undefined
  stalledUntilMs = 0
  memory: SavedMembership | undefined
  readonly installed: Membership[] = []
  readonly notes: string[] = []
  wakeMs = Number.POSITIVE_INFINITY

  constructor(
    rig: Rig,
    name: string,
    bootstrap: Bootstrap,
    options: { memory?: SavedMembership | undefined; offsetMs?: number; rate?: number; zone?: string },
  ) {
    this.name = name
    this.shardId = rig.drawLife()
    this.founding = bootstrap
    this.memory = options.memory
    this.offsetMs = options.offsetMs ?? 0
    this.rate = options.rate ?? 1
    this.zone = options.zone ?? ''
    this.membership = new MembershipProtocol(
      {
        cluster: 'test',
        life: this.shardId,
        self: { name, address: `${name}:7946`, url: `ws://${name}`, zone: this.zone, weight: 10, draining: false },
        founding: bootstrap,
        authority: rig.authority?.(this),
        memory: options.memory,
        rules: rig.rules,
        times: rig.times,
        askEveryMs: rig.options.askEveryMs ?? 100,
        evidenceMs: rig.options.evidenceMs ?? 2_000,
        random: () => rig.random() * 2 ** 32,
        wallMs: () => 1_000_000 + rig.nowMs,
      },
      { send: (to, message, lane) => rig.carry(this, to, message, lane) },
      {
        viewInstalled: (membership) => {
          this.installed.push(membership)
          rig.installed(this, membership)
        },
        removed: (reason) => {
          this.removed = reason
        },
        remember: (memory) => {
          this.memory = memory
        },
        note: (_event, message) => this.notes.push(message),
      },
    )
  }

  local(nowMs: number): number {
    return this.offsetMs + this.rate * nowMs
  }

  global(localMs: number): number {
    return (localMs - this.offsetMs) / this.rate
  }

  get leaseEndMs(): number {
    return this.alive && this.removed === undefined ? this.global(this.membership.leaseEndMs) : Number.NEGATIVE_INFINITY
  }
}

interface Due {
  readonly atMs: number
  readonly order: number
  readonly run: () => void
}

export class Rig {
  readonly options: RigOptions
  readonly rules: MembershipRules
  readonly times: LeaseTimes
  readonly machines: Machine[] = []
  readonly link: Link = { lossShare: 0, copyShare: 0, minMs: 1, maxMs: 5 }
  /**
   * Returns which share of the packets from one machine to another is lost, from 0 to 1. If it returns undefined,
   * `link.lossShare` applies.
   */
  loss: (from: Machine, to: Machine) => number | undefined = () => undefined
  /**
   * True if a crashed machine refuses connections. That happens when only the process has ended, and the machine still
   * runs.
   */
  refuses = false
  /** Returns how a new machine reaches its authority, if it has one. */
  authority: ((machine: Machine) => AuthorityLink | undefined) | undefined
  nowMs = 0
  messages = 0
  readonly decided = new Map<string, string>()
  readonly #byShardId = new Map<string, Machine>()
  readonly #streams = new Map<string, number>()
  readonly #due: Due[] = []
  #order = 0
  #state: number

  constructor(options: RigOptions = {}) {
    this.options = options
    this.rules = options.rules ?? MEMBERSHIP_RULES
    this.times = options.times ?? { leaseMs: 750, clockBound: 1.25 }
    this.#state = options.seed ?? 1
  }

  random(): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0
    let t = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1)
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32
  }

  drawLife(): string {
    return [this.random(), this.random()].map((part) => ((part * 2 ** 32) >>> 0).toString(16).padStart(8, '0')).join('')
  }

  add(
    name: string,
    bootstrap: Bootstrap,
    options: { memory?: SavedMembership | undefined; offsetMs?: number; rate?: number; zone?: string } = {},
  ): Machine {
    const machine = new Machine(this, name, bootstrap, options)
    this.machines.push(machine)
    this.#byShardId.set(machine.shardId, machine)
    this.gossip()
    this.#wakeAt(machine, this.nowMs)
    return machine
  }

  /**
   * Adds a machine without telling the others about it, which would take long in large runs. The machine does nothing
   * until `start` is called.
   */
  create(name: string): Machine {
    const machine = new Machine(this, name, { kind: 'join' }, {})
    this.machines.push(machine)
    this.#byShardId.set(machine.shardId, machine)
    return machine
  }

  start(): void {
    for (const machine of this.machines) this.#wakeAt(machine, this.random() * (this.options.askEveryMs ?? 100))
  }

  /** The first machine starts a cluster, and the others join. Returns when all are members. */
  grow(
    size: number,
    options: (index: number) => { offsetMs?: number; rate?: number; zone?: string } = () => ({}),
  ): Machine[] {
    for (let i = 0; i < size; i++) this.add(`m${i}`, i === 0 ? { kind: 'alone' } : { kind: 'join' }, options(i))
    this.until(() => this.machines.every(({ membership }) => membership.view?.members.length === size), 60_000)
    this.run(2_000)
    return [...this.machines]
  }

  /** Tells each running machine about all other running machines. */
  gossip(): void {
    const known = this.machines
      .filter(({ alive, removed }) => alive && removed === undefined)
      .map(({ shardId, name }) => ({ life: shardId, name, address: `${name}:7946` }))
    for (const machine of this.machines) {
      if (!machine.alive || machine.removed !== undefined) continue
      machine.membership.knowShards(known, machine.local(this.nowMs))
      this.#wakeAt(machine, this.nowMs)
    }
  }

  crash(machine: Machine): void {
    machine.alive = false
    if (this.options.parse !== false) this.after(500, () => this.gossip())
  }

  restart(machine: Machine, bootstrap: Bootstrap = machine.founding): Machine {
    const { name, memory, offsetMs, rate, zone } = machine
    machine.alive = false
    return this.add(name, bootstrap, { memory, offsetMs, rate, zone })
  }

  stall(machine: Machine, forMs: number): void {
    machine.stalledUntilMs = this.nowMs + forMs
  }

  split(groups: readonly (readonly Machine[])[]): void {
    const group = (machine: Machine) => groups.findIndex((one) => one.includes(machine))
    this.loss = (from, to) => (group(from) === group(to) ? undefined : 1)
  }

  heal(): void {
    this.loss = () => undefined
  }

  after(ms: number, run: () => void): void {
    push(this.#due, { atMs: this.nowMs + ms, order: this.#order++, run })
  }

  run(ms: number): void {
    const endMs = this.nowMs + ms
    for (;;) {
      const next = this.#due[0]
      if (next === undefined || next.atMs > endMs) break
      pop(this.#due)
      this.nowMs = next.atMs
      next.run()
    }
    this.nowMs = endMs
  }

  until(reached: () => boolean, withinMs: number): number {
    const startMs = this.nowMs
    while (!reached()) {
      if (this.nowMs - startMs > withinMs)
        throw new Error(`the expected state was not reached within ${withinMs} ms:\n${this.describe()}`)
      this.run(50)
    }
    return this.nowMs - startMs
  }

  /** Runs a task in the machine after `ms`, or later if it stalls then. */
  deliver(machine: Machine, ms: number, task: (localMs: number) => void): void {
    this.after(ms, () => {
      if (!machine.alive || machine.removed !== undefined) return
      if (this.nowMs < machine.stalledUntilMs) return this.deliver(machine, machine.stalledUntilMs - this.nowMs, task)
      task(machine.local(this.nowMs))
      this.#touched(machine)
    })
  }

  holds(machine: Machine): boolean {
    return machine.leaseEndMs > this.nowMs
  }

  describe(): string {
    return this.machines
      .filter(({ alive }) => alive)
      .map((machine) => {
        const { view: membership } = machine.membership
        const state = machine.removed ?? (machine.alive ? 'alive' : 'dead')
        const members = membership?.members.map(({ name }) => name).join(',')
        return `${machine.name} ${state} view ${membership?.generation}.${membership?.number} [${members}] lease ${this.holds(machine)}`
      })
      .join('\n')
  }

  carry(from: Machine, shardId: string, message: MembershipMessage, lane: PeerLane): void {
    this.messages++
    const to = this.#byShardId.get(shardId)
    // A removed shard's protocol has ended, and its messages are not sent any more.
    if (to === undefined || from.removed !== undefined) return
    const { minMs, maxMs, lossShare, copyShare } = this.link
    const lost = this.loss(from, to) ?? lossShare
    let delayMs = minMs + this.random() * (maxMs - minMs)
    if (lane === 'stream') {
      if (lost >= 1 || this.loss(to, from) === 1) return
      // On a stream, a lost packet delays everything behind it.
      while (this.random() < lost) delayMs += 200
      const key = `${from.shardId}${to.shardId}`
      delayMs = Math.max(delayMs, (this.#streams.get(key) ?? 0) - this.nowMs)
      this.#streams.set(key, this.nowMs + delayMs)
    } else {
      if (this.random() < lost) return
      if (this.random() < copyShare) this.#deliver(from, to, message, lane, delayMs + this.random() * 3_000)
    }
    this.#deliver(from, to, message, lane, delayMs)
  }

  /**
   * Checks that all shards have the same members for the same membership number, and that no shard returns to an
   * earlier membership.
   */
  installed(machine: Machine, membership: Membership): void {
    const id = `${membership.generation}.${membership.number}`
    if (this.options.parse === false) return
    const text = JSON.stringify(membership)
    const known = this.decided.get(id)
    if (known !== undefined && known !== text) throw new Error(`there are two memberships ${id}:\n${known}\n${text}`)
    this.decided.set(id, text)
    const before = machine.installed.at(-2)
    if (before !== undefined && compareMemberships(before, membership) >= 0)
      throw new Error(`${machine.name} went back to membership ${id}`)
  }

  #deliver(from: Machine, to: Machine, message: MembershipMessage, lane: PeerLane, delayMs: number): void {
    this.after(delayMs, () => {
      if (!to.alive) {
        if (lane === 'stream' && this.refuses && from.alive && from.removed === undefined) {
          from.membership.connectionRefused(to.shardId, from.local(this.nowMs))
        }
        return
      }
      if (to.removed !== undefined) return
      if (this.nowMs < to.stalledUntilMs) return this.#deliver(from, to, message, lane, to.stalledUntilMs - this.nowMs)
      const parsed = this.options.parse === false ? message : parseMembershipMessage(structuredClone(message))
      if (parsed === undefined)
        throw new Error(`the parser refuses a message that the protocol sent: ${JSON.stringify(message)}`)
      to.membership.receive(from.shardId, parsed, to.local(this.nowMs))
      this.#touched(to)
    })
  }

  #wakeAt(machine: Machine, atMs: number): void {
    if (atMs >= machine.wakeMs) return
    machine.wakeMs = atMs
    push(this.#due, { atMs: Math.max(this.nowMs, atMs), order: this.#order++, run: () => this.#wake(machine, atMs) })
  }

  #wake(machine: Machine, dueMs: number): void {
    if (machine.wakeMs !== dueMs) return
    machine.wakeMs = Number.POSITIVE_INFINITY
    if (!machine.alive || machine.removed !== undefined) return
    if (this.nowMs < machine.stalledUntilMs) return this.#wakeAt(machine, machine.stalledUntilMs)
    machine.membership.tick(machine.local(this.nowMs))
    this.#touched(machine)
  }

  #touched(machine: Machine): void {
    if (this.options.parse !== false) this.#check(machine)
    if (machine.removed === undefined)
      this.#wakeAt(machine, Math.max(this.nowMs + 0.01, machine.global(machine.membership.nextMs)))
  }

  /** Checks that the lease of a removed shard has ended before another shard may take over its rooms. */
  #check(machine: Machine): void {
    for (const other of this.machines) {
      if (other === machine || !other.alive || !machine.alive) continue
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

function before(a: Due, b: Due): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order)
}

function push(heap: Due[], due: Due): void {
  let at = heap.length
  heap.push(due)
  while (at > 0) {
    const up = (at - 1) >> 1
    const parent = heap[up]
    if (parent === undefined || !before(due, parent)) break
    heap[at] = parent
    at = up
  }
  heap[at] = due
}

function pop(heap: Due[]): void {
  const last = heap.pop()
  if (last === undefined || heap.length === 0) return
  let at = 0
  for (;;) {
    let down = 2 * at + 1
    let child = heap[down]
    if (child === undefined) break
    const right = heap[down + 1]
    if (right !== undefined && before(right, child)) {
      child = right
      down++
    }
    if (!before(child, last)) break
    heap[at] = child
    at = down
  }
  heap[at] = last
}
