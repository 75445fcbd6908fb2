/**
 * Finds shards and suspects failures by gossip. It never removes a shard from the membership. This is the SWIM protocol
 * with the extension Lifeguard, in the message format of memberlist. It gets packets, TCP requests and the time, and
 * returns packets and events. The same input with the same `random` gives the same output. It never throws for input
 * from the network.
 *
 * Sources: Das, Gupta, Motivala: SWIM (2002); Dadgar, Phillips, Currey: Lifeguard (2017).
 */
import { NetError } from '@tickmesh/shared'
import type { ClusterAddress } from '../../core/shard-id.ts'
import { parseAddress } from './addresses.ts'
import { LocalHealth } from './local-health.ts'
import { MemberStateMachine } from './member-state-machine.ts'
import { MemberRecord, MemberTable } from './member-table.ts'
import { type Message, type NodeState, OUR_VERSIONS } from './messages.ts'
import { Outbox } from './outbox.ts'
import { PacketCodec } from './packet-codec.ts'
import { Prober } from './prober.ts'
import { PushPullSync } from './push-pull-sync.ts'
import { SerfGossip } from './serf.ts'
import { Suspicions } from './suspicions.ts'
import type { SwimHost, SwimOptions } from './swim-api.ts'
import { encodeTags } from './tags.ts'

/** How many rounds of gossip pass between Serf's leave message and memberlist's. Serf's must arrive first. */
const GOODBYE_ROUNDS = 2
/**
 * After 2 probe intervals without any packet, this member blames its own network, and declares no other member dead.
 * This rule ends after 60 intervals.
 */
const DEAF_INTERVALS = 2
const MAX_DEAF_INTERVALS = 60

export class Swim {
  /** How many messages were refused, by reason. */
  readonly refused: ReadonlyMap<string, number>
  readonly #options: SwimOptions
  readonly #packets = new PacketCodec()
  readonly #table: MemberTable
  readonly #localHealth: LocalHealth
  readonly #suspicions: Suspicions
  readonly #outbox: Outbox
  readonly #serf: SerfGossip
  readonly #rules: MemberStateMachine
  readonly #pushPullSync: PushPullSync
  readonly #prober: Prober
  readonly #refuse: (reason: string) => void
  #isStarted = false
  #isLeaving = false
  #leaveMs = Number.POSITIVE_INFINITY
  #packetsReceived = 0
  #bytesReceived = 0
  #receivedMs = 0

  /** Throws BAD_ARGUMENT if the address is no IP address with a port, and TOO_LARGE if the tags do not fit. */
  constructor(options: SwimOptions, host: SwimHost) {
    const { times, lifeguard, random } = options
    const refused = new Map<string, number>()
    const refuse = (reason: string) => refused.set(reason, (refused.get(reason) ?? 0) + 1)
    const table = new MemberTable(selfOf(options), random)
    const awareness = new LocalHealth(lifeguard.awareness ? times.awarenessMax : 1)
    const suspicions = new Suspicions(times, lifeguard.dynamicSuspicion)
    const outbox = new Outbox(options, table, this.#packets, host)
    const serf = new SerfGossip(outbox)
    const rules = new MemberStateMachine(options, { table, suspicions, awareness, outbox }, host, refuse)
    const exchanges = new PushPullSync(options, { table, rules, serf }, host, refuse)
    this.#prober = new Prober(options, { table, awareness, outbox, rules, exchanges }, host, refuse)
    this.#options = options
    this.refused = refused
    this.#refuse = refuse
    this.#table = table
    this.#localHealth = awareness
    this.#suspicions = suspicions
    this.#outbox = outbox
    this.#serf = serf
    this.#rules = rules
    this.#pushPullSync = exchanges
  }

  get members(): ReadonlyMap<string, MemberRecord> {
    return this.#table.byName
  }

  /** Lifeguard's health score, from 0 (healthy) to 7. */
  get awareness(): number {
    return this.#localHealth.score
  }

  get counts() {
    const { packetsSent, bytesSent } = this.#outbox
    return { packetsSent, bytesSent, packetsReceived: this.#packetsReceived, bytesReceived: this.#bytesReceived }
  }

  get nextMs(): number {
    const nextMs = Math.min(this.#outbox.nextMs, this.#prober.nextMs, this.#suspicions.nextMs, this.#leaveMs)
    return this.#isLeaving ? nextMs : Math.min(nextMs, this.#pushPullSync.nextMs)
  }

  tick(nowMs: number): void {
    if (!this.#isStarted) this.#rules.announce(nowMs)
    else if (!this.#isLeaving) this.#noticeStall(nowMs - this.#prober.nextMs)
    this.#isStarted = true
    this.#awaitVoices(nowMs)
    this.#rules.suspicionsDue(nowMs)
    if (nowMs >= this.#leaveMs) {
      this.#leaveMs = Number.POSITIVE_INFINITY
      this.#rules.announceLeft(nowMs)
    }
    this.#prober.tick(nowMs)
    if (!this.#isLeaving) this.#pushPullSync.tick(nowMs)
    this.#outbox.tick(nowMs)
  }

  /**
   * While the caller knows by other means that all members are well, probes and exchanges of member lists are rarer. News
   * spreads as fast as always, and lost members are sought as often.
   */
  setCalm(isCalm: boolean, nowMs: number): void {
    this.#prober.setCalm(isCalm, nowMs)
    this.#pushPullSync.isCalm = isCalm
  }

  /** Hot path: runs for every packet. */
  received(from: ClusterAddress, packet: Uint8Array, nowMs: number): void {
    this.#packetsReceived++
    this.#receivedMs = nowMs
    this.#bytesReceived += packet.length
    const messages = this.#packets.read(packet, this.#refuse)
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i]
      if (message !== undefined) this.#handle(from, message, nowMs)
    }
  }

  /**
   * Answers a request over TCP. `request` has all bytes received so far.
   * - `more`: wait for more bytes
   * - `close`: close the connection without an answer
   */
  asked(_from: ClusterAddress, request: Uint8Array, nowMs: number): Uint8Array | 'more' | 'close' {
    return this.#pushPullSync.asked(request, nowMs)
  }

  /** Call this with the answer to a request that the host has sent by `exchange`. */
  answered(id: number, answer: Uint8Array | undefined, nowMs: number): void {
    const seqNo = this.#pushPullSync.answered(id, answer, nowMs)
    if (seqNo !== undefined) this.#prober.ackedOverTcp(seqNo)
  }

  /**
   * Joins the cluster through these addresses. While this member knows no other live member, it tries them with growing
   * delays. Setting the same seeds again changes nothing.
   */
  setSeeds(seeds: readonly ClusterAddress[], nowMs: number): void {
    this.#pushPullSync.setSeeds(seeds, nowMs)
  }

  /** Replaces this member's tags, except the tag `cluster`. Throws TOO_LARGE if the tags do not fit. */
  setTags(tags: Readonly<Record<string, string>>, nowMs: number): void {
    const { cluster } = this.#options.tags
    this.#rules.describeSelf(encodeTags(cluster === undefined ? tags : { ...tags, cluster }), nowMs)
  }

  /**
   * Stops probing, and announces that this member leaves. Keep calling `tick` for a second or two, so that all members
   * learn of it.
   */
  leave(nowMs: number): void {
    if (this.#isLeaving) return
    this.#isLeaving = true
    this.#prober.stop()
    this.#serf.leave(this.#options.name, nowMs)
    this.#leaveMs = nowMs + GOODBYE_ROUNDS * this.#options.times.gossipIntervalMs
  }

  /** Adds members that are known from elsewhere, such as an earlier run, without broadcasting them. */
  remember(states: readonly NodeState[], nowMs: number): void {
    this.#rules.remember(states, nowMs)
  }

  /** After a pause of this process, answers may still wait to be read. So all members get more time. */
  #noticeStall(lateMs: number): void {
    if (lateMs < this.#options.times.probeTimeoutMs) return
    this.#suspicions.delay(lateMs)
    this.#prober.delay(lateMs)
    this.#localHealth.add(1)
  }

  /**
   * While this member receives no packets, it declares no other member dead, because their answers may have been lost.
   * In a cluster of up to three members this rule is off: both others may really be dead.
   */
  #awaitVoices(nowMs: number): void {
    const { lifeguard, times } = this.#options
    if (!lifeguard.awareness || this.#table.byName.size <= 3 || nowMs < this.#suspicions.nextMs) return
    const deafMs = nowMs - this.#receivedMs
    if (deafMs < DEAF_INTERVALS * times.probeIntervalMs || deafMs > MAX_DEAF_INTERVALS * times.probeIntervalMs) return
    this.#suspicions.delay(times.probeIntervalMs)
  }

  #handle(from: ClusterAddress, message: Message, nowMs: number): void {
    switch (message.kind) {
      case 'ping':
        return this.#prober.ping(from, message)
      case 'indirectPing':
        return this.#prober.indirectPing(from, message, nowMs)
      case 'ack':
        return this.#prober.ack(message, nowMs)
      case 'nack':
        return this.#prober.nack(message)
      case 'suspect':
        return this.#rules.suspect(message, nowMs)
      case 'alive':
        return this.#rules.alive(message, nowMs)
      case 'dead':
        return this.#rules.dead(message, nowMs)
      case 'user':
        // User messages are passed on to all members, so only members may send them.
        if (this.#table.isAddress(from)) this.#serf.receive(message.bytes, nowMs)
        else this.#refuse('stranger')
    }
  }
}

function selfOf({ name, address, tags, incarnation }: SwimOptions): MemberRecord {
  const endpoint = parseAddress(address)
  if (endpoint === undefined)
    throw new NetError(
      'BAD_ARGUMENT',
      `the cluster address is ${address}, but must be an IP address with a port.`,
      'Use one like 10.0.0.4:7946.',
    )
  const self = new MemberRecord(name, address, endpoint, Uint8Array.from(OUR_VERSIONS))
  self.setMeta(encodeTags(tags), undefined)
  self.incarnation = incarnation >>> 0
  self.state = 'alive'
  return self
}
