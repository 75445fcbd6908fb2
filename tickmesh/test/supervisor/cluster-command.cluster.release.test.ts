/** Runs `tickmesh cluster` with real shards, and sends it commands. */
import { afterAll, beforeAll, expect, it, type TestContext } from 'vitest'
import { SampleProject } from '../cli/sample-project.ts'
import { ClusterCommand, clusterIn, startCluster } from './cluster-command.ts'

const project = new SampleProject()
// The shards then add no bots of their own, which the table would count.
project.change('src/game.ts', 'fill: 3', 'fill: 0')
const program = clusterIn(project.folder)
beforeAll(async () => expect(await project.run('build').exited).toBe(0), 60_000)
afterAll(() => project.remove())

async function start({ onTestFinished }: TestContext, ...flags: string[]): Promise<ClusterCommand> {
  const command = await startCluster(program, ...flags)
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

it('a cluster obeys kill, start, freeze, drain, add and quit, and leaves no process behind', async (context) => {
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

it('a second cluster on the same ports fails with PORT_IN_USE, and all shards end when their supervisor is killed', async (context) => {
  const cluster = await start(context, '--bots', '0', '--shards', '2')
  const rows = await cluster.table(
    'two in one membership',
    (now, summary) =>
      now.size === 2 && / 2 {2}\d+ ms/.test(now.get('shard-1') ?? '') && /^2 shards, one membership/.test(summary),
  )
  const all = pids(rows)
  expect(all).toHaveLength(2)
  const second = new ClusterCommand(program, [...cluster.child.spawnargs.slice(-8)])
  context.onTestFinished(() => void second.child.kill('SIGKILL'))
  expect(await second.exited).toBe(1)
  expect(second.output.match(/PORT_IN_USE/g)).toHaveLength(1)
  expect(second.output).toContain('choose other ports')
  cluster.order('freeze 2')
  await cluster.table('one frozen', (now) => inState(now, 'shard-2', 'frozen'))
  cluster.child.kill('SIGKILL')
  await expect.poll(() => all.filter(lives), { timeout: 10_000 }).toEqual([])
}, 120_000)

it('roll leaves the cluster whole if a build does not start, and the bots follow to one that does', async (context) => {
  const next = new SampleProject()
  context.onTestFinished(() => next.remove())
  const cluster = await start(context, '--bots', '2', '--shards', '2', '--drain-ms', '500')
  const isWhole = (rows: Map<string, string>, summary: string) =>
    summary.includes(' 2 players') &&
    ['shard-1', 'shard-2'].every((name) => /running .* 2 +\d+ ms/.test(rows.get(name) ?? ''))
  const version = async () => {
    await cluster.table('a whole cluster with its bots', isWhole)
    return [...cluster.output.matchAll(/^version (\S+): /gm)].at(-1)?.[1]
  }
  const roll = async (end: string): Promise<string> => {
    const before = cluster.output.length
    cluster.order(`roll ${next.folder}`)
    await expect.poll(() => cluster.output.slice(before), { timeout: 90_000 }).toContain(end)
    return cluster.output.slice(before)
  }
  const first = await version()
  await roll('npx tickmesh build')

  next.write({ 'dist/server/game.mjs': 'process.exit(1)', 'dist/page/index.html': '' })
  expect(await roll('the cluster is whole')).not.toContain('shard-2 was drained')
  expect(await version()).toBe(first)

  // This version has another schema, and no bots, so random players join.
  next.change('src/game.ts', 'fixed(0, 100,', 'fixed(0, 900,')
  next.change('src/game.ts', 'export const bots', 'const bots')
  expect(await next.run('build').exited).toBe(0)
  await roll('All running shards now run')
  expect(await version()).not.toBe(first)
  cluster.order('quit')
  expect(await cluster.exited).toBe(0)
}, 240_000)

it('two shards take over from each other, and go on when the standard input closes', async (context) => {
  const cluster = await start(context, '--bots', '4', '--shards', '2')
  await cluster.table('a copy of each room', (rows, summary) => {
    const copies = [...rows.values()].map((row) => Number(/ms +\d+ +\d+ +(\d+)/.exec(row)?.[1]))
    return summary.includes('4 players; 1 may fail') && copies.reduce((sum, count) => sum + count, 0) === 4
  })
  cluster.child.stdin?.end('kill 1\n')
  await expect
    .poll(() => cluster.output.split('was killed')[1], { timeout: 30_000 })
    .toContain('1 shard, one membership, 4 rooms, 4 players')
  cluster.child.kill('SIGTERM')
  expect(await cluster.exited).toBe(0)
}, 120_000)
