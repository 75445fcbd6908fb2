/** The last release has no private state and no saved seats. Its real server meets the rooms that one of today has left. */
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { folderOfRelease, hasLastRelease, LAST_RELEASE } from '../cluster/last-release/peers.ts'
import { type PostgresProcess, startPostgres } from './postgres-process.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 90_000 })

const CAUSE = 'the private state of the room needs Tickmesh 0.9.0 or later'
const TODAY = new URL('../..', import.meta.url).pathname

async function releaseIn(root: string, { hasState = false, lasting = false }) {
  const load = (path: string) => import(join(root, path))
  const { defineGame, defineRules, int, stateOf } = await load('tickmesh/src/index.ts')
  const { serve } = await load('tickmesh/src/server.ts')
  const client = await load('tickmesh/src/client.ts')
  const game = defineGame({
    ...{ id: 'cards', edition: 5, input: {}, entities: { chip: { fields: { worth: int(0, 9) } } } },
    ...(hasState && { state: stateOf() }),
  })
  const left: number[] = []
  const onLeave = (_room, player) => void left.push(player.seat)
  const rules = defineRules(game, { lasting, onLeave, ...(hasState && { state: { initial: () => ({ deck: [] }) } }) })
  async function start(options: object) {
    const lines: string[] = []
    const server = await serve(game, rules, {
      ...{ host: '127.0.0.1', port: 0, keepMatches: false, limits: { maxBusyShare: 1 } },
      log: ({ event, message }) => lines.push(`${event}: ${message}`),
      ...options,
    })
    onTestFinished(() => server.close())
    const enter = async (room = 'table') => {
      const player = await client.join(game, server.url, { room, link: 'websocket' })
      onTestFinished(() => player.leave())
      return { player, room: server.rooms.get(room) }
    }
    return { server, enter, log: () => lines.join('\n') }
  }
  return { game, rules, load, start, left }
}

async function releases(lasting: boolean, hasState = true) {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-rollback-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const today = await releaseIn(TODAY, { hasState, lasting })
  return { folder, today, last: await releaseIn(folderOfRelease(LAST_RELEASE), { lasting }) }
}

describe.skipIf(!hasLastRelease)('the last release', () => {
  it('refuses a saved world with a state, and leaves it as it is', async () => {
    const { folder, today, last } = await releases(true)
    const options = { database: join(folder, 'game.db') }
    const first = await today.start(options)
    ;(await first.enter()).room.state.deck.push(7)
    await first.server.close()

    const back = await last.start(options)
    await expect(back.enter()).rejects.toThrow(CAUSE)
    await back.server.close()
    expect((await (await today.start(options)).enter()).room.state).toEqual({ deck: [7] })
  })

  it.each(['stop', 'crash'])('sets a journal with a state aside whole, after a %s', async (end) => {
    const { folder, today, last } = await releases(false)
    const [matchesDir, copy] = [join(folder, 'matches'), join(folder, 'copy')]
    const first = await today.start({ keepMatches: true, matchesDir })
    const { room } = await first.enter()
    room.state.deck.push(7)
    // A join is confirmed only when the journal has its tick.
    await first.enter()
    if (end === 'stop') await first.server.close()
    cpSync(matchesDir, copy, { recursive: true, filter: (path) => path === matchesDir || path.endsWith('.journal') })
    const [options, path] = [{ keepMatches: true, matchesDir: copy }, join(copy, 'table.journal')]
    const journal = readFileSync(path)

    const back = await last.start(options)
    await back.enter('other')
    await vi.waitFor(() => expect(back.log()).toContain(CAUSE), 10_000)
    expect(back.server.rooms.get('table')).toBeUndefined()
    await back.server.close()
    expect(readFileSync(`${path}.lost`)).toEqual(journal)

    renameSync(`${path}.lost`, path)
    expect((await (await today.start(options)).enter()).room.state).toEqual({ deck: [7] })
  })

  it('makes no last save of a world from a journal with a state', async () => {
    const { folder, today, last } = await releases(true)
    const options = { database: join(folder, 'game.db'), keepMatches: true, matchesDir: join(folder, 'matches') }
    const first = await today.start(options)
    const { room } = await first.enter()
    room.state.deck.push(7)
    await room.save()
    await first.server.close()

    const back = await last.start(options)
    await back.enter('other')
    await vi.waitFor(() => expect(back.log()).toContain(CAUSE), 10_000)
    await expect(back.enter()).rejects.toThrow()
    await back.server.close()
    const again = await today.start(options)
    expect((await vi.waitFor(() => again.enter(), { timeout: 30_000, interval: 500 })).room.state).toEqual({
      deck: [7],
    })
  })

  it('declines the live migration of a room with a state', async () => {
    const { today, last } = await releases(false)
    const { Lab } = await today.load('tickmesh/src/testing/lab.ts')
    const lab = new Lab({ game: today.game, rules: today.rules, seed: 1 })
    const standby = { heldTick: Number.POSITIVE_INFINITY, urls: [], append() {} }
    lab.host.runner.openRoom('main', { epoch: [1, 1, 1], standby })
    await lab.run(100)
    const keyframe = lab.host.runner.rooms.get('main').backup.keyframe('for-upgrade')
    const { upgraderOf } = await last.load('server/src/room/backup/upgrade-room.ts')
    expect(() => upgraderOf(last).upgrade(keyframe)).toThrow(CAUSE)
  })

  /** Leaves a world with a chip and a kick. With a `graceMs`, it also has a saved seat. */
  async function tableWithKick(keepMatches: boolean, graceMs?: number | 'match') {
    const { folder, today, last } = await releases(true, false)
    const options = { database: join(folder, 'game.db'), keepMatches, ...(keepMatches && { matchesDir: folder }) }
    const first = await today.start(options)
    const { room } = await first.enter()
    await first.enter()
    if (graceMs !== undefined) room.setGrace(graceMs)
    // Only the seat of a client that has played is saved.
    await vi.waitFor(() => expect(room.players.get(1).stats.rttMs).toBeGreaterThan(0), 4_000)
    room.kick(room.players.get(2), 'Out.')
    room.spawn('chip', { worth: 5 })
    await vi.waitFor(() => expect(today.left).toEqual([2]))
    await room.save()
    await first.server.close()
    return { today, last, options }
  }

  it('opens a world with a kick, but no saved seat', async () => {
    const { last, options } = await tableWithKick(false)
    expect((await (await last.start(options)).enter()).room.world.chip.at(0).worth).toBe(5)
  })

  it('refuses a world with a saved seat, and opens it once the seat has ended', async () => {
    const { today, last, options } = await tableWithKick(false, 86_400_000)
    const back = await last.start(options)
    await expect(back.enter()).rejects.toThrow('the saved seats of the room need Tickmesh 0.9.0 or later')
    await back.server.close()

    const again = await today.start(options)
    const { room } = await again.enter()
    expect([today.left, room.players.size]).toEqual([[2], 2])
    room.close()
    await vi.waitFor(() => expect(today.left).toEqual([2, 1, 2]))
    await again.server.close()
    expect((await (await last.start(options)).enter()).room.world.chip.at(0).worth).toBe(5)
  })

  it.each([86_400_000, 'match'] as const)('refuses a journal with a seat for %s, and keeps that seat', async (ms) => {
    const { today, last, options } = await tableWithKick(true, ms)
    const back = await last.start(options)
    await expect(back.enter()).rejects.toThrow('It stays as it is')
    await back.server.close()

    const again = await today.start(options)
    const { room } = await again.enter()
    expect([room.world.chip.at(0).worth, room.players.size, last.left]).toEqual([5, 2, []])
    room.close()
    await vi.waitFor(() => expect(today.left).toEqual([2, 1, 2]))
    await again.server.close()
    expect((await (await last.start(options)).enter()).room.world.chip.at(0).worth).toBe(5)
  })

  describe.skipIf(findServer('postgres') === undefined)('with PostgreSQL', () => {
    let postgres: PostgresProcess
    beforeAll(async () => {
      postgres = await startPostgres([])
    })
    afterAll(() => postgres?.end())

    it('sets a room with a state aside that it gets in a handover', async () => {
      const { folder, today, last } = await releases(false)
      await postgres.sql('CREATE DATABASE game')
      const database = `postgres://admin@127.0.0.1:${postgres.port}/game?sslmode=disable`
      const on = (volume: string) => ({ database, keepMatches: true, matchesDir: join(folder, volume) })
      const first = await today.start(on('old'))
      ;(await first.enter()).room.state.deck.push(7)
      await first.server.close()

      const back = await last.start(on('new'))
      await back.enter('other')
      await vi.waitFor(() => expect(back.log()).toContain(CAUSE), 10_000)
      await back.server.close()
      const path = join(folder, 'new', 'table.journal')
      renameSync(`${path}.lost`, path)
      expect((await (await today.start(on('new'))).enter()).room.state).toEqual({ deck: [7] })
    })
  })
})
