/** Remembers what the dashboard shows of the past. All lists are bounded. */

import type { ClusterStatus } from '../../cluster/node/cluster-node-api.ts'
import type { ServerStats } from '../../host/server-stats.ts'
import type { Log } from '../../log/log-line.ts'
import { scrubText } from '../log-scrub.ts'
import type { EventEntry, MembershipEntry, Sample } from './dashboard-state.ts'
import { MigrationHistory } from './migration-history.ts'

const MAX_SAMPLES = 600
const MAX_VIEWS = 100
const MAX_EVENTS = 200
const MAX_OF_A_KIND = 40

export class DashboardHistory {
  readonly samples: Sample[] = []
  readonly views: MembershipEntry[] = []
  readonly events: EventEntry[] = []
  readonly journeys = new MigrationHistory()
  /** Totals of the previous sample, from which rates are computed. */
  private last: Record<'atMs' | 'ticks' | 'packets' | 'bytes', number> | undefined

  /** Returns a log that passes each line to `log`, and also remembers the newest ones. */
  listening(log: Log, wallMs: () => number): Log {
    return (line) => {
      log(line)
      const { level, event } = line
      // The token of the cluster's tables gets these lines, but has no right to the record of actions.
      if (event === 'operator-action') return
      const message = scrubText(line.message)
      const last = this.events.at(-1)
      // If the previous line was a warning or error with the same event name, replace its entry, and count both lines.
      // For `info` lines, the text must be the same, too.
      const isSame = last?.event === event && last.level === level && (level !== 'info' || last.message === message)
      if (isSame) this.events.pop()
      keep(this.events, { atMs: wallMs(), level, event, message, times: isSame ? last.times + 1 : 1 }, MAX_EVENTS)
      this.thin(event)
    }
  }

  /** Limits how many entries with the same event name are kept, so that they do not push out all others. */
  private thin(event: string): void {
    const alike = this.events.flatMap((entry, at) => (entry.event === event ? [at] : []))
    if (alike.length > MAX_OF_A_KIND) this.events.splice(alike[0] ?? 0, 1)
  }

  sample(atMs: number, stats: ServerStats, { views, gossip, clock }: ClusterStatus): void {
    const { packetsSent, packetsReceived, bytesSent, bytesReceived } = gossip
    const totals = {
      atMs,
      ticks: stats.ticks,
      packets: packetsSent + packetsReceived,
      bytes: bytesSent + bytesReceived,
    }
    const before = this.last ?? totals
    const seconds = Math.max(0.001, (atMs - before.atMs) / 1000)
    const rate = (now: number, then: number): number => Math.max(0, now - then) / seconds
    this.last = totals
    const sample: Sample = {
      atMs,
      players: stats.players,
      rooms: stats.rooms,
      ticks: rate(totals.ticks, before.ticks),
      tickLatenessP99Ms: stats.tickLatenessP99Ms,
      gossipPackets: rate(totals.packets, before.packets),
      gossipBytes: rate(totals.bytes, before.bytes),
      leaseLeftMs: Math.max(0, views.leaseLeftMs),
      clockOffsetMs: clock.offsetMs,
      clockErrorMs: clock.errorMs,
    }
    keep(this.samples, sample, MAX_SAMPLES)
    if (views.view !== undefined) this.see(atMs, views.view)
  }

  private see(atMs: number, membership: NonNullable<ClusterStatus['views']['view']>): void {
    const { generation, number } = membership
    const last = this.views.at(-1)
    if (last?.generation === generation && last.number === number) return
    const members = membership.members.map((member) => `${member.name} (${member.life.slice(0, 4)})`)
    const before = new Set(last?.members ?? [])
    const now = new Set(members)
    const came = members.filter((member) => !before.has(member))
    const went = [...before].filter((member) => !now.has(member))
    keep(this.views, { atMs, generation, number, members, came, went }, MAX_VIEWS)
  }
}

function keep<Entry>(list: Entry[], entry: Entry, max: number): void {
  list.push(entry)
  if (list.length > max) list.shift()
}
