/**
 * Probes one member after another, and answers the probes of others.
 *
 * If a ping is not answered, other members are asked to ping the target, and this member pings it over TCP. If there is
 * still no answer, the target is suspected. A member that was asked, and gets no answer either, reports that with a
 * nack. If even the nacks are missing, the fault is probably this member's own.
 */
import type { ClusterAddress } from '../../core/shard-id.ts'
import { formatAddress } from './addresses.ts'
import type { LocalHealth } from './local-health.ts'
import type { MemberStateMachine } from './member-state-machine.ts'
import { type MemberRecord, type MemberTable, randomBelow } from './member-table.ts'
import type { Ack, IndirectPing, Message, Nack, Ping } from './messages.ts'
import type { Outbox } from './outbox.ts'
import type { PushPullSync } from './push-pull-sync.ts'
import type { SwimHost, SwimOptions } from './swim-api.ts'

const NO_PAYLOAD = new Uint8Array(0)
const MAX_RELAYS = 1_024
/** When to send a nack, as a share of the timeout. memberlist's nacks come after all of it, which is just too late. */
const NACK_AT = 0.8
/** In a calm cluster, probes are this many intervals apart. */
const CALM_INTERVALS = 4

interface Probe {
  readonly target: MemberRecord
  readonly seqNo: number
  indirectMs: number
  endMs: number
  asked: boolean
  expectedNacks: number
  nacks: number
  overTcp: boolean
}

/** A ping that this member has sent because another one asked for it. */
interface Relay {
  readonly requester: ClusterAddress
  readonly requesterSeqNo: number
  /** Infinity if no nack is wanted, or if it was already sent. */
  nackMs: number
  readonly deadlineMs: number
}

export interface ProberParts {
  readonly table: MemberTable
  readonly awareness: LocalHealth
  readonly outbox: Outbox
  readonly rules: MemberStateMachine
  readonly exchanges: PushPullSync
}

export class Prober {
  readonly #options: SwimOptions
  readonly #parts: ProberParts
  readonly #host: Pick<SwimHost, 'note'>
  readonly #refuse: (reason: string) => void
  #isStopped = false
  #isCalm = false
  #probe: Probe | undefined
  #nextProbeMs: number | undefined
  #seqNo: number
  /** Pings for other members. The key is the sequence number of the ping that this member has sent. */
  readonly #relays = new Map<number, Relay>()
  #nextRelayMs = Number.POSITIVE_INFINITY

  constructor(
    options: SwimOptions,
    parts: ProberParts,
    host: Pick<SwimHost, 'note'>,
    refuse: (reason: string) => void,
  ) {
    this.#options = options
    this.#parts = parts
    this.#host = host
    this.#refuse = refuse
    this.#seqNo = options.random() & 0x7fff_ffff
  }

  get nextMs(): number {
    if (this.#isStopped) return this.#nextRelayMs
    const probe = this.#probe
    if (probe === undefined) return Math.min(this.#nextRelayMs, this.#nextProbeMs ?? Number.NEGATIVE_INFINITY)
    return Math.min(this.#nextRelayMs, probe.endMs, probe.asked ? probe.endMs : probe.indirectMs)
  }

  tick(nowMs: number): void {
    if (nowMs >= this.#nextRelayMs) this.#sendNacks(nowMs)
    if (this.#isStopped) return
    // The first probe starts at a random time within the interval, so that members that start together do not all probe
    // at the same moment.
    this.#nextProbeMs ??= nowMs + randomBelow(this.#options.random, this.#options.times.probeIntervalMs)
    const probe = this.#probe
    if (probe !== undefined) {
      if (!probe.asked && nowMs >= probe.indirectMs) this.#askOthers(probe)
      if (nowMs >= probe.endMs) this.#end(probe, nowMs)
    }
    if (this.#probe === undefined && nowMs >= this.#nextProbeMs) this.#begin(nowMs)
  }

  setCalm(isCalm: boolean, nowMs: number): void {
    this.#isCalm = isCalm
    if (!isCalm) this.#nextProbeMs = Math.min(this.#nextProbeMs ?? nowMs, nowMs)
  }

  /** Stops probing. This member still answers the probes of others. */
  stop(): void {
    this.#isStopped = true
  }

  /** Gives the running probe more time, after this process was stalled and could not receive an answer. */
  delay(ms: number): void {
    if (this.#probe === undefined) return
    this.#probe.indirectMs += ms
    this.#probe.endMs += ms
  }

  ping(from: ClusterAddress, { node, seqNo, source }: Ping): void {
    if (node !== '' && node !== this.#options.name) return this.#refuse('recipient')
    this.#parts.outbox.send(this.#replyTo(from, source), { kind: 'ack', seqNo, payload: NO_PAYLOAD })
  }

  indirectPing(from: ClusterAddress, message: IndirectPing, nowMs: number): void {
    const { table, outbox } = this.#parts
    const requester = this.#replyTo(from, message.source)
    const target = table.byName.get(message.node)
    // This member pings only members, and only on behalf of members. Otherwise anyone could flood a third party through
    // it.
    if (target?.address !== formatAddress(message.target) || !table.isAddress(requester)) return this.#refuse('relay')
    const seqNo = this.#drawSeqNo()
    if (this.#relays.size >= MAX_RELAYS) return this.#refuse('relays')
    const { probeTimeoutMs } = this.#options.times
    const nackMs = message.nack ? nowMs + NACK_AT * probeTimeoutMs : Number.POSITIVE_INFINITY
    const deadlineMs = nowMs + probeTimeoutMs
    this.#relays.set(seqNo, { requester, requesterSeqNo: message.seqNo, nackMs, deadlineMs })
    this.#nextRelayMs = Math.min(this.#nextRelayMs, nackMs, deadlineMs)
    outbox.send(target.address, this.#pingTo(target, seqNo))
  }

  ack({ seqNo }: Ack, nowMs: number): void {
    if (this.#probe?.seqNo === seqNo) {
      this.#probe = undefined
      // A probe can last longer than the interval. Then the next one starts at once.
      this.#nextProbeMs = Math.max(this.#nextProbeMs ?? nowMs, nowMs)
      this.#parts.awareness.add(-1)
      return
    }
    const relay = this.#relays.get(seqNo)
    if (relay === undefined) return
    this.#relays.delete(seqNo)
    this.#parts.outbox.send(relay.requester, { kind: 'ack', seqNo: relay.requesterSeqNo, payload: NO_PAYLOAD })
  }

  nack({ seqNo }: Nack): void {
    const probe = this.#probe
    if (probe?.seqNo === seqNo && probe.nacks < probe.expectedNacks) probe.nacks++
  }

  ackedOverTcp(seqNo: number): void {
    if (this.#probe?.seqNo === seqNo) this.#probe.overTcp = true
  }

  #begin(nowMs: number): void {
    const { table, awareness, outbox, exchanges } = this.#parts
    const { times, lifeguard, name } = this.#options
    this.#nextProbeMs = nowMs + times.probeIntervalMs * (this.#isCalm ? CALM_INTERVALS : 1)
    const target = table.nextToProbe(() => {
      for (const member of table.reap(nowMs - times.gossipToTheDeadMs))
        if (member.state === 'dead') exchanges.lost(member, nowMs)
    })
    if (target === undefined) return
    const seqNo = this.#drawSeqNo()
    const endMs = nowMs + awareness.scale(times.probeIntervalMs)
    const indirectMs = nowMs + times.probeTimeoutMs
    this.#probe = { target, seqNo, indirectMs, endMs, asked: false, expectedNacks: 0, nacks: 0, overTcp: false }
    const ping = this.#pingTo(target, seqNo)
    if (!lifeguard.buddy || target.state !== 'suspect') return outbox.send(target.address, ping)
    // Tells a suspected member about the suspicion, so that it can soon object (Lifeguard's buddy system).
    const suspect: Message = { kind: 'suspect', incarnation: target.incarnation, node: target.name, from: name }
    outbox.sendAlone(target.address, [ping, suspect], target.speaks(5))
  }

  #askOthers(probe: Probe): void {
    const { target, seqNo } = probe
    const { table, outbox, exchanges } = this.#parts
    probe.asked = true
    const ping = this.#pingTo(target, seqNo)
    const others = table.sample(
      this.#options.times.indirectChecks,
      (member) => member !== target && member.state === 'alive',
    )
    for (const other of others) {
      const nack = other.speaks(4)
      if (nack) probe.expectedNacks++
      outbox.send(other.address, { ...ping, kind: 'indirectPing', target: target.endpoint, nack })
    }
    if (target.speaks(3)) exchanges.ping(target.address, ping)
  }

  #end({ target, expectedNacks, nacks, overTcp }: Probe, nowMs: number): void {
    this.#probe = undefined
    const { name: node, incarnation } = target
    if (overTcp)
      return this.#host.note('tcp', `${node} answers over TCP, but not over UDP. Check that the firewall allows UDP.`)
    this.#parts.awareness.add(expectedNacks > 0 ? expectedNacks - nacks : 1)
    this.#parts.rules.suspect({ node, incarnation, from: this.#options.name }, nowMs)
  }

  #sendNacks(nowMs: number): void {
    this.#nextRelayMs = Number.POSITIVE_INFINITY
    for (const [seqNo, relay] of this.#relays) {
      if (relay.nackMs <= nowMs) {
        relay.nackMs = Number.POSITIVE_INFINITY
        this.#parts.outbox.sendAlone(relay.requester, [{ kind: 'nack', seqNo: relay.requesterSeqNo }], false)
      }
      if (relay.deadlineMs <= nowMs) this.#relays.delete(seqNo)
      else this.#nextRelayMs = Math.min(this.#nextRelayMs, relay.nackMs, relay.deadlineMs)
    }
  }

  #drawSeqNo(): number {
    this.#seqNo = (this.#seqNo + 1) >>> 0
    return this.#seqNo
  }

  #pingTo(target: MemberRecord, seqNo: number): Ping {
    const { endpoint, name } = this.#parts.table.self
    return { kind: 'ping', seqNo, node: target.name, source: { ip: endpoint.ip, port: endpoint.port, node: name } }
  }

  /** Answers go to the address that the message names only if a member uses that. Otherwise, to the sender. */
  #replyTo(from: ClusterAddress, source: Ping['source']): ClusterAddress {
    if (source === undefined) return from
    const said = formatAddress(source)
    return this.#parts.table.isAddress(said) ? said : from
  }
}
