/**
 * Gives all shards the same time, so that a tick of a room is due at the same moment on each of them. Leases never use
 * this time.
 *
 * The oldest shard's clock is the reference. Every other shard sets its clock by up to four others, if possible older
 * ones. With several, one wrong clock does less harm.
 */
import { ClockFilter, PeerClock } from '@tickmesh/shared/internal'
import { compareAges, type Membership } from '../../core/membership.ts'
import type { Protocol, ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { type ClockAnswer, type ClockMessage, MAX_FOLLOWED, UNSYNCHRONISED } from './clock-sync-messages.ts'

/** The time between two comparisons. The first six after a change of membership are `QUICK_MS` apart. */
const ROUND_MS = 1_000
const CALM_ROUND_MS = 3_000
const QUICK_MS = 150
const QUICK_ROUNDS = 6
/** A shard that has not answered for this long is unreachable, so this shard does not follow its time. */
const SILENT_MS = 15_000
/** Answers that took longer than this are too inaccurate to use. */
const ANSWER_MS = 1_000
/** Added to each measured error, because even clocks that were just compared may differ by this much. */
const MIN_ERROR_MS = 1
/** Sent as the error of a clock that is not set yet, so that no other shard follows it. */
const NO_ERROR_MS = 1e9

interface Peer {
  readonly filter: ClockFilter
  readonly answer: ClockAnswer
  readonly heardMs: number
}

/**
 * Another shard's clock, as this shard measures it. `offsetMs` is how far its cluster time is ahead of this shard's.
 */
export interface ClockPeer {
  readonly life: ShardId
  readonly offsetMs: number
  readonly errorMs: number
}

export interface ClusterClockOptions {
  readonly shardId: ShardId
  /** This machine's wall clock at `nowMs`, in ms since 1970. */
  readonly wallMs: number
  readonly nowMs: number
}

export class ClusterClock implements Protocol<ClockMessage> {
  readonly #shardId: ShardId
  readonly #host: ProtocolHost<ClockMessage>
  /** Steady clock + this = ms since 1970. Set only at the start, so a change of the wall clock makes no jump. */
  readonly #baseMs: number
  readonly #clock = new PeerClock(UNSYNCHRONISED)
  readonly #peers = new Map<ShardId, Peer>()
  readonly #questions = new Map<number, { readonly to: ShardId; readonly sentMs: number }>()
  #follows: readonly ShardId[] = []
  /** Each member's position by age. 0 is the oldest member, whose time all others follow. */
  #ranks: ReadonlyMap<ShardId, number> = new Map()
  #round = 0
  #roundMs = ROUND_MS
  #quickLeft = 0
  #questionId = 0
  #nextMs = Number.POSITIVE_INFINITY

  constructor({ shardId, wallMs, nowMs }: ClusterClockOptions, host: ProtocolHost<ClockMessage>) {
    this.#shardId = shardId
    this.#host = host
    this.#baseMs = wallMs - nowMs
  }

  get nextMs(): number {
    return this.#nextMs
  }

  /** 1 for the shard whose time all others follow, 2 for its direct followers. `UNSYNCHRONISED`: has no time yet. */
  get stratum(): number {
    return this.#clock.stratum
  }

  get steps(): number {
    return this.#clock.steps
  }

  get follows(): readonly ShardId[] {
    return this.#follows
  }

  /** Cluster time in ms since 1970. It is nearly the same on all shards, even if their wall clocks differ. */
  now(nowMs: number): number {
    return this.#clock.now(nowMs + this.#baseMs)
  }

  /** Cluster time minus this machine's own time. */
  offsetMs(nowMs: number): number {
    return this.now(nowMs) - nowMs - this.#baseMs
  }

  /** How far this shard's cluster time may be from that of the oldest shard, in ms. */
  errorMs(nowMs: number): number {
    return this.#clock.rootErrorMs(nowMs + this.#baseMs)
  }

  /** The quickest round trip to another shard in the last ten seconds. Undefined if there was none. */
  roundTripMs(shardId: ShardId, nowMs: number): number | undefined {
    return this.#peers.get(shardId)?.filter.estimate(nowMs + this.#baseMs)?.delayMs
  }

  peers(nowMs: number): ClockPeer[] {
    const found: ClockPeer[] = []
    for (const [shardId, { filter, heardMs: answeredMs }] of this.#peers) {
      const estimate = nowMs - answeredMs > 2 * SILENT_MS ? undefined : filter.estimate(nowMs + this.#baseMs)
      if (estimate === undefined) continue
      const offsetMs = estimate.offsetMs + nowMs + this.#baseMs - this.now(nowMs)
      found.push({ life: shardId, offsetMs, errorMs: estimate.errorBoundMs + MIN_ERROR_MS })
    }
    return found
  }

  viewInstalled(membership: Membership, nowMs: number): void {
    const byAge = [...membership.members].sort(compareAges)
    this.#ranks = new Map(byAge.map((member, rank) => [member.life, rank]))
    for (const shardId of this.#peers.keys()) {
      if (this.#ranks.has(shardId)) continue
      this.#peers.delete(shardId)
      this.#clock.forget(shardId)
    }
    this.#quickLeft = QUICK_ROUNDS
    this.#nextMs = nowMs
    this.#choose(nowMs)
  }

  /** A calm cluster compares its clocks less often. */
  setCalm(isCalm: boolean, nowMs: number): void {
    this.#roundMs = isCalm ? CALM_ROUND_MS : ROUND_MS
    this.#nextMs = Math.min(this.#nextMs, nowMs + this.#roundMs)
  }

  receive(from: ShardId, message: ClockMessage, nowMs: number): void {
    if (message.kind === 'ask') this.#answer(from, message.id, nowMs)
    else this.#learn(from, message, nowMs)
  }

  tick(nowMs: number): void {
    if (nowMs < this.#nextMs) return
    for (const [id, { sentMs }] of this.#questions) if (nowMs - sentMs > ANSWER_MS) this.#questions.delete(id)
    this.#choose(nowMs)
    this.#clock.update(nowMs + this.#baseMs)
    for (const shardId of this.#asked()) this.#ask(shardId, nowMs)
    this.#round++
    this.#nextMs = nowMs + (this.#quickLeft-- > 0 ? QUICK_MS : this.#roundMs)
  }

  /** Returns the shards to ask in this round: the oldest ones, and one of the others in turn. */
  #asked(): ShardId[] {
    const members = [...this.#ranks.keys()].filter((shardId) => shardId !== this.#shardId)
    const oldest = members.slice(0, MAX_FOLLOWED)
    const others = members.slice(MAX_FOLLOWED)
    const other = others[this.#round % Math.max(1, others.length)]
    return other === undefined ? oldest : [...oldest, other]
  }

  #ask(to: ShardId, nowMs: number): void {
    this.#questionId = (this.#questionId + 1) >>> 0
    this.#questions.set(this.#questionId, { to, sentMs: nowMs })
    this.#host.send(to, { kind: 'ask', id: this.#questionId }, 'datagram')
  }

  #answer(to: ShardId, id: number, nowMs: number): void {
    const errorMs = this.errorMs(nowMs)
    const clusterMs = this.now(nowMs)
    const answer: ClockAnswer = {
      kind: 'answer',
      id,
      receivedMs: clusterMs,
      sentMs: clusterMs,
      stratum: this.stratum,
      rootErrorMs: Number.isFinite(errorMs) ? errorMs : NO_ERROR_MS,
      follows: this.#follows,
    }
    this.#host.send(to, answer, 'datagram')
  }

  #learn(from: ShardId, answer: ClockAnswer, nowMs: number): void {
    const question = this.#questions.get(answer.id)
    if (question?.to !== from) return
    this.#questions.delete(answer.id)
    if (nowMs - question.sentMs > ANSWER_MS) return
    if (!this.#ranks.has(from)) return
    const filter = this.#peers.get(from)?.filter ?? new ClockFilter()
    this.#peers.set(from, { filter, answer, heardMs: nowMs })
    const sentMs = question.sentMs + this.#baseMs
    const receivedMs = nowMs + this.#baseMs
    const fits = filter.addSample(sentMs, answer.receivedMs, answer.sentMs, receivedMs)
    // A clock may have jumped. The filter believes that only after more answers.
    if (!fits) this.#nextMs = Math.min(this.#nextMs, nowMs + ROUND_MS)
    this.#choose(nowMs)
    if (!this.#follows.includes(from)) return
    const { stratum, rootErrorMs } = answer
    this.#clock.addSample({ id: from, stratum, rootErrorMs }, sentMs, answer.receivedMs, answer.sentMs, receivedMs)
    // The first answer sets the clock at once.
    if (this.#clock.rootErrorMs(receivedMs) === Number.POSITIVE_INFINITY) this.#clock.update(receivedMs)
  }

  /** Chooses which shards this one follows, preferably older ones. */
  #choose(nowMs: number): void {
    const rankOf = (shardId: ShardId) => this.#ranks.get(shardId) ?? Number.POSITIVE_INFINITY
    const ownRank = rankOf(this.#shardId)
    if (ownRank === 0) {
      this.#follow([])
      this.#clock.stratum = 1
      return
    }
    const usable = [...this.#peers].filter(([shardId, peer]) => this.#mayFollow(shardId, peer, nowMs))
    const older = usable.filter(([shardId]) => rankOf(shardId) < ownRank)
    const chosen = (older.length > 0 ? older : usable)
      .sort(([a, { answer }], [b, other]) => answer.stratum - other.answer.stratum || rankOf(a) - rankOf(b))
      .slice(0, MAX_FOLLOWED)
    this.#follow(chosen.map(([shardId]) => shardId))
    const strata = chosen.map(([, { answer }]) => answer.stratum)
    this.#clock.stratum = chosen.length === 0 ? UNSYNCHRONISED : Math.min(UNSYNCHRONISED, Math.max(...strata) + 1)
  }

  #mayFollow(shardId: ShardId, { answer, heardMs }: Peer, nowMs: number): boolean {
    const { stratum, rootErrorMs, follows } = answer
    if (nowMs - heardMs > SILENT_MS || stratum >= UNSYNCHRONISED - 1) return false
    if (rootErrorMs >= NO_ERROR_MS || follows.includes(this.#shardId)) return false
    return stratum > 1 || this.#ranks.get(shardId) === 0
  }

  #follow(shardIds: readonly ShardId[]): void {
    for (const shardId of this.#follows) if (!shardIds.includes(shardId)) this.#clock.forget(shardId)
    this.#follows = shardIds
  }
}
