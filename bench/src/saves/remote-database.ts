/**
 * Measures joins and saves of a region whose PostgreSQL is far away, behind a relay that delays each byte. Connections
 * use TLS and a password. The relay does not delay TCP's own handshake, and has no slow start.
 *
 * All players are guests. In each room, eight of them trade once a second. A second region is beside the database.
 */
import { randomUUID } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import { join } from '@tickmesh/client'
import { median, round } from '../figures.ts'
import { Swarm } from '../load/swarm.ts'
import { WirePlayer, wireOf } from '../players/wire-player.ts'
import { startTcpRelay } from '../relay/tcp-relay.ts'
import { progress } from '../report.ts'
import { postgresDatabase } from './databases.ts'
import { marketGame } from './market.ts'
import { startServer } from './single-server.ts'

export interface FarPlan {
  readonly built: URL
  readonly rooms: number
  readonly roundTripMs: number
  readonly connections: number
  /** How many joins of each kind are timed. */
  readonly joins: number
}

type Postgres = Awaited<ReturnType<typeof postgresDatabase>>

const HZ = 20
const SEATS = 8
const AT_ONCE = 100
/** After this time without players, a server has closed its connections. */
const IDLE_MS = 11_500
const LOOK_MS = 100
const game = marketGame(HZ)

export async function measureFar({ built, rooms, roundTripMs, connections, joins }: FarPlan) {
  const postgres = await postgresDatabase(['fsync=on', 'shared_buffers=128MB'])
  const ends: (() => unknown)[] = [postgres.end]
  try {
    await postgres.sql(`CREATE USER game PASSWORD 'secret' IN ROLE admin`)
    const line = { delayMs: roundTripMs / 2 }
    const relay = await startTcpRelay({
      listenPort: 0,
      toHost: '127.0.0.1',
      toPort: postgres.port,
      out: line,
      in: line,
    })
    ends.push(relay.close)
    const start = async (region: string, port: number) => {
      const database = `postgres://game:secret@127.0.0.1:${port}/postgres`
      const server = await startServer(built, { database, marketHz: HZ, guestsOf: region, connections })
      ends.push(() => server.stop())
      return server
    }
    const [far, near] = [await start('far', relay.port), await start('near', postgres.port)]
    await wait(IDLE_MS)
    const idleServerJoinMs = round(await visit(far.url, 'first'), 0)
    progress(`filling ${rooms} rooms`)
    const renewals = await watchRuns(postgres, 'seen_ms')
    ends.push(renewals.stop)
    const crowd = new Swarm<WirePlayer>(HZ)
    ends.push(() => crowd.end())
    const wire = { ...wireOf(game), hello: { create: true, guest: '' } }
    const roomOf = (at: number) => `market-${at % rooms}`
    await crowd.join(
      rooms * SEATS,
      AT_ONCE,
      (seed) => new WirePlayer(wire, { port: far.port, room: roomOf(seed), seed }),
    )
    const saves = await watchRuns(postgres, 'save', 'only present runs')
    ends.push(saves.stop)
    const inTurn = async (time: (at: number) => Promise<number>) => {
      const all: number[] = []
      for (let at = 0; at < joins; at++) all.push(await wait(Math.random() * roundTripMs).then(() => time(at)))
      return all
    }
    const fromOtherRegion = async (at: number) => {
      const guest = randomUUID()
      const there = await join(game, near.url, { room: 'abroad', guest, development: false })
      return visit(far.url, roomOf(at), guest).finally(() => there.leave())
    }
    const timed = {
      join: await inTurn((at) => visit(far.url, roomOf(at))),
      newRoomJoin: await inTurn((at) => visit(far.url, `new-${at}`)),
      takeOverJoin: await inTurn(fromOtherRegion),
      crowdJoin: await Promise.all(Array.from({ length: rooms }, (_, at) => visit(far.url, roomOf(at)))),
    }
    crowd.throwFailure()
    const figures: Record<string, number> = { idleServerJoinMs }
    for (const [name, all] of Object.entries(timed)) {
      figures[`${name}Ms`] = round(median(all), 0)
      figures[`${name}MaxMs`] = round(Math.max(...all), 0)
    }
    const [saved, renewed] = await Promise.all([saves.stop(), renewals.stop()])
    return Object.assign(figures, {
      savesPerSecond: round(saved.perSecond, 1),
      saveGapMaxMs: round(saved.gapMaxMs, 0),
      renewalGapMaxMs: round(renewed.gapMaxMs, 0),
    })
  } finally {
    for (const end of ends.reverse()) await end()
  }
}

/** The guest shows a secret, so the server must check it in the database. */
async function visit(url: string, room: string, guest = randomUUID()): Promise<number> {
  const fromMs = performance.now()
  const joined = await join(game, url, { room, guest, development: false })
  const ms = performance.now() - fromMs
  await joined.leave()
  return ms
}

/**
 * Measures how often a column changes in the runs that hold rows, and its longest time without a change. Times are those
 * of this process's monotonic clock, because the database's wall clock can jump.
 */
async function watchRuns(postgres: Postgres, column: 'save' | 'seen_ms', which?: 'only present runs') {
  const admin = await postgres.connect()
  const read = async () => {
    const sql = `SELECT id, ${column} AS value FROM tickmesh_runs WHERE id IN (SELECT run FROM tickmesh_saved)`
    return (await admin.query(sql)).rows
  }
  const present = which === undefined ? undefined : new Set((await read()).map(({ id }) => id))
  let last = new Map<string, { value: unknown; atMs: number }>()
  const fromMs = performance.now()
  let [isWatching, changes, gapMaxMs] = [true, 0, 0]
  async function watch() {
    for (; isWatching; await wait(LOOK_MS)) {
      const rows = (await read()).filter(({ id }) => present?.has(id) ?? true)
      const [earlier, atMs] = [last, performance.now()]
      last = new Map()
      for (const { id, value } of rows) {
        const before = earlier.get(id) ?? { value, atMs }
        gapMaxMs = Math.max(gapMaxMs, atMs - before.atMs)
        if (before.value !== value) changes++
        last.set(id, before.value === value ? before : { value, atMs })
      }
    }
    await admin.end()
    return { perSecond: (1000 * changes) / (performance.now() - fromMs), gapMaxMs }
  }
  const figures = watch()
  return {
    stop() {
      isWatching = false
      return figures
    },
  }
}
