/** A server gets its matches from the database while its disk is full, and has older journals of them. In virtual time. */
import { describe, expect, it } from 'vitest'
import { goldRig } from './gold-rig.ts'

/** Ann sells twice for 10 gold. The journal of the first server, whose disk is full afterwards, has only the first sale. */
async function withOlderJournal(between) {
  const gold = goldRig({ host: { sharesDatabase: true, hasVolume: false } })
  const { rig, start, enter } = gold
  const first = start()
  const ann = await enter('ann')
  await ann.ask('sell')
  const disk = { isFull: false }
  rig.beforeWrite = ({ volume }, what) => {
    if (disk.isFull && volume === first.volume && what.startsWith('write')) throw new Error('full')
  }
  if (between === 'another volume') {
    await first.stop()
    const second = start()
    await ann.ask('sell')
    await second.stop()
    disk.isFull = true
  } else {
    disk.isFull = true
    ann.begin('sell')
    await rig.run(1_000)
    await first.stop(3_000)
  }
  return { ...gold, first, ann, disk }
}

describe.each(['another volume', 'a stop on the full disk'])('after %s', (between) => {
  it.each(['recovers', 'is killed', 'stops', 'is replaced'])(
    'no sale is lost or doubled if the server %s',
    async (end) => {
      const { rig, start, first, ann, disk, banked } = await withOlderJournal(between)
      const full = start({ volumeOf: first })
      await rig.run(8_000)
      if (end === 'stops') await full.stop()
      else if (end !== 'recovers') full.kill()
      disk.isFull = false
      if (end !== 'recovers') start(end === 'is killed' ? { volumeOf: first } : {})
      expect([await ann.ask('look'), banked(), rig.messagesOf('run-lost').length]).toEqual([{ gold: 80 }, 20, 0])
    },
  )
})

it('many clients make the server ask the database only once a second', async () => {
  const { rig, start, first, game } = await withOlderJournal('another volume')
  start({ volumeOf: first })
  for (let at = 0; at < 30; at++) {
    void rig.enter(`guest-${at}`, 'den', game).catch(() => {})
    await rig.run(100)
  }
  expect(rig.messagesOf('handover-failed').length).toBe(3)
})

it('a version that refuses the match does not resume the older journal', async () => {
  const { rig, start, enter, version, rules } = goldRig({ host: { sharesDatabase: true, hasVolume: false } })
  const [old, next] = ['old', 'next'].map((build) => ({
    game: version({ build }),
    rules: { ...rules, upgrade: build === 'next' },
  }))
  const first = start(old)
  await enter('ann', 'den', old.game)
  await first.stop()
  const second = start(next)
  await rig.finish(second.keeper.resumeStored())
  await rig.run(6_000)
  await second.stop()
  let isFull = true
  rig.beforeWrite = (_server, what) => {
    if (isFull && what.startsWith('write')) throw new Error('full')
  }
  const rollback = start({ ...old, volumeOf: first })
  void rollback.keeper.resumeStored().catch(() => {})
  await rig.run(3_000)
  isFull = false
  await rig.finish(rollback.keeper.resumeStored())
  expect([rig.messagesOf('match-not-resumed').length, rollback.host.runner.rooms.size]).toEqual([1, 0])
})
