/** Shards of the last release of Tickmesh and today's use one database: during an update, and after its rollback. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { startPostgres } from '../stores/postgres-process.ts'
import { hasLastRelease, LAST_RELEASE, startPeer, unpackPeer } from './last-release/peers.ts'

type Peer = ReturnType<typeof startPeer>

const PATIENCE = { timeout: 60_000, interval: 200 }
const TODAY = fileURLToPath(new URL('last-release/saving-peer.mjs', import.meta.url))
const soon = (peer: Peer, name: string, ...args: unknown[]) => expect.poll(() => peer.call(name, ...args), PATIENCE)

async function emptyDatabase(isPostgres: boolean): Promise<string> {
  if (isPostgres) {
    const postgres = await startPostgres([])
    onTestFinished(() => postgres.end())
    return `postgres://admin@127.0.0.1:${postgres.port}/postgres?sslmode=disable`
  }
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-update-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return join(folder, 'game.db')
}

it.runIf(hasLastRelease).for([
  { name: 'SQLite with a supervisor of the last release', supervisor: 'last' },
  { name: 'SQLite with a supervisor of this release', supervisor: 'this' },
  { name: 'PostgreSQL', supervisor: undefined },
])(
  'characters, a lasting world, leaderboards and bans survive an update of Tickmesh and its rollback, on $name',
  { timeout: 400_000 },
  async ({ supervisor }, { skip }) => {
    skip(supervisor === undefined && findServer('postgres') === undefined)
    const last = unpackPeer(LAST_RELEASE, 'saving-peer.mjs')
    const database = await emptyDatabase(supervisor === undefined)
    const pages = startPeer(last)
    const wages: number[] = []
    let gold = 0
    let running: Peer[] = []

    async function startShard(program: string, seeds: string[] = []) {
      const peer = startPeer(program)
      expect((await peer.call<string>('source')).includes('tickmesh-release-')).toBe(program === last)
      const name = `shard-${running.unshift(peer)}`
      return { ...peer, ...(await peer.call<{ url: string; address: string }>('serve', name, seeds, database)) }
    }
    /** Starts the first shard, on which Ann then wakes the town. */
    async function begin(program: string, owner = program) {
      running = supervisor === undefined ? [] : [startPeer(owner)]
      await running[0]?.call('own', database)
      const shard = await startShard(program)
      await soon(pages, 'join', shard.url, 'ann').toBe('in')
      return shard
    }
    async function stopAll(): Promise<void> {
      for (const peer of running) expect(await peer.call('stop')).toEqual([])
    }
    async function earn(account: string, wage: number): Promise<number> {
      wages.push(wage)
      return pages.call<number>('work', account, wage)
    }
    /** Ann earns more. Her character, the world and the leaderboard must have all that has happened so far. */
    async function playOn(shard: Peer, ...others: string[]): Promise<void> {
      gold += 10
      expect(await earn('ann', 10)).toBe(gold)
      await soon(shard, 'shard').toMatchObject({ coins: wages, roads: wages.length, problems: [] })
      await shard.call('save')
      expect(await shard.call('export', 'ann')).toMatchObject({ characters: [{ data: { name: 'ann', gold } }] })
      await soon(shard, 'board').toEqual(expect.arrayContaining([`ann ${gold}`, ...others]))
    }
    async function move(from: Peer, to: Peer): Promise<void> {
      await soon(from, 'move', (await to.call<{ life: string }>('shard')).life).toBe('moved')
    }
    /** The ban of one shard removes the player from the town on another. */
    async function ban(account: string, by: Peer, url: string): Promise<void> {
      await soon(pages, 'join', url, account).toBe('in')
      await earn(account, 1)
      await by.call('ban', account)
      await soon(pages, 'isOpen', account).toBe(false)
      expect(await pages.call('join', url, account)).toContain('banned')
    }

    const before = await begin(last)
    await ban('cy', before, before.url)
    await soon(pages, 'join', before.url, 'bob').toBe('in')
    await earn('bob', 7)
    await playOn(before, 'bob 7')
    await stopAll()

    const old = await begin(last, supervisor === 'this' ? TODAY : last)
    const [second, third] = [await startShard(TODAY, [old.address]), await startShard(TODAY, [old.address])]
    for (const shard of [old, second, third]) await soon(shard, 'shard').toMatchObject({ members: 3, hasLease: true })
    await ban('dee', second, old.url)
    await playOn(old, 'bob 7')
    await move(old, second)
    expect(await pages.call('join', second.url, 'cy')).toContain('banned')
    await ban('eve', old, second.url)
    await playOn(second, 'bob 7')
    await old.call('unban', 'cy')
    await soon(pages, 'join', second.url, 'cy').toBe('in')
    await old.call('delete', 'eve')
    await second.call('delete', 'dee')
    await move(second, old)
    await playOn(old, 'bob 7', 'cy 1')
    await soon(old, 'shard').toMatchObject({ standby: 'holding' })
    expect(await earn('cy', 2)).toBe(3)
    old.kill()
    running = running.filter(({ kill }) => kill !== old.kill)
    const hasTown = async (shard: Peer) => (await shard.call<{ coins?: number[] }>('shard')).coins !== undefined
    await expect.poll(async () => (await hasTown(second)) || hasTown(third), PATIENCE).toBe(true)
    const heir = (await hasTown(second)) ? second : third
    await playOn(heir, 'bob 7', 'cy 3')
    running = [heir, ...running.filter(({ kill }) => kill !== heir.kill)]
    await stopAll()

    for (const program of [last, TODAY]) {
      const shard = await begin(program)
      await playOn(shard)
      await soon(shard, 'board').toEqual([`ann ${gold}`, 'bob 7', 'cy 3'])
      for (const account of ['dee', 'eve']) {
        expect(await pages.call('join', shard.url, account)).toContain('banned')
        expect(await shard.call('export', account)).toMatchObject({ characters: [], scores: [] })
      }
      await stopAll()
    }
  },
)
