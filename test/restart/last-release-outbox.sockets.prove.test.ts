/** Real processes roll back to 0.7.0 while the outbox has payouts and pending answers, and then upgrade again. */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, resolve } from 'node:path'
import { join } from 'tickmesh/client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasLastRelease, RELEASE_0_7, unpackRelease } from '../cluster/last-release/release-sources.ts'
import { asGuest, startBuilt } from '../stored/mine-server.ts'
import { startPostgres } from '../stores/postgres-process.ts'
import { shopGame } from './shop-game.ts'

const PATIENCE = { timeout: 45_000, interval: 250 }
const GAME = 'test/restart/shop-game.ts'
/** The checkout of each release, under the edition that it runs. */
const roots = { 4: '', 5: resolve(import.meta.dirname, '../..') }

async function shopRig(database) {
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-shop-`)
  const [servers, flags] = [[], ['--drain-ms=2000', '--port=0']]
  for (const name of ['asked', 'paid', 'closed']) writeFileSync(`${folder}/${name}`, '')
  const postgres = database === 'PostgreSQL' ? await startPostgres([]) : undefined
  if (postgres) flags.push(`--database=postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`)
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(servers.map((server) => server.output()).join('\n'))
    await Promise.all(servers.map((server) => server.stop('SIGKILL')))
    await postgres?.end()
    rmSync(folder, { recursive: true })
  })
  async function start(edition) {
    const source = `import { shopGame } from '${roots[edition]}/${GAME}'
      export const { game, rules, options } = shopGame('${folder}', ${edition})`
    mkdirSync(`${folder}/volume/dist/server`, { recursive: true })
    writeFileSync(`${folder}/volume/dist/server/code-hash.txt`, `edition-${edition}`)
    const server = startBuilt(`${folder}/volume`, source, flags, roots[edition])
    servers.push(server)
    const url = await server.url()
    async function enter(name, room) {
      // A kill leaves characters locked for a while.
      const options = { ...asGuest(name), room }
      const client = await vi.waitFor(() => join(shopGame(folder, edition).game, url, options), PATIENCE)
      onTestFinished(() => void client.leave())
      return { client, ask: (request) => client.request(request, {}, { timeoutMs: 30_000 }) }
    }
    return { enter, stop: (signal) => server.stop(signal) }
  }
  return {
    start,
    linesOf: (name) => readFileSync(`${folder}/${name}`, 'utf8').match(/.+/g)?.sort() ?? [],
    openBank: () => rmSync(`${folder}/closed`),
  }
}

describe.skipIf(!hasLastRelease)('a rollback to 0.7.0 and the next upgrade', { timeout: 180_000 }, () => {
  beforeAll(() => {
    roots[4] = unpackRelease(RELEASE_0_7, 'package.json', 'test/package.json')
    mkdirSync(dirname(`${roots[4]}/${GAME}`), { recursive: true })
    copyFileSync(`${roots[5]}/${GAME}`, `${roots[4]}/${GAME}`)
  })
  afterAll(() => rmSync(dirname(roots[4]), { recursive: true }))

  it.each([
    ['SQLite', 'SIGTERM'],
    ['SQLite', 'SIGKILL'],
    ['PostgreSQL', 'SIGTERM'],
    ['PostgreSQL', 'SIGKILL'],
  ])('deliver each payout and each answer once, on %s after %s', async (database, signal) => {
    const { start, linesOf, openBank } = await shopRig(database)
    const asked = () => [...new Set(linesOf('asked'))]
    const first = await start(5)
    const names = ['stays', 'leaves', 'wins']
    const [stays, leaves, wins] = await Promise.all(
      names.map((name) => first.enter(name, name === 'wins' ? 'den' : 'pit')),
    )
    for (const { ask } of [stays, leaves, wins]) await ask('buy')
    for (const { ask } of [leaves, wins]) await ask('tip')
    await leaves.client.leave()
    wins.client.send('finish', {})
    await expect.poll(() => asked().length, PATIENCE).toBe(5)
    await first.stop(signal)
    void stays.client.leave()

    openBank()
    const old = await start(4)
    const back = await Promise.all(names.map((name) => old.enter(name, 'hall')))
    const unanswered = [20, 19, 19].map((gold) => ({ gold, swords: 0 }))
    expect(await Promise.all(back.map(({ ask }) => ask('look')))).toEqual(unanswered)
    await back[0].ask('tip')
    for (const { client } of back) await client.leave()
    await expect.poll(() => asked().length, PATIENCE).toBe(6)
    await old.stop('SIGTERM')

    const upgraded = await start(5)
    const again = await Promise.all(names.map((name) => upgraded.enter(name, 'inn')))
    const look = () => Promise.all(again.map(({ ask }) => ask('look')))
    const bought = Array(3).fill({ gold: 19, swords: 1 })
    await expect.poll(look, PATIENCE).toEqual(bought)
    await expect.poll(() => [...new Set(linesOf('paid'))], PATIENCE).toEqual(asked())
    expect(asked().map((line) => line.split(' ')[0])).toEqual(['sword', 'sword', 'sword', 'tip', 'tip', 'tip'])
    expect(await look()).toEqual(bought)
  })
})
