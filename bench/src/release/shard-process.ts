/** A child process with one shard that runs one version of the release bench's game. SIGTERM drains it. */
import type { RequestListener } from 'node:http'
import { type Rules, type ServeClusterOptions, serve, stopOnSignals } from '@tickmesh/server'
import type { ShardReport, ShardSetup } from './messages.ts'
import { slowDown } from './slow-clock.ts'
import { gameOf, MATCH_OVER, type ReleaseShape, VERSIONS } from './versions.ts'

const STATUS_MS = 100
/** Quick match sends no more players into a match that has only this share of its time left. */
const CLOSED_SHARE = 0.4
/** The players see the result for this long. */
const RESULT_MS = 1_000
/** All players connect from one IP address. */
const LIMITS = { connectionsPerAddress: 5_000, handshakesPerSecond: 5_000, roomsPerMinute: 5_000 }

const { version, port, matchMs, drainMs, slowness, cluster } = JSON.parse(process.argv[2] ?? '{}') as ShardSetup
slowDown(slowness)
let isOutdated = false

function report(report: ShardReport): void {
  // The callback takes the error if the bench has just ended.
  if (process.connected) process.send?.(report, () => {})
}

const rules: Rules<ReleaseShape> = {
  upgrade: VERSIONS[version].upgrade,
  onCreate(room) {
    room.schedule('closed', matchMs * (1 - CLOSED_SHARE))
    room.schedule('over', matchMs)
  },
  onJoin(room, { seat }) {
    room.spawn('runner', { owner: seat, x: 500, y: 500 })
  },
  onLeave(room, { id, seat }) {
    report({ report: 'left', room: room.id, player: id, taps: room.world.runner.ownedBy(seat)?.taps ?? 0 })
  },
  onDrain(_room, _ms, { newVersion }) {
    isOutdated = newVersion
  },
  timers: {
    closed: (room) => room.list({ state: 'closed' }),
    over(room) {
      room.setAttributes({ isOver: true })
      room.schedule('end', RESULT_MS)
      if (room.players.size > 0) report({ report: 'match-over', isOutdated })
    },
    end: (room) => room.close(MATCH_OVER),
  },
}

/** Stands for `servePage`. The page is only the name of its version. */
const page: RequestListener = (_request, response) => void response.writeHead(200).end(version)

const server = await serve(gameOf(version), rules, {
  host: '127.0.0.1',
  port,
  development: false,
  limits: LIMITS,
  handleRequest: Object.assign(page, { hasFile: () => true }),
  log: ({ event, level, message }) => report({ report: 'logged', event, level, message }),
  cluster: cluster as ServeClusterOptions,
})

// `stopOnSignals` kills a late shard from another thread, whose clock is not slowed. So it needs a longer limit.
stopOnSignals({ drain: () => server.drain({ timeoutMs: drainMs }) }, { timeoutMs: drainMs * slowness.factor })
process.on('disconnect', () => process.exit(0))
// The bench may have ended while this shard was starting.
if (!process.connected) process.exit(0)
setInterval(() => {
  const { views } = server.cluster?.status() ?? {}
  report({
    report: 'status',
    url: server.url,
    address: server.cluster?.address ?? '',
    hasLease: (views?.leaseLeftMs ?? 0) > 0,
    members: views?.view?.members.filter(({ draining }) => !draining).length ?? 0,
  })
}, STATUS_MS)
