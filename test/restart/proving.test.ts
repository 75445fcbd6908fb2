/** A stored match survives until a server has really resumed it, and its players wait for no other. In virtual time. */

import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { failTick } from '../../server/test/room/fail-tick.ts'
import { hostsRig } from './hosts-rig.ts'

const LONG = { tags: ['long'] }
const HOSTS = {
  'a volume': {},
  'a volume and PostgreSQL': { sharesDatabase: true },
  'PostgreSQL alone': { sharesDatabase: true, hasVolume: false },
}
const game = defineGame({
  id: 'count',
  tickRate: 10,
  input: {},
  entities: {},
  attributes: { room: { count: 0 } },
  messages: { toServer: { add: request({}, { count: int(0, 99), coins: int(0, 99) }) } },
})
const purse = defineCharacter({ initial: { coins: [], added: 0 } })
function add(room, player) {
  room.setAttributes({ count: room.attributes.count + 1 })
  return { count: room.attributes.count, coins: purse.change(player, (own) => ++own.added) }
}
const release = (more = {}) => ({ game, rules: { character: purse, messages: { add }, ...more } })
const fail = () => {
  throw new Error('a mistake in the release')
}

async function playing(host = {}, options = {}) {
  const rig = hostsRig(host)
  const old = rig.start({ ...release(), ...options })
  const ann = await rig.join('ann', 'den', game)
  const closed = []
  ann.onClose(({ message }) => closed.push(message))
  const added = () => rig.finish(ann.request('add', {}, { timeoutMs: 30_000 }))
  await added()
  return { rig, old, ann, added, closed }
}

describe.each(Object.entries(HOSTS))('with %s', (name, host) => {
  it.each([
    ['throws in onRestore', { onRestore: fail }],
    ['rejects in onRestore', { onRestore: async () => fail() }],
    ['throws in the first tick', { onTick: fail }],
    [
      'throws in its timers a second later',
      { timers: { fail }, onRestore: (room) => void Array.from({ length: 10 }, () => room.schedule('fail', 1_000)) },
    ],
  ])(
    'a match plays on after the rollback of a release that %s',
    name === 'a volume' ? {} : LONG,
    async (_, mistake) => {
      const { rig, old, added } = await playing(host)
      await old.stop()
      const hooks = []
      const bad = rig.start(
        release({ ...mistake, onLeave: () => hooks.push('leave'), onDispose: () => hooks.push('end') }),
      )
      await rig.run(20_000)
      expect(bad.host.stats.held).toBe(1)
      await bad.stop()
      rig.start(release({ timers: { fail() {} } }))
      expect([await added(), hooks]).toEqual([{ count: 2, coins: 2 }, []])
    },
  )

  it('a match survives a server that is killed while it resumes', async () => {
    const { rig, old, added } = await playing(host)
    await old.stop()
    const bad = rig.start(release())
    await rig.run(10_000, () => bad.host.rooms.has('den'))
    bad.kill()
    rig.start(release())
    expect(await added()).toEqual({ count: 2, coins: 2 })
  })

  it('rooms that have not resumed yet pass on to the next server', LONG, async () => {
    const { rig, old } = await playing(host, { roomIdleMs: 600_000 })
    for (let at = 0; at < 200; at++) old.host.runner.openRoom(`room-${at}`)
    await old.stop()
    const brief = rig.start(release())
    await rig.run(10_000, () => brief.host.rooms.size > 0)
    expect(brief.host.rooms.size).toBeLessThan(100)
    await brief.stop()
    const next = rig.start(release())
    await rig.run(10_000, () => next.host.rooms.size === 201)
    expect(next.host.rooms.size).toBe(201)
  })
})

it('a rollback resumes the ticks that a version with other fields and steps has run before it failed', async () => {
  const versionOf = (build, speed, fields, more) => ({
    game: defineGame({
      id: 'raft',
      build,
      tickRate: 10,
      input: {},
      entities: {
        raft: {
          fields: { x: int(0, 9_999), ...fields },
          step: (raft) => void Object.assign(raft, { x: raft.x + speed }),
        },
      },
    }),
    rules: { character: purse, upgrade: true, onCreate: (room) => void room.spawn('raft', {}), ...more },
  })
  const rig = hostsRig()
  const good = versionOf('good', 0)
  const old = rig.start(good)
  await rig.join('ann', 'den', good.game)
  await old.stop()
  const onTick = ({ world }) => world.raft.at(0).x >= 70 && fail()
  const bad = rig.start(versionOf('bad', 7, { y: int(0, 9) }, { onTick }))
  await rig.finish(bad.keeper.ready())
  await rig.run(20_000, () => bad.host.stats.held === 1)
  const { x } = bad.host.rooms.get('den').world.raft.at(0)
  expect([bad.host.stats.held, x >= 70]).toEqual([1, true])
  await bad.stop()
  const { keeper, host } = rig.start(good)
  await rig.finish(keeper.ready())
  await rig.run(6_000)
  expect(host.rooms.get('den').world.raft.at(0).x).toBe(x)
})

it('without a rollback, a suspended match ends, its players learn why, and its name is free again', LONG, async () => {
  const { rig, old, closed } = await playing()
  await old.stop()
  rig.start(release({ onRestore: fail }))
  await rig.run(200_000, () => closed.length > 0)
  expect(closed).toEqual([expect.stringContaining('the game has an error')])
  const again = await rig.join('ann', 'den', game)
  expect(await rig.finish(again.request('add', {}))).toEqual({ count: 1, coins: 2 })
})

it('a resumed room that keeps failing long after the restart ends like any other', LONG, async () => {
  const { rig, old, closed } = await playing()
  await old.stop()
  const fromMs = rig.time.now() + 185_000
  rig.start(release({ onTick: () => rig.time.now() > fromMs && failTick() }))
  await rig.run(195_000, () => closed.length > 0)
  expect(closed).toEqual([expect.stringContaining('the game has an error')])
})

it('a room that a client asks for resumes before the others', async () => {
  const { rig, old } = await playing()
  const ids = Array.from({ length: 200 }, (_, at) => `room-${100 + at}`)
  for (const id of ids) old.host.runner.openRoom(id)
  await old.stop()
  const { keeper, host } = rig.start(release())
  await rig.finish(keeper.ready('room-299'))
  expect([host.rooms.has('room-299'), host.rooms.has('room-298')]).toEqual([true, false])
  expect(() => host.runner.openRoom('room-298')).toThrow(expect.objectContaining({ code: 'NOT_READY' }))
})

it.each([false, true])(
  'a player whose match is lost is told so, also if a new one has its name: %s',
  async (isReused) => {
    const { rig, old, closed } = await playing({ hasVolume: false })
    old.kill()
    const next = rig.start(release())
    await rig.finish(next.keeper.ready())
    if (isReused) next.host.runner.openRoom('den')
    await rig.run(5_000)
    expect(closed).toEqual([expect.stringContaining('lost when its server stopped')])
  },
)
