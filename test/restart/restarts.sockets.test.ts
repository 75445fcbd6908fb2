/** Real servers with `keepMatches` follow each other on one port, with real files and a real PostgreSQL. */
import { cpSync, mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { defineCharacter, defineGame, int, press, request } from 'tickmesh'
import { join, lobby, spectate } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { type PostgresProcess, startPostgres } from '../stores/postgres-process.ts'

const LONG = { tags: ['long'] }
const TOKEN = 'the-token-of-an-operator-0123456789'
const soon = (read) => expect.poll(read, { timeout: 30_000, interval: 20 })
const game = defineGame({
  id: 'mine',
  maxPlayers: 2,
  input: { dig: press() },
  messages: { toServer: { earn: request({}, { gold: int(0, 999) }) } },
  entities: {
    miner: {
      fields: { depth: int(0, 9_999) },
      step(miner, { dig }) {
        if (dig) miner.depth++
      },
    },
  },
})
const purse = defineCharacter({ initial: { gold: 0 } })
const rules = {
  character: purse,
  onJoin: (room, { seat }) => room.spawn('miner', { owner: seat, depth: 1 }),
  messages: { earn: (_room, player) => ({ gold: purse.change(player, (data) => ++data.gold) }) },
}

async function machine(common = {}) {
  const folder = mkdtempSync(`${tmpdir()}/tickmesh-restart-`)
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [port, matchesDir, lines] = [await freePort(), `${folder}/journals`, []]
  const log = (line) => void lines.push(line)
  const usual = { host: '127.0.0.1', port, database: `${folder}/saves.db`, limits: { maxBusyShare: 1 }, log }
  return {
    folder,
    matchesDir,
    events: () => lines.map(({ event }) => event),
    async start(options = {}, own = rules) {
      const server = await serve(game, own, { ...usual, keepMatches: true, matchesDir, ...common, ...options })
      onTestFinished(() => server.close())
      return server
    },
  }
}

let postgres: PostgresProcess | undefined
let databases = 0
afterAll(() => postgres?.end())

/** Returns the URL of a new database. The tests share one PostgreSQL, which the first of them starts. */
async function postgresUrl() {
  postgres ??= await startPostgres([])
  const name = `game_${++databases}`
  await postgres.sql(`CREATE USER ${name} PASSWORD 'secret'`)
  await postgres.sql(`CREATE DATABASE ${name} OWNER ${name}`)
  return `postgres://${name}:secret@127.0.0.1:${postgres.port}/${name}`
}

async function play(where, options = {}) {
  const room = await join(game, where, { retryMs: 30_000, ...options })
  onTestFinished(() => void room.leave())
  return room
}

const depthIn = (server, id = 'main') => server.rooms.get(id)?.world.miner.ownedBy(1)?.depth

it('a deploy loses no press, keeps a private room private, and lets spectators watch on', async () => {
  const { start } = await machine({ lobby: true, spectators: { minDelayMs: 0 } })
  const old = await start()
  const hall = await lobby(game, old.url)
  const ann = await play(await hall.create({ code: true }))
  hall.close()
  const fan = await spectate(game, old.url, { room: ann.id, delayMs: 0 })
  onTestFinished(() => void fan.leave())
  await ann.request('earn')
  ann.press('dig')
  await old.drain()
  const next = await start()
  expect(await ann.request('earn')).toEqual({ gold: 2 })
  await soon(() => depthIn(next, ann.id)).toBe(2)
  ann.press('dig')
  await soon(() => depthIn(next, ann.id)).toBe(3)
  await soon(() => [fan.stats.reconnects > 0, fan.open]).toEqual([true, true])
  const again = await lobby(game, next.url)
  onTestFinished(() => again.close())
  expect([(await again.find(ann.id)).room, again.rooms]).toEqual([ann.id, []])
})

it('a ranked match is rated by the next server', LONG, async () => {
  const { start } = await machine({ lobby: { queues: { duel: { teams: 2, size: 1 } } } })
  const old = await start()
  const [ann, bob] = await Promise.all(
    ['Ann', 'Bob'].map(async (name) => {
      const hall = await lobby(game, old.url, { name })
      onTestFinished(() => hall.close())
      return { hall, room: await play(await hall.queue('duel')) }
    }),
  )
  await soon(() => old.rooms.get(ann.room.id).ranked.state).toBe('playing')
  await old.drain()
  await start()
  await ann.room.request('earn')
  await ann.room.leave()
  const top = async () => (await bob.hall.board('duel')).top.map(({ name }) => name)
  await expect.poll(top, { timeout: 30_000, interval: 600 }).toEqual(['Bob', 'Ann'])
})

it('the journal has each answered request, also in a room that idles in between', LONG, async () => {
  const { start, folder, matchesDir } = await machine()
  const earn = (room) => ({ gold: ++room.world.miner.ownedBy(1).depth })
  const plain = { onJoin: rules.onJoin, messages: { earn } }
  const old = await start({ development: false }, plain)
  const ann = await play(old.url)
  for (let times = 0; times < 3; times++) {
    await soon(() => old.stats.resting).toBe(1)
    await ann.request('earn')
  }
  // This is what a crash would leave now.
  cpSync(`${matchesDir}/main.journal`, `${folder}/crashed/main.journal`)
  await old.close()
  await start({ matchesDir: `${folder}/crashed` }, plain)
  expect(await ann.request('earn')).toEqual({ gold: 5 })
})

it.each([
  ['is cut off', 'journal-damaged', {}],
  ['is left to a server without keepMatches', 'listening', { keepMatches: false }],
])('if the journal %s, the match ends, and the character is whole', LONG, async (_, event, options) => {
  const { start, matchesDir, events } = await machine()
  const old = await start()
  const ann = await play(old.url, { guest: 'the-secret-of-ann' })
  await ann.request('earn')
  await old.drain()
  truncateSync(`${matchesDir}/main.journal`, statSync(`${matchesDir}/main.journal`).size - 9)
  await start(options)
  await soon(() => ann.open).toBe(false)
  const again = await ann.joinAgain()
  onTestFinished(() => void again.leave())
  expect(await again.request('earn')).toEqual({ gold: 2 })
  expect(events()).toContain(event)
})

it('a second server on the same folder takes no match, and says why', LONG, async () => {
  const { start, events } = await machine({ port: 0, database: 'memory' })
  await play((await start()).url)
  const second = await start()
  await play(second.url, { room: 'other' })
  expect([...second.rooms.keys()]).toEqual(['other'])
  expect(events()).toContain('journal-failed')
})

it.skipIf(findServer('postgres') === undefined)(
  'rooms go through PostgreSQL, only within their deployment',
  LONG,
  async () => {
    const database = await postgresUrl()
    const start = async (options) => (await machine({ database })).start(options)
    const old = await start()
    const ann = await play(old.url)
    await ann.request('earn')
    await play((await start({ deployment: 'staging' })).url)
    await play((await start({ keepsOnDiskOnly: true })).url)
    expect(old.rooms.size).toBe(1)
    const next = await start()
    expect([(await play(next.url)).seat, old.rooms.size]).toEqual([2, 0])
    await next.drain()
    expect(await ann.request('earn')).toEqual({ gold: 2 })
  },
)

it.each([
  ['changes a character', (server) => server.accounts.change('ann', [{ path: 'gold', add: 10 }]), 1],
  ['deletes an account', (server) => server.accounts.delete('ann')],
  [
    'closes a room in the console',
    async ({ port }) => {
      const request = {
        method: 'POST',
        headers: { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' },
      }
      const url = `http://127.0.0.1:${port}/dashboard/api/room.close`
      // The action is refused while the resumed room waits for its players.
      const status = async () => (await fetch(url, { ...request, body: '{"room":"main"}' })).status
      await expect.poll(status, { timeout: 30_000, interval: 500 }).toBe(200)
    },
  ],
])('an operator who %s before the first client reaches the stored match', LONG, async (_, act, players = 0) => {
  const { start, events } = await machine({
    port: 0,
    authenticate: ({ auth }) => ({ id: auth }),
    console: { changeTokens: [{ name: 'op', token: TOKEN }] },
  })
  const old = await start()
  await (await play(old.url, { auth: 'ann' })).request('earn')
  await old.drain()
  const next = await start()
  await act(next)
  await soon(() => next.stats.players).toBe(players)
  expect(events()).toContain('matches-resumed')
  expect(events()).not.toContain('run-lost')
})

it.skipIf(findServer('postgres') === undefined)('a plain server that drains passes its world on', LONG, async () => {
  const setting = { database: await postgresUrl(), keepMatches: false }
  const start = async () => (await machine(setting)).start({}, { ...rules, lasting: true })
  const old = await start()
  await (await play(old.url)).request('earn')
  const next = await start()
  void old.drain({ timeoutMs: 600_000 })
  await play(next.url)
  expect([next.rooms.get('main').players.size, old.rooms.size]).toEqual([1, 0])
})
