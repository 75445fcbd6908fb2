/** What the lobby and leaderboards cost, on a real server with SQLite. Its clients share the thread. */
import { randomBytes } from 'node:crypto'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { defineGame, defineRules } from 'tickmesh'
import { lobby } from 'tickmesh/client'
import { type ServeOptions, serve } from 'tickmesh/server'
import { cpuMicros } from '../cpu-time.ts'
import { type Cell, type Row, timed } from './row.ts'

const game = defineGame({ id: 'hall' })
const rules = defineRules(game, {})

function start(options: ServeOptions) {
  const limits = { maxBusyShare: 1 }
  return serve(game, rules, {
    host: '127.0.0.1',
    port: 0,
    development: false,
    log() {},
    lobby: true,
    limits,
    ...options,
  })
}

async function quickMatches(rooms: number): Promise<Cell> {
  const tickets = { audience: 'bench', keys: [{ id: 'key', secret: randomBytes(32).toString('base64') }] }
  const server = await start({ maxRooms: 2 * rooms + 20, tickets })
  const visit = async (_: unknown, n: number) => {
    const hall = await lobby(game, server.url, { filter: { prefixes: { id: `room-${n % rooms}` } } })
    await hall.quickMatch({})
    hall.close()
  }
  try {
    for (let n = 0; n < rooms; n++) await server.reserve({ room: `room-${n}`, identity: { id: `p${n}` }, ms: 120_000 })
    return await timed(() => Promise.all(Array.from({ length: 20 }, visit)))
  } finally {
    await server.close()
  }
}

async function boardReads(rows: number): Promise<Cell> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'tickmesh-breadth-'))
  const database = join(folder.path, 'game.db')
  await (await start({ database })).close()
  const file = new DatabaseSync(database)
  file.exec(`WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows})
    INSERT INTO tickmesh_scores (board, account, name, score) SELECT 'b' || (i % 5), 'a' || i, 'Ann', i * 7919 % 100000 FROM n`)
  file.close()
  const server = await start({ database })
  const hall = await lobby(game, server.url)
  try {
    // The database has a thread of its own.
    const from = cpuMicros()
    for (let n = 0; n < 5; n++)
      if ((await hall.board(`b${n}`, { limit: 100 })).top.length === 0) throw new Error('A leaderboard is empty.')
    return { cpuMs: (cpuMicros() - from) / 1000 }
  } finally {
    hall.close()
    await server.close()
  }
}

export const LOBBY_ROWS: readonly Row[] = [
  { name: 'lobby, 20 clients filter and find a match: rooms', sizes: [100, 1_000], measure: quickMatches },
  { name: 'lobby, 5 leaderboards are read: scores', sizes: [10_000, 100_000], measure: boardReads },
]
