/** The last release has no private state. Its real server meets the rooms that one of today has left. */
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
  const rules = defineRules(game, { lasting, ...(hasState && { state: { initial: () => ({ deck: [] }) } }) })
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
  return { game, rules, load, start }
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

  it.each([false, true])(
    'opens a world with a kick and a saved seat, but no state (journal: %s)',
    async (keepMatches) => {
      const { folder, today, last } = await releases(true, false)
      const options = { database: join(folder, 'game.db'), keepMatches, ...(keepMatches && { matchesDir: folder }) }
      const first = await today.start(options)
      const { room } = await first.enter()
      await first.enter()
      room.setGrace(86_400_000)
      room.kick(room.players.get(2), 'Out.')
      room.spawn('chip', { worth: 5 })
      await room.save()
      await first.server.close()

      const back = await last.start(options)
      const woken = (await back.enter()).room
      expect([woken.world.chip.at(0).worth, woken.players.size]).toEqual([5, keepMatches ? 2 : 1])
    },
  )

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
