/** Rooms resume in any order, and yet an older write never follows a newer one with its key. In virtual time. */

import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { RoomsAwaitingResume } from '../../server/src/journal/rooms-awaiting-resume.ts'
import { MemoryHeadroom } from '../../server/src/tick/memory-headroom.ts'
import { HOSTS, marketRig } from './market-rig.ts'

/** Each request writes the next version. The backend ignores ids, as the manual allows for effects with a key. */
async function writing(host = {}) {
  const store = { isDown: true, version: 0, written: [] }
  const write = ({ data }) => {
    if (store.isDown) throw new Error('the backend is down')
    store.written.push(data)
  }
  const look = (room) => {
    room.effect('write', ++store.version, { key: 'ann' })
    return { swords: 0, gold: 0 }
  }
  // `book` never finishes, so an ended match keeps its journal.
  const effects = { write, book: () => new Promise(() => {}) }
  const messages = { look, sell: look, win: (room) => room.close() }
  return { store, ...(await marketRig({ host, rules: { character: undefined, onLeave() {}, effects, messages } })) }
}

describe.each([
  ['kill', 'a volume'],
  ['stop', 'a volume'],
  ['stop', 'PostgreSQL alone'],
])('after a %s with %s, the newest write wins', { tags: ['long'] }, (how, name) => {
  it.each([
    ['runs', 'bank', 'pending'],
    ['has ended', 'bank', 'pending'],
    ['has ended', 'bank', 'done'],
    ['has ended', 'den', 'pending'],
    ['has ended', 'den', 'done'],
  ])('if the older one is from a match that %s, and the one from the room "%s" is %s', async (match, room, newer) => {
    const { rig, first, start, enter, ann, store } = await writing(HOSTS[name])
    await ann.ask('look')
    if (match === 'has ended') ann.client.send('win', {})
    else await rig.finish(ann.client.leave())
    await rig.run(500)
    await (await enter('ann', room)).ask('look')
    store.isDown = newer === 'pending'
    await rig.run(4_000)
    await first[how]()
    store.isDown = false
    const before = store.written.length
    start()
    await rig.run(6_000)
    expect(store.written.at(-1)).toBe(2)
    expect(store.written.slice(before)).not.toContain(1)
  })
})

it('while stored matches resume, a new room neither loads nor overwrites a value that they have yet to write', async () => {
  const { rig, first, start, enter, ann, store } = await writing()
  await ann.ask('look')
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
  await again.ask('look')
  await rig.run(500)
  isSlow = false
  await rig.run(5_000)
  expect([await loaded, store.written.at(-1)]).toEqual([2, 2])
})

it('a match that waits for memory holds back only the writes with its own keys', async () => {
  const { rig, first, start, enter, ann, store } = await writing()
  await enter('bob', 'bank')
  await ann.ask('look')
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
  bank.effect('write', 2, { key: 'ann' })
  bank.effect('write', 'other', { key: 'bob' })
  await rig.run(1_000)
  expect(store.written).toEqual(['other'])
  fits.mockRestore()
  await rig.run(6_000)
  expect(store.written.at(-1)).toBe(2)
})
