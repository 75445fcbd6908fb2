/** Time runs while anyone has a seat. The servers share one SQLite database, whose clock is none of theirs. */
import { DatabaseSync } from 'node:sqlite'
import { runToCompletion } from '@tickmesh/shared/internal'
import { defineGame, timer } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { SqliteStore } from '../../server/src/database/sqlite-store.ts'
import { keyframeOf, packWorld } from '../../server/src/features/worlds/stored-world.ts'
import { ListingPublisher } from '../../server/src/lobby/state/listing-publisher.ts'
import type { LogLine } from '../../server/src/log/log-line.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-change-codec.ts'
import type { Store } from '../../server/src/store/store-api.ts'
import { regionsLab } from '../saves/regions-lab.ts'
import { PATH } from './card-table.ts'

const LONG = { tags: ['long'] }
const MINUTE = 60_000
const DAY = 1_440 * MINUTE

const board = (changes = {}) =>
  defineGame({
    id: 'board',
    tickRate: 10,
    maxPlayers: 2,
    attributes: { room: { turn: 0 } },
    entities: { clock: { fields: { left: timer(86_400) } } },
    ...changes,
  })

/** A turn lasts ten minutes, and each end of one sends a mail. */
function deployment(more = {}) {
  let [nowMs, ids] = [0, 0]
  const sqlite = new SqliteStore(new DatabaseSync(':memory:'), { nowMs: () => 1e12 + nowMs, drawId: () => `${++ids}` })
  const database = { isAway: false, asked: [] as string[], before: (_name: string) => {} }
  const [calls, mails, lines] = [[] as string[], [] as string[], [] as LogLine[]]
  const labs = new Set<Lab<never>>()
  const note = (what: string) => void calls.push(`${what} at ${Math.round(nowMs / MINUTE)}`)
  const rules = {
    lasting: true,
    onCreate(room) {
      room.setGrace(DAY)
      room.schedule('timeUp', 10 * MINUTE)
    },
    onRestore: () => note('wake'),
    onLeave: (_room, { seat }) => note(`leave ${seat}`),
    onReconnect: (_room, { seat }) => note(`back ${seat}`),
    timers: {
      timeUp(room) {
        note('turn')
        room.effect('mail', `${room.id} ${++room.attributes.turn}`)
        room.schedule('timeUp', 10 * MINUTE)
      },
      note: (_room, what) => note(what),
    },
    effects: { mail: ({ data }) => void mails.push(data) },
    ...more,
  }

  function start(options = {}, changes = {}) {
    const store: Store = {
      ask(name, given, done) {
        if (database.isAway || !labs.has(lab)) return
        database.asked.push(name)
        lab.scheduler.at(lab.scheduler.now() + 3, () => {
          database.before(name)
          if (labs.has(lab)) sqlite.ask(name, given, done)
        })
      },
    }
    const log = (line: LogLine) => void lines.push(line)
    const seed = ++ids
    const wallMs = () => seed * DAY
    const all = { game: board(), rules: { ...rules, ...changes }, development: false, ...options }
    const lab = new Lab({ seed, log, wallMs, tapDatabase: () => store, ...all })
    labs.add(lab)
    return lab
  }

  async function run(ms: number, isDone = () => false) {
    for (const endMs = nowMs + ms; nowMs < endMs && !isDone();) {
      nowMs += 100
      for (const { scheduler } of labs) scheduler.runUntil(scheduler.now() + 100)
      for (let turn = 0; turn < 8; turn++) await undefined
    }
  }

  /** Returns a function that cuts the player's connection. */
  async function sit(lab, auth: string, room = 'main') {
    const [fromMs, links] = [lab.scheduler.now(), [] as { close(reason: object): void }[]]
    const tapServer = (link) => links[links.push(link) - 1]
    await lab.join({ auth, room, path: PATH, displayHz: 0, tapServer })
    nowMs += lab.scheduler.now() - fromMs
    await run(1_000)
    return () => links[0]?.close({ code: 'CONNECTION_LOST', message: 'The test has cut it.' })
  }

  async function stop(lab) {
    lab.host.close()
    await run(1_000)
    labs.delete(lab)
  }

  /** Ann has a seat, and her server has stopped. */
  async function sleep() {
    const lab = start()
    await sit(lab, 'ann')
    await stop(lab)
  }

  const count = (event: string) => lines.filter((line) => line.event === event).length
  function pass(ms: number) {
    nowMs += ms
  }
  const crash = (lab) => labs.delete(lab)
  return { sqlite, database, calls, mails, count, start, run, pass, sit, stop, sleep, crash }
}

it('a sleeping room wakes for each turn, sends its mail, and sleeps again', async () => {
  const { start, sit, run, calls, mails } = deployment()
  const lab = start()
  ;(await sit(lab, 'ann'))()
  await run(10.2 * MINUTE)
  expect([calls, lab.host.rooms.size]).toEqual([['wake at 10', 'turn at 10'], 0])
  await run(10 * MINUTE)
  expect([calls.slice(2), mails]).toEqual([
    ['wake at 20', 'turn at 20'],
    ['main 1', 'main 2'],
  ])
})

it('one of three servers wakes it, and none of another game', LONG, async () => {
  const { start, sleep, run, calls, count } = deployment()
  await sleep()
  start({ game: board({ id: 'other' }) })
  await run(11 * MINUTE)
  expect(calls).toEqual([])
  for (let n = 0; n < 3; n++) start()
  await run(12 * MINUTE)
  expect([calls, count('world-not-woken')]).toEqual([['wake at 11', 'turn at 11', 'wake at 21', 'turn at 21'], 0])
})

it.each([
  ['its home', undefined, 'eu'],
  ['the region that its rules name now', 'us', 'us'],
])('only %s wakes it', LONG, async (_name, homeRegion, expected) => {
  const woken: string[] = []
  const rulesIn = (region: string, more = {}) => ({
    lasting: true,
    onCreate(room) {
      room.setGrace(DAY)
      room.schedule('timeUp', 20_000)
    },
    timers: { timeUp: () => void woken.push(region) },
    ...more,
  })
  const { start, run } = regionsLab(board(), rulesIn('eu'))
  const first = start('eu')
  await first.join('ann')
  await run(1_000)
  first.lab.host.close()
  await run(1_000)
  for (const region of ['us', 'eu']) start(region, { rules: rulesIn(region, { homeRegion }) })
  await run(MINUTE)
  expect(woken).toEqual([expected])
})

it('a server without players asks nothing until a world is due', LONG, async () => {
  const { start, sleep, run, database, calls } = deployment({ effects: undefined, timers: { timeUp() {} } })
  await sleep()
  start()
  await run(6 * MINUTE)
  database.asked.length = 0
  await run(3.9 * MINUTE)
  expect(database.asked).toEqual([])
  await run(MINUTE)
  database.asked.length = 0
  await run(30 * MINUTE)
  expect([calls, database.asked]).toEqual([['wake at 10'], []])
})

describe('after a long downtime', () => {
  it('a chain and a repeating timer run once, and go on from now', LONG, async () => {
    const { start, sleep, pass, run, calls } = deployment({
      onJoin: (room) => void room.scheduleEvery('note', 7 * MINUTE, 'every'),
    })
    await sleep()
    pass(600 * MINUTE)
    start()
    await run(11 * MINUTE)
    expect(calls.filter((call) => !call.startsWith('wake'))).toEqual([
      'every at 600',
      'turn at 600',
      'every at 607',
      'turn at 610',
    ])
  })

  it('timers and the ends of seats come in their order, and time stops with the last seat', LONG, async () => {
    const { start, sit, stop, pass, run, calls, sqlite } = deployment({
      onCreate(room) {
        for (const minutes of [70, 10, 50, 30]) room.schedule('note', minutes * MINUTE, `${minutes}`)
      },
      onJoin: (_room, player) => player.setGrace((player.seat === 1 ? 60 : 20) * MINUTE),
    })
    const first = start()
    for (const name of ['ann', 'bob']) await sit(first, name)
    await stop(first)
    pass(600 * MINUTE)
    const lab = start()
    await run(30 * MINUTE)
    expect(calls.splice(0)).toEqual(['wake', '10', 'leave 2', '30', '50', 'leave 1'].map((what) => `${what} at 600`))
    expect(sqlite.query('SELECT key FROM tickmesh_wakes')).toEqual([])
    await sit(lab, 'cy')
    await run(11 * MINUTE)
    expect(calls).toEqual(['wake at 630', '70 at 640'])
  })

  it('a player who is back first finds the overdue timer done', LONG, async () => {
    const { start, sleep, sit, pass, calls } = deployment()
    await sleep()
    pass(60 * MINUTE)
    await sit(start(), 'ann')
    expect(calls).toEqual(['wake at 60', 'turn at 60', 'back 1 at 60'])
  })
})

it.each([10, 30])('ticks, timer fields, timers and absence agree after a sleep (%i Hz)', LONG, async (tickRate) => {
  const { start, sleep, sit, pass, run, calls } = deployment({
    onJoin: (room) => void room.spawn('clock', { left: 600 }),
  })
  await sleep()
  pass(4 * MINUTE)
  const lab = start({ game: board({ tickRate }) })
  await sit(lab, 'bob')
  const room = lab.host.rooms.get('main')
  const [clock] = [...room.world.clock].sort((a, b) => a.left - b.left)
  expect([clock.left / 60, room.players.get(1).awayMs / MINUTE]).toEqual([
    expect.closeTo(6, 0.5),
    expect.closeTo(4, 0.5),
  ])
  if (tickRate === 10) expect(room.tick / 600).toBeCloseTo(4, 0.5)
  await run(clock.left * 1000 - 500)
  expect(calls).toEqual(['wake at 4'])
  await run(1_000)
  expect([calls, clock.left]).toEqual([['wake at 4', 'turn at 10'], 0])
})

it('a short repeating timer keeps its room awake, but out of the lobby', LONG, async () => {
  const { start, sit, run, calls } = deployment({
    onJoin: (room) => void room.scheduleEvery('note', MINUTE, 'every'),
  })
  const lab = start()
  const listed: unknown[] = []
  const publisher = new ListingPublisher(
    () => ({ put: ({ attributes }) => listed.push(attributes.private) }),
    () => {},
  )
  const list = () => publisher.list('main', {}, lab.host.runner.roomNamed('main'), { draining: false, standbys: [] })
  ;(await sit(lab, 'ann'))()
  list()
  await run(5.2 * MINUTE)
  // So it keeps no server up that could sleep.
  expect(lab.host.bots.seatsOfPeople).toBe(0)
  list()
  await sit(lab, 'ann')
  list()
  expect(calls).toEqual([...[1, 2, 3, 4, 5].map((minute) => `every at ${minute}`), 'back 1 at 5'])
  expect(listed).toEqual([undefined, true, undefined])
})

it('a room that a timer has woken has its own options, and stays for a player', LONG, async () => {
  const { start, sleep, sit, run, calls } = deployment()
  await sleep()
  const lab = start()
  await run(11 * MINUTE, () => calls.length > 0)
  const { closePolicy, forRules } = lab.host.runner.roomNamed('main')
  expect([closePolicy.isOnlyForTimers, forRules.options]).toEqual([true, {}])
  ;(await sit(lab, 'ann'))()
  await run(MINUTE)
  expect([closePolicy.isOnlyForTimers, lab.host.rooms.size]).toEqual([false, 1])
})

it('a woken room waits for an answer', LONG, async () => {
  const { promise, resolve: answer } = Promise.withResolvers<void>()
  const { start, sleep, run, calls } = deployment({
    timers: { timeUp: (room) => room.effect('ask', null, { answerTo: room }) },
    effects: { ask: () => promise },
    answers: { ask: () => void calls.push('answer') },
  })
  await sleep()
  const lab = start()
  await run(11 * MINUTE, () => calls.length > 0)
  await run(8_000)
  answer()
  await run(20_000)
  expect([calls, lab.host.rooms.size]).toEqual([['wake at 10', 'answer'], 0])
})

it.each([
  ['saved seats', DAY, 0],
  ['no saved seats', undefined, 10_000],
])('a lost match with %s keeps the time of its turn', LONG, async (_name, grace, lostMs) => {
  const { start, sit, run, crash, calls, sqlite } = deployment({
    onCreate(room) {
      room.setGrace(grace)
      room.schedule('note', MINUTE, 'turn')
    },
  })
  const first = start()
  await sit(first, 'ann')
  await run(44_000)
  crash(first)
  sqlite.query('DELETE FROM tickmesh_runs')
  await sit(start(), 'ann')
  await run(13_000)
  expect(calls).not.toContain('turn at 1')
  await run(2_000 + lostMs)
  expect(calls).toContain('turn at 1')
})

describe('a turn ends once', () => {
  it.each(['take', 'save'])('if its server dies before the %s of its wake', LONG, async (request) => {
    const { start, sleep, run, crash, database, mails } = deployment()
    await sleep()
    const first = start()
    database.before = (name) => void (name === request && crash(first))
    await run(10.1 * MINUTE)
    database.before = () => {}
    expect(mails).toEqual([])
    start()
    await run(MINUTE)
    expect(mails).toEqual(['main 1'])
  })

  it('after an outage of the database', LONG, async () => {
    const { start, sleep, run, database, calls } = deployment()
    await sleep()
    start()
    await run(9 * MINUTE)
    database.isAway = true
    await run(4 * MINUTE)
    database.isAway = false
    await run(2 * MINUTE)
    expect(calls).toEqual(['wake at 13', 'turn at 13'])
  })

  it('and on time, if the last save was late', LONG, async () => {
    const { start, sit, run, database, calls } = deployment()
    const lab = start()
    await sit(lab, 'ann')
    database.isAway = true
    lab.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: '' })
    await run(4 * MINUTE)
    database.isAway = false
    await run(7 * MINUTE)
    expect(calls).toEqual(['wake at 10', 'turn at 10'])
  })

  it('on the next server, if this one drains', LONG, async () => {
    const { start, sleep, run, calls } = deployment()
    await sleep()
    start().host.drain(60 * MINUTE)
    await run(12 * MINUTE)
    start()
    await run(MINUTE)
    expect(calls).toEqual(['wake at 12', 'turn at 12'])
  })

  it('when a full server has a place again', LONG, async () => {
    const { start, sleep, sit, run, calls, count } = deployment({ lasting: (id) => id === 'main' })
    await sleep()
    const lab = start({ maxRooms: 1 }, { onCreate() {}, onLeave() {} })
    await sit(lab, 'bob', 'other')
    await run(12 * MINUTE)
    lab.host.runner.closeRoom('other', { code: 'ROOM_CLOSED', message: '' })
    await run(MINUTE)
    expect([calls, count('world-not-woken')]).toEqual([['wake at 12', 'turn at 12'], 0])
  })

  it('in each of many rooms, which never fill the server', { ...LONG, timeout: 120_000 }, async () => {
    const ROOMS = searchRounds(300, 300, 2_000)
    const { start, sleep, pass, run, mails, sqlite, count } = deployment()
    await sleep()
    const world = runToCompletion(keyframeOf(sqlite.query('SELECT data FROM tickmesh_saved')[0].data))
    for (let n = 1; n < ROOMS; n++) {
      // No two players of a server may have one id.
      const notes = unpackNotes(world.session).map((note) =>
        note[0] === 'saved-seat' ? note.with(2, { ...note[2], id: `player-${n}` }) : note,
      )
      const { version, data } = runToCompletion(packWorld({ ...world, session: packNotes(notes) }))
      const key = `room:board:r${n}`
      sqlite.query('INSERT INTO tickmesh_saved (key, hold, version, data) VALUES (?, 1, ?, ?)', [key, version, data])
      sqlite.query(
        'INSERT INTO tickmesh_wakes SELECT ?, game, region, tick_ms, due_ms, 0 FROM tickmesh_wakes LIMIT 1',
        [key],
      )
    }
    pass(20 * MINUTE)
    const lab = start({ maxRooms: 200 })
    let most = 0
    const watch = () => {
      most = Math.max(most, lab.host.rooms.size)
      return false
    }
    await run(5 * MINUTE, watch)
    expect([mails.length, new Set(mails).size, lab.host.rooms.size, count('room-evicted')]).toEqual([
      ROOMS,
      ROOMS,
      0,
      0,
    ])
    expect(most).toBeLessThan(200)
  })
})

it('a world that is deleted while it is claimed is not created again', LONG, async () => {
  const { start, sleep, run, database, sqlite, calls } = deployment()
  await sleep()
  const lab = start()
  database.before = (name) => void (name === 'take' && sqlite.ask('deleteWorld', { key: 'room:board:main' }, () => {}))
  await run(11 * MINUTE)
  expect([calls, lab.host.rooms.size, database.asked.includes('claimWakes')]).toEqual([[], 0, true])
  expect(sqlite.query('SELECT data, run, hold FROM tickmesh_saved')).toEqual([{ data: null, run: null, hold: 2 }])
})

it('a world that cannot wake is logged, tried ever more rarely, and woken by a version that fits', LONG, async () => {
  const { start, sleep, stop, run, calls, count } = deployment()
  await sleep()
  const bad = start({ game: board({ attributes: { room: { turn: '' } } }) })
  await run(40 * MINUTE)
  expect([calls, count('world-refused'), count('world-not-woken')]).toEqual([[], 8, 5])
  await stop(bad)
  start()
  await run(15 * MINUTE)
  expect(calls).toEqual(['wake at 53', 'turn at 53'])
})

it('a world without a wake time, as of an earlier release, goes on at its next join', LONG, async () => {
  const { start, sleep, sit, run, calls, sqlite } = deployment()
  await sleep()
  sqlite.query('DELETE FROM tickmesh_wakes')
  const lab = start()
  await run(20 * MINUTE)
  ;(await sit(lab, 'ann'))()
  await run(11 * MINUTE)
  expect(calls).toEqual(['wake at 20', 'back 1 at 20', 'wake at 30', 'turn at 30'])
})

it('a world whose sleep uses up its ticks counts anew, and keeps its time', LONG, async () => {
  const { start, sleep, sit, pass, stop, run, calls } = deployment({ onCreate: (room) => room.setGrace('match') })
  await sleep()
  pass(2_400 * DAY)
  const lab = start()
  await sit(lab, 'ann')
  const old = lab.host.rooms.get('main')
  old.call(() => void old.schedule('note', 10 * MINUTE, 'late'))
  await stop(lab)
  pass(100 * DAY)
  const next = start()
  await sit(next, 'ann')
  await run(1_000)
  expect(calls.map((call) => call.split(' ')[0])).toEqual(['wake', 'back', 'wake', 'late', 'back'])
  expect(next.host.rooms.get('main').tick / 864_000).toBeCloseTo(100, 1)
})
