/**
 * The time limits of one connection: for its hello, for a room that moves here, and for its silence. They count only the
 * time in which the server could have read the client's messages.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { AuthTimeout } from '../connections/authentication.ts'
import type { Limits } from '../connections/limits.ts'
import { Heartbeats, slowBeatMsOf } from '../room/connection/heartbeats.ts'
import { packToClient } from '../room/connection/player-connection.ts'
import type { ServerPlayer } from '../room/players/player.ts'
import type { Phase } from './session-state.ts'

/** Many proxies cut a connection on which nothing has come for a minute. */
const MAX_SILENCE_MS = 20_000
/** `check` is due this often. If it comes later, the process was busy or stood still. */
const CHECK_MS = 250
/** A check that is this late follows a stall that players have noticed. */
const STALL_MS = 200
/** For this long after a stall, it is the likely reason why a client has heard nothing. */
const AFTER_STALL_MS = 2_000
/** A client that waits for the server sends a ping twice in this time. */
const ALIVE_MS = 1_000

const NOT_MOVED: CloseReason = {
  code: 'NOT_READY',
  message: 'the room did not move to this shard in time. Stay connected to the old shard.',
}

export class ConnectionTimeouts {
  /** When the client's newest message has arrived. */
  lastReceivedMs = 0
  readonly openedMs: number
  private checkedMs = 0
  /** How late all checks of this connection were together. */
  private lateMs = 0
  private stalledMs = Number.NEGATIVE_INFINITY
  private pingedMs = 0
  /** When the player had last stopped being idle, as of the previous check. */
  private wokenTick = 0
  private heartbeats: Heartbeats | undefined

  constructor(nowMs: number) {
    this.openedMs = nowMs
    this.lastReceivedMs = nowMs
    this.checkedMs = nowMs
  }

  /** Returns why the client must be dropped, if it must. Asks clients for a sign of life that have no reason to send. */
  check(phase: Phase, link: Link, { handshakeMs, idleMs, stuckMs }: Limits, nowMs: number): CloseReason | undefined {
    const player = phase.name === 'playing' ? phase.participant.player : undefined
    if (nowMs - this.checkedMs > CHECK_MS) this.excuse(nowMs - this.checkedMs - CHECK_MS, nowMs, player)
    this.checkedMs = nowMs
    this.wokenTick = player?.snapshots.idle.wokenTick ?? 0
    if (phase.name === 'early') return phase.inputs.isOver(nowMs - this.lateMs) ? NOT_MOVED : undefined
    if (phase.name === 'new' || phase.name === 'checked')
      return nowMs - this.lateMs - this.openedMs > handshakeMs ? endHandshake(phase, handshakeMs) : undefined
    // A client sends nothing before it gets its welcome, and a bot sends no input messages.
    if (player?.connection.welcome === 'missing' || player?.input.direct !== undefined) this.lastReceivedMs = nowMs
    // An idle client gets no snapshots to acknowledge. So its answers to beats must come within the limit for
    // acknowledgements, unless its beats are rarer than that.
    const rests = player !== undefined && player.snapshots.idle.tick >= 0
    const limitMs = rests && slowBeatMsOf(player.connection) === undefined ? Math.min(idleMs, stuckMs) : idleMs
    const silentMs = nowMs - this.lastReceivedMs
    if (player !== undefined)
      player.connection.client.mayDoubt = nowMs - this.stalledMs < AFTER_STALL_MS && (rests || silentMs < ALIVE_MS)
    if (silentMs > limitMs)
      return { code: 'TIMED_OUT', message: `the server received nothing for ${limitMs} ms. Connect again.` }
    if (rests) {
      this.heartbeats ??= new Heartbeats()
      this.heartbeats.check(player.connection, nowMs, silentMs, limitMs)
    } else if (player === undefined) this.pingIfSilent(link, idleMs, nowMs)
    return undefined
  }

  private excuse(lateMs: number, nowMs: number, player: ServerPlayer | undefined): void {
    this.lateMs += lateMs
    this.lastReceivedMs = Math.min(nowMs, this.lastReceivedMs + lateMs)
    if (lateMs < STALL_MS) return
    this.stalledMs = nowMs
    // An excuse ends with the ticks of a seat. For a spectator it would never end, nor would its round trip be measured.
    if (player === undefined || player.seat === 0) return
    player.input.suspicion.excuse()
    // A stall does not postpone an idle room. Without this notice, the client would take it for a network outage.
    const { idle } = player.snapshots
    if (idle.tick >= 0 || idle.wokenTick > this.wokenTick)
      player.connection.sendNow(packToClient({ t: 'notice', kind: 'timeline', ms: Math.ceil(lateMs + CHECK_MS) }))
  }

  /** Browsers run timers of hidden pages once a minute. So without a ping, a lobby client could seem silent. */
  private pingIfSilent(link: Link, idleMs: number, nowMs: number): void {
    if (nowMs - Math.max(this.lastReceivedMs, this.pingedMs) < Math.min(idleMs / 3, MAX_SILENCE_MS)) return
    this.pingedMs = nowMs
    link.ping?.()
  }
}

function endHandshake(phase: Phase, limitMs: number): CloseReason {
  const code = 'HANDSHAKE_TIMEOUT'
  if (phase.name !== 'checked')
    return { code, message: `the server received no hello within ${limitMs} ms. Connect again.` }
  phase.abort.abort(new AuthTimeout(limitMs))
  return { code, message: `the server could not let you in within ${limitMs} ms. Try again.` }
}
