/**
 * Decides which members are alive, suspected or dead, by memberlist's rules. It handles single messages and whole
 * member lists, refutes false claims about this member, and broadcasts each change. It refuses members of another
 * cluster, implausibly high incarnations, and members beyond the limit.
 */
import { formatAddress } from './addresses.ts'
import type { LocalHealth } from './local-health.ts'
import { MAX_MEMBERS, MemberRecord, type MemberTable } from './member-table.ts'
import type { Alive, Endpoint, Message, NodeState, Suspect } from './messages.ts'
import type { Outbox } from './outbox.ts'
import type { Suspicions } from './suspicions.ts'
import type { SwimHost, SwimOptions } from './swim-api.ts'
import { decodeTags, type Tags } from './tags.ts'

/** The greatest plausible incarnation. This version number of a member's state starts at the seconds since 1970. */
const MAX_SANE_INCARNATION = 0xf000_0000
const MAX_INCARNATION = 0xffff_ffff
/** The greatest plausible jump from the last known incarnation. */
const NEAR = 1_024

type Told = Omit<Alive, 'kind'>
type Accused = Omit<Suspect, 'kind'>

export interface StateMachineParts {
  readonly table: MemberTable
  readonly suspicions: Suspicions
  readonly awareness: LocalHealth
  readonly outbox: Outbox
}

export class MemberStateMachine {
  readonly #table: MemberTable
  readonly #suspicions: Suspicions
  readonly #localHealth: LocalHealth
  readonly #outbox: Outbox
  readonly #host: Pick<SwimHost, 'memberChanged' | 'note'>
  readonly #refuse: (reason: string) => void
  /** Members with another value of the tag `cluster` are refused. Members without this tag are accepted. */
  readonly #cluster: string | undefined
  readonly #reapAfterMs: number
  #hasLeft = false

  constructor(
    { tags, times }: SwimOptions,
    { table, suspicions, awareness, outbox }: StateMachineParts,
    host: Pick<SwimHost, 'memberChanged' | 'note'>,
    refuse: (reason: string) => void,
  ) {
    this.#table = table
    this.#suspicions = suspicions
    this.#localHealth = awareness
    this.#outbox = outbox
    this.#host = host
    this.#refuse = refuse
    this.#cluster = tags.cluster
    this.#reapAfterMs = times.gossipToTheDeadMs
  }

  alive(told: Told, nowMs: number): void {
    if (told.node === this.#table.self.name) return this.#aliveSelf(told, nowMs)
    const known = this.#table.byName.get(told.node)
    const tags = known !== undefined && sameBytes(known.meta, told.meta) ? known.tags : (decodeTags(told.meta) ?? {})
    if (known !== undefined) {
      const same = sameEndpoint(known.endpoint, told.address)
      if (told.incarnation <= known.incarnation && (same || known.isLive)) return
      if (!same && !mayMove(known, told.incarnation, tags)) return this.#conflict(known, told.address)
    }
    if (!isPlausible(known?.incarnation, told.incarnation)) return this.#refuse('incarnation')
    if (this.#isForeign(tags)) return this.#refuse('cluster')
    const before = known?.snapshot()
    const record = known ?? this.#admit(told, nowMs)
    if (record === undefined) return
    this.#take(record, told, tags)
    this.#suspicions.end(record.name)
    this.#table.setState(record, 'alive', nowMs)
    this.#outbox.broadcast(record.name, aliveOf(record), nowMs)
    this.#host.memberChanged(record, before)
  }

  suspect(told: Accused, nowMs: number): void {
    const known = this.#accused(told, nowMs)
    if (known === undefined) return
    const { name } = known
    if (this.#suspicions.has(name)) {
      if (this.#suspicions.confirm(name, told.from)) this.#outbox.broadcast(name, { ...told, kind: 'suspect' }, nowMs)
      return
    }
    if (known.state !== 'alive') return
    const before = known.snapshot()
    known.incarnation = told.incarnation
    this.#table.setState(known, 'suspect', nowMs)
    this.#suspicions.start(name, told.from, this.#table.byName.size, nowMs)
    this.#outbox.broadcast(name, { ...told, kind: 'suspect' }, nowMs)
    this.#host.memberChanged(known, before)
  }

  dead(told: Accused, nowMs: number): void {
    const known = this.#accused(told, nowMs)
    if (known?.isLive !== true) return
    const { name } = known
    const before = known.snapshot()
    this.#suspicions.end(name)
    known.incarnation = told.incarnation
    this.#table.setState(known, told.from === name ? 'left' : 'dead', nowMs)
    this.#outbox.broadcast(name, { ...told, kind: 'dead' }, nowMs)
    this.#host.memberChanged(known, before)
  }

  /** Declares members dead whose suspicion has timed out. */
  suspicionsDue(nowMs: number): void {
    for (const name of this.#suspicions.due(nowMs)) {
      const known = this.#table.byName.get(name)
      this.#suspicions.end(name)
      if (known?.state !== 'suspect') continue
      this.dead({ node: name, incarnation: known.incarnation, from: this.#table.self.name }, nowMs)
    }
  }

  /** Merges another member's list. Returns false and uses none of it if it contains live members of another cluster. */
  merge(states: readonly NodeState[], nowMs: number): boolean {
    for (const state of states) {
      if (state.state === 'dead' || state.state === 'left') continue
      const known = this.#table.byName.get(state.name)
      if (known !== undefined && sameBytes(known.meta, state.meta)) continue
      const tags = decodeTags(state.meta) ?? {}
      if (!this.#isForeign(tags)) continue
      this.#refuse('cluster')
      this.#host.note(
        'refused',
        `${state.name} at ${formatAddress(state.address)} belongs to the cluster "${tags.cluster}", not to "${this.#cluster}". Give all shards of a cluster the same \`cluster\`, and each cluster its own key.`,
      )
      return false
    }
    const from = this.#table.self.name
    for (const { name: node, state, incarnation, address, meta, versions } of states) {
      if (state === 'alive') this.alive({ node, incarnation, address, meta, versions }, nowMs)
      else if (state === 'left') this.dead({ node, incarnation, from: node }, nowMs)
      // The sender may be wrong about a dead member, so this only starts a suspicion.
      else this.suspect({ node, incarnation, from }, nowMs)
    }
    return true
  }

  remember(states: readonly NodeState[], nowMs: number): void {
    for (const { name, address, meta, versions, incarnation, state } of states) {
      if (this.#table.byName.get(name) !== undefined || this.#table.byName.size >= MAX_MEMBERS) continue
      const record = new MemberRecord(name, formatAddress(address), address, versions)
      record.setMeta(meta, undefined)
      record.incarnation = incarnation
      record.state = state
      record.stateMs = nowMs
      this.#table.add(record)
    }
  }

  describeSelf(meta: Uint8Array, nowMs: number): void {
    const { self } = this.#table
    const before = self.snapshot()
    self.setMeta(meta, undefined)
    this.#raise(self.incarnation, nowMs)
    this.#host.memberChanged(self, before)
  }

  announce(nowMs: number): void {
    const { self } = this.#table
    this.#outbox.broadcast(self.name, aliveOf(self), nowMs)
  }

  /** Broadcasts that this member has left. From now on, this member refutes no claims about itself. */
  announceLeft(nowMs: number): void {
    const { self } = this.#table
    this.#hasLeft = true
    this.dead({ node: self.name, incarnation: self.incarnation, from: self.name }, nowMs)
  }

  /**
   * Returns the member that a `suspect` or `dead` message is about, or undefined if the message must be ignored. If it
   * is about this member itself, this member announces that it is alive, unless it is leaving.
   */
  #accused(told: Accused, nowMs: number): MemberRecord | undefined {
    const known = this.#table.byName.get(told.node)
    if (known === undefined || told.incarnation < known.incarnation) return undefined
    if (known === this.#table.self) {
      if (this.#hasLeft) return told.from === told.node ? known : undefined
      this.#refute(told.incarnation, nowMs)
      return undefined
    }
    // Only a member itself can raise its incarnation, so a message with a much higher incarnation is false.
    if (told.incarnation <= known.incarnation + NEAR) return known
    this.#refuse('incarnation')
    return undefined
  }

  #aliveSelf(told: Told, nowMs: number): void {
    const { self } = this.#table
    if (this.#hasLeft || told.incarnation < self.incarnation) return
    if (!sameEndpoint(self.endpoint, told.address)) return this.#conflict(self, told.address)
    const same = sameBytes(self.meta, told.meta) && sameBytes(self.versions, told.versions)
    if (told.incarnation > self.incarnation || !same) this.#refute(told.incarnation, nowMs)
  }

  #refute(incarnation: number, nowMs: number): void {
    const own = this.#table.self.incarnation
    // To contradict the message, this member needs a higher incarnation than the message has. If the message's
    // incarnation is extremely high, hardly any higher numbers are left, so the message is refused.
    if (incarnation > own && incarnation > MAX_SANE_INCARNATION) return this.#refuse('incarnation')
    this.#localHealth.add(1)
    this.#raise(Math.max(own, incarnation), nowMs)
  }

  #raise(above: number, nowMs: number): void {
    const { self } = this.#table
    self.incarnation = Math.min(MAX_INCARNATION, above + 1)
    this.#table.version++
    if (!this.#hasLeft) this.#outbox.broadcast(self.name, aliveOf(self), nowMs)
  }

  #admit(told: Told, nowMs: number): MemberRecord | undefined {
    if (this.#table.byName.size >= MAX_MEMBERS) this.#table.reap(nowMs - this.#reapAfterMs)
    if (this.#table.byName.size >= MAX_MEMBERS) {
      this.#refuse('members')
      return undefined
    }
    const record = new MemberRecord(told.node, formatAddress(told.address), told.address, told.versions)
    this.#table.add(record)
    return record
  }

  #take(record: MemberRecord, told: Told, tags: Tags): void {
    record.incarnation = told.incarnation
    record.versions = told.versions
    record.setMeta(told.meta, tags)
    const address = formatAddress(told.address)
    if (record.address !== address) this.#table.setAddress(record, address, told.address)
  }

  #conflict(known: MemberRecord, address: Endpoint): void {
    this.#refuse('name')
    this.#host.note(
      'name',
      `the name ${known.name} belongs to ${known.address}, but ${formatAddress(address)} uses it too. Give each shard its own name.`,
    )
  }

  #isForeign(tags: Tags): boolean {
    return this.#cluster !== undefined && tags.cluster !== undefined && tags.cluster !== this.#cluster
  }
}

/** Whether a member with another address may take over the name: the known member has left, or died and was restarted. */
function mayMove(known: MemberRecord, incarnation: number, tags: Tags): boolean {
  if (known.state === 'left') return true
  const newShardId = tags.life !== undefined && tags.life !== known.tags.life
  return known.state === 'dead' && newShardId && incarnation > known.incarnation
}

function isPlausible(known: number | undefined, told: number): boolean {
  return told <= MAX_SANE_INCARNATION || (known !== undefined && told <= known + NEAR)
}

function aliveOf({ incarnation, name, endpoint, meta, versions }: MemberRecord): Message {
  return { kind: 'alive', incarnation, node: name, address: endpoint, meta, versions }
}

function sameEndpoint(a: Endpoint, b: Endpoint): boolean {
  return a.port === b.port && sameBytes(a.ip, b.ip)
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}
