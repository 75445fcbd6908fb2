/**
 * Changes of attributes, joins and leaves that some clients have not got yet, in the order in which they happened. A
 * client can be anywhere in this list, because it gets the changes before the next message to it.
 */
import { NetError } from '@tickmesh/shared'
import { type AttributePatch, diffAttributes, packShortAttributes } from '@tickmesh/shared/internal'
import { packToClient } from '../connection/player-connection.ts'
import type { KnownPlayer } from './player-list.ts'

export type SeatPatch = readonly [seat: number, patch: AttributePatch | null]

/** If a message changes attributes or players, this describes the change. */
export interface BroadcastChange {
  readonly room?: AttributePatch
  readonly players: readonly SeatPatch[]
  /** The ids of the players who have joined. */
  readonly ids?: readonly (readonly [seat: number, id: string])[]
  /** The players who have lost their connection, or are back. */
  readonly connected?: readonly (readonly [seat: number, isConnected: boolean])[]
}

interface Change {
  /** Seat of the player, or 0 for the room itself. */
  readonly seat: number
  /** Undefined: the player was not in the room. */
  readonly before: KnownPlayer | undefined
  readonly after: KnownPlayer | undefined
}

export interface PackedChange {
  readonly bytes: Uint8Array
  readonly change: BroadcastChange
  /** Returns the message for a quiet connection, in the short form if it has one. */
  shortened(): Uint8Array
}

/** One message has at most this many changes, so that it does not become too large: the room's, and 32 players'. */
const CHANGES_PER_MESSAGE = 33

export class AttributeChanges {
  private readonly changes: Change[] = []
  /** Sequence number of the oldest change in the list. The first change of the room has the number 0. */
  private first = 0
  /** What `since` has returned, by the number of the first change. Most clients have got the same changes. */
  private readonly answers = new Map<number, readonly PackedChange[]>()
  /** Messages that were already packed, by place and number of the changes that they contain. */
  private readonly packed = new Map<number, readonly PackedChange[]>()

  /** Sequence number of the next change. */
  get end(): number {
    return this.first + this.changes.length
  }

  get count(): number {
    return this.changes.length
  }

  add(seat: number, before: KnownPlayer | undefined, after: KnownPlayer | undefined): void {
    this.changes.push({ seat, before, after })
    this.answers.clear()
  }

  clear(): void {
    this.first += this.changes.length
    this.changes.length = 0
    this.answers.clear()
    this.packed.clear()
  }

  /** Returns the messages for a client that has got all changes before number `from`. */
  since(from: number, tick: number): readonly PackedChange[] {
    const known = this.answers.get(from)
    if (known !== undefined) return known
    const messages: PackedChange[] = []
    let at = Math.max(0, from - this.first)
    while (at < this.changes.length) {
      // Messages begin at fixed places of the list, so that clients can share most of them.
      const to = Math.min(this.changes.length, at - (at % CHANGES_PER_MESSAGE) + CHANGES_PER_MESSAGE)
      messages.push(...this.pack(at, to, tick))
      at = to
    }
    this.answers.set(from, messages)
    return messages
  }

  private pack(from: number, to: number, tick: number): readonly PackedChange[] {
    const key = from * 2 * CHANGES_PER_MESSAGE + to - from
    const known = this.packed.get(key)
    if (known !== undefined) return known
    const messages = packChanges(this.changes.slice(from, to), tick)
    this.packed.set(key, messages)
    return messages
  }
}

function packChanges(changes: readonly Change[], tick: number): readonly PackedChange[] {
  try {
    return mergeChanges(changes).flatMap((merged) => {
      const change = describe(merged)
      if (change === undefined) return []
      let short: Uint8Array | undefined
      const bytes = packToClient({ t: 'attr', tick, ...change })
      return { bytes, change, shortened: () => (short ??= packShort(change, merged) ?? bytes) }
    })
  } catch (error) {
    // Many players with thousands of values each do not fit into one message.
    if (!isTooLarge(error) || changes.length < 2) throw error
    const half = changes.length >> 1
    return [...packChanges(changes.slice(0, half), tick), ...packChanges(changes.slice(half), tick)]
  }
}

function packShort({ room, players, ids, connected }: BroadcastChange, changes: readonly Change[]) {
  if (ids !== undefined || connected !== undefined) return undefined
  const before = (seat: number) => changes.find((one) => one.seat === seat)?.before?.attributes
  return packShortAttributes(room === undefined ? players : [[0, room], ...players], before)
}

function isTooLarge(error: unknown): boolean {
  return error instanceof NetError && error.code === 'TOO_LARGE'
}

/** Merges the changes of each seat. If a seat has got a new player, a second list follows: each names a seat once. */
function mergeChanges(changes: readonly Change[]): (readonly Change[])[] {
  const lists: (readonly Change[])[] = []
  let bySeat = new Map<number, Change>()
  for (const change of changes) {
    let earlier = bySeat.get(change.seat)
    if (earlier !== undefined && earlier.before !== undefined && earlier.after === undefined) {
      lists.push([...bySeat.values()])
      bySeat = new Map()
      earlier = undefined
    }
    bySeat.set(change.seat, earlier === undefined ? change : { ...change, before: earlier.before })
  }
  return [...lists, [...bySeat.values()]]
}

/** Returns undefined if nothing has changed in the end. */
function describe(changes: readonly Change[]): BroadcastChange | undefined {
  const players: SeatPatch[] = []
  const ids: [number, string][] = []
  const connected: [number, boolean][] = []
  let room: AttributePatch | undefined
  for (const { seat, before, after } of changes) {
    if (after === undefined) {
      if (before !== undefined) players.push([seat, null])
      continue
    }
    const patch = before === undefined ? { set: after.attributes } : diffAttributes(before.attributes, after.attributes)
    if (seat === 0) room = patch
    else if (patch !== undefined) players.push([seat, patch])
    if (before === undefined) ids.push([seat, after.id])
    if ((before?.connected ?? true) !== after.connected) connected.push([seat, after.connected])
  }
  if (room === undefined && players.length === 0 && connected.length === 0) return undefined
  return {
    ...(room === undefined ? {} : { room }),
    players,
    ...(ids.length === 0 ? {} : { ids }),
    ...(connected.length === 0 ? {} : { connected }),
  }
}
