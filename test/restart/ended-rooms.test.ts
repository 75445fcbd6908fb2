/** What a crash or a deploy does to work that is under way: a match's last effects and save, and `async` hooks. */
import { describe, expect, it } from 'vitest'
import { purseIn } from './coin-census.ts'
import { coinRules, hasAct } from './coin-game.ts'
import { hostsRig } from './hosts-rig.ts'

/** `inTick` runs a function in the room's next tick. */
async function playing(more, setting) {
  const rig = hostsRig(setting)
  const queued = []
  const rules = { ...coinRules(), ...more, onTick: (room) => queued.shift()?.(room) }
  const old = rig.start({ rules })
  const ann = await rig.join('trader-0', 'cave-1')
  await rig.run(1_000)
  const inTick = (run) => rig.run(1_000, () => queued.length === 0, queued.push(run))
  const sleep = (ms) => new Promise((resolve) => rig.time.at(rig.time.now() + ms, resolve))
  return { rig, old, ann, rules, inTick, sleep }
}

describe('a crash just after the end of a match', () => {
  it('loses no effect, and each one runs again with its old id', async () => {
    const tries = []
    let isDown = true
    const report = ({ id, data }) => {
      tries.push({ id, data, isDown })
      if (isDown) throw new Error('the service is down')
    }
    const onDispose = (room) => room.effect('report', 'disposed')
    const { rig, old, rules, inTick } = await playing({ effects: { report }, onDispose })
    await inTick((room) => {
      room.effect('report', 'won')
      room.close()
    })
    await rig.run(500)
    expect(old.host.rooms.size).toBe(0)
    old.kill()
    isDown = false
    const next = rig.start({ rules })
    await rig.join('trader-1', 'cave-2')
    await rig.run(5_000)
    const idsOf = (wasDown) => tries.filter((one) => one.isDown === wasDown).map(({ id, data }) => `${id} ${data}`)
    expect(idsOf(true)).toHaveLength(2)
    expect(idsOf(false).sort()).toEqual(idsOf(true).sort())
    expect([...next.host.rooms.keys()]).toEqual(['cave-2'])
  })

  it('loses no effect when the server has had no rooms and no clients for a while', async () => {
    let [isDown, reports] = [true, 0]
    const report = () => {
      if (isDown) throw new Error('the service is down')
      reports++
    }
    const onDispose = (room) => room.effect('report', 'disposed')
    const { rig, old, rules, inTick } = await playing({ effects: { report }, onDispose }, { sharesDatabase: true })
    await inTick((room) => room.close())
    await rig.run(8_000)
    old.kill()
    isDown = false
    rig.start({ rules })
    await rig.join('trader-1', 'cave-2')
    await rig.run(5_000, () => reports > 0)
    expect(reports).toBe(1)
  })

  it('does not lose its last save', async () => {
    const { rig, old, ann, rules, inTick } = await playing()
    const heal = rig.database.line.takeAway(true)
    await rig.finish(ann.request('act', { act: 1, isDurable: false }))
    await inTick((room) => room.close())
    await rig.run(500)
    old.kill()
    heal()
    expect(hasAct(purseIn(rig.database.rows, 'trader-0'), 1)).toBe(false)
    rig.start({ rules })
    await rig.join('trader-1', 'cave-2')
    await rig.run(5_000)
    expect([hasAct(purseIn(rig.database.rows, 'trader-0'), 1), rig.violations]).toEqual([true, []])
  })

  it('brings nothing back once that work is done', async () => {
    const { rig, old, rules, inTick } = await playing()
    await inTick((room) => room.close())
    await rig.run(1_000)
    old.kill()
    rig.start({ rules })
    await rig.join('trader-1', 'cave-2')
    expect(rig.events()).not.toContain('matches-resumed')
  })
})

describe('a stop', () => {
  it.each([
    [300, true],
    [4_000, true],
    [9_000, false],
  ])(
    'waits up to 5 s for an async hook, so one of %i ms finishes (%s) or is logged',
    { tags: ['long'] },
    async (ms, finishes) => {
      const { rig, old, rules, inTick, sleep } = await playing()
      await inTick(async (room) => {
        await sleep(ms)
        room.spawn('coin', { number: 7 })
      })
      expect(await old.stop()).toBeLessThan(Math.min(ms, 5_000) + 1_800)
      const next = rig.start({ rules })
      await rig.run(2_000)
      expect(next.host.rooms.get('cave-1').world.coin.count === 1).toBe(finishes)
      expect(rig.lines.filter(({ event }) => event === 'work-unfinished')).toMatchObject(
        finishes ? [] : [{ room: 'cave-1', message: expect.stringContaining('room.effect') }],
      )
    },
  )

  it('applies the messages that it has held back, if their match ends meanwhile', async () => {
    const { rig, old, ann, inTick, sleep } = await playing()
    await inTick(async (room) => {
      await sleep(900)
      room.close()
    })
    const stopped = old.keeper.stop()
    await rig.run(750)
    ann.request('act', { act: 1, isDurable: false }).catch(() => {})
    await rig.finish(stopped)
    await old.stop()
    expect(hasAct(purseIn(rig.database.rows, 'trader-0'), 1)).toBe(true)
  })

  it('takes under 2 s without the database, and logs the save that it leaves to the next server', async () => {
    const { rig, old, ann } = await playing()
    rig.database.line.takeAway(true)
    await rig.finish(ann.request('act', { act: 1, isDurable: false }))
    expect(await old.stop()).toBeLessThan(1_800)
    expect(rig.events()).toContain('save-unconfirmed')
  })
})
