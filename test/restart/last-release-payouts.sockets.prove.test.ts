/** Real processes of the last release and of this code take each other's matches, with payouts in flight. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'tickmesh/client'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { freePort, freePorts } from '../../scripts/rigs/free-ports.ts'
import { hasLastRelease } from '../cluster/last-release/release-sources.ts'
import { asGuest, startBuilt } from '../stored/mine-server.ts'
import { startPostgres } from '../stores/postgres-process.ts'
import { bankGame } from './bank-game.ts'
import { LAST, roots, THIS, useLastRelease } from './last-release-rig.ts'

const PATIENCE = { timeout: 45_000 }
const GAME = 'test/restart/bank-game.ts'

type Player = Awaited<ReturnType<Awaited<ReturnType<typeof bankRig>>['enter']>>

async function bankRig(flags = []) {
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-bank-`)
  const [port, servers] = [await freePort(), []]
  const touch = (name) => writeFileSync(`${folder}/${name}`, '')
  const linesOf = (name) => [...new Set(readFileSync(`${folder}/${name}`, 'utf8').match(/.+/g))].sort()
  const output = () => servers.map((server) => server.output()).join('\n')
  for (const name of ['asked', 'paid', 'closed']) touch(name)
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(output())
    await Promise.all(servers.map((server) => server.stop('SIGKILL')))
    rmSync(folder, { recursive: true })
  })
  async function start(release, { volume = 'a', more = [`--port=${port}`] } = {}) {
    const source = `import { bankGame } from '${roots[release]}/${GAME}'
      export const { game, rules, options } = bankGame('${folder}')`
    mkdirSync(`${folder}/${volume}/dist/server`, { recursive: true })
    // A build's hash includes Tickmesh, so each release is other code.
    writeFileSync(`${folder}/${volume}/dist/server/code-hash.txt`, release.replaceAll(' ', '-'))
    const server = startBuilt(`${folder}/${volume}`, source, ['--drain-ms=5000', ...flags, ...more], roots[release])
    servers.push(server)
    await server.url()
    return server
  }
  /** Each player earns another amount, which names them and their payout. */
  async function enter(room, gold, earns = gold) {
    const client = await join(bankGame(folder).game, await servers.at(-1).url(), { ...asGuest(`${gold}`), room })
    onTestFinished(() => void client.leave())
    const earn = async (more) => (await client.request('earn', { gold: more }, { timeoutMs: 60_000 })).gold
    return { client, earn, gold: await earn(earns) }
  }
  const untilAsked = (count) => expect.poll(() => linesOf('asked').length, PATIENCE).toBe(count)
  async function expectPaidOnce(...payouts) {
    rmSync(`${folder}/closed`, { force: true })
    await expect.poll(() => linesOf('paid').map((line) => line.split(' ')[0]), PATIENCE).toEqual(payouts)
    expect(linesOf('asked')).toEqual(linesOf('paid'))
  }
  return { folder, touch, linesOf, output, start, enter, untilAsked, expectPaidOnce }
}

async function database() {
  const postgres = await startPostgres([])
  onTestFinished(() => postgres.end())
  return `--database=postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
}

async function mixedCluster(from, to) {
  const [seed, ...others] = await freePorts(3)
  const rig = await bankRig(['--cluster=bank', '--data-dir=data/cluster', await database()])
  const shard = (release, port, ...more) =>
    rig.start(release, { volume: `${port}`, more: [`--name=s${port}`, `--cluster-port=${port}`, ...more] })
  const first = await shard(from, seed)
  const metrics = (await first.url()).replace('ws:', 'http:').replace('/tickmesh', '/metrics')
  const addStandbys = async () => {
    await Promise.all(others.map((port) => shard(to, port, `--join=127.0.0.1:${seed}`)))
    const read = async () => (await (await fetch(metrics)).text()).split('\n')
    const isSafe = expect.arrayContaining(['tickmesh_cluster_members 3', 'tickmesh_cluster_rooms_unsafe 0'])
    await expect.poll(read, PATIENCE).toEqual(isSafe)
  }
  return { rig, first, addStandbys }
}

/** One match runs on after a player has left, and another ends. Then `replace` ends their server. */
async function playThrough({ enter, untilAsked, expectPaidOnce }, { replace, prepare }) {
  const [stays, leaves, wins] = await Promise.all(['pit', 'pit', 'den', 'den'].map((room, at) => enter(room, at + 1)))
  await prepare?.()
  await leaves.client.leave()
  wins.client.send('finish', {})
  await untilAsked(3)
  await replace()
  expect(await stays.earn(10)).toBe(11)
  await expectPaidOnce('2', '3', '4')
  expect((await enter('hall', 3, 0)).gold).toBe(0)
  await stays.client.leave()
  await expectPaidOnce('11', '2', '3', '4')
}

describe.skipIf(!hasLastRelease)('payouts keep their ids', { timeout: 180_000 }, () => {
  useLastRelease(GAME)

  describe.each([
    [LAST, THIS],
    [THIS, LAST],
  ])('from %s to %s', (from, to) => {
    describe.each(['SIGTERM', 'SIGKILL'])('after %s', (signal) => {
      it.each([
        ['one process', []],
        ['two shards', ['--shards=2']],
      ])('of %s', async (_, flags) => {
        const rig = await bankRig(flags)
        const first = await rig.start(from)
        await playThrough(rig, {
          replace: () => first.stop(signal).then(() => rig.start(to)),
        })
      })

      it('of a shard in a mixed cluster', async () => {
        const { rig, first, addStandbys } = await mixedCluster(from, to)
        await playThrough(rig, {
          prepare: addStandbys,
          replace: () => first.stop(signal),
        })
      })
    })
  })

  it('in a rollback without a volume', async () => {
    const rig = await bankRig([await database()])
    const first = await rig.start(THIS)
    await playThrough(rig, {
      replace: () => first.stop('SIGTERM').then(() => rig.start(LAST, { volume: 'b' })),
    })
  })

  it.each([
    ['SIGTERM', []],
    ['SIGKILL', []],
    ['SIGTERM', ['--shards=2']],
  ])(
    'in a rollback of matches that are suspended or have just thrown, and began after the deploy: %s %j',
    async (signal, flags) => {
      const { folder, touch, output, start, enter, expectPaidOnce } = await bankRig(flags)
      await (await start(LAST)).stop('SIGTERM')
      const bad = await start(THIS)
      const players = [await enter('suspended', 1), await enter('retrying', 2)]
      touch('suspended.bug')
      await expect.poll(output, PATIENCE).toContain('is held for a rollback')
      touch('retrying.bug')
      await expect.poll(output, PATIENCE).toMatch(/a mistake in retrying/)
      await bad.stop(signal)
      rmSync(`${folder}/suspended.bug`)
      await start(LAST)
      for (const { client, earn } of players) await earn(10).then(() => client.leave())
      await expectPaidOnce('11', '12')
    },
  )

  it.each([
    ['one volume', 'SIGKILL', 'a'],
    ['no volume', 'SIGTERM', 'b'],
  ])('for an effect of onDispose, in a rollback with %s', async (_, signal, second) => {
    const { start, enter, untilAsked, expectPaidOnce } = await bankRig(second === 'a' ? [] : [await database()])
    const first = await start(THIS)
    const { client } = await enter('mint', 1)
    client.send('finish', {})
    await untilAsked(2)
    await first.stop(signal)
    await start(LAST, { volume: second })
    await enter('hall', 2)
    await expectPaidOnce('1', 'result')
  })
})

describe.skipIf(!hasLastRelease)('a deploy, its rollback, and a last upgrade', { timeout: 420_000 }, () => {
  useLastRelease(GAME)

  describe.each([
    ['one server with SQLite', async () => []],
    ['three shards with PostgreSQL', async () => ['--shards=3', await database()]],
  ])('keep the matches and all gold of %s', (_, flagsOf) => {
    it.each([
      ['SIGTERM', 'the last upgrade'],
      ['SIGTERM', 'the rollback'],
      ['SIGKILL', 'the last upgrade'],
    ])('after %s, if the bank is down until %s', async (signal, bankReturns) => {
      const { folder, linesOf, start, enter, untilAsked, expectPaidOnce } = await bankRig(await flagsOf())
      const payoutsIn = (name) => linesOf(name).map((line) => line.split(' ')[0])
      const [players, due] = [[], []]
      const seat = async (room) => {
        const player = await enter(room, players.length + 1)
        players.push(player)
        return player
      }
      const owe = (...payouts) => due.push(...payouts.map(String))
      /** The matches that the previous release has left running: one has a player who leaves next, and one ends next. */
      let inherited: { leaver: Player; winner: Player } | undefined
      async function settleInherited() {
        if (inherited === undefined) return
        const { leaver, winner } = inherited
        for (const { earn, gold } of [leaver, winner]) expect(await earn(50)).toBe(gold + 50)
        await leaver.client.leave()
        winner.client.send('finish', {})
        owe(leaver.gold + 50, winner.gold + 50)
      }

      let veteran: Player | undefined
      for (const [at, release] of [LAST, THIS, LAST].entries()) {
        const server = await start(release)
        veteran ??= await seat('pit')
        expect(await veteran.earn(30)).toBe(31 + 30 * at)
        await settleInherited()
        // Each release ends a match in the room "mint", whose `onDispose` pays, too.
        const [leaver, winner] = [await seat('pit'), await seat('mint')]
        await leaver.client.leave()
        winner.client.send('finish', {})
        owe(leaver.gold, winner.gold, 'result')
        inherited = { leaver: await seat('pit'), winner: await seat(`den-${at}`) }
        await untilAsked(due.length)
        expect(linesOf('paid')).toEqual([])
        if (at === 2 && bankReturns === 'the rollback') {
          rmSync(`${folder}/closed`)
          await expect.poll(() => payoutsIn('paid'), PATIENCE).toEqual(due.toSorted())
        }
        await server.stop(signal)
        expect(server.output()).not.toContain('given up')
      }

      const last = await start(THIS)
      await settleInherited()
      expect(await veteran.earn(0)).toBe(91)
      await veteran.client.leave()
      owe(91)
      await expectPaidOnce(...due.sort())
      // The bank has all that the players earned, so their purses must be empty. A kill leaves them locked for a while.
      for (const { gold } of players) expect((await vi.waitFor(() => enter('hall', gold, 0), PATIENCE)).gold).toBe(0)
      expect(payoutsIn('asked')).toEqual(due)
      expect(last.output()).not.toContain('given up')
    })
  })
})
