/** Real servers of today and of the last release take turns with one large world. */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { savedRows, trySaves } from '../../server/src/database/try-saves.ts'
import { folderOfRelease, hasLastRelease, LAST_RELEASE } from '../cluster/last-release/peers.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 90_000 })

async function releaseIn(root: string) {
  const load = (path: string) => import(join(root, path))
  const { defineGame, defineRules, int, list, SeededRandom }: typeof import('tickmesh') =
    await load('tickmesh/src/index.ts')
  const { serve }: typeof import('tickmesh/server') = await load('tickmesh/src/server.ts')
  const client: typeof import('tickmesh/client') = await load('tickmesh/src/client.ts')
  const { backUp }: typeof import('../../server/src/database/back-up.ts') = await load('server/src/database/back-up.ts')
  const { restore }: typeof import('../../server/src/database/restore.ts') = await load(
    'server/src/database/restore.ts',
  )
  const sign = { max: 200, fields: { visits: int(0, 9), pixels: list(int(0, 2 ** 30 - 1), 1_000) } }
  const game = defineGame({ id: 'signs', ...{ edition: 5 }, input: {}, entities: { sign } })
  const random = new SeededRandom(1)
  const rules = defineRules(game, {
    lasting: true,
    interest: { visible: () => false },
    onCreate(room) {
      for (let n = 0; n < sign.max; n++)
        room.spawn('sign', { pixels: Array.from({ length: 1_000 }, () => random.int(0, 2 ** 30 - 1)) })
    },
  })
  /** Counts a visit in the last sign, and returns the count. `meanwhile` runs when that is saved. */
  async function visit(database: string, meanwhile?: () => Promise<void>): Promise<number> {
    const options = { host: '127.0.0.1', port: 0, logLevel: 'silent', keepMatches: false, database } as const
    const server = await serve(game, rules, { ...options, limits: { maxBusyShare: 1 } })
    try {
      const player = await client.join(game, server.url, { room: 'town', link: 'websocket' })
      const town = server.rooms.get('town') ?? expect.unreachable()
      await town.save()
      const visits = ++(town.world.sign.at(sign.max - 1) ?? expect.unreachable()).visits
      await town.save()
      await meanwhile?.()
      await player.leave()
      return visits
    } finally {
      await server.close()
    }
  }
  return { game, rules, visit, backUp, restore }
}

describe.skipIf(!hasLastRelease || findServer('postgres') === undefined)('a large world', () => {
  let postgres: PostgresProcess
  beforeAll(async () => {
    postgres = await startPostgres([])
  })
  afterAll(() => postgres?.end())

  it.each(['PostgreSQL', 'SQLite'])('loses nothing in a rollback on %s, asleep or after a crash', async (kind) => {
    const today = await releaseIn(new URL('../..', import.meta.url).pathname)
    const last = await releaseIn(folderOfRelease(LAST_RELEASE))
    const [folder, cwd] = [mkdtempSync(join(tmpdir(), 'tickmesh-rollback-')), process.cwd()]
    // A restore of PostgreSQL works in the current folder.
    process.chdir(folder)
    onTestFinished(() => {
      process.chdir(cwd)
      rmSync(folder, { recursive: true, force: true })
    })
    const create = async (name: string) => {
      if (kind === 'SQLite') return join(folder, `${name}.db`)
      await postgres.sql(`CREATE DATABASE ${name}`)
      return `postgres://admin@127.0.0.1:${postgres.port}/${name}?sslmode=disable`
    }
    const [database, backup] = [await create('game'), join(folder, 'backup.db')]
    expect(await last.visit(database)).toBe(1)
    // The backup of an awake world is what a crash would leave.
    expect(await today.visit(database, () => last.backUp(database, backup))).toBe(2)
    expect(await last.visit(database)).toBe(3)

    const version = { game: today.game, rules: today.rules } as never
    const { release } = await trySaves([version], [version], savedRows(backup))
    expect(release.worlds.counts).toMatchObject({ unchanged: 1, refused: 0 })
    for (const [name, { restore }] of Object.entries({ last, today })) {
      const [crashed, copy] = [await create(`crashed_${name}`), join(folder, `${name}.db`)]
      copyFileSync(backup, copy)
      await restore(copy, crashed, 'nothing')
      await expect(last.visit(crashed)).rejects.toThrow('it has format 3')
      expect([await today.visit(crashed), await last.visit(crashed)]).toEqual([3, 4])
    }
  })
})
