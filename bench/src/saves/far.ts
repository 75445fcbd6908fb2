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
    const crowd = new Swarm<WirePlayer>(HZ)
    ends.push(() => crowd.end())
    const wire = { ...wireOf(game), hello: { create: true, takesPriors: true, guest: '' } }
    const roomOf = (at: number) => `market-${at % rooms}`
    await crowd.join(
      rooms * SEATS,
      AT_ONCE,
      (seed) => new WirePlayer(wire, { port: far.port, room: roomOf(seed), seed }),
    )
    const watch = await watchRuns(postgres)
    ends.push(watch.stop)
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
    return Object.assign(figures, await watch.stop())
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

/** Follows the saves and renewals of the rooms that hold rows now. */
async function watchRuns(postgres: Postgres) {
  const admin = await postgres.connect()
  const held = await admin.query('SELECT DISTINCT run FROM tickmesh_saved WHERE run IS NOT NULL')
  const read = `SELECT id, save, extract(epoch FROM clock_timestamp()) * 1000 - seen_ms AS silent FROM tickmesh_runs WHERE id = ANY ($1)`
  const last = new Map<string, { save: string; atMs: number }>()
  const fromMs = performance.now()
  let [isWatching, saves, saveGapMs, renewalGapMs] = [true, 0, 0, 0]
  async function watch() {
    for (; isWatching; await wait(LOOK_MS))
      for (const { id, save, silent } of (await admin.query(read, [held.rows.map(({ run }) => run)])).rows) {
        const [before, atMs] = [last.get(id), performance.now()]
        saveGapMs = Math.max(saveGapMs, atMs - (before?.atMs ?? atMs))
        renewalGapMs = Math.max(renewalGapMs, Number(silent))
        if (before?.save === save) continue
        if (before !== undefined) saves++
        last.set(id, { save, atMs })
      }
    await admin.end()
    return {
      savesPerSecond: round((1000 * saves) / (performance.now() - fromMs), 1),
      saveGapMaxMs: round(saveGapMs, 0),
      renewalGapMaxMs: round(renewalGapMs, 0),
    }
  }
  const figures = watch()
  return {
    stop() {
      isWatching = false
      return figures
    },
  }
}
