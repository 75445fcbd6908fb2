/** Tests that matches come back after a restart of all shards, however long it takes to compute their ticks again. */
import { runToCompletion } from '@tickmesh/shared/internal'
import { expect, it, onTestFinished, vi } from 'vitest'
import { RoomCopies } from '../../../src/cluster/standby/room-copies.ts'
import type { LocateAnswer } from '../../../src/core/room-location.ts'
import { RoomsAwaitingResume } from '../../../src/journal/rooms-awaiting-resume.ts'
import { TestServer } from '../../raw-client.ts'
import { makeWalkers, walkerRules } from '../../test-game.ts'
import { RestartRig, savedMatch, TestJournals } from './restart-rig.ts'

/** 30 s of ticks on a busy machine take 5.4 s. The other shards remove one that stands still for 2 s. */
const COST_MS = 3
const SAVED = savedMatch(1_800)

it.each([0, 1, 2])(
  'a match whose ticks take 5 s to compute again continues on shard %i, which stays in the cluster, and no empty room takes its name',
  { tags: ['long'] },
  (index) => {
    const rig = new RestartRig(COST_MS)
    const shard = rig.shards[index]
    shard?.journals.put('main', SAVED)
    const answers: LocateAnswer[] = []
    for (let seconds = 0; seconds < 15; seconds++) {
      rig.run(1_000)
      for (const asking of [0, 1, 2]) rig.ask(asking, 'main', answers)
    }
    rig.run(6_000)
    expect(rig.shards.flatMap(({ ended }) => ended)).toEqual([])
    expect(rig.shards.map(({ rooms }) => rooms.epochOf('main') !== undefined)).toEqual(
      [0, 1, 2].map((at) => at === index),
    )
    expect(shard?.notes.join()).toMatch(/room-taken-over: .* after tick 18\d\d/)
    expect(Math.max(...rig.shards.map(({ longestMs }) => longestMs))).toBeLessThan(20)
    expect(answers.length).toBe(45)
  },
)

it('of two copies the newer one continues, and the shard with the other one drops it without an error', {
  tags: ['long'],
}, () => {
  const rig = new RestartRig(0)
  const [newer, older] = rig.shards
  newer?.journals.put('main', SAVED)
  older?.journals.put('main', { ...SAVED, records: SAVED.records.slice(0, 100) })
  for (let seconds = 0; seconds < 70; seconds++) {
    rig.run(1_000)
    for (const { rooms } of rig.shards) rooms.list()
  }
  expect([newer?.rooms.epochOf('main') !== undefined, older?.journals.found]).toEqual([true, []])
  expect(rig.shards.flatMap(({ journals }) => journals.unused)).toEqual([])
})

it('a match that continues from its own journal has the copies of earlier owners deleted', () => {
  const dropOutdated = vi.spyOn(RoomCopies.prototype, 'dropOutdated')
  onTestFinished(() => dropOutdated.mockRestore())
  const rig = new RestartRig(0)
  const [shard] = rig.shards
  shard?.journals.put('main', SAVED)
  rig.run(5_000)
  // Of the two other shards, one is the new standby.
  expect(dropOutdated.mock.calls).toEqual([['main', shard?.rooms.epochOf('main'), expect.any(Number)]])
})

it('a match that cannot continue from memory continues from its journal', () => {
  const { host } = new TestServer(makeWalkers(), walkerRules)
  const store = new TestJournals()
  const notes: string[] = []
  const rooms = new RoomsAwaitingResume({
    host: host.runner,
    refused: (id) => notes.push(id),
    store,
  })
  store.put('main', SAVED)
  const unreadable = { ...SAVED.keyframe, journal: new Uint8Array() }
  rooms.put({ id: 'main', epoch: { generation: 1, view: 3, k: 1 }, journal: { keyframe: unreadable, records: [] } })
  expect(runToCompletion(rooms.replay('main'))?.replayed).toBe(SAVED.records.at(-1)?.tick)
  expect(notes).toEqual([])
})

it('a match whose name a new room has taken is logged as an error, and its journal is kept', () => {
  const rig = new RestartRig(0)
  const [shard] = rig.shards
  shard?.journals.put('main', SAVED)
  shard?.rooms.callbacks.open('main', { generation: 2, view: 1, k: 1 }, {})
  expect(shard?.journals.unused).toEqual(['main'])
  expect(shard?.notes).toEqual([expect.stringMatching(/^room-not-restored: .*"main".* a new room has taken its name/)])
})

it('a match that another shard has continued is not logged as an error when a new room takes its name', () => {
  const rig = new RestartRig(0)
  const [shard] = rig.shards
  rig.run(5_000)
  shard?.notes.splice(0)
  shard?.journals.put('main', SAVED)
  shard?.rooms.callbacks.holds()
  shard?.rooms.callbacks.continued('main')
  shard?.rooms.callbacks.open('main', { generation: 2, view: 1, k: 1 }, {})
  expect([shard?.journals.unused, shard?.journals.found, shard?.notes]).toEqual([[], [], []])
})

it('a match whose shard is removed before another has a copy keeps its journal, and is offered again', () => {
  const rig = new RestartRig(0)
  const [shard] = rig.shards
  shard?.journals.put('main', SAVED)
  rig.run(5_000)
  expect(shard?.rooms.epochOf('main')).toBeDefined()
  shard?.rooms.callbacks.holdersChanged('main', [])
  shard?.rooms.callbacks.close('main', 'removed')
  shard?.rooms.closeAll(true)
  expect(shard?.rooms.callbacks.holds()).toMatchObject([{ id: 'main', mayBeStale: true }])
  expect([shard?.journals.unused, shard?.journals.found.length]).toEqual([[], 1])
})
