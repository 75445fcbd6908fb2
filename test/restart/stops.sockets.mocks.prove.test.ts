/** How a real server, alone or as a shard, stops with a bad disk or with an unfinished match. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { defineGame, request } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve, stopOnSignals } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { REAL_DISK } from '../../server/src/journal/file-system.ts'

// A stop would start the watchdog of the test's own process.
vi.mock('../../server/src/platform/watchdog.ts', async (real) => ({ ...(await real()), endProcessAfter() {} }))

const soon = (read) => expect.poll(read, { timeout: 30_000, interval: 20 })
const messages = { toServer: { ping: request({}, {}) } }
const gameAt = (tickRate) => defineGame({ id: 'prize', tickRate, input: {}, entities: {}, messages })

function machine(setUp) {
  const matchesDir = mkdtempSync(`${tmpdir()}/tickmesh-stops-`)
  // The process does not really exit, so a write that has hung can still arrive.
  onTestFinished(() => rmSync(matchesDir, { recursive: true, maxRetries: 5 }))
  onTestFinished(() => vi.restoreAllMocks())
  const backend = { isDown: false, tried: new Set(), paid: new Set() }
  const pay = ({ id }) => {
    backend[backend.isDown ? 'tried' : 'paid'].add(id)
    if (backend.isDown) throw new Error('the backend is down')
  }
  const rules = {
    upgrade: false,
    messages: { ping: () => ({}) },
    effects: { pay },
    onDispose: (room) => room.effect('pay', 1),
  }
  const cluster = setUp === 'a shard' && {
    cluster: { cluster: 'prize', name: 'one', host: '127.0.0.1', port: 0, found: ['one'] },
  }
  async function start(room = 'den', game = gameAt(10)) {
    const options = { host: '127.0.0.1', logLevel: 'silent', limits: { maxBusyShare: 1 }, ops: { hangMs: 0 } }
    const server = await serve(game, rules, { ...options, keepMatches: true, matchesDir, ...cluster })
    onTestFinished(() => server.close())
    const enter = async () => {
      const player = await join(game, server.url, { room, link: 'websocket', retryMs: 30_000 })
      onTestFinished(() => void player.leave())
      await player.request('ping', {})
    }
    await enter()
    return { server, enter }
  }
  return { matchesDir, backend, start }
}

function exitCodeOf(server, timeoutMs) {
  return new Promise((resolve) => {
    vi.spyOn(process, 'exit').mockImplementation(resolve)
    onTestFinished(stopOnSignals(server, { timeoutMs }))
    process.listeners('SIGTERM').at(-1)('SIGTERM')
  })
}

it.each([
  ['a single server', 'hangs', 500, 1],
  ['a single server', 'fails', 30_000, 1],
  ['a shard', 'is slow', 30_000, 0],
  ['a shard', 'hangs', 500, 1],
])('%s whose disk %s, with %i ms to stop, exits with code %i', async (setUp, fault, timeoutMs, code) => {
  const { start, matchesDir } = machine(setUp)
  const { server } = await start()
  const { open } = REAL_DISK
  // The hang ends with the test, so that the server closes its files. Node throws if it collects an open one.
  const hang = Promise.withResolvers()
  onTestFinished(() => hang.resolve())
  const late = (...given) => (fault === 'is slow' ? wait(2_000) : hang.promise).then(() => open(...given))
  if (fault !== 'fails') vi.spyOn(REAL_DISK, 'open').mockImplementation(late)
  else {
    await soon(() => mkdirSync(`${matchesDir}/den.journal.new`)).toBeUndefined()
    const metrics = new URL('/metrics', server.url.replace('ws', 'http'))
    await soon(async () => (await fetch(metrics)).text()).toContain('tickmesh_rooms_unsaved 1')
  }
  expect(await exitCodeOf(server, timeoutMs)).toBe(code)
})

it.each([
  ['a single server', 'a new match'],
  ['a shard', 'another version'],
  ['a shard', 'a new match'],
])('%s leaves an unpaid prize to the next process, despite %s', async (setUp, what) => {
  const { start, backend, matchesDir } = machine(setUp)
  const { server, enter } = await start()
  backend.isDown = true
  const den = server.rooms.get('den')
  den.call(() => den.close())
  await soon(() => backend.tried.size).toBe(1)
  if (what === 'a new match') await enter()
  await server.close()
  backend.isDown = false
  await start('pit', gameAt(what === 'another version' ? 20 : 10))
  await soon(() => backend.paid).toEqual(backend.tried)
  await soon(() => readdirSync(matchesDir).filter((name) => name.endsWith('.ended'))).toEqual([])
})
