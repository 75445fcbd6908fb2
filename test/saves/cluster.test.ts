/** Characters and persistent worlds on three shards, in virtual time. */
import { defineCharacter } from 'tickmesh'
import { expect, it } from 'vitest'
import type { TickRecord } from '../../server/src/room/match/standby-stream.ts'
import { ResumeRig } from '../resume/resume-rig.ts'
import { coinsIn, drop, GoldAuditor, purse, type TownRoom, type TownRules, town, townGame, townRules } from './town.ts'

const LONG = { tags: ['long'] }
const newer = defineCharacter({ initial: { gold: 10 }, migrations: [(old: object) => ({ ...old, isNew: true })] })

/** Ann has dropped 3 gold on the first shard. The other two have `game`, and rules that differ by `changes`. */
async function dropped(lasting: boolean, changes: TownRules = {}, game = town, character = purse) {
  const rules: object = { ...townRules, lasting, character }
  const yard = new ResumeRig(game, { ...rules, ...(changes as object) }, { game: town, rules })
  const watch = new GoldAuditor()
  yard.store.ask = watch.tap({ ask: yard.store.ask.bind(yard.store) }).ask
  const room = () => yard.room as unknown as TownRoom
  const join = () => yard.join('ann', true, { level: [town.level?.pack({ name: 'square' }).hash, 1_000] })
  const { client } = await join()
  drop(room(), 3, character)
  yard.rig.run(50)
  /** The room still has the first drop, and saves another one. */
  function expectGoesOn(now = character) {
    drop(room(), 1, now)
    void room().save()
    yard.rig.run(300)
    expect([coinsIn(room()), watch.gold]).toEqual([[3, 1], 6])
    if (lasting) expect(watch.totals).toEqual([10])
  }
  return { yard, watch, client, room, join, expectGoesOn }
}

it.each([
  ['requests', true],
  ['answers', true],
  ['answers', false],
] as const)('a standby continues a save whose %s were lost (lasting: %s)', LONG, async (loses, lasting) => {
  const { yard, watch, room, expectGoesOn } = await dropped(lasting)
  watch.loses = loses
  void room().save()
  yard.rig.run(100)
  watch.loses = 'nothing'
  yard.kill()
  yard.rig.run(3_000)
  expect(watch.gold).toBe(7)
  expectGoesOn()
})

it.each([
  ['a planned move', false, town],
  ['an upgrade', true, townGame({ build: 'two', mostWorth: 99 })],
])('%s carries unsaved changes, and migrates the characters (lasting: %s)', LONG, async (_, lasting, game) => {
  const { yard, watch, expectGoesOn } = await dropped(lasting, { character: newer }, game)
  yard.move()
  // After an upgrade, the room waits for its clients to reload.
  yard.rig.run(game === town ? 500 : 10_500)
  expect(watch.rows.get('player:main:ann')).toMatchObject({ version: 1, data: '{"gold":7,"isNew":true}' })
  expectGoesOn(newer)
})

it.each([
  ['the same build', false, town],
  ['another build', true, townGame({ build: 'two' })],
])('a shard of %s with older characters gets no match (lasting: %s)', LONG, async (_, lasting, game) => {
  const { yard, expectGoesOn } = await dropped(lasting, { character: purse }, game, newer)
  const epoch = yard.owner?.rooms.epochOf('main')
  yard.move()
  yard.rig.run(500)
  expect(yard.owner?.rooms.epochOf('main')).toEqual(epoch)
  expect(yard.log).toContain('characters have version 1')
  expectGoesOn()
})

it('a match stays if a migration fails on the next shard', LONG, async () => {
  const character = defineCharacter({ initial: {}, migrations: [() => JSON.parse('{')] })
  const { yard, expectGoesOn } = await dropped(true, { character })
  yard.move()
  yard.rig.run(500)
  expect(yard.owner === yard.rig.shards[0]).toBe(true)
  expectGoesOn()
})

it('a journal continues the run, without half of a change between two ticks', LONG, async () => {
  const { yard, room, expectGoesOn } = await dropped(true)
  drop(room(), 2)
  yard.restart()
  yard.rig.run(4_000)
  expectGoesOn()
})

it.each([false, true])(
  'a journal that is older than the database writes nothing (lasting: %s)',
  LONG,
  async (lasting) => {
    const { yard, watch, room, join } = await dropped(lasting)
    const keyframe = yard.core.backup.keyframe('for-restart')
    drop(room(), 2)
    yard.owner?.server.host.close()
    // The last save waits until the standby has the end.
    yard.rig.run(1_500)
    yard.restart(keyframe)
    yard.rig.run(4_000)
    yard.open()
    expect([(await join()).player.seat, coinsIn(room()), watch.gold]).toEqual([1, lasting ? [3, 2] : [], 5])
  },
)

it.each([0, 2_000])('a standby continues a room %i ms after its last player has left', LONG, async (ms) => {
  const { yard, watch, client, room, join } = await dropped(false)
  client.control({ t: 'leave' })
  yard.rig.run(100 + ms)
  yard.kill()
  await join()
  drop(room(), 1)
  yard.rig.run(2_500)
  expect([coinsIn(room()), watch.gold]).toEqual([[3, 1], 6])
})

it('standbys and journals follow a room that wakes', async () => {
  const { yard, watch, room, join } = await dropped(true)
  yard.sleep()
  const records: TickRecord[] = []
  for (const { journals } of yard.rig.shards) journals.record = (_, record) => void records.push(record)
  yard.open()
  await join()
  drop(room(), 3)
  yard.rig.run(50)
  yard.kill()
  yard.rig.run(3_000)
  expect([coinsIn(room()), watch.gold, watch.totals]).toEqual([[3, 3], 4, [10]])
  expect([records[0]?.hasNewLevel, yard.log.includes('differ')]).toEqual([true, false])
})

it.each(['the next join', 'its journal'])('a room whose shard dies while it wakes is woken by %s', LONG, async (by) => {
  const { yard, watch, room } = await dropped(true)
  yard.sleep()
  watch.loses = 'requests'
  yard.open()
  const keyframe = yard.core.backup.keyframe('for-restart')
  watch.loses = 'nothing'
  if (by === 'its journal') yard.restart(keyframe)
  else {
    yard.kill()
    yard.open(1)
  }
  yard.rig.until(() => yard.owner !== undefined && yard.room.tick > 0)
  expect(coinsIn(room())).toEqual([3])
})
