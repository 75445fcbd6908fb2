import { SERVER_UPDATING } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { purseIn } from './coin-census.ts'
import { coinRules, hasAct } from './coin-game.ts'
import { hostsRig } from './hosts-rig.ts'

const RENDER = { sharesDatabase: true, hasVolume: false }
const isBack = (client, times = 1) => client.stats.reconnects >= times && client.connection.state === 'connected'

async function playing(options, server) {
  const rig = hostsRig(options)
  const old = rig.start(server)
  const ann = await rig.join('trader-0', 'town')
  const closed = []
  ann.onClose((reason) => closed.push(reason))
  await rig.run(1_000)
  return { rig, old, ann, closed }
}

describe('on a volume', () => {
  it('a player is back in its seat within a second, after a gap of a minute, and the rules see no leave', async () => {
    const calls = []
    const hooks = ['onJoin', 'onLeave', 'onDisconnect', 'onDispose', 'onRestore'].map((name) => [
      name,
      () => void calls.push(name),
    ])
    const rules = { ...coinRules(), ...Object.fromEntries(hooks) }
    const { rig, old, ann } = await playing({}, { rules })
    expect(await old.stop()).toBeLessThan(1_000)
    await rig.run(60_000)
    expect(ann.connection.reason.message).toBe(SERVER_UPDATING)
    rig.start({ rules })
    expect(await rig.run(5_000, () => isBack(ann))).toBeLessThan(1_000)
    await rig.finish(ann.request('act', { act: 1, isDurable: true }))
    expect(calls).toEqual(['onJoin', 'onRestore'])
  })

  it('a match that the new rules cannot continue ends with a reason, and frees its characters at once', async () => {
    const { rig, old, closed } = await playing()
    await old.stop()
    rig.start({ rules: { ...coinRules(), lasting: false } })
    await rig.run(2_000)
    expect(closed).toMatchObject([{ code: 'RESUME_REFUSED', message: expect.stringContaining('new version') }])
    expect((await rig.join('trader-0', 'cave-1')).open).toBe(true)
  })

  it('a room that waits for its players after a crash saves when the server stops, and keeps their seats', async () => {
    const { rig, old, ann } = await playing({}, { graceMs: 0 })
    await rig.finish(ann.request('act', { act: 1, isDurable: false }))
    old.kill()
    const isSaved = () => hasAct(purseIn(rig.database.rows, 'trader-0'), 1)
    const next = rig.start({ graceMs: 0 })
    rig.route = () => old
    await rig.finish(next.keeper.resumeStored())
    expect(isSaved()).toBe(false)
    expect(await next.stop()).toBeLessThan(2_000)
    expect(isSaved()).toBe(true)
    const last = rig.start({ graceMs: 0 })
    rig.route = () => last
    await rig.run(5_000, () => isBack(ann))
    expect(isBack(ann)).toBe(true)
  })

  it('a room also saves at the stop if a second crash has left only a keyframe in its journal', async () => {
    const { rig, old, ann } = await playing()
    await rig.finish(ann.request('act', { act: 1, isDurable: false }))
    old.kill()
    rig.route = () => old
    const isSaved = () => hasAct(purseIn(rig.database.rows, 'trader-0'), 1)
    const second = rig.start()
    await rig.finish(second.keeper.resumeStored())
    await rig.run(500)
    // A journal is renewed every few seconds, and this crash comes right after that.
    const room = second.host.runner.roomNamed('town')
    second.journals.began('town', { generation: 1, view: 1e6, k: 0 }, () => room.backup.keyframe('for-restart'))
    await rig.run(200)
    second.kill()
    const third = rig.start()
    expect(third.journals.load('town').records).toEqual([])
    await rig.finish(third.keeper.resumeStored())
    expect(isSaved()).toBe(false)
    await third.stop()
    expect(isSaved()).toBe(true)
  })

  it('a room that kills the server without a trace is dropped after three crashes, and the others resume', async () => {
    let isPoisoned = false
    const rules = { ...coinRules(), onTick: ({ id }) => void (isPoisoned && id === 'cave-1' && rig.route().kill()) }
    const { rig, ann } = await playing({}, { rules })
    const bob = await rig.join('trader-1', 'cave-1')
    isPoisoned = true
    for (let crashes = 0; crashes < 3; crashes++) {
      await rig.run(5_000, () => !rig.route().isAlive)
      rig.start({ rules })
    }
    await rig.run(5_000)
    expect([rig.route().isAlive, isBack(ann), bob.open]).toEqual([true, true, false])
  })

  it('kills from outside that hit the ticks of different rooms drop no room', { tags: ['long'] }, async () => {
    let hit = ''
    const rules = { ...coinRules(), onTick: ({ id }) => void (id === hit && rig.route().kill()) }
    const { rig, ann } = await playing({}, { rules })
    const bob = await rig.join('trader-1', 'cave-1')
    for (hit of ['town', 'town', 'cave-1']) {
      await rig.run(5_000, () => !rig.route().isAlive)
      rig.start({ rules })
    }
    hit = ''
    await rig.run(5_000)
    expect([isBack(ann), isBack(bob)]).toEqual([true, true])
  })

  it.each([
    [2_000, false],
    [12_000, true],
  ])(
    'after five crashes outside any room, %i ms apart, the match resumes: %s',
    { tags: ['long'] },
    async (ms, resumes) => {
      const { rig, ann } = await playing()
      for (let crashes = 0; crashes < 5; crashes++) {
        expect(ann.open).toBe(true)
        rig.route().kill()
        rig.start()
        await rig.run(ms)
      }
      expect(ann.open).toBe(resumes)
    },
  )

  it('a match resumes although the database was away during the stop', async () => {
    const { rig, old, ann } = await playing({ sharesDatabase: true })
    const heal = rig.database.line.takeAway(true)
    await old.stop()
    rig.start()
    await rig.run(3_000)
    heal()
    expect(await rig.run(5_000, () => isBack(ann))).toBeLessThan(1_500)
    expect(rig.events()).toContain('handover-failed')
  })
})

describe('beside the old server', () => {
  it('the rooms move when the first client reaches the new server, and do not move back', async () => {
    const { rig, old, ann } = await playing(RENDER)
    const next = rig.start()
    await rig.run(20_000)
    expect([old.host.rooms.size, ann.stats.reconnects]).toEqual([1, 0])
    const askedMs = rig.time.now()
    await rig.join('trader-1', 'town')
    expect(rig.time.now() - askedMs).toBeLessThan(2_000)
    rig.route = () => old
    await expect(rig.join('trader-2', 'town')).rejects.toMatchObject({ code: 'NOT_READY' })
    expect([next.host.rooms.get('town').players.size, isBack(ann), rig.violations]).toEqual([2, true, []])
  })

  it('the old server gets the rooms back if the host cancels the deploy', async () => {
    const { rig, old, ann } = await playing(RENDER)
    const next = rig.start()
    await rig.join('trader-1', 'town')
    rig.route = () => old
    await next.stop()
    expect(await rig.run(5_000, () => isBack(ann, 2))).toBeLessThan(1_500)
  })

  it('a server that is cut off from the database is replaced, and drops its rooms when it learns that', async () => {
    const { rig, old } = await playing(RENDER)
    const heal = rig.database.line.takeAway(false, old.index)
    rig.start()
    await rig.join('trader-1', 'cave-1')
    heal()
    await rig.run(4_000)
    expect(old.host.rooms.size).toBe(0)
  })

  it('a server without rooms lets the database sleep', async () => {
    const { rig, ann } = await playing(RENDER)
    await rig.finish(ann.leave())
    // In its first minutes, a server looks a few times for the timers of worlds that its predecessor has left.
    await rig.run(360_000)
    const { transactions } = rig.database.counts
    await rig.run(400_000)
    expect(rig.database.counts.transactions).toBe(transactions)
    expect((await rig.join('trader-0', 'town')).open).toBe(true)
  })
})

it('without keepMatches, a persistent world goes to another server only during a drain, within 3 s', async () => {
  const { rig, old } = await playing({ keepsMatches: false })
  rig.start()
  await expect(rig.join('trader-1', 'town')).rejects.toMatchObject({ code: 'NOT_READY' })
  old.host.drain(30_000)
  const fromMs = rig.time.now()
  await rig.join('trader-1', 'town')
  expect(rig.time.now() - fromMs).toBeLessThan(3_000)
  expect(rig.events()).toContain('world-passed-on')
})
