import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { FOR_LIGHT_LOAD } from '../../scripts/rigs/source-flags.ts'
import { operatorRequests } from '../../server/src/database/admin-requests.ts'
import { dialStore, openStore } from '../../server/src/database/open-store.ts'
import { checkPlace } from '../../server/src/doctor/database.ts'
import { timer } from '../../tickmesh/src/cli/with-database.ts'
import { savingServer } from './saving-server.ts'
import { askerOf, storeSuite } from './store-suite.ts'

const LONG = { tags: ['long'], timeout: 300_000 }
const folder = mkdtempSync(join(tmpdir(), 'tickmesh-files-'))
const newFile = () => join(mkdtempSync(join(folder, 'game-')), 'tickmesh.db')
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe('a file with a long path, through the socket of its owner', async () => {
  const file = join(folder, 'long '.repeat(30), 'tickmesh.db')
  const owner = await openStore(file, { endsRuns: true })
  const store = await dialStore(file)
  afterAll(() => store.close().then(() => owner.close()))
  storeSuite(() => store)
})

describe('an operation that the owner of the file does not know', () => {
  async function dial(file: string) {
    const store = await dialStore(file)
    onTestFinished(() => store.close())
    return operatorRequests(store, timer)
  }

  it('is refused, and other requests are answered', LONG, async () => {
    const file = newFile()
    const owner = await openStore(file, { endsRuns: true })
    onTestFinished(() => owner.close())
    const database = await dial(file)
    for (const name of ['ofALaterRelease', 'toString'])
      await expect(database.request(name as 'issuers', null)).rejects.toThrow('runs an earlier Tickmesh. Restart it.')
    expect(await database.request('issuers', null)).toEqual([])
  })
})

it('an operator deletes the account of a player who is in a room', LONG, async () => {
  const { server, visit } = await savingServer('memory')
  await visit('ann', 'Annabel\u202e')
  expect(await server.accounts?.find('anna')).toEqual([{ account: 'ann', by: 'name', name: 'Annabel' }])
  expect((await server.accounts?.get('ann'))?.rooms).toEqual(['main'])
  await server.accounts?.delete('ann')
  expect([server.stats.players, (await server.accounts?.export('ann'))?.characters]).toEqual([0, []])
  await expect(server.accounts?.delete('')).rejects.toThrow('BAD_ARGUMENT')
})

it('a restart keeps characters, and commands work with and without a running server', LONG, async () => {
  const [file, copy] = [newFile(), newFile()]
  const program = [...FOR_LIGHT_LOAD, join(import.meta.dirname, '../../tickmesh/src/cli/main.ts')]
  const tickmesh = async (...args: string[]) =>
    (await promisify(execFile)(process.execPath, [...program, ...args])).stdout
  const first = await savingServer(file)
  await first.visit('ann')
  await first.server.close()
  expect(readdirSync(dirname(file))).toEqual(['tickmesh.db'])
  const { server, visit } = await savingServer(file)
  await visit('ann')
  await tickmesh('account', 'ban', 'ann', '--hours', '2', '--reason', 'spam', '--database', file)
  await tickmesh('backup', copy, '--database', file)
  expect(await tickmesh('account', 'board', 'none', '--database', file)).toContain('has no entries')
  await tickmesh('account', 'delete', 'ann', '--database', file)
  await tickmesh('account', 'unban', 'ann', '--database', file)
  expect(await server.accounts?.export('ann')).toMatchObject({ characters: [], ban: null })
  expect(JSON.parse(await tickmesh('account', 'export', 'ann', '--database', copy))).toMatchObject({
    characters: [{ name: 'main', data: { coins: 2 } }],
    ban: { reason: 'spam' },
  })
})

it('of servers that start at once on one file, one gets it', LONG, async () => {
  const file = newFile()
  const starts = await Promise.allSettled([1, 2, 3].map(() => savingServer(file)))
  const refusals = starts.flatMap((start) => (start.status === 'rejected' ? String(start.reason) : []))
  expect(refusals).toEqual(Array(2).fill(expect.stringContaining('Another server uses this file')))
  expect((await checkPlace(file, false, false)).remedy).toContain('Another server')
})

it('another program cannot open the file of a running server', LONG, async () => {
  const file = newFile()
  await savingServer(file)
  const read = `new (require('node:sqlite').DatabaseSync)(process.argv[1]).exec('SELECT * FROM tickmesh_saved')`
  await expect(promisify(execFile)(process.execPath, ['--eval', read, file])).rejects.toThrow('database is locked')
})

it('a server that cannot start gives its file up, and leaves a foreign file as it is', LONG, async () => {
  const file = newFile()
  const { port } = (await savingServer('memory')).server
  await expect(savingServer(file, { port })).rejects.toThrow('PORT_IN_USE')
  writeFileSync(file, 'my notes')
  await expect(savingServer(file)).rejects.toThrow('not a database')
  expect([readFileSync(file, 'utf8'), (await checkPlace(file, false, false)).level]).toEqual(['my notes', 'problem'])
})

it('a shard without a supervisor asks for PostgreSQL', async () => {
  await expect(savingServer(newFile(), { cluster: { cluster: 'c', port: 0 } })).rejects.toThrow('Give them PostgreSQL')
})

it('a kill during saves loses none that was confirmed, and splits none', LONG, async () => {
  const file = newFile()
  for (let round = 0; round < rounds(2, 6); round++) {
    const args = [...FOR_LIGHT_LOAD, join(import.meta.dirname, 'trading-process.ts'), file]
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    onTestFinished(() => void child.kill('SIGKILL'))
    let confirmed = 0
    createInterface(child.stdout).on('line', (line) => {
      confirmed = Number(line)
      if (confirmed === 15 + round) setTimeout(() => child.kill('SIGKILL'), 3 * round)
    })
    expect(await once(child, 'close')).toEqual([null, 'SIGKILL'])
    const store = await openStore(file, { endsRuns: false })
    const [left = '', right] = await Promise.all(['left', 'right'].map(askerOf(() => store).saved))
    await store.close()
    expect(left === right).toBe(true)
    expect(Number.parseInt(left, 10)).toBeGreaterThanOrEqual(confirmed)
  }
})
