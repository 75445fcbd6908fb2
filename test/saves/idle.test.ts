/** A server without players leaves its database alone, and can still tell a crashed run from one that is cut off. */
import { randomUUID } from 'node:crypto'
import { joinThrough } from '@tickmesh/client'
import { createLinkPair, VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it, onTestFinished } from 'vitest'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import { Saves } from '../../server/src/features/saves/saves.ts'
import { worldKey } from '../../server/src/store/row-key.ts'
import { askerOf } from '../stores/store-suite.ts'
import { hero, savingLab } from './saving-lab.ts'

/** Another server's run holds a row. `renew` says whether the run still exists. */
function lockedElsewhere(key = 'player:main:ann') {
  const rig = savingLab()
  const { lab, memory } = rig
  let run = ''
  memory.ask('openRun', null, (answer) => {
    if (answer.ok) run = answer.result
  })
  memory.ask('take', { run, key }, () => {})
  const dial = async () => {
    const [near, far] = createLinkPair(lab.scheduler, { delayMs: 5 }, { delayMs: 5 })
    lab.host.accept(far)
    return near
  }
  const ends: { readonly code: string; readonly atS: number }[] = []
  const note = (code: string) => ends.push({ code, atS: lab.scheduler.now() / 1_000 })
  return {
    ...rig,
    ends,
    /** Tries again after NOT_READY, as pages do. */
    knock: (timeoutMs = 15_000) =>
      void joinThrough(lab.host.game, 'ws://lab', lab.clientHost(), dial, { auth: 'ann', timeoutMs }).then(
        () => note('joined'),
        ({ code }) => note(code),
      ),
    renew(): boolean {
      let exists = false
      memory.ask('renew', { runs: [run] }, (answer) => {
        exists = answer.ok && answer.result.missing.length === 0
      })
      return exists
    },
  }
}

it('sends nothing before the first player and after the last, although the room stays open', async () => {
  const { lab, join, saved } = savingLab(hero, undefined, 600_000)
  const requestsIn = async (ms: number) => {
    await lab.run(2_000)
    const before = lab.saves?.database.counts.requests ?? Number.NaN
    await lab.run(ms)
    return (lab.saves?.database.counts.requests ?? Number.NaN) - before
  }
  expect(await requestsIn(20_000)).toBe(0)
  for (const gold of [11, 12]) {
    const { page, room, player } = await join('ann')
    room.call(() => hero.change(player, (data) => data.gold++))
    expect(await requestsIn(1_000)).toBeGreaterThan(0)
    void page.leave()
    expect([await requestsIn(20_000), lab.host.rooms.size, saved('ann')]).toMatchObject([0, 1, { gold }])
  }
})

it('an empty room frees a row whose answer was lost, before the server falls silent', async () => {
  const { lab, join, database, memory } = savingLab(hero, undefined, 600_000)
  const bob = await join('bob')
  database.losesAnswers = true
  await expect(join('ann')).rejects.toMatchObject({ code: 'NOT_READY' })
  database.losesAnswers = false
  void bob.page.leave()
  await lab.run(10_000)
  memory.ask('deleteAccount', { account: 'ann' }, (answer) => expect(answer).toEqual({ ok: true, result: 'deleted' }))
})

it.each([
  { idleS: 0, from: 15, to: 16 },
  { idleS: 6, from: 15, to: 16 },
  { idleS: 40, from: 45, to: 47 },
])('a player who comes $idleS s after a crash gets in from $from s on', async ({ idleS, from, to }) => {
  const { lab, knock, ends } = lockedElsewhere()
  await lab.run(idleS * 1_000)
  knock(30_000)
  await lab.runUntil(() => ends.length > 0, 30_000)
  expect(ends).toEqual([{ code: 'joined', atS: expect.toSatisfy((atS) => atS >= from && atS <= to) }])
})

it.each([6_000, 10_000])('a join that gives up after %i ms gets the answer of the server', async (timeoutMs) => {
  const { lab, knock, ends } = lockedElsewhere()
  knock(timeoutMs)
  await lab.run(12_000)
  expect(ends).toMatchObject([{ code: 'NOT_READY' }])
})

it.each([
  { knows: false, comesMs: 0, lateMs: 4_500 },
  { knows: true, comesMs: 4_000, lateMs: 13_000 },
])(
  'after an outage, a run that is $lateMs ms late survives (the server has seen the outage: $knows)',
  async ({ knows, comesMs, lateMs }) => {
    const { lab, knock, renew, database } = lockedElsewhere()
    await lab.run(2_000)
    database.isAway = true
    await lab.run(20_000)
    if (knows) lab.saves?.database.ask('hasWorld', { key: '' }, () => {})
    await lab.run(8_000)
    database.isAway = false
    await lab.run(comesMs)
    knock()
    await lab.run(lateMs - comesMs)
    expect(renew()).toBe(true)
  },
)

it('what a server has watched before it idled proves nothing about a run that was renewed later', async () => {
  const { lab, join, knock, renew } = lockedElsewhere()
  const bob = await join('bob')
  await lab.run(8_000)
  void bob.page.leave()
  await lab.run(3_000)
  renew()
  await lab.run(20_000)
  knock()
  await lab.run(4_500)
  expect(renew()).toBe(true)
})

it('a server that starts after a crash watches once, so a player who comes much later need not wait', async () => {
  const time = new VirtualScheduler()
  const timer = { nowMs: () => time.now(), wakeAt: (ms: number, run: () => void) => time.at(ms, run) }
  const store = new SqliteStore((await loadSqlite())(':memory:'), { nowMs: timer.nowMs, drawId: randomUUID })
  onTestFinished(() => store.close())
  const { ask, room } = askerOf(() => store)
  const start = () => new Saves({ store, timer, log: () => {}, entropy: () => 0 })
  const first = start()
  time.runUntil(1_000)
  await (await room()).hold('ann')
  const second = start()
  time.runUntil(20_000)
  const { requests } = second.database.counts
  time.runUntil(600_000)
  expect([first.database.counts.requests, second.database.counts.requests]).toEqual([1, requests])
  const { run } = await room()
  expect(await ask('take', { run, key: 'player:main:ann', ...second.silence })).toMatchObject({ kind: 'taken' })
})

it('a server that has idled deletes the world of a crashed run', async () => {
  const { lab, renew } = lockedElsewhere(worldKey('market', 'main'))
  await lab.run(20_000)
  await Promise.all([lab.host.sleeping.delete('main'), lab.run(9_000)])
  expect(renew()).toBe(false)
})
