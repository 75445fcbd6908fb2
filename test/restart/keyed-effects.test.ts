/** An older write never follows a newer one with its key, although rooms throw, and resume in any order. In virtual time. */
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { DevMatches } from '../../server/src/dev/dev-matches.ts'
import { RoomsAwaitingResume } from '../../server/src/journal/rooms-awaiting-resume.ts'
import { MemoryHeadroom } from '../../server/src/tick/memory-headroom.ts'
import { goldRig } from './gold-rig.ts'
import { HOSTS } from './hosts-rig.ts'

/** `sell` writes the next version. The backend ignores ids, as the manual allows for effects with a key. */
function playing(effects, setting) {
  const gold = goldRig({ ...setting, rules: { character: undefined, onLeave() {}, effects } })
  let version = 0
  gold.rules.messages.sell = (room) => room.effect('write', ++version, { key: 'ann' })
  return gold.play()
}

/** The backend fails while it is down. */
async function writing(host = {}) {
  const store = { isDown: true, written: [] }
  const write = ({ data }) => {
    if (store.isDown) throw new Error('the backend is down')
    store.written.push(data)
  }
  // The prize never arrives, so an ended match keeps its journal.
  return { store, ...(await playing({ write, deposit: () => new Promise(() => {}) }, { host, prize: 1 })) }
}

/** The backend answers when the test says so. */
async function calling(options = {}) {
  const calls = []
  const write = ({ data }) => new Promise((resolve, reject) => calls.push({ data, resolve, reject }))
  const gold = await playing({ write }, options)
  function throwIn({ host }, times = 1) {
    const before = host.runner.roomNamed('den')
    gold.bugs.tick = times
    return gold.rig.run(1_000, () => host.runner.roomNamed('den') !== before)
  }
  return { ...gold, calls, throwIn, begun: () => calls.map(({ data }) => data) }
}

describe('the newest write wins', { tags: ['long'] }, () => {
  it.each([
    ['kill', 'a volume', 'runs', 'bank', 'pending'],
    ['kill', 'a volume', 'has ended', 'bank', 'done'],
    ['kill', 'a volume', 'has ended', 'den', 'pending'],
    ['stop', 'a volume', 'has ended', 'bank', 'pending'],
    ['stop', 'a volume', 'has ended', 'den', 'done'],
    ['stop', 'PostgreSQL alone', 'runs', 'bank', 'pending'],
    ['stop', 'PostgreSQL alone', 'has ended', 'bank', 'done'],
    ['stop', 'PostgreSQL alone', 'has ended', 'den', 'pending'],
  ])(
    'after a %s with %s, if the older match %s, and the write of "%s" is %s',
    async (how, name, match, room, newer) => {
      const { rig, first, start, enter, ann, store } = await writing(HOSTS[name])
      await ann.ask('sell')
      if (match === 'has ended') ann.client.send('win', {})
      else await rig.finish(ann.client.leave())
      await rig.run(500)
      await (await enter('ann', room)).ask('sell')
      store.isDown = newer === 'pending'
      await rig.run(4_000)
      await first[how]()
      store.isDown = false
      const before = store.written.length
      start()
      await rig.run(6_000)
      expect(store.written.at(-1)).toBe(2)
      expect(store.written.slice(before)).not.toContain(1)
    },
  )
})

it('while stored matches resume, a new room neither loads nor overwrites a value that they have yet to write', async () => {
  const { rig, first, start, enter, ann, store } = await writing()
  await ann.ask('sell')
  await rig.finish(ann.client.leave())
  await first.stop()
  store.isDown = false
  let isSlow = true
  const slow = vi.spyOn(RoomsAwaitingResume.prototype, 'finishEnded').mockImplementation(function* () {
    while (isSlow) yield 1e6
  })
  onTestFinished(() => slow.mockRestore())
  const { host } = start()
  const again = await enter('ann', 'bank')
  const loaded = host.runner
    .roomNamed('bank')
    .forRules.effectsDone('ann')
    .then(() => store.written.at(-1))
  await again.ask('sell')
  await rig.run(500)
  isSlow = false
  await rig.run(5_000)
  expect([await loaded, store.written.at(-1)]).toEqual([2, 2])
})

it('a match that waits for memory holds back only the writes with its own keys', async () => {
  const { rig, first, start, enter, ann, store } = await writing()
  await enter('bob', 'bank')
  await ann.ask('sell')
  await first.stop()
  store.isDown = false
  const fits = vi.spyOn(MemoryHeadroom.prototype, 'mayResume').mockImplementation((id) => id !== 'den')
  onTestFinished(() => fits.mockRestore())
  const read = () => ({
    limits: [{ name: 'the container', limitBytes: 2 ** 30, usedBytes: 0 }] as const,
    residentBytes: 0,
  })
  const { host } = start({
    memory: new MemoryHeadroom({ share: 0.85, processes: 1, log() {}, nowMs: () => rig.time.now(), read }),
  })
  await rig.run(4_000)
  const bank = host.runner.roomNamed('bank').forRules
  bank.call(() => {
    bank.effect('write', 2, { key: 'ann' })
    bank.effect('write', 'other', { key: 'bob' })
  })
  await rig.run(1_000)
  expect(store.written).toEqual(['other'])
  fits.mockRestore()
  await rig.run(6_000)
  expect(store.written.at(-1)).toBe(2)
})

it('after a throw, the new room waits for the running call, and takes its outcome', async () => {
  const { rig, first, ann, enter, calls, begun, throwIn } = await calling()
  await enter('bob', 'bank')
  await ann.ask('sell')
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
  await ann.ask('sell')
  await rig.run(500)
  expect(begun()).toEqual([1, 1])
  calls[1].resolve()
  await rig.run(300)
  calls[2].resolve()
  await rig.run(1_500)
  expect([begun(), isLoaded]).toEqual([[1, 1, 2], true])
})

it('after an edit under `dev`, the next server waits for the running call, and does not repeat it', async () => {
  const { rig, start, enter, calls, begun } = await calling()
  const dev = new DevMatches()
  const timer = { nowMs: () => rig.time.now(), wakeAt: (ms, run) => rig.time.at(ms + 1e-6, run) }
  function serve() {
    const { hostOptions, close } = dev.keep({ host: () => server.host, database: undefined, timer, log() {} })
    const server = start({ timer, ...hostOptions })
    return { server, close }
  }
  const { server, close } = serve()
  const bob = await enter('bob', 'workshop')
  await bob.ask('sell')
  await rig.finish(close(1_000))
  server.host.close()
  server.kill()
  serve()
  await bob.ask('sell')
  await rig.run(1_500)
  expect(begun()).toEqual([1])
  calls[0].resolve()
  await rig.run(1_500)
  expect(begun()).toEqual([1, 2])
})

it('a throw brings back no write that another room has overwritten', async () => {
  const { rig, first, ann, enter, calls, begun, throwIn } = await calling()
  await enter('bob', 'bank')
  await ann.ask('sell')
  await rig.run(200)
  const bank = first.host.runner.roomNamed('bank')
  bank.forRules.call(() => bank.forRules.effect('write', 2, { key: 'ann' }))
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
    const { rig, first, start, ann, enter, calls, begun, bugs, throwIn } = await calling({ codeHash: 'good' })
    await ann.ask('sell')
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
    bank.call(() => bank.effect('write', 'newer', { key: 'ann' }))
    await rig.run(300)
    calls.at(-1).resolve()
    await rig.run(1_500)
    await bad[how]()
    const { host } = start()
    await rig.run(5_000)
    expect([begun(), host.rooms.has('den')]).toEqual([when === 'later' ? [1, 1, 'newer'] : [1, 'newer'], true])
  },
)
