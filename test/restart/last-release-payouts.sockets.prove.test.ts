/** Real processes of 0.6.0 and of this code take each other's matches, with payouts in flight. */
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, resolve } from 'node:path'
import { join } from 'tickmesh/client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { freePort, freePorts } from '../../scripts/rigs/free-ports.ts'
import { hasLastRelease, RELEASE_0_6, unpackRelease } from '../cluster/last-release/release-sources.ts'
import { asGuest, startBuilt } from '../stored/mine-server.ts'
import { startPostgres } from '../stores/postgres-process.ts'
import { bankGame } from './bank-game.ts'

const PATIENCE = { timeout: 45_000 }
const GAME = 'test/restart/bank-game.ts'
const roots = { '0.6.0': '', 'this code': resolve(import.meta.dirname, '../..') }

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
  async function start(release, { edition = 3, volume = 'a', more = [`--port=${port}`] } = {}) {
    const source = `import { bankGame } from '${roots[release]}/${GAME}'
      export const { game, rules, options } = bankGame('${folder}', ${edition})`
    mkdirSync(`${folder}/${volume}/dist/server`, { recursive: true })
    writeFileSync(`${folder}/${volume}/dist/server/code-hash.txt`, `edition-${edition}`)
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
  return { folder, touch, output, start, enter, untilAsked, expectPaidOnce }
}

async function database() {
  const postgres = await startPostgres([])
  onTestFinished(() => postgres.end())
  return `--database=postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
}

async function mixedCluster(from, to, flags = []) {
  const [seed, ...others] = await freePorts(3)
  const rig = await bankRig(['--cluster=bank', '--data-dir=data/cluster', await database(), ...flags])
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
  return { rig, first, addStandbys, restart: (release) => shard(release, seed, `--join=127.0.0.1:${others[0]}`) }
}

/** One match runs on after a player has left, and another ends. Then `replace` ends their server. */
async function playThrough({ enter, untilAsked, expectPaidOnce }, replace, prepare = async () => {}) {
  const [stays, leaves, wins] = await Promise.all(['pit', 'pit', 'den', 'den'].map((room, at) => enter(room, at + 1)))
  await prepare()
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
  beforeAll(() => {
    roots['0.6.0'] = unpackRelease(RELEASE_0_6, 'package.json', 'test/package.json')
    mkdirSync(dirname(`${roots['0.6.0']}/${GAME}`), { recursive: true })
    copyFileSync(`${roots['this code']}/${GAME}`, `${roots['0.6.0']}/${GAME}`)
  })
  afterAll(() => rmSync(dirname(roots['0.6.0']), { recursive: true }))

  describe.each([
    ['0.6.0', 'this code'],
    ['this code', '0.6.0'],
  ])('from %s to %s', (from, to) => {
    describe.each(['SIGTERM', 'SIGKILL'])('after %s', (signal) => {
      it.each([
        ['one process', []],
        ['two shards', ['--shards=2']],
      ])('of %s', async (_, flags) => {
        const rig = await bankRig(flags)
        const first = await rig.start(from)
        await playThrough(rig, () => first.stop(signal).then(() => rig.start(to)))
      })

      it('of a shard in a mixed cluster', async () => {
        const { rig, first, addStandbys } = await mixedCluster(from, to)
        await playThrough(rig, () => first.stop(signal), addStandbys)
      })
    })
  })

  it.each(['SIGTERM', 'SIGKILL'])(
    'although a standby of 0.6.0 refuses the end: the next upgrade pays, after %s',
    async (signal) => {
      const { rig, first, addStandbys, restart } = await mixedCluster('this code', '0.6.0', ['--keep-matches'])
      const { client } = await rig.enter('mint', 1)
      await addStandbys()
      client.send('finish', {})
      await rig.untilAsked(2)
      await expect.poll(first.output, PATIENCE).toContain('the answer is lost')
      await first.stop(signal)
      const old = await restart('0.6.0')
      await rig.enter('hall', 2)
      await old.stop('SIGTERM')
      await restart('this code')
      await rig.expectPaidOnce('1', 'result')
    },
  )

  it('in a rollback without a volume', async () => {
    const rig = await bankRig([await database()])
    const first = await rig.start('this code')
    await playThrough(rig, () => first.stop('SIGTERM').then(() => rig.start('0.6.0', { volume: 'b' })))
  })

  it('in a rollback after they have failed for a minute', async () => {
    const rig = await bankRig()
    const first = await rig.start('this code')
    await playThrough(rig, async () => {
      await expect
        .poll(() => readdirSync(`${rig.folder}/a/data/journals`).join(), { timeout: 90_000 })
        .toContain('.ended')
      await first.stop('SIGTERM')
      await rig.start('0.6.0')
    })
  })

  it.each([
    ['SIGTERM', []],
    ['SIGKILL', []],
    ['SIGTERM', ['--shards=2']],
  ])('in a rollback of suspended and retrying matches that began after the deploy: %s %j', async (signal, flags) => {
    const { folder, touch, output, start, enter, expectPaidOnce } = await bankRig(flags)
    await (await start('0.6.0')).stop('SIGTERM')
    const bad = await start('this code', { edition: 4 })
    const players = [await enter('suspended', 1), await enter('retrying', 2)]
    touch('suspended.bug')
    await expect.poll(output, PATIENCE).toContain('is held for a rollback')
    touch('retrying.bug')
    await expect.poll(output, PATIENCE).toMatch(/retrying\S+ resumes from/)
    await bad.stop(signal)
    rmSync(`${folder}/suspended.bug`)
    await start('0.6.0')
    for (const { client, earn } of players) await earn(10).then(() => client.leave())
    await expectPaidOnce('11', '12')
  })

  it.each([
    ['one volume', 'SIGKILL', 'a', 'a'],
    ['no volume', 'SIGTERM', 'b', 'c'],
  ])(
    'although 0.6.0 would repeat an effect of onDispose: it logs them, and the next upgrade pays, with %s',
    async (_, signal, second, third) => {
      const { start, enter, untilAsked, expectPaidOnce } = await bankRig(second === 'a' ? [] : [await database()])
      const first = await start('this code')
      const { client } = await enter('mint', 1)
      client.send('finish', {})
      await untilAsked(2)
      await first.stop(signal)
      const old = await start('0.6.0', { volume: second })
      const visitor = await enter('hall', 2)
      await expect.poll(() => old.output().match(/effects\.pay \(mint\S+ was given up/g)?.length, PATIENCE).toBe(2)
      await old.stop('SIGTERM')
      await start('this code', { volume: third })
      await visitor.earn(0)
      await expectPaidOnce('1', 'result')
    },
  )
})
