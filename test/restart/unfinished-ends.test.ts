/** An ended match's payouts and last save outlive its room id and its version of the game. In virtual time. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { describe, expect, it, onTestFinished } from 'vitest'
import { packStopped, readRestartFile } from '../../server/src/journal/restart-file.ts'
import { RestartJournals } from '../../server/src/journal/restart-journals.ts'
import { collectMatches } from '../../server/src/keep-matches-across-restarts.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { CLOSING } from '../../server/src/room/lifecycle/closing-state.ts'
import { Database } from '../../server/src/store/database.ts'
import { ALL_PAID, annPlays } from './gold-rig.ts'
import { HOSTS } from './hosts-rig.ts'

const LONG = { tags: ['long'] }

/** The match ends while the backend and the saves are down. */
async function unfinished(setting) {
  const gold = await annPlays(setting)
  const { rig, ann, bugs, rules, start, version } = gold
  const endOutage = rig.outage('lost', /^save$/)
  bugs.losesReceipts = true
  const den = gold.first.host.rooms.get('den')
  den.call(() => {
    den.scheduleEvery('bell', 100)
    den.setAttributes({ chest: 1 })
  })
  await ann.ask('sell')
  ann.client.send('win', {})
  await rig.run(500)
  const other = version({ tickRate: 20, entities: {} })
  const { character, effects, messages } = rules
  return {
    ...gold,
    heal() {
      endOutage()
      bugs.losesReceipts = false
    },
    startOther: (more) => start({ game: other, rules: { character, effects, messages, upgrade: false, ...more } }),
    savedInOther: () => gold.saved('ann', other),
  }
}

const endedFiles = ({ files }) => [...files.keys()].filter((name) => name.endsWith('.ended'))

it('a crash brings nothing back of a match whose save and payouts are done', async () => {
  const { rig, first, start, enter, ann } = await annPlays()
  ann.client.send('win', {})
  await rig.run(1_000)
  first.kill()
  start()
  await enter('bob', 'inn')
  expect(rig.events()).not.toContain('matches-resumed')
})

describe('after a new match has taken the room id', () => {
  it.each(['kill', 'stop'])('a %s loses no payout and no save, and the new match resumes', async (how) => {
    const { rig, first, start, enter, receipts, booked, saved, calls, heal } = await unfinished()
    const bob = await enter('bob')
    await first[how]()
    expect(endedFiles(first)).toHaveLength(1)
    heal()
    const next = start()
    expect(await saved()).toBe(0)
    await rig.run(3_000)
    expect([booked(), receipts.size, endedFiles(first)]).toEqual([ALL_PAID, 3, []])
    expect([calls, rig.events().includes('match-not-resumed')]).toEqual([
      ['onLeave', 'onDispose', 'onCreate', 'onRestore'],
      false,
    ])
    next.kill()
    start()
    expect(await bob.ask('look')).toEqual({ gold: 100 })
  })

  it('another version finishes the old one', LONG, async () => {
    const { first, enter, receipts, heal, startOther, savedInOther } = await unfinished()
    await enter('bob')
    first.kill()
    heal()
    startOther()
    expect([await savedInOther(), receipts.size]).toEqual([0, 3])
  })

  it('a persistent world is saved with its characters', LONG, async () => {
    const { rig, first, start, enter, heal, booked } = await unfinished({ rules: { lasting: (id) => id === 'den' } })
    first.host.runner.openRoom('den')
    await rig.run(200)
    first.kill()
    heal()
    const { host } = start()
    expect(await (await enter('ann')).ask('look')).toEqual({ gold: 0 })
    expect([host.rooms.get('den').attributes.chest, booked()]).toEqual([1, ALL_PAID])
  })
})

describe('without a volume', () => {
  const host = HOSTS['PostgreSQL alone']
  const full = (calls) => ({
    ...calls,
    writeFileSync(path, ...more) {
      if (path.includes('.ended')) throw Object.assign(new Error('no space'), { code: 'ENOSPC' })
      calls.writeFileSync(path, ...more)
    },
  })

  it.each([
    ['one deploy', []],
    ['two deploys', [['stop', 8_000]]],
    ['a server that dies at once', [['kill', 500]]],
    ['a server that waits for its full disk', [['stop', 8_000, full]]],
    ['a server that dies while it waits for its full disk', [['kill', 8_000, full]]],
  ])('a match whose room id is taken pays and saves after %s', LONG, async (_, between) => {
    const { rig, first, start, enter, receipts, booked, saved, heal } = await unfinished({ host })
    await enter('bob')
    await first.stop()
    for (const [how, ms, wrapDisk] of between) {
      const server = start({ wrapDisk })
      const ready = rig.finish(server.keeper.ready())
      if (wrapDisk === full) await expect(ready).rejects.toMatchObject({ code: 'NOT_READY' })
      else await ready
      await rig.run(ms)
      await server[how]()
    }
    heal()
    start()
    await rig.run(10_000)
    expect([await saved(), booked(), receipts.size]).toEqual([0, ALL_PAID, 3])
  })

  it('a refused match that returns from the handover pays no gold that its last save has kept', async () => {
    const { rig, first, ann, rules, version, start, booked, saved } = await annPlays({ host })
    await ann.ask('sell')
    await first.stop()
    const refusing = start({ game: version({ tickRate: 20 }), rules: { ...rules, upgrade: false } })
    await rig.finish(refusing.keeper.ready())
    await rig.run(500)
    refusing.kill()
    await rig.finish(start().keeper.ready())
    await rig.run(5_000)
    const ends = rig.events().filter((event) => event === 'match-not-resumed' || event === 'run-lost')
    expect(ends).toEqual(['match-not-resumed', 'run-lost'])
    expect([await saved(), booked()]).toEqual([90, [10]])
  })

  it('a shard collects the running and the ended match before it has a lease', async () => {
    const { rig, first, enter } = await unfinished({ host })
    await enter('bob')
    await first.stop()
    const [dir, log] = [mkdtempSync(`${tmpdir()}/tickmesh-collect-`), () => {}]
    const store = new RestartJournals(dir, log, { shard: { id: () => undefined, hasLease: () => false } })
    onTestFinished(() => store.close().then(() => rmSync(dir, { recursive: true })))
    const { timer } = rig
    const shared = rig.database.link({ index: 0, accept: (run) => run() })
    const database = { shared, saves: { database: new Database(shared, timer, log) } }
    await rig.finish(collectMatches({ database, name: 'game', timer, log }, store))
    expect(readdirSync(dir).sort()).toEqual([expect.stringMatching(/^den\..+\.ended$/), 'den.journal'])
  })

  it('payouts that have waited for their save for two minutes move on, and leave nothing in the database', async () => {
    const parts = []
    const line = (store) => ({
      ask(name, given, answer) {
        if (name === 'writeHandover') parts.push(given)
        store.ask(name, given, answer)
      },
    })
    const { rig, first, start, enter, receipts, booked, heal } = await unfinished({ host, line })
    await rig.run(120_000)
    await first.stop()
    heal()
    start()
    await enter('bob', 'hall')
    await rig.run(8_000)
    expect([booked(), receipts.size]).toEqual([ALL_PAID, 3])
    expect([parts.length, await rig.ask('readHandover', { name: parts[0].name, part: parts[0].part })]).toEqual([1, ''])
  })
})

it.each(['kill', 'kill, kill', 'stop'])(
  'a persistent world skips no tick if another server makes its last save, after: %s',
  async (ways) => {
    const bells = []
    const rules = { lasting: (id) => id === 'den', timers: { bell: ({ tick }) => void bells.push(tick) } }
    const { rig, first, start, enter, heal } = await unfinished({ rules })
    let server = first
    for (const how of ways.split(', ')) {
      await rig.run(500)
      await server[how]()
      server = start()
      await rig.finish(server.keeper.ready())
    }
    const lastTick = bells.splice(0).at(-1)
    heal()
    await rig.run(3_000)
    await (await enter('ann')).ask('look')
    expect(bells.slice(0, 2)).toEqual([lastTick + 1, lastTick + 2])
  },
)

describe('a version that cannot read the ended match', () => {
  it.each([
    ['kill', 'a volume'],
    ['stop', 'a volume'],
    ['stop', 'PostgreSQL alone'],
  ])('pays under the same ids and saves, after a %s with %s', async (how, name) => {
    const gold = await unfinished({ host: HOSTS[name] })
    const { rig, first, receipts, booked, heal, startOther, savedInOther } = gold
    await first[how]()
    heal()
    startOther()
    expect([await savedInOther(), booked(), receipts.size]).toEqual([0, ALL_PAID, 3])
    expect(rig.events()).toContain('match-not-resumed')
  })

  it('may crash before it is done', LONG, async () => {
    const { rig, first, receipts, heal, startOther, savedInOther } = await unfinished()
    first.kill()
    const second = startOther()
    await rig.finish(second.keeper.ready())
    await rig.run(500)
    second.kill()
    heal()
    startOther()
    expect([await savedInOther(), receipts.size, endedFiles(first)]).toEqual([0, 3, []])
  })

  it('leaves the effects whose function it lacks to a later version', LONG, async () => {
    const { rig, first, receipts, heal, startOther, savedInOther } = await unfinished()
    first.kill()
    heal()
    const second = startOther({ effects: {} })
    expect([await savedInOther(), first.files.has('den.journal.lost')]).toEqual([0, true])
    second.kill()
    startOther()
    await rig.run(2_000)
    expect([receipts.size, rig.events().includes('effects-given-up')]).toEqual([3, false])
  })
})

it.each(['den.journal', 'den.journal.lost'])(
  'an unfinished match that 0.8.0 has lent to a rollback is taken back from %s',
  LONG,
  async (name) => {
    const { rig, first, start, receipts, heal } = await unfinished()
    const { files } = first
    await rig.run(61_000)
    const ended = endedFiles(first)
    await first.stop()
    expect([ended.length, [...files.keys()]]).toEqual([1, ended])
    heal()
    const wrapDisk = (disk) => {
      disk.writeFileSync(`${ended[0]}-lent`, new Uint8Array(0), { mode: 0o600 })
      disk.renameSync(ended[0], name)
      return disk
    }
    const { keeper } = start({ wrapDisk })
    expect([...files.keys()]).toEqual(ended)
    await rig.finish(keeper.ready())
    await rig.run(3_000)
    expect([receipts.size, files.size]).toEqual([3, 0])
  },
)

it.each([
  ['is finished if 0.6.0 had to refuse it', true, 3],
  ['stays aside otherwise', undefined, 0],
])('an ended match that lies aside %s', async (_, barsOlderReleases, payouts) => {
  const { rig, first, start, receipts, heal } = await unfinished()
  await first.stop()
  heal()
  const wrapDisk = (disk) => {
    const [name] = disk.readdirSync('.')
    const { epoch, journal } = readRestartFile(disk.readFileSync(name))
    const last = journal.records.at(-1) ?? journal.keyframe
    const end = CLOSING.noteOf({ message: 'Closed.', stage: 'ended', barsOlderReleases })
    last.session = packNotes([...unpackNotes(last.session), end])
    disk.rmSync(name, { force: true, recursive: true })
    disk.writeFileSync('den.journal.lost', packStopped({ id: 'den', epoch, journal }, undefined), { mode: 0o600 })
    return disk
  }
  await rig.finish(start({ wrapDisk }).keeper.ready())
  await rig.run(3_000)
  expect(receipts.size).toBe(payouts)
})
