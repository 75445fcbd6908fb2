/**
 * Tests whole shards in their own processes that are killed, stopped and cut off: what the other shards see, and what
 * players are told. Only one cluster runs at a time, because a shard that gets no core loses its lease.
 */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import type { Shard } from '../../bench/src/shards/shard.ts'
import type { Shards } from '../../bench/src/shards/shards.ts'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { walkers } from '../../server/test/test-game.ts'
import { Player } from './processes/player.ts'
import { roomOn, walkersShards } from './processes/walkers-shards.ts'

/** When a shard goes silent, the others wait this long before they take over its rooms. */
const WAIT_MS = 937
/** Each shard renews its lease this often. */
const ASK_MS = 100
const OUT_OF_VIEW_MS = 3_000
/** A generous limit, because the machine may be busy with other tests. */
const SLOW = 60_000

const UNSHARE = 'unshare'
const CUT_UID = 64_123

const measured: string[] = []

function note(what: string, ms: number): void {
  measured.push(`${what}: ${Math.round(ms)} ms`)
}

afterAll(() => {
  process.stdout.write(`${measured.join('\n')}\n`)
})

function play(shard: Shard, room: string): Promise<Player> {
  return Player.join(walkers, shard.status.url, { room })
}

/** Tries to create the room from this shard until it succeeds, and returns how long that took. */
async function madeAnew(shard: Shard, room: string): Promise<number> {
  const startMs = performance.now()
  for (;;) {
    const kind = await shard.create(room)
    if (kind === 'here' || kind === 'there') return performance.now() - startMs
    expect(performance.now() - startMs).toBeLessThan(20_000)
    await pause(10)
  }
}

function compare(a: { generation: number; view: number; k: number } | undefined, b: typeof a): number {
  if (a === undefined || b === undefined) throw new Error('the room has no epoch')
  return a.generation - b.generation || a.view - b.view || a.k - b.k
}

describe('a cluster of processes', () => {
  it(
    'removes a killed shard, whose rooms continue on standbys under a greater epoch, and sooner with proof',
    async () => {
      const shards = walkersShards()
      await shards.start(['a', 'b', 'c'])
      for (const proof of [false, true]) await killed(shards, proof)
    },
    SLOW,
  )

  it(
    'lists rooms of a killed shard as lost if they had no standby, tells the players, and creates them again under a greater epoch',
    async () => {
      const shards = walkersShards({ cluster: { standby: { holders: 0 } } })
      await shards.start(['a', 'b', 'c'])
      await lost(shards)
    },
    SLOW,
  )

  it(
    'keeps a shard that stalls for a second, and removes one that stalls for 5 or 10 s, which comes back with a new shard id',
    async () => {
      const shards = walkersShards()
      await shards.start(['a', 'b', 'c', 'd', 'e'])
      await stoppedShortly(shards)
      await stoppedLong(shards)
    },
    SLOW,
  )
})

async function killed(shards: Shards, proof: boolean): Promise<void> {
  const [a, b, c] = [shards.named('a'), shards.named('b'), shards.named('c')]
  const doomed = await roomOn(shards, c, `doomed-${proof}`)
  const other = await roomOn(shards, b, `other-${proof}`)
  const [moves, stays] = await Promise.all([play(c, doomed), play(b, other)])
  const epoch = a.listed(doomed)?.epoch
  const shardId = c.status.shardId
  const atMs = performance.now()
  await c.kill()
  if (proof) shards.reportEnded(c)
  await eventually('a view of a,b', () => a.status.members === 'a,b' && b.status.members === 'a,b')
  const viewMs = performance.now() - atMs
  await eventually('its room elsewhere', () =>
    [a, b].map((shard) => shard.listed(doomed)).every((at) => at?.state === 'open' && at.owner !== shardId),
  )
  const onMs = performance.now() - atMs
  expect(viewMs).toBeLessThan(OUT_OF_VIEW_MS)
  expect(a.listed(doomed)?.epoch).toEqual(b.listed(doomed)?.epoch)
  expect(compare(a.listed(doomed)?.epoch, epoch)).toBeGreaterThan(0)
  // A player whose shard was killed can return to the same seat on another shard.
  await eventually('the connection to end', () => moves.isClosed)
  const { resume, seat, epoch: played } = moves.client.welcome ?? {}
  const owner = [a, b].find(({ status }) => status.shardId === a.listed(doomed)?.owner)
  const back = await Player.join(walkers, owner?.status.url ?? '', { room: doomed, resume, epoch: played })
  expect([back.client.welcome?.seat, back.refused, back.problem]).toEqual([seat, undefined, undefined])
  // Players on the other shards noticed nothing.
  expect([stays.heard('paused'), stays.problem]).toEqual([false, undefined])
  const before = stays.frames
  await eventually('frames', () => stays.frames > before + 5, 2_000)
  note(`kill${proof ? ' with proof' : ''} to view`, viewMs)
  note(`kill${proof ? ' with proof' : ''} to the room elsewhere`, onMs)
  if (proof) expect(onMs).toBeLessThan(WAIT_MS - ASK_MS)
  else expect(onMs).toBeGreaterThan(WAIT_MS - ASK_MS - 50)
  const startMs = performance.now()
  await shards.add('c')
  await shards.settled()
  note(`start to a view with it${proof ? ' with proof' : ''}`, performance.now() - startMs)
  expect(shards.named('c').status.shardId).not.toBe(shardId)
}

async function lost(shards: Shards): Promise<void> {
  const [a, b, c] = [shards.named('a'), shards.named('b'), shards.named('c')]
  const doomed = await roomOn(shards, c, 'lost')
  const player = await play(c, doomed)
  const epoch = a.listed(doomed)?.epoch
  await c.kill()
  await eventually('a list of it as lost', () => [a, b].every((shard) => shard.listed(doomed)?.state === 'lost'))
  await eventually('the connection to end', () => player.isClosed)
  const { resume, epoch: played } = player.client.welcome ?? {}
  const back = await Player.dial(walkers, a.status.url, { room: doomed, resume, epoch: played })
  await eventually('an answer', () => back.refused !== undefined)
  expect(back.refused).toBe('ROOM_LOST')
  await madeAnew(a, doomed)
  await eventually('it in the lists', () => [a, b].every((shard) => shard.listed(doomed)?.state === 'open'))
  expect(compare(a.listed(doomed)?.epoch, epoch)).toBeGreaterThan(0)
}

async function stoppedShortly(shards: Shards): Promise<void> {
  const [a, e] = [shards.named('a'), shards.named('e')]
  const room = await roomOn(shards, e, 'short')
  const player = await play(e, room)
  const epoch = a.listed(room)?.epoch
  const { view, shardId } = e.status
  e.freeze()
  await pause(1_000)
  const wokenMs = performance.now()
  const before = player.frames
  e.wake()
  await eventually('frames again', () => player.frames > before + 3)
  note('frozen for 1 s: woken to frames', performance.now() - wokenMs)
  expect([player.heard('paused'), player.heard('resumed'), player.problem]).toEqual([true, true, undefined])
  await pause(500)
  expect(a.status.view).toBe(view)
  expect(e.status).toMatchObject({ view, shardId })
  expect(a.listed(room)?.epoch).toEqual(epoch)
}

async function stoppedLong(shards: Shards): Promise<void> {
  const [a, d, e] = [shards.named('a'), shards.named('d'), shards.named('e')]
  const stopped = [d, e]
  const rooms = await Promise.all(stopped.map((shard) => roomOn(shards, shard, `long-${shard.name}`)))
  const players = await Promise.all(stopped.map((shard, at) => play(shard, rooms[at] ?? '')))
  const before = rooms.map((room) => a.listed(room)?.epoch)
  const shardIds = stopped.map(({ status }) => status.shardId)
  const atMs = performance.now()
  for (const shard of stopped) shard.freeze()
  await eventually('a view of a,b,c', () => shards.all.slice(0, 3).every(({ status }) => status.members === 'a,b,c'))
  note('frozen to view', performance.now() - atMs)
  expect(performance.now() - atMs).toBeLessThan(OUT_OF_VIEW_MS + 1_000)
  await Promise.all(rooms.map((room) => madeAnew(a, room)))
  await eventually('the lists', () => rooms.every((room, at) => a.listed(room)?.epoch?.view !== before[at]?.view))
  rooms.forEach((room, at) => {
    expect(compare(a.listed(room)?.epoch, before[at])).toBeGreaterThan(0)
  })
  for (const [shard, ms] of [
    [d, 5_000],
    [e, 10_000],
  ] as const) {
    const index = stopped.indexOf(shard)
    const player = players[index]
    await pause(Math.max(0, atMs + ms - performance.now()))
    const heard = player?.frames
    const wokenMs = performance.now()
    shard.wake()
    // Another shard runs the room now. So the shard that woke up must close its connections to players without sending
    // them another frame.
    await eventually('the connection to end', () => player?.isClosed)
    expect([player?.frames, player?.problem]).toEqual([heard, undefined])
    await eventually('a new life', () => shard.status.shardId !== shardIds[index] && shard.status.hasLease)
    note(`frozen for ${ms / 1_000} s: woken to a lease of its new life`, performance.now() - wokenMs)
  }
  await shards.settled()
}

/**
 * Some tests cut off a shard, which needs network namespaces and a packet filter. Returns why this machine cannot do
 * that, or undefined if it can.
 */
function whyNoNamespace(): string | undefined {
  const tried = spawnSync(UNSHARE, ['-n', 'sh', '-c', 'ip link set lo up && nft add table inet t && setpriv --version'])
  return tried.status === 0 ? undefined : 'no network namespaces, nft or setpriv here'
}

const reason = whyNoNamespace()

describe(`when packets are lost in one direction${reason === undefined ? '' : ` (${reason})`}`, () => {
  it.skipIf(reason !== undefined)(
    'a shard that cannot send for 10 s loses its lease, is the only one that is removed, and comes back with a new shard id',
    async () => {
      const space = spawn(UNSHARE, ['-n', 'sh', '-c', 'ip link set lo up && echo up && exec sleep 300'], {
        stdio: ['ignore', 'pipe', 'inherit'],
      })
      onTestFinished(() => void space.kill('SIGKILL'))
      await once(space.stdout, 'data')
      const enter = ['nsenter', '-t', String(space.pid), '-n']
      const shards = walkersShards({ command: enter })
      await shards.add('a')
      await Promise.all([
        shards.add('b'),
        // This shard runs as another user, so that the packet filter can recognise its packets.
        shards.add('c', { command: [...enter, 'setpriv', '--reuid', String(CUT_UID), '--clear-groups'] }),
      ])
      await shards.settled()
      const [a, b, c] = [shards.named('a'), shards.named('b'), shards.named('c')]
      const shardId = c.status.shardId
      const room = await roomOn(shards, c, 'cut')
      filter(enter, 'add table inet cut; add chain inet cut out { type filter hook output priority 0; }')
      filter(enter, `add rule inet cut out meta skuid ${CUT_UID} drop`)
      const atMs = performance.now()
      const others = [a, b]
      await eventually('a view of a,b', () => others.every(({ status }) => status.members === 'a,b'))
      note('one way lost to view', performance.now() - atMs)
      expect(performance.now() - atMs).toBeLessThan(OUT_OF_VIEW_MS + 1_000)
      expect(c.status.hasLease).toBe(false)
      await eventually('lists in which it is not there', () =>
        others.every((shard) => shard.listed(room)?.owner !== shardId),
      )
      const { view } = a.status
      await pause(Math.max(0, atMs + 10_000 - performance.now()))
      // No other shard was removed in the meantime.
      expect(others.map(({ status }) => [status.members, status.view, status.hasLease])).toEqual([
        ['a,b', view, true],
        ['a,b', view, true],
      ])
      filter(enter, 'delete table inet cut')
      const healedMs = performance.now()
      await shards.settled()
      note('healed to a view of all', performance.now() - healedMs)
      expect(c.status.shardId).not.toBe(shardId)
    },
    SLOW,
  )
})

function filter(enter: readonly string[], rules: string): void {
  const [file = '', ...args] = [...enter, 'nft', rules]
  const done = spawnSync(file, args, { encoding: 'utf8' })
  if (done.status !== 0) throw new Error(`nft failed: ${done.stderr}`)
}
