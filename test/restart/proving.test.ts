/** A stored match survives until a server has really resumed it, and its players wait for no other. In virtual time. */
import { int } from 'tickmesh'
import { assert, expect, it } from 'vitest'
import { annPlays, goldRig } from './gold-rig.ts'
import { HOSTS } from './hosts-rig.ts'

const LONG = { tags: ['long'] }
const fail = () => assert.fail('a mistake in the release')

async function stopped(host) {
  const gold = await annPlays({ host: HOSTS[host] })
  await gold.ann.ask('stash')
  await gold.first.stop()
  return gold
}

it.each([
  ['throws in onRestore', 'a volume', { onRestore: fail }],
  ['rejects in onRestore', 'a volume and PostgreSQL', { onRestore: async () => fail() }],
  ['throws in the first tick', 'PostgreSQL alone', { onTick: fail }],
])('a match plays on after the rollback of a release that %s, with %s', async (_, host, mistake) => {
  const { rig, start, rules, ann, calls } = await stopped(host)
  const bad = start({ rules: { ...rules, ...mistake } })
  await rig.run(20_000)
  expect(bad.host.stats.held).toBe(1)
  await bad.stop()
  const next = start()
  expect([await ann.ask('look'), next.host.rooms.get('den').attributes.chest]).toEqual([{ gold: 99 }, 1])
  expect(new Set(calls)).toEqual(new Set(['onRestore']))
})

it.each(Object.keys(HOSTS))('with %s, a match survives a server that is killed while it resumes', async (host) => {
  const { rig, start, ann } = await stopped(host)
  const bad = start()
  await rig.run(10_000, () => bad.host.rooms.has('den'))
  bad.kill()
  start()
  expect(await ann.ask('look')).toEqual({ gold: 99 })
})

it.each(['a volume', 'PostgreSQL alone'])(
  'with %s, a room that a client asks for resumes first, and those that have not resumed pass on to the next server',
  LONG,
  async (host) => {
    const { rig, first, start } = await annPlays({ host: HOSTS[host], rules: { onCreate() {} }, roomIdleMs: 600_000 })
    for (let at = 100; at < 300; at++) first.host.runner.openRoom(`room-${at}`)
    await first.stop()
    const brief = start()
    await rig.finish(brief.keeper.ready('room-299'))
    expect([brief.host.rooms.has('room-299'), brief.host.rooms.size < 100]).toEqual([true, true])
    expect(() => brief.host.runner.openRoom('room-298')).toThrow(expect.objectContaining({ code: 'NOT_READY' }))
    await brief.stop()
    const next = start()
    await rig.run(10_000, () => next.host.rooms.size === 201)
    expect(next.host.rooms.size).toBe(201)
  },
)

it('a rollback resumes the ticks that a version with other fields and steps has run before it failed', async () => {
  const { rig, start, play, version, entities, rules, bugs } = goldRig()
  bugs.drift = 0
  await (await play()).first.stop()
  bugs.drift = 7
  const timeIn = ({ world }) => world.clock.at(0).time
  const game = version({ build: 'bad', entities: { ...entities, raft: { fields: { x: int(0, 9) } } } })
  const bad = start({ game, rules: { ...rules, onTick: (room) => timeIn(room) >= 70 && fail() } })
  await rig.finish(bad.keeper.ready())
  await rig.run(20_000, () => bad.host.stats.held === 1)
  const time = timeIn(bad.host.rooms.get('den'))
  expect([bad.host.stats.held, time >= 70]).toEqual([1, true])
  await bad.stop()
  bugs.drift = 0
  const { keeper, host } = start()
  await rig.finish(keeper.ready())
  await rig.run(6_000)
  expect(timeIn(host.rooms.get('den'))).toBe(time)
})

it.each([false, true])(
  'a player whose match is lost is told so, also if a new one has its id: %s',
  async (isReused) => {
    const { rig, first, start, ann } = await annPlays({ host: { hasVolume: false } })
    const closed = new Promise((resolve) => ann.client.onClose(resolve))
    first.kill()
    const next = start()
    await rig.finish(next.keeper.ready())
    if (isReused) next.host.runner.openRoom('den')
    expect(await rig.run(5_000, () => ann.closed)).toBeLessThan(5_000)
    expect((await closed).message).toContain('lost when its server stopped')
  },
)
