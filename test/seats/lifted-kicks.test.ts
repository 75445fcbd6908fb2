/** An operator lists and lifts kicks, in virtual time. */
import { int } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { accountsFor } from '../../server/src/database/accounts.ts'
import { RoomKicks } from '../../server/src/operations/room-kicks.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { ResumeRig, WAYS, yardGame } from '../resume/resume-rig.ts'
import { cardGame, PATH } from './card-table.ts'

const LONG = { tags: ['long'] }
const KEY = 'room:cards:main'

/** A lab frees all rows of its own database when it starts, but not those of a `shared` one. */
function town({ shared = undefined, seed = 1, game = cardGame({ maxPlayers: 3 }), more = {} } = {}) {
  const calls: string[] = []
  const rules = { lasting: true, onRestore: () => void calls.push('restore'), ...more }
  const lab = new Lab({
    roomIdleMs: 10_000,
    game,
    rules,
    seed,
    database: new MemoryStore(() => 0),
    tapDatabase: (own) => shared ?? own,
  })
  const { saves, database } = lab
  const { timer } = Reflect.get(lab.host, 'options')
  const kicks = new RoomKicks({ host: lab.host, saves, timer })
  async function finish(work: Promise<unknown>) {
    let isDone = false
    const settled = work.finally(() => (isDone = true))
    settled.catch(() => {})
    while (!isDone) await lab.run(20)
    return settled
  }
  const join = (name: string) => lab.join({ path: PATH, guest: name, options: { name } })
  async function kick(name: string) {
    const { seat } = await join(name)
    const room = lab.host.rooms.get('main')
    room.call(() => room.kick(room.players.get(seat), `Goodbye, ${name}.`))
    await lab.run(500)
    return room.kicks.at(-1)
  }
  async function sleep() {
    while (lab.host.rooms.size > 0) await lab.run(5_000)
    await lab.run(1_000)
  }
  const accounts = accountsFor({ database: saves.database, timer, record: { add: async () => {} } }, 'ann')
  const list = async () => (await finish(kicks.list('main'))).kicks
  const lift = (id?: string) => finish(kicks.lift('main', id))
  /** All that the database has of the world, as text. */
  async function stored() {
    const { now, states } = await finish(saves.database.request('history', { key: KEY }))
    return [now, ...states].map(({ data }) => Buffer.from(data.slice(8), 'base64').toString('latin1')).join()
  }
  return { lab, database, calls, kicks, saves, accounts, finish, join, kick, sleep, list, lift, stored }
}

/** Lets a test delay, fail or precede the requests of one kind. */
function intercept(database: MemoryStore, operation: string, instead: (send: () => void, done) => void) {
  const ask = database.ask.bind(database)
  database.ask = (name, given, done) =>
    name === operation ? instead(() => ask(name, given, done), done) : ask(name, given, done)
  return () => Object.assign(database, { ask })
}

it('a kick is listed and lifted while its room sleeps, and no rule runs', async () => {
  const { lab, calls, kicks, finish, join, kick, sleep, list, lift } = town()
  const [bob, cy] = [await kick('bobby'), await kick('cyrus')]
  await sleep()
  expect(await finish(kicks.list('main'))).toEqual({ state: 'asleep', kicks: [bob, cy] })
  expect([await lift(bob.id), await lift(bob.id), await list()]).toEqual([[bob], [], [cy]])
  expect([calls, lab.host.rooms.size]).toEqual([[], 0])
  await join('bobby')
  await expect(join('cyrus')).rejects.toMatchObject({ code: 'KICKED', text: 'Goodbye, cyrus.' })
})

it('a room that does not exist gets no row', async () => {
  const { lab, saves, finish, list, lift } = town()
  for (const ask of [list, lift]) await expect(ask()).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  expect([await finish(saves.database.request('history', { key: KEY })), lab.host.rooms.size]).toEqual([null, 0])
})

it('a lift in an idle room resolves only when the database has it, also if it is repeated', LONG, async () => {
  const { lab, database, join, kick, lift, stored } = town()
  await join('ann')
  const [bob, cy] = [await kick('bobby'), await kick('cyrus')]
  await lab.run(30_000)
  expect(lab.host.rooms.get('main').stats.isResting).toBe(true)
  await lift(cy.id)
  expect((await stored()).match(/Goodbye, \w+/g)).toEqual(['Goodbye, bobby'])
  const repair = intercept(database, 'save', (_send, done) => done({ ok: false, problem: 'the disk is full' }))
  for (const _ of [1, 2]) await expect(lift(bob.id)).rejects.toThrow('has not confirmed')
  repair()
  await lift(bob.id)
  expect(await stored()).not.toContain('Goodbye')
})

it.each([0, 20, 100, 400])('a room that wakes %i ms after a slow lift has begun has that lift', LONG, async (ms) => {
  const { lab, database, kicks, finish, join, kick, sleep, list } = town()
  const [bob, cy] = [await kick('bobby'), await kick('cyrus')]
  await sleep()
  for (const slow of ['openRun', 'replaceWorld'])
    intercept(
      database,
      slow,
      (send) => void lab.scheduler.at(lab.scheduler.now() + (slow === 'openRun' ? 60 : 700), send),
    )
  const lifting = kicks.lift('main', bob.id)
  await lab.run(ms)
  await join('ann')
  expect([await finish(lifting), await list()]).toEqual([[bob], [cy]])
  await join('bobby')
})

it('a lift takes the world of a server that has crashed', LONG, async () => {
  const labs = []
  const shared = new MemoryStore(() => labs.reduce((sum, lab) => sum + lab.scheduler.now(), 0))
  const first = town({ shared })
  labs.push(first.lab)
  await first.join('ann')
  const bob = await first.kick('bobby')
  await first.lab.run(15_000)
  const second = town({ shared, seed: 2 })
  labs.push(second.lab)
  await second.lab.run(15_000)
  expect(await second.finish(second.kicks.list('main'))).toEqual({ state: 'saved', kicks: [bob] })
  expect(await second.lift(bob.id)).toEqual([bob])
  await second.join('bobby')
})

it('a large world keeps its entities through a lift', LONG, async () => {
  const fields = Object.fromEntries(Array.from({ length: 20 }, (_, n) => [`f${n}`, int(0, 2 ** 30)]))
  const game = cardGame({ entities: { stone: { max: 4_000, fields } } })
  function onCreate(room) {
    const values = () => Object.fromEntries(Object.keys(fields).map((name) => [name, room.randomInt(0, 2 ** 30)]))
    while (room.canSpawn('stone')) room.spawn('stone', values())
  }
  const { lab, database, saves, finish, join, kick, sleep, lift } = town({ game, more: { onCreate } })
  // The last save then cannot write the world whole.
  const ask = database.ask.bind(database)
  database.ask = (name, given, done) => {
    if (name !== 'save' || !given.rows.some(({ content }) => content?.data.length > 1_000)) ask(name, given, done)
  }
  const bob = await kick('bobby')
  const stones = () => Array.from(lab.host.rooms.get('main').world.stone, ({ f7 }) => f7)
  const before = stones()
  await sleep()
  await lab.run(3_000)
  expect((await finish(saves.database.request('history', { key: KEY }))).now.data).toMatch(/^\S+ \d+$/)
  expect(await lift()).toEqual([bob])
  await join('bobby')
  expect(stones()).toEqual(before)
})

describe('an erasure leaves a kick without account, name and message', () => {
  const anonymous = ({ id, atMs }) => ({ id, atMs, message: '', isErased: true })
  const NAMES = /bobby|cyrus/g
  const namesIn = (text: string) => [...new Set(text.match(NAMES))]

  it.each(['runs', 'is empty', 'sleeps'])('while its room %s', LONG, async (state) => {
    const { lab, accounts, finish, join, kick, sleep, list, lift, stored } = town()
    const ann = await join('ann')
    await lab.run(2_000)
    const [bob, cy] = [await kick('bobby'), await kick('cyrus')]
    if (state !== 'runs') void ann.leave()
    await (state === 'sleeps' ? sleep() : lab.run(3_000))
    expect(lab.host.rooms.has('main')).toBe(state !== 'sleeps')
    await finish(accounts.delete(bob.account))
    await lab.run(1_500)
    expect(await list()).toEqual([anonymous(bob), cy])
    await lab.run(15_000)
    expect(namesIn(await stored())).toEqual(['cyrus'])
    await expect(join('bobby')).rejects.toMatchObject({ code: 'KICKED' })
    await lift(bob.id)
    await join('bobby')
  })

  it('in a save that the room sends before it knows of the erasure', LONG, async () => {
    const { lab, database, accounts, finish, join, kick, stored } = town()
    await join('ann')
    const [bob] = [await kick('bobby'), await kick('cyrus')]
    intercept(database, 'erasures', () => {})
    await finish(accounts.delete(bob.account))
    await finish(lab.host.rooms.get('main').save())
    expect(namesIn(await stored())).toEqual(['cyrus'])
  })

  it('if it comes in the middle of a lift', LONG, async () => {
    const { database, accounts, kick, sleep, list, lift } = town()
    const [bob, cy] = [await kick('bobby'), await kick('cyrus')]
    await sleep()
    const repair = intercept(database, 'replaceWorld', (send) => {
      repair()
      void accounts.delete(bob.account).then(send)
    })
    expect([await lift(cy.id), await list()]).toEqual([[cy], [anonymous(bob)]])
  })

  it('if the rules kick the player while the erasure removes it', LONG, async () => {
    const onLeave = (room, player) => room.kick(player, 'Goodbye, bobby.')
    const { lab, accounts, finish, join } = town({ more: { lasting: false, onLeave } })
    await join('ann')
    const { seat } = await join('bobby')
    const room = lab.host.rooms.get('main')
    await finish(accounts.delete(room.players.get(seat).identity.id))
    await lab.run(2_000)
    expect(room.kicks).toEqual([anonymous(room.kicks[0])])
  })
})

describe.each([true, false])('in a cluster, with lasting: %s,', (lasting) => {
  it.each(['failover', 'restart'] as const)('kicks and a confirmed lift survive a %s', LONG, async (way) => {
    const yard = new ResumeRig(yardGame(), { lasting }, { game: yardGame(), rules: { lasting } })
    await yard.join('ann')
    for (const name of ['bob', 'cy']) {
      const { player } = await yard.join(name)
      yard.room.call(() => yard.room.kick(player, name))
      yard.rig.run(300)
    }
    const [bob, cy] = yard.room.kicks
    const { host } = yard.owner.server
    let isDone = false
    void new RoomKicks({ host, timer: Reflect.get(host, 'options').timer })
      .lift('main', bob.id)
      .then(() => (isDone = true))
    for (; !isDone; await new Promise(setImmediate)) yard.rig.run(1)
    await WAYS[way].go(yard)
    expect(yard.room.kicks).toEqual([cy])
  })
})
