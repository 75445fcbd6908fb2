/** Gives the cluster of `npm run cluster` other builds by the command `roll`. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from './cluster-command.ts'

const repository = fileURLToPath(new URL('../../..', import.meta.url))
const ownShard = new URL('../src/cluster/shard.ts', import.meta.url)

/** Returns a new folder with this code as the program of its shards. */
function buildWith(program: string, code: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh build '))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  mkdirSync(dirname(join(folder, program)), { recursive: true })
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  writeFileSync(join(folder, program), code)
  return folder
}

it('roll takes a new build and goes back, and leaves the cluster whole if a build does not start', async () => {
  const cluster = await startCluster('--bots', '0', '--shards', '2')
  onTestFinished(() => void cluster.child.kill('SIGKILL'))
  const isWhole = (rows: Map<string, string>) =>
    ['shard-1', 'shard-2'].every((name) => /running .* 2 +\d+ ms/.test(rows.get(name) ?? ''))
  const roll = async (folder: string, end: string): Promise<string> => {
    await cluster.table('a whole cluster', isWhole)
    const before = cluster.output.length
    cluster.order(`roll ${folder}`)
    await expect.poll(() => cluster.output.slice(before), { timeout: 90_000 }).toContain(end)
    return cluster.output.slice(before)
  }
  await roll(join(repository, 'docs'), 'There is no build in')

  const broken = await roll(buildWith('server/cluster/shard.js', 'process.exit(1)'), 'the cluster is whole')
  expect(broken).toContain('shard-1 did not become ready')
  expect(broken).not.toContain('shard-2 was drained')

  const code = `console.log('the new build')\nawait import(${JSON.stringify(ownShard)})`
  const released = await roll(buildWith('examples/arena/src/cluster/shard.ts', code), 'All running shards now run')
  expect(released).toContain('shard-1: the new build')
  expect(released).toContain('shard-2: the new build')

  const back = await roll(repository, `All running shards now run ${fileURLToPath(ownShard)}`)
  expect(back).not.toContain('the new build')
  await cluster.table('its version', () => /^version \S+: 0 players on shard-1, shard-2$/m.test(cluster.output))
  cluster.order('quit')
  expect(await cluster.exited).toBe(0)
}, 240_000)
