/** Real processes roll back to the last release while the outbox has payouts and pending answers, and then upgrade again. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'tickmesh/client'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasLastRelease } from '../cluster/last-release/release-sources.ts'
import { asGuest, startBuilt } from '../stored/mine-server.ts'
import { startPostgres } from '../stores/postgres-process.ts'
import { LAST, roots, THIS, useLastRelease } from './last-release-rig.ts'
import { shopGame } from './shop-game.ts'

const PATIENCE = { timeout: 45_000, interval: 250 }
const GAME = 'test/restart/shop-game.ts'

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
  async function start(release) {
    const source = `import { shopGame } from '${roots[release]}/${GAME}'
      export const { game, rules, options } = shopGame('${folder}')`
    mkdirSync(`${folder}/volume/dist/server`, { recursive: true })
    writeFileSync(`${folder}/volume/dist/server/code-hash.txt`, release.replaceAll(' ', '-'))
    const server = startBuilt(`${folder}/volume`, source, flags, roots[release])
    servers.push(server)
    const url = await server.url()
    async function enter(name, room) {
      // A kill leaves characters locked for a while.
      const options = { ...asGuest(name), room }
      const client = await vi.waitFor(() => join(shopGame(folder).game, url, options), PATIENCE)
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

describe.skipIf(!hasLastRelease)('a rollback to the last release and the next upgrade', { timeout: 180_000 }, () => {
  useLastRelease(GAME)

  it.each([
    ['SQLite', 'SIGTERM'],
    ['SQLite', 'SIGKILL'],
    ['PostgreSQL', 'SIGTERM'],
    ['PostgreSQL', 'SIGKILL'],
  ])('deliver each payout and each answer once, on %s after %s', async (database, signal) => {
    const { start, linesOf, openBank } = await shopRig(database)
    const asked = () => [...new Set(linesOf('asked'))]
    const first = await start(THIS)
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
    const old = await start(LAST)
    const back = await Promise.all(names.map((name) => old.enter(name, 'hall')))
    const lookOf = (players) => () => Promise.all(players.map(({ ask }) => ask('look')))
    await expect.poll(lookOf(back), PATIENCE).toEqual([20, 19, 19].map((gold) => ({ gold, swords: 1 })))
    await back[0].ask('tip')
    for (const { client } of back) await client.leave()
    await expect.poll(() => asked().length, PATIENCE).toBe(6)
    await old.stop('SIGTERM')

    const upgraded = await start(THIS)
    const look = lookOf(await Promise.all(names.map((name) => upgraded.enter(name, 'inn'))))
    const bought = Array(3).fill({ gold: 19, swords: 1 })
    await expect.poll(() => [...new Set(linesOf('paid'))], PATIENCE).toEqual(asked())
    expect(asked().map((line) => line.split(' ')[0])).toEqual(['sword', 'sword', 'sword', 'tip', 'tip', 'tip'])
    expect(await look()).toEqual(bought)
  })
})
