/**
 * The interface of all protocols of the cluster. A protocol takes messages and the time, sends messages, and says when
 * it wants to be called next. It has no clock, timer or socket of its own, so the same code runs on a real network and
 * in the simulation.
 */
import type { ShardId } from './shard-id.ts'

/**
 * How a message travels between shards. `datagram`: it may be lost, repeated or out of order; messages that do not fit
 * into 1,200 bytes go by stream. `stream`: in order, until the connection breaks.
 */
export type PeerLane = 'datagram' | 'stream'

export interface ProtocolHost<Message> {
  /**
   * Sends a message to a shard, or does nothing if the shard's address is not known. It must not call the protocol
   * back.
   */
  send(to: ShardId, message: Message, lane: PeerLane): void
}

export interface Protocol<Message> {
  /** Handles a message. The sender has proved that it belongs to the cluster, and the message has the right form. */
  receive(from: ShardId, message: Message, nowMs: number): void
  /**
   * Does everything that is due at this time. It can be called at any time, also when nothing is due, or much too late
   * after a pause of the process.
   */
  tick(nowMs: number): void
  /**
   * When to call `tick` next, on the same clock as `nowMs`. Infinity if nothing is planned. The value can change
   * whenever another method is called.
   */
  readonly nextMs: number
}

/**
 * Work that is not urgent adds this to its `nextMs`. The next round of lease requests comes sooner, and calls `tick`, so
 * that work needs no wake-up of its own.
 */
export const SLACK_MS = 300
