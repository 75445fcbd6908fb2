/**
 * Measures what a large persistent room writes to PostgreSQL: the bytes that a relay carries to it, and the growth of its
 * write-ahead log. The town has 800 signs of 1,000 random pixels. Each edit changes one pixel of a random sign.
 *
 * The measurement begins after the first save, which has the whole town. Both rooms write it again after
 * about ten minutes, so eleven include that, and two of PostgreSQL's checkpoints.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { join } from '@tickmesh/client'
import { defineGame, defineRules, int, list, SeededRandom } from 'tickmesh'
import { serve } from 'tickmesh/server'
import { round } from '../figures.ts'
import { startTcpRelay } from '../relay/tcp-relay.ts'
import { postgresDatabase } from './databases.ts'

const SIGNS = 800
const PIXELS = 1_000
const MAX_PIXEL = 2 ** 30 - 1
const EDITS_PER_SECOND = 6
const game = defineGame({
  id: 'signs',
  tickRate: 12,
  snapshotRate: 12,
  input: {},
  entities: { sign: { max: SIGNS, fields: { pixels: list(int(0, MAX_PIXEL), PIXELS) } } },
})

/** No time is measured, so both towns run at once. */
export async function measureWrites(minutes: number) {
  const [usual, eager] = await Promise.all([measureTown(minutes, false), measureTown(minutes, true)])
  return { 'saves by itself': usual, 'room.save() for each edit': eager }
}

async function measureTown(minutes: number, savesEachEdit: boolean) {
  const random = new SeededRandom(1)
  const pixel = () => random.int(0, MAX_PIXEL)
  let edits = 0
  const rules = defineRules(game, {
    lasting: true,
    interest: { visible: () => false },
    onCreate(room) {
      for (let n = 0; n < SIGNS; n++) room.spawn('sign', { pixels: Array.from({ length: PIXELS }, pixel) })
    },
    onTick(room) {
      if (room.tick % (game.tickRate / EDITS_PER_SECOND) !== 0) return
      room.world.sign.at(random.int(0, SIGNS - 1))?.pixels.set(random.int(0, PIXELS - 1), pixel())
      edits++
      if (savesEachEdit) room.save().catch(() => {})
    },
  })
  const postgres = await postgresDatabase([])
  const ends: (() => unknown)[] = [postgres.end]
  try {
    const relay = await startTcpRelay({ listenPort: 0, toHost: '127.0.0.1', toPort: postgres.port, out: {}, in: {} })
    ends.push(relay.close)
    const database = `postgres://admin@127.0.0.1:${relay.port}/postgres?sslmode=disable`
    const options = { host: '127.0.0.1', port: 0, development: false, logLevel: 'silent', database } as const
    const server = await serve(game, rules, { ...options, keepMatches: false, limits: { maxBusyShare: 1 } })
    ends.push(() => server.close())
    const player = await join(game, server.url, {
      room: 'town',
      link: 'websocket',
      development: false,
      retryMs: 30_000,
    })
    ends.push(() => player.leave())
    await server.rooms.get('town')?.save()
    const count = async () => {
      const [wal] = await postgres.sql(`SELECT pg_wal_lsn_diff(pg_current_wal_insert_lsn(), '0/0') AS bytes`)
      return { ms: performance.now(), edits, sent: relay.totals.outBytes, logged: Number(Object(wal).bytes) }
    }
    const before = await count()
    await wait(minutes * 60_000)
    const after = await count()
    const perMs = (what: keyof typeof after) => (after[what] - before[what]) / (after.ms - before.ms)
    return {
      editsPerSecond: round(1_000 * perMs('edits'), 1),
      sentKilobytesPerSecond: round(perMs('sent'), 1),
      loggedKilobytesPerSecond: round(perMs('logged'), 1),
    }
  } finally {
    for (const end of ends.reverse()) await end()
  }
}
