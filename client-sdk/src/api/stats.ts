/**
 * Figures about a client's own play, read by `room.stats`. Counts start at 0 when the room is joined; all other values
 * are current.
 */
import type { CarrierKind } from '../connection/swappable-link.ts'

export interface RoomStats {
  /** The current transport: WebSocket, WebRTC, or a custom one. */
  readonly link: CarrierKind
  /** How often the client replaced a lost connection, or followed its room. A switch to WebRTC does not count. */
  readonly reconnects: number
  /**
   * How many of the reconnects followed a live migration of the room. `failovers` counts those that followed a takeover
   * by another server. Both count only if the client reaches the new server at another URL.
   */
  readonly moves: number
  readonly failovers: number
  /** Shortest round trip of the last ten seconds, in ms. */
  readonly rttMs: number
  /** Round trip of the newest input that the server answered, in ms. It includes time in queues. */
  readonly lastRttMs: number
  /** Mean deviation of the round trip, in ms. */
  readonly jitterMs: number
  /**
   * The client's estimate of the server time may be wrong by this much, in ms, if messages take longer in one direction
   * than in the other.
   */
  readonly clockErrorBoundMs: number
  /** The tick of the newest snapshot. */
  readonly serverTick: number
  /** The newest tick that this client has simulated. */
  readonly predictedTick: number
  /** How far ahead of the server's clock this client simulates, so that its inputs arrive in time. */
  readonly leadMs: number
  /**
   * How many ticks pass before the player's own inputs take effect on this client (see the option `inputDelayTicks`).
   */
  readonly inputDelayTicks: number
  /**
   * How early inputs reach the server, in ms before their tick; negative if they are late. This is the smallest value
   * in the server's last report.
   */
  readonly marginMs: number
  /**
   * Inputs that reached the server after it had simulated their tick. Unchanged inputs that the client omitted never
   * count.
   *
   * The server then repeats the keys held before, and applies a press one tick later.
   */
  readonly lateInputs: number
  /** Presses that reached the server too late to be applied. */
  readonly refusedPresses: number
  /**
   * Presses that were never sent. A tick holds at most 8 presses of one button, and during a stall, presses expire
   * after half a second.
   */
  readonly droppedPresses: number
  /** Snapshots in which an entity that this client predicts differed from the prediction. */
  readonly rollbacks: number
  /** Ticks that were simulated again because a snapshot differed from the prediction. */
  readonly resimulatedTicks: number
  /**
   * How often a snapshot moved a predicted entity on the screen. This happens if the prediction was wrong, or if other
   * players acted differently than predicted.
   */
  readonly corrections: number
  /** How many of the corrections moved an entity that this player owns. */
  readonly ownCorrections: number
  /** The greatest distance by which the last correction moved an entity, in the units of its fields. */
  readonly lastCorrection: number
  /** How far in the past other players' entities are drawn, in ms. */
  readonly interpolationDelayMs: number
  /** Display frames for which the next snapshot had not arrived in time. */
  readonly starvedFrames: number
  readonly drawnFrames: number
  /** Snapshots that arrived and were decoded. */
  readonly frames: number
  /**
   * Share of snapshots, 0 to 1, whose tick had not reached all standby servers yet. If the server dies, such a tick may
   * be lost.
   */
  readonly provisional: number
  /**
   * Snapshots that were sent and did not arrive. Over a WebSocket there are normally none, because a lost packet only
   * causes a delay. Snapshots that an overloaded server leaves out do not count, nor do gaps of more than 31 ticks.
   */
  readonly framesLost: number
  /** Share of snapshots lost, in percent: a decaying mean over about ten seconds. */
  readonly lossPct: number
  /**
   * Snapshots whose checksum was wrong after decoding. Usually a `motion` function of the game, which predicts
   * movement, gives another result on this client than on the server.
   */
  readonly checkFailures: number
  /**
   * How often this client skipped ticks because it was too far behind, for example after the browser froze the tab. It
   * sends no inputs for skipped ticks.
   */
  readonly stalls: number
  /** How often play resumed after a stall (`room.onStall`). */
  readonly resyncs: number
  /**
   * Bytes of messages received since joining, without the headers of the transport. `bytesOut` counts those sent, and
   * the next two fields split both by kind.
   */
  readonly bytesIn: number
  readonly bytesOut: number
  readonly bytesInByKind: { readonly snapshots: number; readonly control: number }
  readonly bytesOutByKind: { readonly inputs: number; readonly control: number }
  /**
   * Events that were played before the server confirmed them. `eventsWithdrawn` counts those that did not happen on the
   * server.
   */
  readonly eventsPredicted: number
  readonly eventsWithdrawn: number
  /**
   * Events that were dropped because too many were queued, or because they were too old, for example after the tab was
   * hidden.
   */
  readonly eventsStale: number
  /**
   * Ticks whose events this client never received. After a reconnect, or if too many snapshots are lost, the server
   * sends a complete snapshot, which contains no events. It still lists the player's own.
   */
  readonly eventTicksUntold: number
  /** How overloaded the server says it is: 0 (not at all) to 3. */
  readonly serverOverload: number
  /** How late the server sent the newest snapshot, in ms after its tick was due. */
  readonly serverTickLateMs: number
  /**
   * How late the newest snapshot arrived, in ms after its tick was due. NaN if this is not known.
   *
   * Spikes of 200 ms or more are a sign of head-of-line blocking on a WebSocket.
   */
  readonly snapshotLatenessMs: number
}
