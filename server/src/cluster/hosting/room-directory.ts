/**
 * Finds the shard that runs a room, for players who connect to this shard. If the room's shard may have died and this
 * shard has a copy of the room, players wait here for a while, because the room may resume here.
 */
import { NetError } from '@tickmesh/shared'
import { type EpochTriple, type HelloMessage, isStaleEpoch, type Link, versionText } from '@tickmesh/shared/internal'
import type {
  Cancellation,
  OtherShard,
  ProxiedFrom,
  ProxyConnection,
  RemoteRoom,
  RoomDirectory,
  RoomLookupResult,
} from '../../connections/room-directory.ts'
import type { RoomEpoch } from '../../core/membership.ts'
import { type CreateRequest, type LocateAnswer, NOT_IN, type RoomPlace } from '../../core/room-location.ts'
import { epochTriple } from './running-rooms.ts'

/** Finds and creates rooms in the cluster. */
export interface RoomSource {
  mayAct(): boolean
  /** Never rejects. */
  locate(id: string): Promise<LocateAnswer>
  create(request: CreateRequest): Promise<LocateAnswer>
  /** Whether another shard runs this version of the game, or may do so. */
  runsElsewhere?(version: string): boolean
  /** Whether a shard that takes new rooms runs this version. */
  isCurrent?(version: string): boolean
  /**
   * Whether the cluster was started anew after this generation, and so recently that shards which have its matches may
   * still be about to join.
   */
  isAnewSince?(generation: number): boolean
}

export interface RoomGateOptions {
  readonly owned: (room: string) => RoomEpoch | undefined
  /** Whether this shard could resume a room if its owner dies. */
  readonly standsBy: (room: string) => boolean
  /** Whether the room's shard answers. Undefined if it has an address of its own, where clients find that out. */
  readonly answers?: (place: RemoteRoom) => Promise<boolean> | undefined
  readonly nowMs: () => number
  /** Calls a function after a delay. The returned function cancels the call. */
  readonly after: (ms: number, run: () => void) => () => void
  /** How long this shard looks for a player's room, in ms. Must be shorter than the time limit of the handshake. */
  readonly patienceMs: number
  /** Proxies a client to the room's shard. Returns undefined if the client should connect to that shard itself. */
  readonly carry?: (hello: HelloMessage, link: Link, place: RemoteRoom, address: string) => ProxyConnection | undefined
  /** Whether this shard is handing its matches to shards of another version at the moment. */
  readonly isUpgrading?: () => boolean
  /** Where new players may go while this shard stops. */
  readonly otherShard?: () => OtherShard | undefined
  readonly hasCalmOthers?: () => boolean
  readonly shardCount?: () => number
}

const ASK_AGAIN_MS = 100
/** If a shard does not answer within this time, the cluster may have named another owner of the room. */
const ANSWER_MS = 300
/** A new player waits only this long for a shard without a lease. The next attempt may reach another shard. */
const OUTSIDE_MS = 2_000

export class RoomGate implements RoomDirectory {
  private readonly source: () => RoomSource | undefined
  private readonly options: RoomGateOptions
  /** For each room, functions to call when it starts here. They wake the players who wait for the room. */
  private readonly waiting = new Map<string, Set<() => void>>()
  /** Open requests to the cluster, by room. All players who look for the same room share one request. */
  private readonly asked = new Map<string, Promise<LocateAnswer>>()

  /** `source` returns undefined until this server has opened its cluster port. */
  constructor(source: () => RoomSource | undefined, options: RoomGateOptions) {
    this.source = source
    this.options = options
  }

  find(room: string, signal: () => Cancellation, left?: EpochTriple): RoomLookupResult | Promise<RoomLookupResult> {
    return this.here(room) ?? this.ask((source) => this.locate(source, room), room, signal(), left)
  }

  create(
    room: string,
    signal: () => Cancellation,
    attributes?: Readonly<Record<string, unknown>>,
    schema?: number,
    build?: string,
  ): RoomLookupResult | Promise<RoomLookupResult> {
    const request = {
      id: room,
      ...(attributes === undefined ? {} : { attributes }),
      ...(schema === undefined ? {} : { version: versionText(schema, build) }),
    }
    return this.here(room) ?? this.ask((source) => source.create(request), room, signal())
  }

  hasBuild(schema: number, build?: string): boolean {
    const source = this.source()
    // Without a lease, this shard may have missed a release.
    return source?.mayAct() !== true || source.runsElsewhere?.(versionText(schema, build)) === true
  }

  isCurrent(schema: number, build?: string): boolean {
    return this.source()?.isCurrent?.(versionText(schema, build)) === true
  }

  isUpgrading(): boolean {
    return this.options.isUpgrading?.() === true
  }

  otherShard(): OtherShard | undefined {
    return this.options.otherShard?.()
  }

  shardCount(): number {
    return this.options.shardCount?.() ?? 1
  }

  hasCalmOthers(): boolean {
    return this.options.hasCalmOthers?.() === true
  }

  /** Call this when a room has started here. Players who wait for it then join at once. */
  opened(room: string): void {
    for (const wake of this.waiting.get(room) ?? []) wake()
  }

  /** Never proxies a connection a second time. Otherwise two shards could send it back and forth. */
  carry(
    hello: HelloMessage,
    link: Link,
    place: RemoteRoom,
    { address, carried }: ProxiedFrom,
  ): ProxyConnection | undefined {
    return carried ? undefined : this.options.carry?.(hello, link, place, address)
  }

  private locate(source: RoomSource, room: string): Promise<LocateAnswer> {
    const known = this.asked.get(room)
    if (known !== undefined) return known
    const asked = source.locate(room).finally(() => {
      if (this.asked.get(room) === asked) this.asked.delete(room)
    })
    this.asked.set(room, asked)
    return asked
  }

  private here(room: string): RoomLookupResult | undefined {
    const epoch = this.options.owned(room)
    if (epoch === undefined || this.source()?.mayAct() !== true) return undefined
    return { kind: 'here', epoch: epochTriple(epoch) }
  }

  private async ask(
    question: (source: RoomSource) => Promise<LocateAnswer>,
    room: string,
    signal: Cancellation,
    left?: EpochTriple,
  ): Promise<RoomLookupResult> {
    const { nowMs, patienceMs } = this.options
    const startMs = nowMs()
    const leftMs = (): number => {
      const isOutside = left === undefined && this.source()?.mayAct() !== true
      return startMs + (isOutside ? Math.min(patienceMs, OUTSIDE_MS) : patienceMs) - nowMs()
    }
    let why: string = NOT_IN.why
    while (!signal.aborted) {
      const source = this.source()
      // The player waits no longer than that, even if the cluster has not answered by then.
      const answer = source && (await this.wait(room, leftMs(), question(source)))
      const here = this.here(room)
      if (here !== undefined) return here
      if (answer?.kind === 'none' && left !== undefined && source?.isAnewSince?.(left[0]) === true)
        why = 'the cluster has just started anew, and the shard that has the match may still join'
      else if (answer?.kind === 'none' || answer?.kind === 'lost') return { kind: answer.kind }
      else if (answer?.kind === 'there') {
        const place = placeOf(answer.place)
        if (!(await this.isLeft(room, place, left))) return { kind: 'there', place }
        why = 'the shard that ran it does not answer, and no other has taken it over yet'
      } else if (answer?.kind === 'here') why = 'this shard runs it, but has no lease at the moment'
      else if (answer?.code !== undefined) throw outdated(room, answer.why)
      else if (answer !== undefined) why = answer.why
      else if (source !== undefined) why = 'the cluster does not answer'
      if (leftMs() < ASK_AGAIN_MS) break
      await this.wait(room, ASK_AGAIN_MS)
    }
    throw new NetError(
      'NOT_READY',
      `cannot find the shard that runs the room "${room}" yet: ${why}.`,
      'Try again in a second.',
    )
  }

  /**
   * Whether the player should wait here for the room. The player has just lost the connection to the room's owner, and
   * the cluster has named no new owner yet. If both shards have one address, this one finds out whether the owner is dead.
   * Otherwise the player waits if this shard could take over the room.
   */
  private async isLeft(room: string, place: RemoteRoom, left: EpochTriple | undefined): Promise<boolean> {
    if (left === undefined || isStaleEpoch(left, place.epoch)) return false
    const answer = this.options.answers?.(place)
    return answer === undefined ? this.options.standsBy(room) : (await this.wait(room, ANSWER_MS, answer)) !== true
  }

  /** Waits for the answer, or until the room starts here, but no longer than `ms` milliseconds. */
  private async wait<Answer>(room: string, ms: number, answer?: Promise<Answer>): Promise<Answer | undefined> {
    const waiting = this.waiting.getOrInsert(room, new Set())
    const { promise: ended, resolve } = Promise.withResolvers<undefined>()
    const wake = () => resolve(undefined)
    waiting.add(wake)
    const cancel = this.options.after(Math.max(0, ms), wake)
    const first = await (answer === undefined ? ended : Promise.race([answer, ended]))
    cancel()
    waiting.delete(wake)
    if (waiting.size === 0 && this.waiting.get(room) === waiting) this.waiting.delete(room)
    return first
  }
}

function outdated(room: string, why: string): NetError {
  return new NetError('SCHEMA_MISMATCH', `cannot create the room "${room}": ${why}.`, 'Reload the page.')
}

function placeOf({ id, owner, url, epoch }: RoomPlace): RemoteRoom {
  return { room: id, url, shard: owner, epoch: epochTriple(epoch) }
}
