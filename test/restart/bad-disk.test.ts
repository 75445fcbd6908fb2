/** Nothing is confirmed beyond a journal that could still resume, and a stop uses its host's time. In virtual time. */
import { describe, expect, it } from 'vitest'
import { ALL_PAID, annPlays } from './gold-rig.ts'

const LONG = { tags: ['long'] }
const SOLD = { gold: 90 }

/** The fault is `hung`, `full` or `read-only`. A hung disk finishes its renames when it heals. */
async function onBadDisk(fault) {
  const disk = { fault: undefined, hung: [], opened: 0 }
  const wrapDisk = (calls) => ({
    ...calls,
    open(...given) {
      disk.opened++
      return calls.open(...given)
    },
    async rename(...given) {
      if (disk.fault === 'hung') await new Promise((resolve) => disk.hung.push(resolve))
      return calls.rename(...given)
    },
  })
  const gold = await annPlays({ wrapDisk })
  const { rig, first, ann } = gold
  rig.beforeWrite = (_server, what) => {
    if (disk.fault === 'read-only' || (disk.fault === 'full' && what.startsWith('write'))) throw new Error(disk.fault)
  }
  const heal = () => {
    disk.fault = undefined
    for (const resolve of disk.hung.splice(0)) resolve()
  }
  disk.fault = fault
  await rig.run(8_000, () => first.journals.unsaved > 0)
  const answers = ann.begin('sell')
  await rig.run(2_000)
  return { ...gold, disk, heal, answers }
}

/** These check players' connections, whatever made the output wait. Each runs on half of the disks at a commit. */

describe.each([
  ['hung', 'journal-slow'],
  ['full', 'journal-failed'],
  ['read-only', 'journal-failed'],
])('on a %s disk', (fault, event) => {
  it('answers and effects wait, while movement continues', async () => {
    const { rig, first, ann, answers, booked, heal } = await onBadDisk(fault)
    const before = ann.client.stats.frames
    await rig.run(1_000)
    expect(ann.client.stats.frames).toBeGreaterThan(before)
    expect([answers, booked(), first.journals.unsaved]).toEqual([[], [], 1])
    heal()
    await rig.run(2_000)
    expect([answers, booked(), first.journals.unsaved]).toEqual([['answered'], [10], 0])
    expect(rig.events().filter((name) => name.startsWith('journal'))).toEqual([event, 'journal-saved'])
  })

  it.each(['kill', 'stop'])('a %s loses neither the match nor the waiting sale', LONG, async (how) => {
    const { rig, first, start, ann, answers, booked, heal } = await onBadDisk(fault)
    await first[how](3_000)
    heal()
    start()
    await rig.run(8_000)
    expect([answers, await ann.ask('look'), booked()]).toEqual([['answered'], SOLD, [10]])
  })
})

it.each(['hung', 'full'])('a minute on a %s disk disconnects no player, and leaves no backlog', LONG, async (fault) => {
  const { rig, first, ann, disk, answers, heal } = await onBadDisk(fault)
  await rig.run(60_000)
  disk.opened = 0
  heal()
  await rig.run(2_000)
  expect([answers, ann.closed, first.host.stats.resumes]).toEqual([['answered'], undefined, 0])
  expect(disk.opened).toBeLessThan(3)
})

it('a player who reconnects while answers wait keeps the seat', LONG, async () => {
  const { rig, first, ann, answers, heal } = await onBadDisk('read-only')
  first.links[0].close({ code: 'CONNECTION_LOST', message: '' })
  await rig.run(45_000)
  heal()
  await rig.run(8_000)
  expect([answers, ann.closed]).toEqual([['answered'], undefined])
})

it('a join waits for the disk, and one that times out leaves no seat taken', LONG, async () => {
  const { rig, first, enter, heal } = await onBadDisk('hung')
  await expect(enter('bob')).rejects.toMatchObject({ code: 'TIMED_OUT' })
  rig.time.at(rig.time.now() + 2_000, heal)
  await enter('eve')
  await enter('bob')
  expect(first.host.stats.players).toBe(3)
})

it('the payouts of an ended match outlast a disk that is full for eleven minutes', LONG, async () => {
  const { rig, ann, booked, heal } = await onBadDisk('full')
  ann.client.send('win', {})
  await rig.run(660_000)
  expect(booked()).toEqual([])
  heal()
  await rig.run(3_000)
  expect(booked()).toEqual(ALL_PAID)
})

it('no room opens while 256 ended ones wait for the disk', LONG, async () => {
  const { rig, first, heal } = await onBadDisk('hung')
  const { runner } = first.host
  const rooms = Array.from({ length: 256 }, (_, at) => runner.openRoom(`pit-${at}`))
  await rig.run(3_000, () => rooms.every(({ match }) => match.tick > 0))
  for (const { id } of rooms) runner.closeRoom(id, { code: 'ROOM_CLOSED', message: 'Closed.' })
  expect(() => runner.openRoom('cave')).toThrow(/NOT_READY/)
  heal()
  await rig.run(500)
  expect(runner.openRoom('cave').id).toBe('cave')
})

describe('a stop on a hung disk', () => {
  it('stores the match if the disk recovers in time', async () => {
    const { rig, first, start, ann, heal } = await onBadDisk('hung')
    rig.time.at(rig.time.now() + 8_000, heal)
    expect(await rig.finish(first.keeper.stop(10_000))).toBe(true)
    first.kill()
    start()
    expect(await ann.ask('look')).toEqual(SOLD)
  })

  it('fails when its time is over', async () => {
    const { rig, first } = await onBadDisk('hung')
    const fromMs = rig.time.now()
    expect(await rig.finish(first.keeper.stop(5_000))).toBe(false)
    expect(rig.time.now() - fromMs).toBeCloseTo(5_000, -2)
  })
})

it('a stop on a full disk fails without waiting, because the earlier journal can resume', async () => {
  const { rig, first } = await onBadDisk('full')
  const fromMs = rig.time.now()
  expect(await rig.finish(first.keeper.stop(5_000))).toBe(false)
  expect(rig.time.now() - fromMs).toBeLessThan(2_000)
})

it('a match whose journal 0.8.0 has emptied on a full disk does not resume, and its player keeps the last save', async () => {
  const { rig, first, start, ann, saved } = await annPlays()
  await ann.ask('sell')
  await first.stop()
  const wrapDisk = (disk) => {
    disk.truncateSync('den.journal')
    return disk
  }
  start({ wrapDisk })
  await rig.run(20_000, () => ann.closed)
  expect([ann.closed, rig.events().includes('journal-damaged'), first.files.has('den')]).toEqual([
    'RESUME_REFUSED',
    true,
    false,
  ])
  await rig.run(16_000)
  expect(await saved()).toBe(90)
})
