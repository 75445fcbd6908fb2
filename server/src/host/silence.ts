/** The time limits of one connection: for its hello, for a room that moves here, and for its silence. */
import type { CloseReason } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { CheckTimeout } from '../connections/authentication.ts'
import type { Limits } from '../connections/limits.ts'
import { Beats } from '../room/rest/beats.ts'
import type { Phase } from './session-state.ts'

/** Many proxies cut a connection on which nothing has come for a minute. */
const MAX_SILENCE_MS = 20_000

const NOT_MOVED: CloseReason = {
  code: 'NOT_READY',
  message: 'the room did not move to this shard in time. Stay connected to the old shard.',
}

export class Silence {
  /** When the client's newest message has arrived. */
  heardMs = 0
  private readonly openedMs: number
  private pingedMs = 0
  private beats: Beats | undefined

  constructor(nowMs: number) {
    this.openedMs = nowMs
    this.heardMs = nowMs
  }

  /** Returns why the client must be dropped, if it must. Asks clients for a sign of life that have no reason to send. */
  check(phase: Phase, link: Link, { handshakeMs, idleMs, stuckMs }: Limits, nowMs: number): CloseReason | undefined {
    if (phase.name === 'early') return phase.inputs.isOver(nowMs) ? NOT_MOVED : undefined
    if (phase.name === 'new' || phase.name === 'checked')
      return nowMs - this.openedMs > handshakeMs ? endHandshake(phase, handshakeMs) : undefined
    const player = phase.name === 'playing' ? phase.participant.player : undefined
    // A client sends nothing before it gets its welcome.
    if (player?.connection.welcome === 'missing') this.heardMs = nowMs
    // A resting client gets no frames to acknowledge. So its answers to beats must come within the limit for those.
    const rests = player !== undefined && player.snapshots.rest.tick >= 0
    const limitMs = rests ? Math.min(idleMs, stuckMs) : idleMs
    const silentMs = nowMs - this.heardMs
    if (silentMs > limitMs)
      return { code: 'TIMED_OUT', message: `the server received nothing for ${limitMs} ms. Connect again.` }
    if (rests) {
      this.beats ??= new Beats()
      this.beats.check(player.connection, nowMs, silentMs, limitMs)
    } else if (player === undefined) this.pingIfSilent(link, idleMs, nowMs)
    return undefined
  }

  /** Browsers run timers of hidden pages once a minute. So without a ping, a lobby client could seem silent. */
  private pingIfSilent(link: Link, idleMs: number, nowMs: number): void {
    if (nowMs - Math.max(this.heardMs, this.pingedMs) < Math.min(idleMs / 3, MAX_SILENCE_MS)) return
    this.pingedMs = nowMs
    link.ping?.()
  }
}

function endHandshake(phase: Phase, limitMs: number): CloseReason {
  const code = 'HANDSHAKE_TIMEOUT'
  if (phase.name !== 'checked')
    return { code, message: `the server received no hello within ${limitMs} ms. Connect again.` }
  phase.abort.abort(new CheckTimeout(limitMs))
  return { code, message: `the server could not let you in within ${limitMs} ms. Try again.` }
}
