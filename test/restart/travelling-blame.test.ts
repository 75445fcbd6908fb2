/** Shards without journals learn from crash notices which match or effect has taken a shard down. In virtual time. */
import { defineGame } from 'tickmesh'
import { expect, it } from 'vitest'
import { CrashNotices } from '../../server/src/cluster/standby/crash-notices.ts'
import { CrashLoopGuard } from '../../server/src/journal/crash-loop-guard.ts'
import { returnMsOf } from '../../server/src/shard/return-deadline.ts'
import { RestartedShard, RestartRig } from '../../server/test/cluster/hosting/restart-rig.ts'

const HANG_MS = 5_000
const RETURN_MS = returnMsOf(HANG_MS)
const LONG = { tags: ['long'] }
const game = defineGame({ id: 'faults', tickRate: 5, snapshotRate: 5, input: {}, entities: {} })

/**
 * Three shards. The room `bad` runs `fault` in each of `places`, once it is armed. The room `good` begins on the same shard.
 * A supervisor starts a new shard a second after each exit. A kill sends no notice that would make the room wait, so the
 * quorum lasts only if the new shard joins before the next takeover: it then starts after half a second.
 */
function cluster(fault, places, { restarts = true, restartMs } = {}) {
  const processes = new Map()
  const seen = { lines: [], crashes: 0, ticks: { good: 0, bad: 0 }, disposed: [], paid: 0, fewestUp: 3 }
  let [isArmed, current] = [false, undefined]

  function end(shard) {
    rig.stop(shard)
    if (restarts) rig.time.at(rig.time.now() + (fault === 'kills' ? 500 : 1_000), start)
  }
  function start() {
    const seeds = rig.shards.map(({ address }) => address)
    const shard = new RestartedShard(rig, `shard-${rig.shards.length}`, 0, version)
    shard.node.network.seeds(seeds, shard.nowMs)
    rig.shards.push(shard)
  }
  function block({ shard, blame }, culprit, forMs, then) {
    shard.silence()
    for (let ms = 1_000; ms < forMs; ms += 250) rig.time.at(rig.time.now() + ms, () => blame(culprit, 'blocked'))
    rig.time.at(rig.time.now() + forMs, then)
  }
  const faults = {
    exits(process, culprit) {
      process.blame(culprit, 'exiting')
      end(process.shard)
    },
    kills: ({ shard }) => end(shard),
    hangs: (process, culprit) => block(process, culprit, HANG_MS, () => end(process.shard)),
    'is slow'(process, culprit) {
      isArmed = false
      block(process, culprit, HANG_MS - 500, () => {
        process.blame(undefined, 'running')
        end(process.shard)
      })
    },
    // After an `await`, only a shard that traces knows whose code runs.
    'hangs later': (process, culprit) => faults.hangs(process, process.isTracing ? culprit : undefined),
  }
  function at(place, room) {
    if (!isArmed || room !== 'bad' || !places.includes(place) || !current.shard.isUp) return
    seen.crashes++
    current.isInFault = true
    faults[fault](current, current.running.at(-1))
    seen.fewestUp = Math.min(seen.fewestUp, rig.shards.filter(({ isUp }) => isUp).length)
  }

  function processOf(shard) {
    if (processes.has(shard)) return processes.get(shard)
    const process = { shard, running: [], isTracing: false, isInFault: false }
    const timer = { nowMs: () => shard.nowMs, wakeAt: (ms, run) => shard.at(ms, run) }
    let isBlaming = false
    process.guard = new CrashLoopGuard({ crashes: 0 }, () => {}, timer, {
      running(id) {
        current = process
        if (id === undefined) process.running.pop()
        else process.running.push(id)
      },
      trace: () => Object.assign(process, { isTracing: true }),
      watch(blame) {
        process.blame = (...given) => {
          isBlaming = true
          blame(...given)
          isBlaming = false
        }
        return () => {}
      },
    })
    process.notices = new CrashNotices({
      guard: process.guard,
      timer,
      returnMs: RETURN_MS,
      isStandby: (room, shardId) => shard.node.standby.isHolding(room, shardId),
      send(address, notice) {
        // The rest of a simulated tick still runs after its process has ended.
        if (process.isInFault && !isBlaming) return
        const to = rig.shards.find((other) => other.address === address)
        rig.time.at(rig.time.now() + 0.3, () => to.accept(() => processOf(to).notices.receive(notice)))
      },
    })
    processes.set(shard, process)
    return process
  }

  const rules = {
    rests: false,
    effects: {
      poison: ({ room }) => at('an effect', room),
      pay: () => void (current.shard.isUp && seen.paid++),
    },
    onTick({ id }) {
      seen.ticks[id]++
      at('onTick', id)
    },
    onDispose(room) {
      at('onDispose', room.id)
      if (current.shard.isUp) seen.disposed.push(room.id)
    },
  }
  const log = (line) => void seen.lines.push(line)
  const version = {
    ...{ game, rules, rebalance: false },
    options: (shard) => ({
      ...{ crashes: processOf(shard).guard, log, restartMs },
      onEffectsDone: (id) => shard.rooms.over(id) && shard.call((node, nowMs) => node.roomEnded(id, nowMs)),
    }),
    hosting(shard) {
      const { guard, notices } = processOf(shard)
      return { log, store: undefined, keeping: { crashes: guard }, crashNotices: notices }
    },
    membersChanged: (shard, members) => processOf(shard).notices.membersChanged(shard.node.life, members),
  }
  const rig = new RestartRig(0, [version, version, version])
  const ownerOf = (id) => rig.shards.find(({ isUp, rooms }) => isUp && rooms.epochOf(id) !== undefined)
  const roomOf = (id) => ownerOf(id)?.server.host.rooms.get(id)
  rig.run(3_000)
  for (const shard of rig.shards.slice(1)) shard.isFull = true
  for (const id of ['good', 'bad']) rig.ask(0, id, [])
  rig.run(300)
  for (const room of ['good', 'bad']) rig.shards[0].server.connect().hello({ room })
  rig.run(700)
  expect([ownerOf('good'), ownerOf('bad')]).toEqual([rig.shards[0], rig.shards[0]])
  isArmed = true
  if (places.includes('an effect')) roomOf('bad').call(() => roomOf('bad').effect('poison'))
  /** Whether each room ticks during the next second. */
  function ticking() {
    const before = { ...seen.ticks }
    rig.run(1_000)
    return ['good', 'bad'].filter((id) => seen.ticks[id] > before[id])
  }
  const givenUp = () => seen.lines.filter(({ message }) => message.includes('has crashed the server')).length
  return { rig, seen, ticking, givenUp, roomOf, ownerOf, processOf, start }
}

it('an effect that exits its shard is not run by the standby, and its match continues', () => {
  const { rig, seen, ticking, givenUp, roomOf } = cluster('exits', ['an effect'], { restarts: false })
  rig.run(2_500)
  roomOf('bad').call(() => roomOf('bad').effect('pay'))
  expect([ticking(), seen.crashes, givenUp(), seen.paid]).toEqual([['good', 'bad'], 1, 1, 1])
})

it.each([
  { fault: 'hangs', crashes: 1 },
  { fault: 'hangs later', crashes: 2 },
  { fault: 'kills', crashes: 3 },
])('an effect that $fault is parked after crash $crashes, and the quorum is never lost', LONG, ({ fault, crashes }) => {
  const { rig, seen, ticking, givenUp } = cluster(fault, ['an effect'])
  rig.run(25_000)
  expect([ticking(), seen.crashes, givenUp(), seen.fewestUp]).toEqual([['good', 'bad'], crashes, 1, 2])
})

it.each([
  { fault: 'exits', crashes: 1 },
  { fault: 'hangs', crashes: 1 },
  { fault: 'kills', crashes: 4 },
])('a match whose tick $fault ends alone after crash $crashes, with its hooks', LONG, ({ fault, crashes }) => {
  const { rig, seen, ticking } = cluster(fault, ['onTick'])
  rig.run(25_000)
  expect([ticking(), seen.crashes, seen.disposed, seen.fewestUp]).toEqual([['good'], crashes, ['bad'], 2])
})

it('a match that is held for a crash stays held when it migrates to a shard of the same code', LONG, () => {
  const { rig, seen, ownerOf } = cluster('exits', ['onTick'], { restartMs: 180_000 })
  const others = rig.shards.slice(1, 3)
  for (const shard of others) {
    shard.isFull = false
    shard.server.host.runner.recovery.deploys.release = () => 'new'
  }
  rig.run(8_000)
  const to = others.find((shard) => shard !== ownerOf('bad'))
  ownerOf('bad').call((node, nowMs) => node.moves.move('bad', to.node.life, nowMs, () => {}))
  rig.run(4_000)
  const holds = seen.lines.filter(({ event }) => event === 'room-held')
  expect([ownerOf('bad') === to, seen.crashes, holds.length]).toEqual([true, 1, 2])
})

it('the other rooms of a shard that hangs do not wait for its watchdog', LONG, () => {
  const { rig, ticking } = cluster('hangs', ['onTick'])
  rig.run(HANG_MS - 1_000)
  expect(ticking()).toEqual(['good'])
})

it('a match that hangs in its last hook, too, does so only when the cluster can spare a shard', LONG, () => {
  const { rig, seen, ticking, ownerOf } = cluster('hangs', ['onTick', 'onDispose'])
  rig.run(30_000)
  expect([ticking(), seen.crashes, seen.fewestUp, ownerOf('bad')]).toEqual([['good'], 2, 2, undefined])
})

it('if no shard is restarted, a blamed match ends without running on the two that are left', LONG, () => {
  const { rig, seen, ticking } = cluster('hangs', ['onTick', 'onDispose'], { restarts: false })
  const refusals = () => rig.shards.flatMap(({ notes }) => notes).filter((note) => note.startsWith('room-not-restored'))
  rig.run(RETURN_MS)
  expect(refusals()).toEqual([])
  rig.run(8_000)
  expect([ticking(), seen.crashes, refusals().length]).toEqual([['good'], 1, 1])
})

it.each(['onTick', 'an effect'])(
  'slow code in %s is not blamed if it finishes after its shard was removed',
  LONG,
  (place) => {
    const { rig, seen, ticking, givenUp } = cluster('is slow', [place], { restarts: false })
    rig.run(8_000)
    expect([ticking(), seen.disposed, givenUp()]).toEqual([['good', 'bad'], [], 0])
  },
)

it('machines that die one after another blame nothing, and no room waits', LONG, () => {
  const { rig, seen, ticking, givenUp, ownerOf, roomOf, processOf, start } = cluster('exits', [])
  for (let death = 0; death < 6; death++) {
    roomOf('bad').call(() => roomOf('bad').effect('pay'))
    rig.run(500)
    const owner = ownerOf('bad')
    processOf(owner).isInFault = true
    owner.silence()
    rig.run(4_000)
    expect(ticking()).toEqual(['good', 'bad'])
    start()
    rig.run(3_000)
  }
  expect([seen.disposed, givenUp(), seen.paid]).toEqual([[], 0, 6])
})

it.each([
  '',
  '{',
  '{"from":"x"}',
  'null',
  '{"from":"0123456789abcdef","seq":1,"state":"exiting","note":{"crashes":-1}}',
])('the malformed notice %j is ignored', (notice) => {
  const timer = { nowMs: () => 0, wakeAt: () => () => {} }
  const guard = new CrashLoopGuard({ crashes: 0 }, () => {}, timer)
  const notices = new CrashNotices({ guard, timer, returnMs: RETURN_MS, send() {}, isStandby: () => false })
  const owner = '0123456789abcdef'
  notices.membersChanged('self', [
    { life: owner, address: 'a:1' },
    { life: 'self', address: 'b:1' },
  ])
  notices.receive(notice)
  notices.membersChanged('self', [{ life: 'self', address: 'b:1' }])
  expect(notices.mustWait({ owner, matchId: 'bad/00000001', mayHaveEffects: true })).toBe(false)
})

it('a room waits 20 s beyond the hang limit, but no longer than its clients', () => {
  expect([undefined, 0, 60_000, 600_000].map(returnMsOf)).toEqual([37_000, 37_000, 80_000, 180_000])
})
