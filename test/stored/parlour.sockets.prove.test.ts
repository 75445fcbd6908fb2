/** Opens the archives that `record/parlour.ts` has stored. It says what happened in them. */
import { readFileSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { game } from './games/parlour.ts'
import { asGuest, startBuilt } from './mine-server.ts'
import { SERVER_SET_UPS } from './served-match.ts'
import { postgresForDumps, releasesSince, unpackStored } from './stored-files.ts'

const SOURCE = `export * from ${JSON.stringify(new URL('games/parlour.ts', import.meta.url))}`
const loadDump = postgresForDumps()

describe.each(releasesSince('0.9.0'))('a room of %s has its private state, saved seats and kick', (release) => {
  it.for(SERVER_SET_UPS)('$name, on $database', async ({ name, database, flags }, { skip }) => {
    const folder = unpackStored(release, `parlour-${name}`)
    const url = database === 'PostgreSQL' && (await loadDump(readFileSync(`${folder}/dump.sql`), skip))
    const server = startBuilt(folder, SOURCE, url ? [...flags, `--database=${url}`] : flags)
    onTestFinished(() => server.stop('SIGKILL'))
    async function sit(guest: string) {
      const client = await join(game, await server.url(), { ...asGuest(guest), room: 'table' })
      onTestFinished(() => client.leave())
      return client
    }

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
    await expect(sit('cy')).rejects.toThrow('Out.')
  })
})
