/** Runs `npm run shard` as its own process, and reads its log. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { LogLine } from '@tickmesh/server'
import { afterEach, expect, it } from 'vitest'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'

const program = fileURLToPath(new URL('../src/shard.ts', import.meta.url))
const shards: ChildProcess[] = []
afterEach(() => {
  for (const shard of shards.splice(0)) shard.kill('SIGKILL')
})

function start(level: string, ...flags: string[]) {
  const args = [...SOURCE_FLAGS, program, '--port', '0', '--cluster-port', '0', ...flags]
  const shard = spawn(process.execPath, args, {
    env: { ...process.env, LOG_LEVEL: level },
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  shards.push(shard)
  const lines: LogLine[] = []
  const reader = createInterface({ input: shard.stderr })
  // Throws, and so ends the test, if a line is no JSON.
  reader.on('line', (line) => lines.push(JSON.parse(line)))
  return {
    lines,
    async logs(event: string) {
      while (!lines.some((line) => line.event === event)) await once(reader, 'line')
    },
    async stop() {
      shard.kill('SIGTERM')
      const [code] = await once(shard, 'close')
      return code
    },
  }
}

it('a shard logs JSON, with the events of the reference', async () => {
  const shard = start('info')
  await shard.logs('cluster-view')
  await shard.logs('listening')
  expect(await shard.stop()).toBe(0)
  expect(shard.lines.map(({ event }) => event)).toContain('cluster-life-began')
}, 120_000)

it('what the bots of a shard complain about is in its log, as JSON', async () => {
  const shard = start('info', '--bots', '1', '--name', 'a', '--found', 'a,b')
  await shard.logs('bots')
  expect(await shard.stop()).toBe(0)
  expect(shard.lines.find(({ event }) => event === 'bots')?.level).toBe('warn')
}, 120_000)

it('LOG_LEVEL sets what a shard logs, and --log-level wins', async () => {
  const talks = start('silent', '--log-level', 'info')
  await talks.logs('cluster-view')
  expect(await talks.stop()).toBe(0)
  const tooBusy = start('warn', '--weight', '101')
  await tooBusy.logs('not-started')
  expect(tooBusy.lines).toMatchObject([
    {
      level: 'error',
      message: expect.stringContaining('--weight is "101", but it must be a whole number from 1 to 100.'),
    },
  ])
}, 120_000)
