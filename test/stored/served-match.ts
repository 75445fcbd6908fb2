/** Runs the game `dice`, which has events, with `tickmesh start` of this checkout. */
import assert from 'node:assert'
import { setTimeout as wait } from 'node:timers/promises'
import { join } from 'tickmesh/client'
import type { Room } from 'tickmesh/server'
import { BUILD, loadProgram, type Moment, momentOf, ROOM } from './match-facts.ts'
import { asGuest, SHARD, startBuilt } from './mine-server.ts'

/** Each has archives in `servers`. Without `hasJournals`, only the database is left. */
export const SERVER_SET_UPS = [
  {
    name: 'cluster-killed',
    signal: 'SIGKILL',
    database: 'PostgreSQL',
    flags: SHARD,
    hasJournals: true,
    lasting: false,
  },
  { name: 'handover', signal: 'SIGTERM', database: 'PostgreSQL', flags: [], hasJournals: false, lasting: false },
  { name: 'world-saved', signal: 'SIGTERM', database: 'SQLite', flags: [], hasJournals: false, lasting: true },
  { name: 'world-killed', signal: 'SIGKILL', database: 'SQLite', flags: [], hasJournals: true, lasting: true },
] as const

export interface Served {
  readonly lasting: boolean
  readonly flags: readonly string[]
}

/** What the server's process runs. It prints each room that it restores. */
export async function servedProgram({ lasting }: Served) {
  const { game, rules } = await loadProgram('dice', { build: BUILD })
  const onRestore = (room: Room) =>
    void process.stdout.write(`restored ${JSON.stringify(momentOf(game, room, room.world))}\n`)
  const options = { graceMs: 120_000, limits: { maxBusyShare: 1 } }
  // The build stays the same, so this must never run.
  const upgrade = { entities: { bell: () => assert.fail('the world was converted') } }
  return { game, rules: { ...rules, lasting, onRestore, upgrade }, options }
}

export function startServed(folder: string, served: Served) {
  const source = `import { servedProgram } from ${JSON.stringify(import.meta.url)}
    export const { game, rules, options } = await servedProgram(${JSON.stringify(served)})`
  const server = startBuilt(folder, source, served.flags)
  const enter = async (name: string) =>
    join((await servedProgram(served)).game, await server.url(), { ...asGuest(name), room: ROOM })
  return {
    ...server,
    enter,
    /** Lets a new player join the stored room, and returns that room as `onRestore` saw it. */
    async restored(): Promise<Moment> {
      await (await enter('dan')).leave()
      for (let waitedMs = 0; waitedMs < 5_000; waitedMs += 50) {
        const json = /^restored (.*)\n/m.exec(server.output())?.[1]
        if (json !== undefined) return JSON.parse(json)
        await wait(50)
      }
      throw new Error(`The server did not restore the room: ${server.output()}`)
    },
  }
}
