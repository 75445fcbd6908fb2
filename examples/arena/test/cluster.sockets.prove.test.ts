/** Runs `npm run cluster` with real shards, and sends it commands. */
import { expect, it, type TestContext } from 'vitest'
import { ClusterCommand, startCluster } from './cluster-command.ts'

async function start({ onTestFinished }: TestContext, ...flags: string[]): Promise<ClusterCommand> {
  const command = await startCluster(...flags)
  onTestFinished(() => void command.child.kill('SIGKILL'))
  return command
}

function pids(rows: Map<string, string>): number[] {
  return [...rows.values()].flatMap((row) => {
    const [, , pid] = row.split(/\s+/)
    return /^\d+$/.test(pid ?? '') ? [Number(pid)] : []
  })
}

function lives(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}

const inState = (rows: Map<string, string>, shard: string, state: string): boolean =>
  rows.get(shard)?.split(/\s+/)[1] === state

it.concurrent('a cluster obeys kill, start, freeze, drain, add and quit, and leaves no process behind', async (context) => {
  const cluster = await start(context, '--bots', '4')
  let rows = await cluster.table('4 players in one membership', (_, summary) =>
    /^3 shards, one membership, .*\b4 players/.test(summary),
  )
  const seen = new Set(pids(rows))
  expect(seen.size).toBe(3)

  cluster.order('kill 2')
  await cluster.table(
    'two in one membership',
    (now, summary) =>
      inState(now, 'shard-2', 'dead') &&
      /^2 shards, one membership/.test(summary) &&
      / 2 {2}\d+ ms/.test(now.get('shard-1') ?? ''),
  )
  cluster.order('start 2')
  rows = await cluster.table(
    'three again',
    (now) => inState(now, 'shard-2', 'running') && / 3 {2}\d+ ms/.test(now.get('shard-2') ?? ''),
  )
  for (const pid of pids(rows)) seen.add(pid)

  cluster.order('freeze 3')
  await cluster.table('one frozen', (now) => inState(now, 'shard-3', 'frozen'))
  cluster.order('freeze 3')
  await cluster.table('none frozen', (now) => / 3 {2}\d+ ms/.test(now.get('shard-3') ?? ''))

  cluster.order('drain 1')
  await cluster.table(
    'one left',
    (now, summary) => inState(now, 'shard-1', 'left') && /^2 shards, one membership/.test(summary),
  )
  cluster.order('add')
  cluster.order('start 1')
  rows = await cluster.table(
    'four',
    (now, summary) =>
      now.size === 4 && / 4 {2}\d+ ms/.test(now.get('shard-1') ?? '') && /^4 shards, one membership/.test(summary),
  )
  for (const pid of pids(rows)) seen.add(pid)
  await cluster.table('4 players', (_, summary) => /\b4 players/.test(summary))

  cluster.order('nonsense')
  cluster.order('kill')
  cluster.order('kill 9')
  cluster.order('quit')
  expect(await cluster.exited).toBe(0)
  expect(cluster.output).toContain('"nonsense" is no command')
  expect(cluster.output).toContain('Which shard?')
  expect(cluster.output).toContain('There is no shard 9.')
  expect([...seen].filter(lives)).toEqual([])
  expect(seen.size).toBe(6)
}, 120_000)

it.concurrent('a second cluster on the same ports fails with PORT_IN_USE, and all shards end when their supervisor is killed', async (context) => {
  const cluster = await start(context, '--bots', '0', '--shards', '2')
  const rows = await cluster.table(
    'two in one membership',
    (now, summary) =>
      now.size === 2 && / 2 {2}\d+ ms/.test(now.get('shard-1') ?? '') && /^2 shards, one membership/.test(summary),
  )
  const all = pids(rows)
  expect(all).toHaveLength(2)
  const second = new ClusterCommand([...cluster.child.spawnargs.slice(-8)])
  context.onTestFinished(() => void second.child.kill('SIGKILL'))
  expect(await second.exited).toBe(1)
  expect(second.output).toContain('PORT_IN_USE')
  expect(second.output).toContain('choose other ports')
  cluster.order('freeze 2')
  await cluster.table('one frozen', (now) => inState(now, 'shard-2', 'frozen'))
  cluster.child.kill('SIGKILL')
  await expect.poll(() => all.filter(lives), { timeout: 10_000 }).toEqual([])
}, 120_000)
