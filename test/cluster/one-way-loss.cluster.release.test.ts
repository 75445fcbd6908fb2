/** Real shards in a network namespace, whose packet filter drops all that one of them sends. */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { Shards } from '../../bench/src/shards/shards.ts'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { roomOn } from './outlive/room-on.ts'

const OUT_OF_VIEW_MS = 4_000
const CUT_UID = 64_123

it('a shard that cannot send for 10 s loses its lease, is the only one that is removed, and comes back with a new shard id', async ({
  skip,
}) => {
  const probe = spawnSync('unshare', [
    '-n',
    'sh',
    '-c',
    'ip link set lo up && nft add table inet t && setpriv --version',
  ])
  skip(probe.status !== 0, 'there are no network namespaces, nft or setpriv')
  const space = spawn('unshare', ['-n', 'sh', '-c', 'ip link set lo up && echo up && exec sleep 300'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void space.kill('SIGKILL'))
  await once(space.stdout, 'data')
  const inside = ['-t', String(space.pid), '-n']
  const filter = (rules: string) => execFileSync('nsenter', [...inside, 'nft', rules])
  const shards = new Shards(new URL('outlive/relay-process.ts', import.meta.url), { command: ['nsenter', ...inside] })
  onTestFinished(() => shards.end())
  const a = await shards.add('a')
  const [b, c] = await Promise.all([
    shards.add('b'),
    // This shard runs as another user, so that the packet filter can recognise its packets.
    shards.add('c', { command: ['nsenter', ...inside, 'setpriv', '--reuid', String(CUT_UID), '--clear-groups'] }),
  ])
  await shards.settled()
  const { shardId } = c.status
  const others = [a, b]
  const room = await roomOn(shards, c)

  filter('add table inet cut; add chain inet cut out { type filter hook output priority 0; }')
  filter(`add rule inet cut out meta skuid ${CUT_UID} drop`)
  const atMs = performance.now()
  await eventually('a view of a,b', () => others.every(({ status }) => status.members === 'a,b'))
  expect(performance.now() - atMs).toBeLessThan(OUT_OF_VIEW_MS)
  expect(c.status.hasLease).toBe(false)
  await eventually('its room elsewhere', () => others.every((shard) => shard.listed(room)?.owner !== shardId))
  const { view } = a.status
  await pause(Math.max(0, atMs + 10_000 - performance.now()))
  // No other shard was removed in the meantime.
  for (const { status } of others) expect(status).toMatchObject({ members: 'a,b', view, hasLease: true })

  filter('delete table inet cut')
  await shards.settled()
  expect(c.status.shardId).not.toBe(shardId)
})
