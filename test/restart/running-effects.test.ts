/** Running calls of effects and their keys belong to the process, and outlive a room that throws. In virtual time. */

import { expect, it } from 'vitest'
import { DevMatches } from '../../server/src/dev/dev-matches.ts'
import { failTick } from '../../server/test/room/fail-tick.ts'
import { marketRig } from './market-rig.ts'

/** Each request writes the next version. The backend ignores ids, and answers when the test says so. */
async function writing(options = {}) {
  const calls = []
  const write = ({ data }) => new Promise((resolve, reject) => calls.push({ data, resolve, reject }))
  let version = 0
  const look = (room) => {
    room.effect('write', ++version, { key: 'ann' })
    return { swords: 0, gold: 0 }
  }
  const rules = {
    character: undefined,
    onLeave() {},
    onDispose() {},
    effects: { write },
    messages: { look, sell: look },
  }
  const market = await marketRig({ rules, ...options })
  const { rig } = market
  return {
    ...market,
    calls,
    begun: () => calls.map(({ data }) => data),
    /** Lets the room "den" fail, and no other. */
    throwIn({ host }, times = 1) {
      const before = host.runner.roomNamed('den')
      market.rules.onTick = (room) => {
        if (room.id === 'den' && times-- > 0) failTick()
      }
      return rig.run(1_000, () => host.runner.roomNamed('den') !== before)
    },
  }
}

it('after a throw, the new room waits for the running call, and takes its outcome', async () => {
  const { rig, first, ann, enter, calls, begun, throwIn } = await writing()
  await enter('bob', 'bank')
  await ann.ask('look')
  let isLoaded = false
  void first.host.rooms
    .get('bank')
    .effectsDone('ann')
    .then(() => (isLoaded = true))
  await throwIn(first)
  await rig.run(1_500)
  expect([begun(), isLoaded]).toEqual([[1], false])
  calls[0].reject(new Error('the backend is down'))
  await rig.run(1_500)
  await throwIn(first)
  await ann.ask('look')
  await rig.run(500)
  expect(begun()).toEqual([1, 1])
  calls[1].resolve()
  await rig.run(300)
  calls[2].resolve()
  await rig.run(1_500)
  expect([begun(), isLoaded]).toEqual([[1, 1, 2], true])
})

it('after an edit under `dev`, the next server waits for the running call, and does not repeat it', async () => {
  const { rig, start, enter, calls, begun } = await writing()
  const dev = new DevMatches()
  const timer = { nowMs: () => rig.time.now(), wakeAt: (ms, run) => rig.time.at(ms + 1e-6, run) }
  function serve() {
    const { hostOptions, close } = dev.keep({ host: () => server.host, database: undefined, timer, log() {} })
    const server = start({ timer, ...hostOptions })
    return { server, close }
  }
  const { server, close } = serve()
  const bob = await enter('bob', 'workshop')
  await bob.ask('look')
  await rig.finish(close(1_000))
  server.host.close()
  server.kill()
  serve()
  await bob.ask('look')
  await rig.run(1_500)
  expect(begun()).toEqual([1])
  calls[0].resolve()
  await rig.run(1_500)
  expect(begun()).toEqual([1, 2])
})

it('a throw brings back no write that another room has overwritten', async () => {
  const { rig, first, ann, enter, calls, begun, throwIn } = await writing()
  await enter('bob', 'bank')
  await ann.ask('look')
  await rig.run(200)
  const bank = first.host.runner.roomNamed('bank')
  bank.forRules.effect('write', 2, { key: 'ann' })
  bank.close({ code: 'ROOM_CLOSED', message: '' })
  await rig.run(300)
  // The last good tick of "den" still has the first write.
  calls[0].resolve()
  await Promise.resolve()
  calls[1].resolve()
  await throwIn(first)
  await rig.run(3_000)
  expect(begun()).toEqual([1, 2])
})

it.each([
  ['stop', 'at once'],
  ['kill', 'at once'],
  ['kill', 'later'],
])(
  'a room that waits for a rollback blocks no key, and overwrites nothing after a %s (it threw %s)',
  async (how, when) => {
    const { rig, first, start, ann, enter, calls, begun, bugs, throwIn } = await writing({ codeHash: 'good' })
    await ann.ask('look')
    await first.stop()
    const bad = start({ codeHash: 'bad', wallMs: () => rig.time.now() })
    if (when === 'later') await rig.run(3_000).then(() => throwIn(bad, 3))
    else bugs.onRestore = 3
    await enter('bob', 'bank')
    await rig.run(10_000, () => rig.events().includes('room-held'))
    const bank = bad.host.rooms.get('bank')
    const loaded = bank.effectsDone('ann')
    calls[1]?.reject(new Error('the backend is down'))
    await rig.finish(loaded)
    bank.effect('write', 'newer', { key: 'ann' })
    await rig.run(300)
    calls.at(-1).resolve()
    await rig.run(1_500)
    await bad[how]()
    const { host } = start()
    await rig.run(5_000)
    expect([begun(), host.rooms.has('den')]).toEqual([when === 'later' ? [1, 1, 'newer'] : [1, 'newer'], true])
  },
)
