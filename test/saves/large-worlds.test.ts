/** A world that is too large for one slice of work. The tests count how many lists are packed or read at one moment. */
import { defineGame, defineRules, int, list, SeededRandom } from 'tickmesh'
import { Lab, type LabOptions } from 'tickmesh/testing/advanced'
import { expect, it, onTestFinished, vi } from 'vitest'
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import { CollectionFieldRegistry } from '../../shared/src/blocks/collection-field-registry.ts'
import { blockDeltaEncoder } from '../../shared/src/wire/blocks/encode-blocks.ts'
import { GoldAuditor, purse } from './town.ts'

const CHESTS = 40
const ITEMS = 4_000
const game = defineGame({
  id: 'town',
  tickRate: 240,
  input: {},
  entities: { chest: { fields: { gold: int(0, 99), items: list(int(0, 2 ** 30), ITEMS) } } },
})
const rules = defineRules(game, {
  lasting: true,
  character: purse,
  onCreate(room) {
    const random = new SeededRandom(1)
    const item = () => random.int(0, 2 ** 30)
    for (let n = 0; n < CHESTS; n++) room.spawn('chest', { items: Array.from({ length: ITEMS }, item) })
  },
})
const STANDBY = { heldTick: Number.POSITIVE_INFINITY, urls: [], append() {} } as const

function start(database?: LabOptions<never>['database']) {
  const watch = new GoldAuditor()
  const lab = new Lab({ seed: 1, game, rules, tapDatabase: watch.tap, ...(database && { database }) })
  const moments = { packed: [] as number[], read: [] as number[] }
  const [pack, decode] = [blockDeltaEncoder.pack.bind(blockDeltaEncoder), CollectionFieldRegistry.prototype.decode]
  const now = () => lab.host.runner.loop.nowMs()
  const packing = vi.spyOn(blockDeltaEncoder, 'pack').mockImplementation((...given) => {
    moments.packed.push(now())
    return pack(...given)
  })
  const reading = vi.spyOn(CollectionFieldRegistry.prototype, 'decode').mockImplementation(function (
    this: CollectionFieldRegistry,
    ...given
  ) {
    moments.read.push(now())
    return decode.apply(this, given)
  })
  const stop = () => {
    packing.mockRestore()
    reading.mockRestore()
  }
  onTestFinished(stop)
  /** How many there were since the last call, and whether at most half of all were at one moment. */
  const count = (what: keyof typeof moments) => {
    const all = moments[what].splice(0)
    return [all.length, all.every((ms) => all.filter((other) => other === ms).length <= CHESTS / 2)]
  }
  const open = async (more = {}) => {
    const room = lab.host.runner.openRoom('main', { created: { waits: true }, ...more })
    await lab.run(300)
    return room
  }
  const saved = () => readWorld({ game, rules: {} }, watch.rows.get('room:town:main') ?? { version: 0, data: '' })
  const goldSaved = () => [...saved().match.sim.world.table(0)].map((chest) => Reflect.get(chest, 'gold'))
  return {
    lab,
    watch,
    open,
    count,
    stop,
    goldSaved,
    chests: () => [...(lab.host.rooms.get('main')?.world.chest ?? [])],
  }
}

it('a large world is packed, woken and copied in slices, and no list is packed or read twice', {
  tags: ['long'],
}, async () => {
  const first = start()
  await first.open()
  expect([first.count('packed'), first.watch.worldWrites]).toEqual([[CHESTS, true], 1])
  const last = first.chests().map(({ items }) => items.at(-1))
  first.lab.host.close()
  await first.lab.run(100)
  first.stop()

  const { lab, open, count, chests } = start(first.lab.database)
  const room = await open({ standby: STANDBY })
  expect(count('read')).toEqual([CHESTS, true])
  const { runner } = lab.host
  const replica = runner.openReplica(room.backup.keyframe())
  expect(replica.waiting).toBe(1)
  await lab.run(10)
  expect([count('read'), replica.waiting, replica.isDamaged]).toEqual([[CHESTS, true], 0, false])
  runner.dropRoom('main', { code: 'MOVED', message: 'moved' })
  runner.restoreRoom('main', { epoch: [1, 1, 1], created: {}, standby: STANDBY }, replica).backup.keyframe()
  expect([count('packed'), chests().map(({ items }) => items.at(-1))]).toEqual([[0, true], last])
})

it('a save has the world of the tick in which it began, and a stop replaces it at once', {
  tags: ['long'],
}, async () => {
  const { lab, watch, open, chests, goldSaved } = start()
  const room = await open()
  room.time.handle.markActive()
  const putGold = (gold: number) => {
    room.forRules.call(() => {
      for (const chest of chests()) chest.gold = gold
    })
  }
  const beginSave = async () => {
    room.forRules.save().catch(() => {})
    const { tick } = room.match
    while (room.match.tick === tick) await lab.run(1)
  }
  putGold(1)
  await lab.run(1_000)
  await beginSave()
  expect(watch.worldWrites).toBe(1)
  putGold(2)
  await lab.run(1_000)
  expect(goldSaved()).toEqual(Array(CHESTS).fill(1))

  await beginSave()
  putGold(3)
  lab.host.close()
  await lab.run(100)
  expect([watch.worldWrites, goldSaved()]).toEqual([3, Array(CHESTS).fill(3)])
})

it('a standby that cannot read a large keyframe reports that, and no room continues from it', async () => {
  const { lab, open } = start()
  const keyframe = (await open({ standby: STANDBY })).backup.keyframe()
  const replica = lab.host.runner.openReplica({ ...keyframe, journal: keyframe.journal.subarray(0, 500_000) })
  expect([replica.catchUp(4), replica.isDamaged, replica.diverged]).toEqual([true, true, keyframe.tick])
})
