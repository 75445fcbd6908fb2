/**
 * Lets blame travel to the shards that have a room's copies. A shard sends them its crash note: while it is blocked, as it
 * exits, and in advance during its probation. If it is then removed, they inherit that note. A machine that just dies
 * has sent no blame.
 *
 * A notice is one datagram of JSON, because it is sent in the middle of other code, which may be using the msgpack codec.
 */
import { listOf, oneOf, optional, readerOf, record } from '@tickmesh/shared/internal'
import type { Member } from '../../core/membership.ts'
import { COUNT, SHARD_ID, text } from '../../core/message-field-validators.ts'
import type { ClusterAddress, ShardId } from '../../core/shard-id.ts'
import type { CrashLoopGuard, CrashNote, ProcessState } from '../../journal/crash-loop-guard.ts'
import { isEffect, matchOf, roomOf } from '../../journal/culprits.ts'
import type { TickTimer } from '../../tick/tick-timer.ts'

/** So many of the newest culprits fit into a datagram. */
const MAX_CULPRITS = 8
/** A blocked shard sends four notices a second. After this long without one, its process has ended. */
const SILENT_MS = 3_000
/** A lost all-clear would leave a room blamed, so it is repeated after these times. */
const REPEAT_MS = [100, 400, 1_000]
/** The notices of removed shards are kept as long as their rooms' copies. */
const FORGET_MS = 600_000
/** So many shards keep their quorum if one of them hangs. */
const SAFE_SIZE = 3
const NO_CRASH: CrashNote = { crashes: 0 }

interface Notice {
  readonly from: ShardId
  readonly seq: number
  readonly state: ProcessState
  readonly note: CrashNote
}

const ID = text(512)
const readNotice = readerOf(
  record<Notice>({
    from: SHARD_ID,
    seq: COUNT,
    state: oneOf('running', 'blocked', 'exiting'),
    note: record<CrashNote>({
      crashes: COUNT,
      room: optional(ID),
      suspect: optional(ID),
      suspectId: optional(ID),
      culprits: optional(listOf(ID, MAX_CULPRITS)),
      code: optional(ID),
    }),
  }),
)

interface Peer {
  readonly address: ClusterAddress
  notice?: Notice
  heardMs: number
  /** When it was removed, and how many members the cluster had with it. */
  removal?: { readonly atMs: number; readonly size: number }
}

export interface CrashNoticeOptions {
  readonly guard: CrashLoopGuard
  readonly timer: TickTimer
  /** How long a room waits for its removed shard. */
  readonly returnMs: number
  /** Must send before it returns, because the event loop may never run again. */
  send(to: ClusterAddress, notice: string): void
  isStandby(room: string, shardId: ShardId): boolean
}

/** A standby's copy, whose owner was removed. */
export interface OrphanedCopy {
  readonly owner: ShardId
  readonly matchId: string
  readonly mayHaveEffects: boolean
}

export class CrashNotices {
  readonly #options: CrashNoticeOptions
  readonly #peers = new Map<ShardId, Peer>()
  #self: ShardId | undefined
  #size = 0
  #seq = 0
  /** The last notice that this shard has sent to all members. */
  #general: CrashNote = NO_CRASH
  /** The standbys whose newest notice names code in advance. */
  #warned: readonly ShardId[] = []
  /** Whether the last removed shard was on probation itself. Only then are two notices for each tick worth their cost. */
  #followsSeries = false

  constructor(options: CrashNoticeOptions) {
    this.#options = options
    options.guard.observer = {
      changed: (note, state) => this.#tellAll(note, state),
      runs: (note, id) => this.#tellStandbys(note, id),
    }
  }

  /** Call this with each membership, before any room is taken over. */
  membersChanged(self: ShardId, members: readonly Pick<Member, 'life' | 'address'>[]): void {
    const { guard, timer } = this.#options
    const nowMs = timer.nowMs()
    let worst: CrashNote | undefined
    for (const [shardId, peer] of this.#peers) {
      if (nowMs - (peer.removal?.atMs ?? nowMs) > FORGET_MS) this.#peers.delete(shardId)
      if (peer.removal !== undefined || members.some(({ life }) => life === shardId)) continue
      peer.removal = { atMs: nowMs, size: this.#size }
      const note = peer.notice?.note ?? NO_CRASH
      if (note !== NO_CRASH) guard.inherit(note, shardId)
      if (worst === undefined || note.crashes > worst.crashes) worst = note
    }
    if (worst !== undefined) {
      guard.continueCount(worst)
      this.#followsSeries = worst.crashes > 1
    }
    const added = members.filter(({ life }) => life !== self && !this.#peers.has(life))
    for (const { life, address } of added) this.#peers.set(life, { address, heardMs: nowMs })
    const isNews = added.length > 0 || self !== this.#self
    this.#self = self
    this.#size = members.length
    if (isNews) this.#tellAll(this.#general, 'running')
  }

  /** Ignores anything but a notice of a present or former member. */
  receive(json: string): void {
    const notice = parseNotice(json)
    const peer = notice && this.#peers.get(notice.from)
    if (notice === undefined || peer === undefined || notice.seq <= (peer.notice?.seq ?? 0)) return
    peer.notice = notice
    peer.heardMs = this.#options.timer.nowMs()
    // A shard that was only blocked for a while takes its blame back.
    if (peer.removal !== undefined) this.#options.guard.inherit(notice.note, notice.from)
  }

  /**
   * Whether a room that may have taken its shard down must not resume yet. It waits while that shard is blocked, because
   * the code may still finish. It also waits until the cluster can lose another shard, unless its effect will be parked.
   */
  mustWait({ owner, matchId, mayHaveEffects }: OrphanedCopy): boolean {
    const { guard, timer, returnMs } = this.#options
    const { notice, heardMs = 0, removal } = this.#peers.get(owner) ?? {}
    if (notice === undefined || removal === undefined) return false
    const { note, state } = notice
    const culprit = note.room === undefined ? note.suspectId : note.culprits?.at(-1)
    // After an `await`, an effect's code is anonymous until a takeover turns tracing on.
    const isSuspect = culprit === undefined ? state !== 'running' && mayHaveEffects : matchOf(culprit) === matchId
    if (!isSuspect) return false
    const nowMs = timer.nowMs()
    const isBlamed = guard.crashOf(matchId) !== undefined
    const isSafe = this.#size >= Math.min(SAFE_SIZE, removal.size) || (!isBlamed && guard.isBlamed(culprit ?? ''))
    if (nowMs < removal.atMs + returnMs) return !isSafe || (state === 'blocked' && nowMs - heardMs < SILENT_MS)
    // No shard has come back. A second strike ends the match without its hooks, which could take this shard down, too.
    if (isBlamed && !isSafe) guard.inherit({ ...note, culprits: [...(note.culprits ?? []), matchId] }, owner)
    return false
  }

  #tellAll(note: CrashNote, state: ProcessState): void {
    const { timer } = this.#options
    const members = [...this.#peers].flatMap(([shardId, { removal }]) => (removal === undefined ? [shardId] : []))
    this.#general = note
    this.#warned = []
    const repeat = this.#tell(members, note, state)
    if (state === 'exiting') repeat()
    // A shard that has stopped its rooms has no blame to take back, and its timers would delay its exit.
    if (state === 'running' && note.crashes > 0) for (const ms of REPEAT_MS) timer.wakeAt(timer.nowMs() + ms, repeat)
  }

  #tellStandbys(note: CrashNote, id: string | undefined): void {
    const isNamed = id !== undefined && (this.#followsSeries || note.room !== undefined || isEffect(id))
    if (isNamed || this.#warned.length > 0) this.#warn(note, isNamed ? roomOf(id) : undefined)
  }

  /** This is apart from `#tellStandbys`, whose ticks would otherwise allocate for the closures. */
  #warn(note: CrashNote, room: string | undefined): void {
    const standbys = [...this.#peers.keys()].filter((peer) => room !== undefined && this.#options.isStandby(room, peer))
    const others = this.#warned.filter((shardId) => !standbys.includes(shardId))
    if (others.length > 0) this.#tell(others, this.#general, 'running')
    if (standbys.length > 0) this.#tell(standbys, note, 'running')
    this.#warned = standbys
  }

  /** Returns a function that sends the same notice again. */
  #tell(shardIds: readonly ShardId[], note: CrashNote, state: ProcessState): () => void {
    const culprits = note.culprits?.slice(-MAX_CULPRITS)
    const json = JSON.stringify({ from: this.#self, seq: ++this.#seq, state, note: { ...note, culprits } })
    const addresses = shardIds.flatMap((shardId) => this.#peers.get(shardId)?.address ?? [])
    const send = () => {
      for (const address of addresses) this.#options.send(address, json)
    }
    send()
    return send
  }
}

function parseNotice(json: string): Notice | undefined {
  try {
    return readNotice(JSON.parse(json))
  } catch {
    return undefined
  }
}
