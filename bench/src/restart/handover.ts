/**
 * Moves a full server's rooms through a real PostgreSQL, behind a relay that counts the bytes. Two rooms have a player,
 * and the others wait for one with a reservation. A newcomer joins a second server, which takes the rooms.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { round } from '../figures.ts'
import { startTcpRelay } from '../relay/tcp-relay.ts'
import { figuresTable, heading } from '../report.ts'
import { postgresDatabase } from './postgres.ts'
import type { Stage } from './stage.ts'

const PLAYED_ROOMS = 2
const PLAY_MS = 3_000
const RESUME_MS = 120_000

export async function measureHandover(stage: Stage, rooms: number) {
  heading(`${rooms} rooms through PostgreSQL`)
  const postgres = await postgresDatabase()
  const line = { delayMs: 0 }
  const relay = await startTcpRelay({ listenPort: 0, toHost: '127.0.0.1', toPort: postgres.port, out: line, in: line })
  const options = { database: postgres.where.replace(`:${postgres.port}`, `:${relay.port}`), maxRooms: rooms + 1 }
  try {
    const [old, next] = [await stage.start('old', options), await stage.start('next', options)]
    for (let at = 0; at < rooms; at++)
      await (at < PLAYED_ROOMS ? stage.join(old.url, 1, `room-${at}`) : old.ask('reserve', `room-${at}`))
    await wait(PLAY_MS)
    const [bytes, askedMs] = [relay.totals.outBytes, performance.now()]
    await stage.join(next.url, 1, 'room-0')
    const newcomerMs = round(performance.now() - askedMs, 0)
    const sentKb = round((relay.totals.outBytes - bytes) / 1000, 0)
    while ((await next.ask('rooms')) < rooms && performance.now() < askedMs + RESUME_MS) await wait(100)
    const allRoomsMs = round(performance.now() - askedMs, 0)
    const figures = { rooms, roomsMoved: await next.ask('rooms'), sentKb, newcomerMs, allRoomsMs }
    figuresTable({ handover: figures })
    return figures
  } finally {
    await stage.end()
    await relay.close()
    await postgres.end()
  }
}
