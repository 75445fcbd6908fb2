/**
 * One connection that is in a room, as a player or as a spectator. If a player reconnects, the new connection gets a
 * new participant, and the old one has no effect any more.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { InputPacketQueue } from '../inputs/input-packet-queue.ts'
import type { MessageQuota } from '../messages/message-inbox.ts'
import type { ServerPlayer } from '../players/player.ts'

export interface Participant {
  readonly player: ServerPlayer
  readonly roomId: string
  /** Keeps input messages until the room's next tick. Undefined for spectators, whose messages are read at once. */
  readonly inputQueue?: InputPacketQueue
  /** True if messages over this connection are ignored, because the player has left or has another connection. */
  readonly ended: boolean
  /** Call this when a message shows that the client has received its welcome. */
  welcomeReceived(): void
  /** Returns false if the input message is malformed. Set `player.input.receivedAtMs` before. */
  receiveInput(bytes: Uint8Array): boolean
  /** Handles the acknowledgement in the ping of a client that makes no inputs, because its snapshots are too old. */
  acknowledge(tick: number): void
  /** Handles a message that the game defines. Returns false if too many messages of this player wait. */
  receiveMessage(
    index: number,
    values: Readonly<Record<string, unknown>>,
    byteLength: number,
    quota: MessageQuota,
  ): boolean
  /** The time by which clients set their clock, in ms. In a cluster it is the same on all shards. */
  serverMs(): number
  /** Ends the player's idle period. Undefined for spectators, who never go idle. */
  wake?(): void
  /** Handles a `held` message. Undefined for spectators, who predict nothing. */
  askForInputs?(inputs: number): void
  requestFull(nowMs: number): void
  end(reason: CloseReason): void
  /** Call this when the connection ends. `isByServer`: a server has ended it, not the player or its network. */
  leave(reason: CloseReason, isByServer?: boolean): void
}
