/** An ended match's payouts and last save outlive its room id and its version of the game. In virtual time. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { defineGame, int, request } from 'tickmesh'
import { describe, expect, it, onTestFinished } from 'vitest'
import { packStopped, readRestartFile } from '../../server/src/journal/restart-file.ts'
import { RestartJournals } from '../../server/src/journal/restart-journals.ts'
import { collectMatches } from '../../server/src/keep-matches-across-restarts.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { CLOSING } from '../../server/src/room/lifecycle/closing-state.ts'
import { Database } from '../../server/src/store/database.ts'
import { HOSTS, marketRig } from './market-rig.ts'

const LONG = { tags: ['long'] }
const ALL_PAID = ['10 gold', 'result', 'sword']
const SAVED = { swords: 4, gold: 0 }
const messages = { toServer: { look: request({}, { swords: int(0, 9), gold: int(0, 999) }) } }
const other = defineGame({ id: 'market', tickRate: 20, input: {}, entities: {}, messages })

/** The match ends while the backend and the saves are down. */
async function unfinished(setting) {
  const outage = { isOn: false }
  const line = (store) => ({ ask: (name, ...more) => (outage.isOn && name === 'save') || store.ask(name, ...more) })
  const market = await marketRig({ line, ...setting })
  const { rig, ann, backend, rules, start } = market
  const setDown = (isDown) => {
    outage.isOn = isDown
    backend.isDown = isDown
  }
  setDown(true)
  await ann.ask('sell')
  ann.client.send('win', {})
  await rig.run(500)
  const { character, effects } = rules
  const startOther = (more) =>
    start({
      game: other,
      rules: { character, effects, upgrade: false, messages: { look: rules.messages.look }, ...more },
    })
  const savedInOther = async () => rig.finish((await rig.join('ann', 'bank', other)).request('look', {}))
  return { ...market, setDown, startOther, savedInOther }
}

const endedFiles = ({ files }) => [...files.keys()].filter((name) => name.endsWith('.ended'))

describe('after a new match has taken the room id', () => {
  it.each(['kill', 'stop'])('a %s loses no payout and no save, and the new match resumes', async (how) => {
    const { rig, first, start, enter, backend, booked, saved, calls, setDown } = await unfinished()
    const bob = await enter('bob')
    await first[how]()
    expect(endedFiles(first)).toHaveLength(1)
    setDown(false)
    const next = start()
    expect(await saved()).toEqual(SAVED)
    await rig.run(3_000)
    expect([booked(), backend.answered.size, endedFiles(first)]).toEqual([ALL_PAID, 3, []])
    expect([calls, rig.events().includes('match-not-resumed')]).toEqual([['onLeave', 'onDispose', 'onRestore'], false])
    next.kill()
    start()
    expect(await bob.ask('look')).toEqual({ swords: 5, gold: 0 })
  })

  it('another version finishes the old one', LONG, async () => {
    const { first, enter, backend, setDown, startOther, savedInOther } = await unfinished()
    await enter('bob')
    first.kill()
    setDown(false)
    startOther()
    expect([await savedInOther(), backend.answered.size]).toEqual([SAVED, 3])
  })

  it('a persistent world is saved with its characters', LONG, async () => {
    const { rig, first, start, enter, setDown, booked } = await unfinished({ rules: { lasting: (id) => id === 'den' } })
    first.host.runner.openRoom('den')
    await rig.run(200)
    first.kill()
    setDown(false)
    const { host } = start()
    expect(await (await enter('ann')).ask('look')).toEqual(SAVED)
    expect([host.rooms.get('den').world.clock.at(0).marks.length, booked()]).toEqual([1, ALL_PAID])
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
    const { rig, first, start, enter, backend, booked, saved, setDown } = await unfinished({ host })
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
    setDown(false)
    start()
    await rig.run(10_000)
    expect([await saved(), booked(), backend.answered.size]).toEqual([SAVED, ALL_PAID, 3])
  })

  it('a refused match that returns from the handover pays no gold that its last save has kept', async () => {
    const { rig, first, ann, rules, start, booked, saved } = await marketRig({ host })
    await ann.ask('sell')
    await first.stop()
    const { character, effects, messages: own } = rules
    const refusing = start({ game: other, rules: { character, effects, upgrade: false, messages: { look: own.look } } })
    await rig.finish(refusing.keeper.ready())
    await rig.run(500)
    refusing.kill()
    await rig.finish(start().keeper.ready())
    await rig.run(5_000)
    const ends = rig.events().filter((event) => event === 'match-not-resumed' || event === 'run-lost')
    expect(ends).toEqual(['match-not-resumed', 'run-lost'])
    expect([await saved(), booked()]).toEqual([{ swords: 4, gold: 10 }, ['sword']])
  })

  it('a shard collects the running and the ended match before it has a lease', async () => {
    const { rig, first, enter } = await unfinished({ host })
    await enter('bob')
    await first.stop()
    const [dir, log] = [mkdtempSync(`${tmpdir()}/tickmesh-collect-`), () => {}]
    const store = new RestartJournals(dir, log, { shard: { id: () => undefined, hasLease: () => false } })
    onTestFinished(() => store.close().then(() => rmSync(dir, { recursive: true })))
    const timer = { nowMs: () => rig.time.now(), wakeAt: (ms, run) => rig.time.at(ms, run) }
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
        if (name !== 'save' || savesWork) store.ask(name, given, answer)
      },
    })
    let savesWork = true
    const { rig, first, ann, start, enter, backend, booked } = await marketRig({ host, line })
    backend.isDown = true
    await ann.ask('sell')
    savesWork = false
    ann.client.send('win', {})
    await rig.run(120_000)
    await first.stop()
    backend.isDown = false
    savesWork = true
    start()
    await enter('bob', 'hall')
    await rig.run(8_000)
    expect([booked(), backend.answered.size]).toEqual([ALL_PAID, 3])
    const store = rig.database.link({ index: 0, accept: (run) => run() })
    const read = ({ name, part }) => new Promise((resolve) => store.ask('readHandover', { name, part }, resolve))
    expect(await rig.finish(Promise.all(parts.map(read)))).toEqual([{ ok: true, result: '' }])
  })
})

it.each(['kill', 'kill, kill', 'stop'])(
  'a persistent world skips no tick if another server makes its last save, after: %s',
  async (ways) => {
    const bells = []
    const rules = { lasting: (id) => id === 'den', timers: { bell: ({ tick }) => void bells.push(tick) } }
    const { rig, first, start, enter, setDown } = await unfinished({ rules })
    let server = first
    for (const how of ways.split(', ')) {
      await rig.run(500)
      await server[how]()
      server = start()
      await rig.finish(server.keeper.ready())
    }
    const lastTick = bells.splice(0).at(-1)
    setDown(false)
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
    const market = await unfinished({ host: HOSTS[name] })
    const { rig, first, backend, booked, setDown, startOther, savedInOther } = market
    await first[how]()
    setDown(false)
    startOther()
    expect([await savedInOther(), booked(), backend.answered.size]).toEqual([SAVED, ALL_PAID, 3])
    expect(rig.events()).toContain('match-not-resumed')
  })

  it('may crash before it is done', LONG, async () => {
    const { rig, first, backend, setDown, startOther, savedInOther } = await unfinished()
    first.kill()
    const second = startOther()
    await rig.finish(second.keeper.ready())
    await rig.run(500)
    second.kill()
    setDown(false)
    startOther()
    expect([await savedInOther(), backend.answered.size, endedFiles(first)]).toEqual([SAVED, 3, []])
  })

  it('leaves the effects whose function it lacks to a later version', LONG, async () => {
    const { rig, first, backend, setDown, startOther, savedInOther } = await unfinished()
    first.kill()
    setDown(false)
    const second = startOther({ effects: {} })
    expect([await savedInOther(), first.files.has('den.journal.lost')]).toEqual([SAVED, true])
    second.kill()
    startOther()
    await rig.run(2_000)
    expect([backend.answered.size, rig.events().includes('effects-given-up')]).toEqual([3, false])
  })
})

it.each(['den.journal', 'den.journal.lost'])(
  'an unfinished match that 0.8.0 has lent to a rollback is taken back from %s',
  LONG,
  async (name) => {
    const { rig, first, start, backend, setDown } = await unfinished()
    const { files } = first
    await rig.run(61_000)
    const ended = endedFiles(first)
    await first.stop()
    expect([ended.length, [...files.keys()]]).toEqual([1, ended])
    setDown(false)
    const wrapDisk = (disk) => {
      disk.writeFileSync(`${ended[0]}-lent`, new Uint8Array(0), { mode: 0o600 })
      disk.renameSync(ended[0], name)
      return disk
    }
    const { keeper } = start({ wrapDisk })
    expect([...files.keys()]).toEqual(ended)
    await rig.finish(keeper.ready())
    await rig.run(3_000)
    expect([backend.answered.size, files.size]).toEqual([3, 0])
  },
)

it.each([
  ['is finished if 0.6.0 had to refuse it', true, 3],
  ['stays aside otherwise', undefined, 0],
])('an ended match that lies aside %s', async (_, barsOlderReleases, payouts) => {
  const { rig, first, start, backend, setDown } = await unfinished()
  await first.stop()
  setDown(false)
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
  expect(backend.answered.size).toBe(payouts)
})
