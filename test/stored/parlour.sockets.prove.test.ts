/** Opens the archives that `record/parlour.ts` has stored. It says what happened in them. */
import { readFileSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { game } from './games/parlour.ts'
import { asGuest, startBuilt } from './mine-server.ts'
import { SERVER_SET_UPS } from './served-match.ts'
import { postgresForDumps, releasesSince, unpackStored } from './stored-files.ts'

const SOURCE = `export * from ${JSON.stringify(new URL('games/parlour.ts', import.meta.url))}`
const TOKEN = 'a-token-that-may-change'
const loadDump = postgresForDumps()

describe.each(releasesSince('0.9.0'))('a room of %s has its private state, saved seats and kick', (release) => {
  const cases = SERVER_SET_UPS.flatMap((setUp) => ['first', 'last'].map((lifts) => ({ ...setUp, lifts })))
  it.for(cases)('$name, on $database, and the kick is lifted $lifts', async (setUp, { skip }) => {
    const { name, database, lifts } = setUp
    const flags = [...setUp.flags, `--console-change-tokens=ann:${TOKEN}`]
    const folder = unpackStored(release, `parlour-${name}`)
    const url = database === 'PostgreSQL' && (await loadDump(readFileSync(`${folder}/dump.sql`), skip))
    const server = startBuilt(folder, SOURCE, url ? [...flags, `--database=${url}`] : flags)
    onTestFinished(() => server.stop('SIGKILL'))
    async function sit(guest: string) {
      const client = await join(game, await server.url(), { ...asGuest(guest), room: 'table' })
      onTestFinished(() => client.leave())
      return client
    }
    async function call(action: string, args = {}) {
      const url = new URL(`/dashboard/api/${action}`, (await server.url()).replace('ws', 'http'))
      const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${TOKEN}` }
      const answer = await fetch(url, { method: 'POST', headers, body: JSON.stringify({ room: 'table', ...args }) })
      return answer.json()
    }
    async function lift() {
      const listed = { kicks: [{ id: expect.any(String), message: 'Out.' }] }
      await expect.poll(() => call('room.kicks'), { timeout: 30_000 }).toMatchObject(listed)
      const [{ id }] = (await call('room.kicks')).kicks
      expect(await call('room.lift-kick', { id })).toEqual({})
    }

    if (lifts === 'first') await lift()
    // Without his saved seat, Bob would get the first.
    const bob = await sit('bob')
    const seats = [...bob.players.values()].map(({ seat, attributes }) => [seat, attributes.cards])
    expect(Object.fromEntries(seats), server.output()).toEqual({ 1: 2, 2: 1 })
    const ann = await sit('ann')
    expect([ann.seat, ann.state, bob.seat, bob.state]).toEqual([
      ...[1, { hand: ['ace', 'king'], left: 1 }],
      ...[2, { hand: ['Ölkarte'], left: 1 }],
    ])
    expect(ann.attributes.drawers).toEqual([1, 2, 1])
    const chips = () => [...ann.debug.server.chip].map(({ owner, worth }) => `${owner}: ${worth}`)
    await expect.poll(chips, { timeout: 30_000 }).toEqual(['1: 3', '2: 2', '1: 1'])
    if (lifts === 'last') await expect(sit('cy')).rejects.toThrow('Out.').then(lift)
    await sit('cy')
  })
})
