/** What every store must do with the wake times of worlds. Each test has a game of its own. */
import { expect, it } from 'vitest'
import type { Content, Store } from '../../server/src/store/store-api.ts'
import { askerOf } from './store-suite.ts'

const HOUR_MS = 3_600_000
const OVERDUE = { ageMs: 2 * HOUR_MS, inMs: HOUR_MS }
/** Stores with a real clock need some time for a test. */
const about = (ms: number) => expect.toSatisfy((actual: number) => Math.abs(actual - ms) < 5_000, `about ${ms}`)

export function wakeSuite(store: () => Store): void {
  const { ask, room } = askerOf(store)
  const claim = (game: string, region = '', limit = 9) => ask('claimWakes', { game, region, limit })

  /** Takes the world, and saves it. Returns how long it had slept. */
  async function save(key: string, wake: Content['wake'], { frees = true, known = '', region = '' } = {}) {
    const session = await room()
    const taken = await ask('take', { run: session.run, key, mayCut: true, ...(region && { region }) })
    if (taken.kind !== 'taken') throw new Error(`${key} is ${taken.kind}`)
    const content = { version: 2, data: 'world', wake }
    await session.save('a', [known], { key, hold: taken.hold, content, frees, mayBeFree: false })
    return taken.sleptMs
  }

  it('a world is claimed once it is due, by one server of its game', async () => {
    await save('room:due:late', { ageMs: HOUR_MS, inMs: 3 * HOUR_MS })
    expect(await claim('due')).toEqual({ worlds: [], nextInMs: about(2 * HOUR_MS) })
    await save('room:due:a:b', OVERDUE)
    expect(await claim('other')).toEqual({ worlds: [], nextInMs: null })
    const claims = await Promise.all([claim('due'), claim('due'), claim('due')])
    expect(claims.flatMap(({ worlds }) => worlds)).toEqual([{ key: 'room:due:a:b', attempts: 1 }])
    expect(await claim('due')).toEqual({ worlds: [], nextInMs: about(10_000) })
  })

  it('the worlds that have waited longest come first, and an awake one is left alone', async () => {
    await save('room:order:awake', { ageMs: 9 * HOUR_MS, inMs: 1 }, { frees: false })
    for (const hours of [1, 3, 2]) await save(`room:order:${hours}`, { ageMs: hours * HOUR_MS, inMs: 1 })
    const keys = async () => (await claim('order', '', 2)).worlds.map(({ key }) => key).sort()
    expect([await keys(), await keys(), await keys()]).toEqual([['room:order:2', 'room:order:3'], ['room:order:1'], []])
    expect((await claim('order')).nextInMs).toBeLessThan(0)
  })

  it('only a save that counts, and names a wake time, changes it', async () => {
    const key = 'room:fence:w'
    expect(await save(key, OVERDUE)).toBeUndefined()
    expect(await save(key, undefined)).toEqual(about(2 * HOUR_MS))
    expect(await save(key, null)).toEqual(about(2 * HOUR_MS))
    expect(await save(key, OVERDUE, { known: 'another save' })).toBeUndefined()
    expect((await claim('fence')).nextInMs).toBeNull()
  })

  it('a save with overdue work keeps the claim, and one that has got on ends it', async () => {
    const key = 'room:stuck:w'
    await save(key, OVERDUE)
    await claim('stuck')
    await save(key, { ageMs: 0, inMs: 0 })
    expect(await claim('stuck')).toEqual({ worlds: [], nextInMs: about(10_000) })
    await save(key, OVERDUE)
    expect((await claim('stuck')).worlds).toEqual([{ key, attempts: 1 }])
  })

  it('a world is claimed in its region only, until its wake is moved', async () => {
    const key = 'room:regional:w'
    await save(key, OVERDUE, { region: 'eu' })
    expect([(await claim('regional')).nextInMs, (await claim('regional', 'us')).nextInMs]).toEqual([null, null])
    expect((await claim('regional', 'eu', 0)).nextInMs).toEqual(about(-HOUR_MS))
    await ask('moveWake', { key, region: 'us' })
    expect([(await claim('regional', 'eu')).worlds, (await claim('regional', 'us')).worlds.length]).toEqual([[], 1])
  })

  it('a deleted world has no wake time', async () => {
    await save('room:deleted:w', OVERDUE)
    await ask('deleteWorld', { key: 'room:deleted:w' })
    expect(await claim('deleted')).toEqual({ worlds: [], nextInMs: null })
  })
}
