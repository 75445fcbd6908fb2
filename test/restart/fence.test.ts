/** The database decides which copy of a room may go on: after restored backups, steps of its clock, and evictions. */
import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { describe, expect, it, onTestFinished } from 'vitest'
import { rewriteRows } from '../../server/src/database/admin-save-edits.ts'
import { loadSqlite } from '../../server/src/database/sqlite-driver.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import { Database } from '../../server/src/store/database.ts'
import { hostsRig } from './hosts-rig.ts'

const LONG = { tags: ['long'] }
const HOUR_MS = 3_600_000
const open = await loadSqlite()
const swords = int(0, 9)
const game = defineGame({
  id: 'cave',
  tickRate: 10,
  input: {},
  entities: { knight: { fields: { swords } } },
  attributes: { room: { swords: 0 } },
  messages: { toServer: { drop: request({}, { swords }), take: request({}, { swords }) } },
})
const hero = defineCharacter({ initial: { swords: 1 } })
const KINDS = {
  'a room': {},
  'a room with saved fields': { savedFields: { knight: ['swords'] } },
  'a persistent world': { lasting: (id) => id === 'cave' },
}

/** Each player begins with one sword, and can drop it, or take all that lie on the ground. */
function caves(more = {}) {
  const rig = hostsRig({ hasVolume: false })
  const clock = { aheadMs: 0 }
  let ids = 0
  const store = new SqliteStore(open(':memory:'), {
    nowMs: () => rig.time.now() + clock.aheadMs,
    drawId: () => `${ids++}`,
  })
  onTestFinished(() => store.close())
  const move = (room, player, count) => {
    const add = (own) => ({ swords: Object.assign(own, { swords: own.swords + count }).swords })
    room.setAttributes({ swords: room.attributes.swords - count })
    return more.savedFields ? add(room.world.knight.ownedBy(player.seat)) : hero.change(player, add)
  }
  const rules = {
    character: hero,
    onJoin: (room, player) => void room.spawn('knight', { owner: player.seat }),
    messages: {
      drop: (room, player) => move(room, player, -1),
      take: (room, player) => move(room, player, room.attributes.swords),
    },
    ...more,
  }
  /** A server with a volume. `fault` may return what happens to a request: `lost` or `unanswered`. */
  function region(room) {
    const ask = (name, given, done) =>
      rig.time.at(rig.time.now() + 5, () => {
        const fault = own.fault(name, given)
        if (fault !== 'lost') store.ask(name, given, fault === 'unanswered' ? () => {} : done)
      })
    const start = (volumeOf) => rig.start({ game, rules, line: () => ({ ask }), roomIdleMs: HOUR_MS, volumeOf })
    const routed = (run) => {
      rig.route = () => own.server
      return run()
    }
    const own = {
      fault() {},
      server: start(),
      async restart(runMs = 5_000) {
        own.fault = () => {}
        own.server = start(own.server)
        await rig.finish(own.server.keeper.resumeStored())
        await rig.run(runMs)
      },
      async join(name, tries = 8) {
        const joining = routed(() => rig.join(name, room, game, { redial: () => routed(rig.dial) }))
        return tries === 1 ? joining : joining.catch(() => own.join(name, tries - 1))
      },
    }
    return own
  }
  /** Returns the function that restores the backup, with its runs, as a snapshot of the disk would. */
  function backUpDatabase() {
    const tables = ['runs', 'saved']
    for (const name of tables) store.query(`CREATE TABLE old_${name} AS SELECT * FROM tickmesh_${name}`)
    return () => {
      for (const name of tables) store.query(`DELETE FROM tickmesh_${name}`)
      for (const name of tables) store.query(`INSERT INTO tickmesh_${name} SELECT * FROM old_${name}`)
    }
  }
  const timer = { nowMs: () => rig.time.now(), wakeAt: (ms, run) => rig.time.at(ms, run) }
  const database = new Database(store, timer, () => {})
  return {
    ...{ rig, clock, region, backUpDatabase, eu: region('cave') },
    act: async (client, name) => (await rig.finish(client.request(name, {}))).swords,
    leave: (client) => rig.finish(client.leave()).then(() => rig.run(4_000)),
    edit: (key) => rig.finish(rewriteRows(database, timer, [key], { isEdit: true, contentOf: async (_, now) => now })),
    saved: (name) => store.query(`SELECT data ->> 'swords' AS n FROM tickmesh_saved WHERE account = ?`, [name])[0].n,
    isLost: () => rig.events().includes('run-lost'),
  }
}

describe.each(Object.entries(KINDS))('%s', (kind, rules) => {
  const tags = kind === 'a room' ? {} : LONG

  it.each(['nothing', 'journal', 'database'])(
    'that is empty has each sword once, after restoring: %s',
    tags,
    async (older) => {
      const { eu, act, leave, backUpDatabase, isLost } = caves(rules)
      const ann = await eu.join('ann')
      const restoreDatabase = backUpDatabase()
      await act(ann, 'drop')
      await leave(ann)
      const files = structuredClone(eu.server.files)
      if (older === 'journal') {
        const again = await eu.join('ann')
        await act(again, 'take')
        await leave(again)
      }
      eu.server.kill()
      for (const [name, file] of files) eu.server.files.set(name, file)
      if (older === 'database') restoreDatabase()
      await eu.restart(500)
      expect([await act(await eu.join('ann'), 'take'), isLost()]).toEqual([1, older !== 'nothing'])
    },
  )

  it('does not resume on a database from before the join of a player whose last save is under way', LONG, async () => {
    const { rig, eu, act, leave, backUpDatabase, isLost } = caves(rules)
    await eu.join('bob')
    await rig.run(11_000)
    const restoreDatabase = backUpDatabase()
    eu.fault = (name) => name === 'save' && 'lost'
    const ann = await eu.join('ann')
    await act(ann, 'drop')
    await leave(ann)
    eu.server.kill()
    restoreDatabase()
    await eu.restart()
    expect(isLost()).toBe(true)
  })

  it.each(['killed', 'stopped', 'cut off'])(
    'goes on without a player who left while its server was %s',
    LONG,
    async (how) => {
      const { rig, eu, region, act, leave, saved, isLost } = caves(rules)
      const [ann, bob] = [await eu.join('ann'), await eu.join('bob')]
      await act(ann, 'drop')
      await rig.run(11_000)
      await act(bob, 'take')
      if (how === 'cut off') eu.fault = () => 'lost'
      else await (how === 'killed' ? eu.server.kill() : eu.server.stop())
      const elsewhere = await region('inn').join('ann')
      eu.fault = () => {}
      await (how === 'cut off' ? rig.run(6_000) : eu.restart())
      expect([isLost(), ann.open, bob.open, elsewhere.open, saved('ann'), saved('bob')]).toEqual([
        false,
        false,
        true,
        true,
        0,
        2,
      ])
      await leave(elsewhere)
      expect(await act(await eu.join('ann'), 'take')).toBe(0)
    },
  )

  it.each([
    ['not saved yet', undefined, true],
    ['in a save that was lost', 'lost', true],
    ['in a save whose answer was lost', 'unanswered', false],
  ])("splits no trade if the leaver's half was %s", LONG, async (_, fault, ends) => {
    const { rig, eu, region, act, saved, isLost } = caves(rules)
    const [ann, bob] = [await eu.join('ann'), await eu.join('bob')]
    await rig.run(11_000)
    eu.fault = (name) => name === 'save' && fault
    await act(ann, 'drop')
    await act(bob, 'take')
    if (fault !== undefined) await rig.run(11_000)
    eu.server.kill()
    await region('inn').join('ann')
    await eu.restart()
    expect([isLost(), bob.open, saved('ann') + saved('bob')]).toEqual([ends, !ends, 2])
  })
})

describe("after an operator's edit during the downtime", () => {
  const dropsAll = (room, player) => {
    room.setAttributes({ swords: room.attributes.swords + hero.of(player).swords })
    hero.change(player, (own) => Object.assign(own, { swords: 0 }))
  }

  it.each([
    ['resumes without that player', {}, 'player:main:ann', false],
    ['ends if onLeave changes that character', { onLeave: dropsAll }, 'player:main:ann', true],
    ['ends if its world was edited', { lasting: true }, 'room:cave:cave', true],
  ])('a match %s', async (_, rules, key, ends) => {
    const { eu, edit, isLost } = caves(rules)
    const [ann, bob] = [await eu.join('ann'), await eu.join('bob')]
    await eu.server.stop()
    await edit(key)
    await eu.restart()
    expect([isLost(), ann.open, bob.open]).toEqual([ends, false, !ends])
  })
})

it('a room that has idled for a minute is not evicted just after a join', LONG, async () => {
  const { rig, eu, region, act, leave, saved, isLost } = caves()
  const us = region('inn')
  await us.join('cid')
  await leave(await eu.join('ann'))
  await rig.run(60_000)
  let renewsMs = Number.POSITIVE_INFINITY
  eu.fault = (name) => name === 'renew' && rig.time.now() < renewsMs && 'lost'
  await act(await eu.join('ann'), 'drop')
  renewsMs = rig.time.now() + 500
  await us.join('ann')
  await rig.run(3_000)
  expect([isLost(), saved('ann')]).toEqual([false, 0])
})

describe.each([25_000, HOUR_MS, -25_000, -HOUR_MS])("when the database's clock steps by %i ms", (stepMs) => {
  async function playing() {
    const all = caves()
    const us = all.region('inn')
    const [ann, bob] = [await all.eu.join('ann'), await all.eu.join('bob'), await us.join('cid')]
    await all.rig.run(8_000)
    return { ...all, us, ann, bob }
  }

  it.each([0, 2_500])(
    'a room that renews %i ms late hands a player over',
    stepMs === 25_000 ? {} : LONG,
    async (lateMs) => {
      const { rig, clock, eu, us, ann, bob, act } = await playing()
      await act(ann, 'drop')
      const untilMs = rig.time.now() + lateMs
      eu.fault = () => rig.time.now() < untilMs && 'lost'
      us.fault = (name) => name === 'take' && void Object.assign(clock, { aheadMs: stepMs })
      expect([await act(await us.join('ann'), 'take'), await act(bob, 'take')]).toEqual([0, 2])
    },
  )

  it.each(['join', 'edit'])('a dead server blocks each %s for about 15 s', LONG, async (how) => {
    const { rig, clock, eu, us, edit } = await playing()
    const fromMs = rig.time.now()
    eu.server.kill()
    await rig.run(20)
    clock.aheadMs = stepMs
    await (how === 'join' ? us.join('ann') : edit('player:main:ann'))
    expect(Math.abs(rig.time.now() - fromMs - 15_500)).toBeLessThan(2_000)
  })

  it('an operator who waits for a running world does not get it', LONG, async () => {
    const { rig, clock, eu, edit } = caves({ lasting: true })
    await eu.join('ann')
    rig.time.at(18_100, () => Object.assign(clock, { aheadMs: stepMs }))
    expect(await edit('room:cave:cave')).toEqual(['room:cave:cave'])
  })
})

it.each([0, 2, 9])(
  'a match that is set back loses no new message, if it sends %i before its player is back',
  async (early) => {
    const news = defineGame({
      ...{ id: 'news', tickRate: 10, input: {}, entities: {} },
      messages: { toServer: { ask: request({}, {}) }, toClient: { news: { number: int(0, 9) } } },
    })
    const numbers = Array.from({ length: early }, (_, number) => number)
    const onRestore = (room) => numbers.forEach((number) => void room.broadcast('news', { number }))
    const rig = hostsRig()
    const start = () => rig.start({ game: news, rules: { messages: { ask() {} }, onRestore } })
    const first = start()
    const ann = await rig.join('ann', 'main', news)
    const heard = []
    ann.onMessage('news', ({ number }) => heard.push(number))
    await rig.finish(ann.request('ask', {}))
    const backup = structuredClone(first.files)
    for (let asked = 0; asked < 4; asked++) await rig.finish(ann.request('ask', {}))
    await rig.run(1_000)
    first.kill()
    for (const [name, file] of backup) first.files.set(name, file)
    const second = start()
    await rig.finish(ann.request('ask', {}))
    second.kill()
    start()
    await rig.finish(ann.request('ask', {}))
    expect(heard).toEqual([...numbers, ...numbers])
  },
)
