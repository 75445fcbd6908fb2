/**
 * The lobby of one shard: the list of rooms, chat, parties, settings and bans. All shards have the same data, and send
 * each other every change.
 */

import { NetError } from '@tickmesh/shared'
import { PARTY_CODE_LENGTH } from '@tickmesh/shared/internal'
import { drawCode } from '../../core/invite-code.ts'
import { type Membership, memberOf, oldestOf } from '../../core/membership.ts'
import type { Protocol, ProtocolHost } from '../../core/protocol-interface.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { AntiEntropy } from './anti-entropy.ts'
import { Bans, type DurableBans } from './bans.ts'
import type { StampedLine } from './chat.ts'
import type { LobbyLimits, LobbyRules } from './convergence-rules.ts'
import { CrdtState } from './crdt/crdt-state.ts'
import { rootOf, type TextHash } from './crdt/merkle-tree.ts'
import type { Operation, OperationBody } from './crdt/operation.ts'
import { ReplicatedShardEntries } from './crdt/replicated-shard-entries.ts'
import type { ShardEntries } from './crdt/shard-entries.ts'
import { dotKey } from './crdt/version-vector.ts'
import type { ChatLine, ListedRoom, LobbyApi, OwnRoom, Presence, RoomCount } from './lobby-api.ts'
import type { LobbyMessage } from './lobby-messages.ts'
import { Parties } from './parties.ts'
import { PresencePublisher } from './presence-publisher.ts'
import { AWAY } from './presence-table.ts'
import { ReplicatedSettings } from './replicated-settings.ts'
import { LOAD_KEY, ROOM_KEY, RoomListing, roomValue } from './room-listing.ts'
import { canonical, isPlain, type Plain, problemOf } from './validate-plain-data.ts'

const LOAD_STEPS = 64

export interface LobbyOptions {
  readonly life: ShardId
  /** Returns the XXH32 hash of a string. */
  readonly hash: TextHash
  /** Returns 32 random bits. */
  readonly random: () => number
  /** The time that all shards of the cluster share, in ms since 1970. The lobby uses it only for timestamps. */
  readonly clusterNowMs: () => number
  readonly limits: LobbyLimits
  readonly rules: LobbyRules
  /**
   * Decides what happens to a listed room whose owner was removed. True: it is shown as recovering, until another shard
   * lists it or `lost` is called. False: it disappears. If this option is left out, all such rooms disappear.
   */
  readonly recovers?: (room: ListedRoom) => boolean
  /** In a large cluster, publishes only party members and a sample of this shard's other clients. */
  readonly samplePresence?: boolean | undefined
  readonly durableBans?: DurableBans | undefined
}

/** Counts for operators and tests. */
export interface LobbyStatus {
  readonly lives: number
  readonly entries: number
  readonly tombstones: number
  readonly root: string
  /** How often the data of two shards differed although it had the same version. Only a bug can cause this. */
  readonly alarms: number
  readonly mended: number
  /** How often another shard's entries had to be copied completely, because changes were missing. */
  readonly resets: number
  /** How many messages and changes were refused, mostly because their shard is not a member. */
  readonly refused: number
  /** How many operations this shard still stores, because some other shard has not received them yet. */
  readonly operations: number
  readonly waiting: number
  readonly waived: number
  /** The number of shards whose operations this lobby keeps track of. */
  readonly counters: number
  readonly absurdTimes: number
}

const TIDY_PARTIES_MS = 10_000
const MAX_ID_LENGTH = 128
const MAX_CHANNEL_LENGTH = 256

export class Lobby implements LobbyApi, Protocol<LobbyMessage> {
  #loadSteps = 0
  readonly parties: Parties
  readonly #options: LobbyOptions
  /** What each shard publishes about itself. */
  readonly #entries: ReplicatedShardEntries
  readonly #listing: RoomListing
  readonly #presencePublisher: PresencePublisher
  /** What all shards may write. */
  readonly #state: CrdtState
  readonly #settings: ReplicatedSettings
  readonly #bans: Bans
  readonly #antiEntropy: AntiEntropy
  #membership: Membership | undefined
  #tidyMs = 0

  constructor(given: LobbyOptions, host: ProtocolHost<LobbyMessage>) {
    const options = { ...given, shardId: given.life }
    this.#options = options
    const { limits, random, rules, recovers } = options
    const isMember = (shardId: ShardId) => this.#isMember(shardId)
    const changed = (shardId: ShardId, key: string) => this.#listing.changed(shardId, key)
    this.#entries = new ReplicatedShardEntries({ ...options, maxEntries: limits.maxEntries, isMember, changed })
    this.#listing = new RoomListing(this.#entries, {
      maxChanges: limits.maxChanges,
      memberOf: (shardId) => this.#membership && memberOf(this.#membership, shardId),
      recovers,
    })
    this.#state = new CrdtState(options)
    this.#antiEntropy = new AntiEntropy({ ...options, isMember }, this.#entries, this.#state, host)
    const { settings, bans, parties } = this.#state.stores
    const send = (body: OperationBody) => this.#send(body)
    this.#settings = new ReplicatedSettings(settings, { limits, rules }, send)
    this.#bans = new Bans(bans, limits.maxBans, send)
    const joined = (player: string) => this.#presencePublisher.joinedParty(player)
    this.parties = new Parties(parties, limits.maxPartySize, () => drawCode(random, PARTY_CODE_LENGTH), send, joined)
    this.#presencePublisher = new PresencePublisher({
      shardId: options.shardId,
      entries: this.#entries,
      people: this.#listing.people,
      publish: (key, value, isUrgent) => this.#publish(key, value, isUrgent),
      isInParty: (id) => this.parties.of(id) !== undefined,
    })
  }

  get #isSampled(): boolean {
    return this.#antiEntropy.isLarge && this.#options.samplePresence === true
  }

  #isMember(shardId: ShardId): boolean {
    return this.#membership !== undefined && this.#options.rules.acceptsLife(this.#membership, shardId)
  }

  viewInstalled(membership: Membership, _before: Membership | undefined, nowMs: number): void {
    this.#membership = membership
    this.#entries.removeStrangers()
    this.#antiEntropy.viewInstalled(membership, nowMs)
    this.#presencePublisher.viewInstalled(membership.members.length, this.#isSampled)
  }

  receive(from: ShardId, message: LobbyMessage, nowMs: number): void {
    this.#antiEntropy.receive(from, message, nowMs)
    this.parties.update()
  }

  tick(nowMs: number): void {
    this.#antiEntropy.tick(nowMs)
    this.parties.update()
    this.#presencePublisher.tick(nowMs)
    if (nowMs < this.#tidyMs + TIDY_PARTIES_MS || this.#state.isMerging) return
    this.#tidyMs = nowMs
    if (this.#membership === undefined || oldestOf(this.#membership)?.life !== this.#options.life) return
    this.parties.tidy(
      (shardId) => this.#isMember(shardId),
      (player) => this.person(player) !== undefined,
    )
  }

  get nextMs(): number {
    return Math.min(this.#antiEntropy.nextMs, this.#presencePublisher.nextMs)
  }

  rooms(): IterableIterator<ListedRoom> {
    return this.#listing.rooms.values()
  }

  room(id: string): ListedRoom | undefined {
    return this.#listing.rooms.get(id)
  }

  countOf(owner?: ShardId): RoomCount {
    return this.#listing.countOf(owner)
  }

  put(room: OwnRoom): void {
    const value = roomValue(room)
    const { maxValueBytes } = this.#options.limits
    const tooLong = room.id.length > MAX_ID_LENGTH ? `its id has ${room.id.length} characters` : undefined
    const problem = tooLong ?? problemOf(isPlain(value) ? { ...room.attributes } : undefined, maxValueBytes)
    if (problem !== undefined)
      throw new NetError(
        'TOO_LARGE',
        `cannot list the room ${room.id.slice(0, MAX_ID_LENGTH)}: ${problem}.`,
        `Use at most ${MAX_ID_LENGTH} characters for the id. Use text, numbers and booleans as attributes, with ${maxValueBytes} bytes in all.`,
      )
    const before = this.room(room.id)
    // A room is first listed without seats, until its rules have run.
    this.#publish(ROOM_KEY + room.id, value, before?.owner !== this.#options.life || before.maxPlayers === 0)
  }

  remove(id: string): void {
    this.#publish(ROOM_KEY + id, null)
  }

  lost(id: string): void {
    this.#listing.lost(id)
  }

  get version(): number {
    return this.#listing.version
  }

  changedSince(version: number): readonly string[] | undefined {
    return this.#listing.changedSince(version)
  }

  setLoad(load: number): void {
    const steps = Math.min(1, Math.max(0, load)) * LOAD_STEPS
    // A load near the edge of a step would otherwise wake all shards twice a second.
    if (Math.abs(steps - this.#loadSteps) >= 1) this.#loadSteps = Math.round(steps)
    this.#publish(LOAD_KEY, this.#loadSteps / LOAD_STEPS)
  }

  loadOf(shardId: ShardId): number {
    const load = this.#entries.of(shardId)?.get(LOAD_KEY)
    return typeof load === 'number' ? load : 0
  }

  say(channel: string, from: string, text: string, key?: string): ChatLine {
    const line = {
      ...(key !== undefined && { key: key.slice(0, MAX_ID_LENGTH) }),
      channel: channel.slice(0, MAX_CHANNEL_LENGTH),
      from: from.slice(0, MAX_CHANNEL_LENGTH),
      text: text.slice(0, this.#options.limits.maxLineLength),
    }
    const { dot, stamp } = this.#send({ kind: 'line', ...line })
    return { id: dotKey(dot), ...line, atMs: stamp.wallMs }
  }

  watchSharing(): () => boolean {
    const { life } = this.#options
    const dot = { life, counter: this.#state.log.counterOf(life) }
    return () => this.#antiEntropy.isShared(dot)
  }

  lines(channel: string): readonly StampedLine[] {
    const keys = new Set<string>()
    return this.#state.lines.of(channel).filter(({ id, key = id }) => !keys.has(key) && keys.add(key))
  }

  setPresent({ id, name, where, version }: Presence): void {
    const cut = (text: string) => text.slice(0, MAX_ID_LENGTH)
    this.#presencePublisher.set({
      id: cut(id),
      name: cut(name),
      where: cut(where),
      ...(version !== undefined && { version }),
    })
  }

  removePresent(id: string): void {
    this.#presencePublisher.remove(id.slice(0, MAX_ID_LENGTH))
  }

  present(): IterableIterator<Presence> {
    return this.#listing.people.all()
  }

  person(id: string): Presence | undefined {
    return this.#listing.people.get(id)
  }

  shardsServing(ids: readonly string[]): ReadonlySet<ShardId> | undefined {
    const { people } = this.#listing
    if (!this.#isSampled || ids.some((id) => (people.get(id)?.where ?? AWAY) === AWAY)) return undefined
    return new Set(ids.flatMap((id) => people.shardsOf(id)))
  }

  set(key: string, value: unknown): void {
    this.#settings.set(key, value)
  }

  get(key: string): unknown {
    return this.#settings.get(key)
  }

  ban(subject: string): void {
    const isNew = this.#bans.add(subject)
    this.#options.durableBans?.add(subject, isNew, () => this.#bans.remove(subject))
  }

  unban(subject: string): void {
    const wasListed = this.#bans.remove(subject)
    this.#options.durableBans?.remove(subject, wasListed)
  }

  banned(): ReadonlySet<string> {
    return new Set([...this.#bans.all(), ...(this.#options.durableBans?.subjects() ?? [])])
  }

  unstoredBans(): ReadonlySet<string> {
    return this.#bans.all()
  }

  get root(): string {
    const roots = this.#written().map(({ shardId, tree }) => `${shardId} ${tree.root}`)
    return rootOf(this.#options.hash, [...roots.sort(), this.#state.root].join())
  }

  /** All shared data as one text. Two shards with the same data have exactly the same text. */
  dump(): string {
    const texts = this.#written().map((map) => {
      const entries = [...map.live()].map(([key, value]) => canonical([key, value])).sort()
      return `${map.shardId} ${map.version}\n${entries.join('\n')}`
    })
    const members = this.#membership?.members ?? []
    const counters = members.map((member) => `${member.life} ${this.#state.log.counterOf(member.life)}`)
    return [...texts.sort(), counters.sort().join(), ...this.#state.canonical()].join('\n')
  }

  /** The entries of all shards that have published anything. */
  #written(): ShardEntries[] {
    return [...this.#entries.shards()].filter(({ version }) => version > 0)
  }

  status(): LobbyStatus {
    const maps = [...this.#entries.shards()]
    const { log, clock } = this.#state
    return {
      lives: maps.length,
      entries: maps.reduce((sum, { size }) => sum + size, 0),
      tombstones: maps.reduce((sum, { tombstones }) => sum + tombstones, 0),
      root: this.root,
      alarms: this.#antiEntropy.alarms,
      mended: this.#antiEntropy.mended,
      resets: this.#entries.resets,
      refused: this.#antiEntropy.refused + this.#entries.refused,
      operations: log.length,
      waiting: log.waiting,
      waived: log.waived,
      counters: log.delivered.size,
      absurdTimes: clock.refused,
    }
  }

  #publish(key: string, value: Plain, isUrgent = false): void {
    if (this.#entries.write(key, value)) this.#antiEntropy.changed(isUrgent)
  }

  #send(body: OperationBody): Operation {
    const operation = this.#state.write(body)
    this.#antiEntropy.created(operation)
    // A player who joins a party is published with the operation.
    this.parties.update()
    return operation
  }
}
