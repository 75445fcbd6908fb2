/** Shows an idle client that its link works, if nothing else has done so, and now and then asks it for an answer. */
import { ANY_REPLY, BEAT } from '@tickmesh/shared/internal'
import type { PlayerConnection } from './player-connection.ts'

/** Idle clients give a link up after 4 s of silence, and ask the room's standbys after 1 s. */
const BEAT_MS = 2_000
const PROTECTED_BEAT_MS = 500
/** Well below the minute after which many proxies cut a silent connection. */
const MAX_QUIET_BEAT_MS = 20_000
/** Checks do not come at exact intervals. */
const EARLY_MS = 20
/** Shares of the time limit. After the first, the next beat asks a silent client for an answer. After the second, the server asks at once. */
const ASKED_SHARE = 0.55
const URGENT_SHARE = 0.65
const PLAIN_BEAT = Uint8Array.of(BEAT)
export const ASKING_BEAT = Uint8Array.of(BEAT, 1)
const QUIET_BEAT = Uint8Array.of(BEAT, ANY_REPLY)

/** Each beat of a quiet connection asks for an answer, which must arrive within `limitMs` of the previous one. */
export function quietBeatMs(limitMs: number): number {
  return Math.ceil(Math.min(ASKED_SHARE * limitMs, MAX_QUIET_BEAT_MS))
}

/** The time between two beats, or undefined if the client expects frequent ones. */
export function slowBeatMsOf({ client }: PlayerConnection): number | undefined {
  return client.hasStandbys === true ? undefined : client.beatMs
}

export class Heartbeats {
  private bytesSent = -1
  private checkedMs = Number.NEGATIVE_INFINITY
  /** The client has got something at this time, or later. */
  private sentMs = Number.NEGATIVE_INFINITY
  private askedMs = Number.NEGATIVE_INFINITY

  /** Call this several times a second. The client is dropped when `silentMs` exceeds `limitMs`. */
  check(connection: PlayerConnection, nowMs: number, silentMs: number, limitMs: number): void {
    const slowMs = slowBeatMsOf(connection)
    const usualMs = connection.client.hasStandbys === true ? PROTECTED_BEAT_MS : BEAT_MS
    const everyMs = (slowMs ?? Math.min(usualMs, limitMs / 5)) - EARLY_MS
    if (connection.bytesSent !== this.bytesSent) this.sentMs = this.checkedMs
    const isDue = nowMs - this.sentMs >= everyMs
    const asks = silentMs > (isDue ? ASKED_SHARE : URGENT_SHARE) * limitMs && nowMs - this.askedMs >= everyMs
    if (asks || (isDue && slowMs !== undefined)) this.askedMs = nowMs
    if (asks || isDue) {
      connection.sendNow(slowMs !== undefined ? QUIET_BEAT : asks ? ASKING_BEAT : PLAIN_BEAT)
      this.sentMs = nowMs
    }
    this.bytesSent = connection.bytesSent
    this.checkedMs = nowMs
  }
}
