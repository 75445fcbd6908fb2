/** Runs the game `mine` with `tickmesh start` of this checkout. Its journals and its SQLite file are in `folder/data`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { FOR_LIGHT_LOAD } from '../../scripts/rigs/source-flags.ts'

const ROOT = join(import.meta.dirname, '../..')
const GAME = new URL('games/mine.ts', import.meta.url)

export const SHARD = ['--cluster=mine', '--name=shard-1', '--cluster-port=0', '--data-dir=data/cluster', '--standby=0']

/** Each has an archive `kept-<name>`. That of the handover has only the database, and no volume. */
export const SET_UPS = [
  { name: 'single-stopped', signal: 'SIGTERM', database: 'SQLite', flags: [] },
  { name: 'single-killed', signal: 'SIGKILL', database: 'SQLite', flags: [] },
  { name: 'shards-stopped', signal: 'SIGTERM', database: 'SQLite', flags: ['--shards=2'] },
  { name: 'shards-killed', signal: 'SIGKILL', database: 'SQLite', flags: ['--shards=2'] },
  { name: 'cluster-stopped', signal: 'SIGTERM', database: 'PostgreSQL', flags: SHARD },
  { name: 'cluster-killed', signal: 'SIGKILL', database: 'PostgreSQL', flags: SHARD },
  { name: 'handover', signal: 'SIGTERM', database: 'PostgreSQL', flags: [] },
] as const

export const asGuest = (name: string) => ({ guest: `the-secret-of-the-guest-${name}`, retryMs: 60_000 })

export function startMine(folder: string, flags: readonly string[], pays = true) {
  const source = `import { mineOf } from ${JSON.stringify(GAME)}
    export const { game, rules, options } = mineOf(${pays})`
  return startBuilt(folder, source, flags)
}

export function startBuilt(folder: string, source: string, flags: readonly string[]) {
  for (const part of ['server', 'page']) mkdirSync(join(folder, 'dist', part), { recursive: true })
  writeFileSync(join(folder, 'dist/page/index.html'), '<!doctype html>')
  writeFileSync(join(folder, 'dist/server/game.mjs'), source)
  const command = [join(ROOT, 'tickmesh/src/cli/main.ts'), 'start', '--keep-matches', '--host=127.0.0.1', '--port=0']
  const env = { ...process.env, NODE_ENV: 'production', TICKMESH_TRUST_LOOPBACK: 'true' }
  const child = spawn(process.execPath, [...FOR_LIGHT_LOAD, ...command, ...flags], { cwd: folder, env })
  const closed = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data))
  return {
    output: () => output,
    /** The payouts that were attempted, each once, with room, data and id. */
    payouts: () => [...new Set(output.match(/^payout .*/gm))].sort(),
    async url(): Promise<string> {
      for (; child.exitCode === null && child.signalCode === null; await wait(50)) {
        const port = /http:\/\/(?:localhost|127\.0\.0\.1):(\d+)/.exec(output)?.[1]
        if (port !== undefined) return `ws://127.0.0.1:${port}/tickmesh`
      }
      throw new Error(`The server did not start: ${output}`)
    },
    async stop(signal: NodeJS.Signals): Promise<void> {
      child.kill(signal)
      await closed
    },
  }
}
