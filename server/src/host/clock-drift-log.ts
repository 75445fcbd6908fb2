/**
 * Logs the clients that say that this server's clock runs faster or slower than theirs, once for each connection. A
 * client cannot know which clock is wrong, and may lie. So the log points to the server only if most addresses agree.
 */
import type { Log } from '../log/log-line.ts'
import type { Session } from './session.ts'

const EFFECT = 'Movement may stutter, shots may miss, and honest players may be reported to onSuspicion.'
const REMEDY = 'Check both clocks against a stopwatch. A virtual machine, such as WSL 2, is a known cause.'

export class ClockDriftLog {
  private readonly sessions: Iterable<Session>
  private readonly log: Log
  private readonly logged = new WeakSet<object>()
  private hasNews = false

  constructor(sessions: Iterable<Session>, log: Log) {
    this.sessions = sessions
    this.log = log
  }

  onReport(session: object): void {
    if (!this.logged.has(session)) this.hasNews = true
  }

  /** Call this a few times a second. One pass over the sessions then serves any number of reports. */
  check(): void {
    if (this.hasNews) this.logReports()
    this.hasNews = false
  }

  private logReports(): void {
    const clients = [...this.sessions].flatMap((session) => {
      const { phase, info } = session
      if (phase.name !== 'playing' || info.isBot === true) return []
      const { roomId: room, player } = phase.participant
      const driftPct = player.connection.client.clockDriftPct ?? 0
      // Several tabs share one clock, so each address counts once.
      return { session, room, player: player.id, driftPct, address: info.address ?? session }
    })
    const addresses = (some: typeof clients) => new Set(some.map(({ address }) => address)).size
    const all = addresses(clients)
    const faster = addresses(clients.filter(({ driftPct }) => driftPct > 0))
    const slower = addresses(clients.filter(({ driftPct }) => driftPct < 0))
    for (const { session, room, player, driftPct } of clients) {
      if (driftPct === 0 || this.logged.has(session)) continue
      this.logged.add(session)
      const agreeing = driftPct > 0 ? faster : slower
      const isServer = agreeing > 1 && agreeing > all / 2
      const report = `a client says that the server's clock runs ${Math.abs(driftPct)} % ${driftPct > 0 ? 'faster' : 'slower'} than its own`
      const verdict = isServer
        ? "The server's clock is probably wrong."
        : 'Either clock may be wrong, or the client may lie.'
      const message = `${report} (${agreeing} of ${all} addresses so far). ${verdict} ${EFFECT} ${REMEDY}`
      this.log({ level: 'warn', event: isServer ? 'server-clock-drift' : 'clock-drift', room, player, message })
    }
  }
}
