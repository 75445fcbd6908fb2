/**
 * Decides how the lobby shows a room whose owner was removed. The room is `recovering` while another shard may still
 * continue it. It is `lost` for a minute after its coordinator has given it up.
 */

import { compareEpochs, type Membership, memberOf, type RoomEpoch } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import type { Lobby } from '../../lobby/state/lobby.ts'
import type { RoomClaim } from '../ownership/messages.ts'

/**
 * How long the lobby shows a room as recovering, once the leases of removed shards have ended. A room that had ended just
 * before its shard was removed would otherwise be shown forever: no shard resumes it or reports it as lost.
 */
const RECOVERING_MS = 15_000
const LOST_MS = 60_000
const MAX_LOST = 2_000

type Shown = Pick<Lobby, 'put' | 'remove' | 'room' | 'rooms' | 'lost'>

export class RecoveringRoomListings {
  readonly #lobby: Shown
  readonly #shardId: ShardId
  /** Rooms that the lobby shows as recovering, and until when. */
  readonly #recovering = new Map<string, number>()
  readonly #lost = new Map<string, number>()

  constructor(lobby: Shown, shardId: ShardId) {
    this.#lobby = lobby
    this.#shardId = shardId
  }

  /** The listed rooms of owners that are no members any more. Call this before the lobby gets the new membership. */
  ownersGone(membership: Membership, before: Membership | undefined): RoomClaim[] {
    const isGone = (shardId: ShardId) => memberOf(membership, shardId) === undefined
    // Unless a member was removed just now, only rooms that are already recovering can be without an owner.
    const hasShrunk = before?.members.some((member) => isGone(member.life)) !== false
    const rooms = hasShrunk
      ? this.#lobby.rooms()
      : [...this.#recovering.keys()].flatMap((id) => this.#lobby.room(id) ?? [])
    const gone: RoomClaim[] = []
    for (const { id, owner, epoch } of rooms) if (isGone(owner)) gone.push({ id, epoch })
    return gone
  }

  /** Call this after the lobby has got the new membership, with the result of `ownersGone`. */
  viewInstalled(membership: Membership, gone: readonly RoomClaim[], takeoverFromMs: number, nowMs: number): void {
    const untilMs = Math.max(nowMs, takeoverFromMs) + RECOVERING_MS
    for (const { id } of gone) {
      const shown = this.#lobby.room(id)
      if (shown?.state === 'recovering' && memberOf(membership, shown.owner) === undefined)
        this.#recovering.set(id, untilMs)
    }
  }

  /** This shard resumes a room. The lobby lists it as recovering, with the details that were last known. */
  takenOver(id: string, epoch: RoomEpoch): void {
    const known = this.#lobby.room(id)
    if (known?.owner === this.#shardId && compareEpochs(known.epoch, epoch) >= 0) return
    const { players = 0, maxPlayers = 0, attributes = {} } = known ?? {}
    this.#lobby.put({ id, epoch, state: 'recovering', players, maxPlayers, attributes, schema: known?.schema })
  }

  lost(id: string, epoch: RoomEpoch, nowMs: number): void {
    const known = this.#lobby.room(id)
    if (this.#lost.size >= MAX_LOST || (known !== undefined && compareEpochs(known.epoch, epoch) > 0)) return
    const { maxPlayers = 0, attributes = {} } = known ?? {}
    this.#lost.set(id, nowMs + LOST_MS)
    this.#lobby.put({ id, epoch, state: 'lost', players: 0, maxPlayers, attributes, schema: known?.schema })
  }

  tick(nowMs: number): void {
    for (const [id, untilMs] of this.#recovering) {
      const shown = this.#lobby.room(id)
      if (shown?.state === 'recovering' && nowMs < untilMs) continue
      this.#recovering.delete(id)
      if (shown?.owner !== this.#shardId) this.#lobby.lost(id)
    }
    for (const [id, untilMs] of this.#lost) {
      if (nowMs < untilMs) continue
      this.#lost.delete(id)
      const shown = this.#lobby.room(id)
      // If this shard has started a new room with the same id, the entry belongs to that room and must stay.
      if (shown?.owner !== this.#shardId || shown.state === 'lost') this.#lobby.remove(id)
    }
  }
}
