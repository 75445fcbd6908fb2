/** A real page and a real shard of 0.9.0, which speak protocol 4, meet today's server. */
import { fork } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { dirname, join as pathOf } from 'node:path'
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { SOURCE_FLAGS } from '../../scripts/rigs/source-flags.ts'
import { hasLastRelease, LAST_RELEASE, unpackRelease } from '../differential/release-sources.ts'
import { openTab } from './browser-tab.ts'
import { mineOf } from './games/mine.ts'

const PATIENCE = { timeout: 60_000 }
const REMEDY = 'Stop all shards of the older release, and start them with the newer one'
const { game, rules } = mineOf()

interface Facts {
  freedPort?: number
  seat?: number
  closed?: string
  reloadsWith?: [string, string][]
  address?: string
  logged?: string
}

describe.skipIf(!hasLastRelease)('after the protocol was raised', { timeout: 180_000 }, () => {
  let release = ''
  beforeAll(() => {
    release = unpackRelease(LAST_RELEASE)
    for (const file of ['last-protocol-peer.ts', 'browser-tab.ts', 'games/mine.ts'])
      cpSync(pathOf(import.meta.dirname, file), pathOf(release, 'tickmesh/peer', file))
  }, PATIENCE.timeout)
  afterAll(() => rmSync(dirname(release), { recursive: true }))

  function startOld(...words: string[]) {
    const program = pathOf(release, 'tickmesh/peer/last-protocol-peer.ts')
    const child = fork(program, words, { execArgv: [...SOURCE_FLAGS], cwd: release })
    onTestFinished(() => void child.kill('SIGKILL'))
    const facts: Facts = {}
    const log: string[] = []
    child.on('message', (fact: Facts) => (fact.logged ? log.push(fact.logged) : Object.assign(facts, fact)))
    return { child, facts, log }
  }

  async function startShard(seeds: string[]) {
    const log: string[] = []
    const server = await serve(
      defineGame({ id: 'empty', input: {}, entities: {} }),
      {},
      {
        ...{ host: '127.0.0.1', port: 0 },
        log: ({ event, message }) => log.push(`${event}: ${message}`),
        cluster: { cluster: 'mixed', name: 'new', port: 0, join: seeds, found: 'alone' },
      },
    )
    onTestFinished(() => server.close())
    const views = () => server.cluster?.status()?.views
    const members = () => views()?.view?.members.map(({ name }) => name)
    return { address: server.cluster?.address ?? '', log, views, members }
  }

  it('an open page reloads, and has its seat in the kept match', async () => {
    const matchesDir = pathOf(release, 'journals')
    const { facts } = startOld('page', matchesDir)
    await expect.poll(() => facts.freedPort, PATIENCE).toBeDefined()
    const options = { host: '127.0.0.1', port: facts.freedPort ?? 0, graceMs: 120_000, database: `${matchesDir}.db` }
    const server = await serve(game, rules, { ...options, log: () => {}, keepMatches: true, matchesDir })
    onTestFinished(() => server.close())
    await expect.poll(() => facts.reloadsWith, PATIENCE).toBeDefined()
    expect(facts).toMatchObject({ closed: 'PROTOCOL_MISMATCH', seat: 2 })

    const tab = openTab(server.url)
    for (const [key, value] of facts.reloadsWith ?? []) tab.storage.set(key, value)
    for (const [name, value] of Object.entries(tab.globals)) vi.stubGlobal(name, value)
    onTestFinished(() => void vi.unstubAllGlobals())
    const room = await join(game, server.url, { room: 'pit', resumeAfterReload: true })
    onTestFinished(() => room.leave())
    expect([room.seat, room.players.size, room.attributes.holes]).toEqual([2, 2, 1])
    expect(await room.request('dig', { depth: 1 })).toEqual({ gold: 13 })
  })

  it('an old shard cannot join, and both logs say what to do', async () => {
    const shard = await startShard([])
    await expect.poll(shard.members, PATIENCE).toEqual(['new'])
    const old = startOld('shard', shard.address)
    await expect.poll(() => old.log.join('\n'), PATIENCE).toMatch(new RegExp(`refused: .*protocol 4\\. ${REMEDY}`))
    expect(shard.log.join('\n')).toMatch(new RegExp(`other-protocol: old at .* speaks protocol 4 .*${REMEDY}`))
    // By then, it has asked to join several times.
    await expect.poll(() => old.log.join('\n'), PATIENCE).toContain('waiting: ')
    expect(shard.members()).toEqual(['new'])
  })

  it('a new shard neither joins an old cluster nor starts its own, until the old shard has stopped', async () => {
    const old = startOld('shard')
    await expect.poll(() => old.facts.address, PATIENCE).toBeDefined()
    const shard = await startShard([old.facts.address ?? ''])
    await expect.poll(() => shard.log.join('\n'), PATIENCE).toMatch(new RegExp(`waiting: .*${REMEDY}`))
    expect(shard.views()).toMatchObject({ phase: 'founding', waitsFor: expect.stringContaining(REMEDY) })
    old.child.kill('SIGKILL')
    await expect.poll(shard.members, PATIENCE).toEqual(['new'])
  })
})
