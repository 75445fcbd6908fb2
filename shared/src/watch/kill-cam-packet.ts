/** The snapshots that show a client the screen of another player. "Watching a player" in PROTOCOL.md describes them. */
import type { ByteReader } from '../bytes/byte-reader.ts'
import type { ByteWriter } from '../bytes/byte-writer.ts'

/** Flag of a piece: it begins a snapshot. The pieces of an unfinished snapshot no longer count. */
export const FRAGMENT_FIRST = 4

/** Flag: the snapshot begins a watch, and has no baseline. */
export const WATCH_BEGINS = 1
/** Flag: the watched player has pressed something, or has caused an event. A display frame must show exactly this. */
export const WATCH_ACTS = 2
/** Flag: the watch is over. The snapshot has only `sentTick`. */
export const WATCH_ENDS = 4

/** Each snapshot builds on the two before it. The codec gets these ticks for the three, however far apart they are. */
export const EARLIER_TICK = 0
export const BASELINE_TICK = 1
export const SNAPSHOT_TICK = 2

export class KillCamHeader {
  flags = 0
  /** The tick of the match in which the snapshot was sent. */
  sentTick = 0
  /** Only with WATCH_BEGINS. */
  seat = 0
  msAgo = 0
  /** The snapshot shows the screen from which the player made its input for the tick `sentTick - ticksAgo`. */
  ticksAgo = 0
  /** How long before that tick the screen drew the player's own entities, and all others. In 256ths of a tick. */
  ownLag = 0
  viewLag = 0
  bodyBytes = 0
}

export function writeKillCamHeader(writer: ByteWriter, head: KillCamHeader): void {
  writer.u8(head.flags)
  writer.varint(head.sentTick)
  if (head.flags === WATCH_ENDS) return
  if (head.flags & WATCH_BEGINS) {
    writer.varint(head.seat)
    writer.varint(head.msAgo)
  }
  writer.varint(head.ticksAgo)
  writer.varint(head.ownLag)
  writer.varint(head.viewLag)
  writer.varint(head.bodyBytes)
}

/** Returns false if the head is malformed. */
export function readKillCamHeader(reader: ByteReader, head: KillCamHeader): boolean {
  head.flags = reader.u8()
  head.sentTick = reader.varint()
  if (head.flags === WATCH_ENDS) return reader.ok
  if (head.flags & WATCH_BEGINS) {
    head.seat = reader.varint()
    head.msAgo = reader.varint()
  }
  head.ticksAgo = reader.varint()
  head.ownLag = reader.varint()
  head.viewLag = reader.varint()
  head.bodyBytes = reader.varint()
  return reader.ok && head.flags < WATCH_ENDS && head.bodyBytes <= reader.left
}
