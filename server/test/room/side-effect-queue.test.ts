/** Tests effects, named timers, and messages that are sent again after a player has reconnected. */
import { describe, expect, it } from 'vitest'
import type { LogLine } from '../../src/log/log-line.ts'
import { ReplicaStateTables } from '../../src/room/backup/replica-state-tables.ts'
import { unpackNotes } from '../../src/room/backup/state-change-codec.ts'
import { EffectDispatcher } from '../../src/room/effects/effect-dispatcher.ts'
import type { EffectOutbox } from '../../src/room/effects/effect-outbox.ts'
import { EFFECTS } from '../../src/room/effects/replicated-side-effects.ts'
import { SideEffectQueue } from '../../src/room/effects/side-effect-queue.ts'
import type { ResumeContext } from '../../src/room/state/replicated-state-api.ts'
import { later, settled } from '../later.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'
import { LOST, protectedRoom } from './backup/standby-rig.ts'
import { carry, partsOf } from './parts-rig.ts'

const NO_DATA = { data: null, bytes: 1 }

type Done = { readonly id: string; readonly data: unknown }

describe('an effect', () => {
  it('runs once its tick is committed, with a fixed id, and the standbys learn when it is done', () => {
    const done: Done[] = []
    const {
      server,
      core,
      room,
      hold,
      line: stream,
      tick,
    } = protectedRoom({
      effects: { score: (effect) => void done.push(effect) },
    })
    server.join()
    hold()
    room().call(() => room().effect('score', { points: 5 }))
    tick(5)
    const said = core.match.tick - 4
    expect(done).toEqual([])
    expect(stream.notes(stream.records.length - 5)).toContainEqual([
      'effect',
      expect.any(String),
      said,
      'score',
      { points: 5 },
    ])
    hold(said)
    const seed = (core.match.seeds.publicSeed >>> 0).toString(16).padStart(8, '0')
    const id = expect.stringMatching(`^main/${seed}/${said}/0-\\w{16}$`)
    expect(done).toEqual([{ id, room: 'main', data: { points: 5 } }])
    tick()
    expect(stream.notes(stream.records.length - 1)).toEqual([['effect-done', done[0]?.id]])
    tick(100)
    hold()
    expect(done).toHaveLength(1)
    expect(unpackNotes(core.backup.keyframe().session)?.filter(([kind]) => kind === 'effect')).toEqual([])
  })

  it('of a room that ends in the tick where it has resumed gets no id that this tick has used', () => {
    const queue = () => new SideEffectQueue({}, { id: 'main', publicSeed: 1, log() {} })
    const done = queue().add(81, 'score', NO_DATA)
    const resumed = queue()
    resumed.adopt({ stateTables: new ReplicaStateTables(), match: { tick: 81 } as ResumeContext['match'] })
    resumed.beginEnd(false)
    expect([done, resumed.add(81, 'score', NO_DATA)]).toEqual(['main/00000001/81/0', 'main/00000001/81/e0'])
  })

  it('that fails is tried again within 1 s, 2 s and 4 s, with the same id', async () => {
    const tries: [number, string][] = []
    const { server, room } = protectedRoom({
      effects: {
        score: async ({ id }) => {
          tries.push([server.scheduler.now(), id])
          if (tries.length < 4) throw new Error('the database is down')
        },
      },
    })
    server.join()
    room().call(() => room().effect('score'))
    for (let n = 0; n < 100; n++) {
      server.run(100)
      await Promise.resolve()
      await Promise.resolve()
    }
    const shares = tries.slice(1).map(([atMs], n) => (atMs - (tries[n]?.[0] ?? 0)) / (1_000 * 2 ** n))
    expect(shares.map((share) => share >= 0.5 && share <= 1.12)).toEqual([true, true, true])
    expect(new Set(tries.map(([, id]) => id)).size).toBe(1)
    expect(server.lines.filter(({ event }) => event === 'effect-failed')).toHaveLength(3)
  })

  it('still runs after the room has ended, and the standbys keep the room until it is done', async () => {
    let works = false
    let tries = 0
    const ended: string[] = []
    const { server, room, hold } = protectedRoom(
      {
        effects: {
          score: () => {
            tries++
            return works ? Promise.resolve() : Promise.reject(new Error('no'))
          },
        },
      },
      { onEffectsDone: (id) => void ended.push(id) },
    )
    server.join()
    room().call(() => {
      room().effect('score')
      room().close()
    })
    server.run(20)
    hold()
    expect(server.host.rooms.size).toBe(0)
    expect(tries).toBe(1)
    hold(Number.POSITIVE_INFINITY)
    for (let n = 0; n < 20; n++) {
      server.run(100)
      await Promise.resolve()
    }
    // The delays depend on the effect's id.
    const failures = tries
    expect([failures > 1, ended]).toEqual([true, []])
    works = true
    for (let n = 0; n < 40; n++) {
      server.run(100)
      await Promise.resolve()
    }
    expect([tries, ended]).toEqual([failures + 1, ['main']])
  })

  it.each([
    ['fails', () => Promise.reject(new Error('no'))],
    ['hangs', () => new Promise<void>(() => {})],
  ])('that %s for half an hour after the room has ended is delivered without an outbox', async (_, fault) => {
    const ended: number[] = []
    const paid: unknown[] = []
    let isUp = false
    const { server, room } = protectedRoom(
      { effects: { score: ({ data }) => (isUp ? void paid.push(data) : fault()) } },
      { onEffectsDone: () => void ended.push(server.scheduler.now()) },
    )
    server.join()
    room().call(() => room().effect('score', 10))
    const fromMs = server.scheduler.now()
    room().call(() => room().close())
    for (let n = 0; n < 42; n++) {
      isUp = n >= 30
      server.run(60_000)
      await settled()
    }
    expect(ended.map((ms) => Math.round((ms - fromMs) / 1000))).toEqual([60])
    expect([paid, server.lines.filter(({ event }) => event === 'effects-given-up')]).toEqual([[10], []])
    expect(server.scheduler.pending).toBeLessThanOrEqual(1)
  })

  it('stays on the standbys if nothing else protects it, and the log says when a new room needs its id', () => {
    const ended: string[] = []
    const score = () => {
      throw new Error('no')
    }
    const { server, room, line } = protectedRoom({ effects: { score } }, { onEffectsDone: (id) => void ended.push(id) })
    Object.assign(line, { heir: 'standbys' })
    server.join()
    room().call(() => {
      room().effect('score')
      room().close()
    })
    server.run(900_000)
    expect(ended).toEqual([])
    server.host.runner.unfinished.makeWay('main')
    expect([ended, server.lines.at(-1)?.event]).toEqual([['main'], 'effects-unprotected'])
  })

  it('goes into the outbox file at a stop unless a journal has it, and is parked if a standby may overtake it', () => {
    const heirs = [undefined, 'outbox', 'standbys', 'journal', 'save'] as const
    const kept = heirs.map((heir) => {
      const effectKeys = new EffectDispatcher()
      const effects = new SideEffectQueue({ a() {} }, { id: 'r', publicSeed: 1, log() {}, effectKeys })
      for (const key of [undefined, 'ann']) effects.add(1, 'a', NO_DATA, key)
      const rows: string[] = []
      const keep: EffectOutbox['keep'] = ({ pending, whyParked }) =>
        void rows.push(...pending().map((effect) => whyParked(effect) ?? 'waits'))
      effectKeys.file = { keep } as EffectOutbox
      effects.leave(() => heir)
      return rows.join()
    })
    expect(kept).toEqual(['waits,waits', 'waits,waits', 'waits,stale', '', ''])
  })

  it('succeeds when the database comes back minutes after the room has ended', async () => {
    let isUp = false
    const saved: unknown[] = []
    const { server, room } = protectedRoom({
      effects: {
        score: async ({ data }) => {
          if (!isUp) throw new Error('no database')
          saved.push(data)
        },
      },
    })
    server.join()
    room().call(() => {
      room().effect('score', 10)
      room().close()
    })
    for (let n = 0; n < 332; n++) {
      isUp = n >= 300
      server.run(1000)
      await settled()
    }
    expect(saved).toEqual([10])
    expect(server.lines.filter(({ event }) => event === 'effects-given-up')).toEqual([])
  })

  it('that the end of a room has started runs, also with standbys', () => {
    const done: unknown[] = []
    const ended: string[] = []
    const { server, room, hold } = protectedRoom(
      {
        effects: { score: ({ data }) => void done.push(data) },
        onLeave: (of) => of.effect('score', 'at once'),
      },
      { onEffectsDone: (id) => void ended.push(id) },
    )
    server.join()
    const before = room().tick
    hold()
    room().call(() => room().close())
    server.run(20)
    hold()
    server.run(500)
    expect(done).toEqual([])
    hold(before + 2)
    expect(done).toEqual(['at once'])
    hold(before + 3)
    server.run(500)
    expect([ended, server.scheduler.pending]).toEqual([['main'], 0])
  })

  it('that another shard has queued earlier keeps its version, and replaces no newer write that waits here', () => {
    const calls: unknown[] = []
    const shard = (clusterMs: number) => {
      const effectKeys = new EffectDispatcher()
      effectKeys.clock = { wallMs: () => 0, clusterMs: () => clusterMs }
      const save = ({ version }: { version?: number }) => void calls.push(version)
      return (id: string) => new SideEffectQueue({ save }, { id, publicSeed: 1, log() {}, effectKeys })
    }
    const [before, roomHere] = [shard(5)('far'), shard(7)]
    const [near, moved] = [roomHere('near'), roomHere('far')]
    for (const room of [before, near]) room.add(1, 'save', NO_DATA, 'ann')
    const stateTables = new ReplicaStateTables()
    for (const effect of before.pending) stateTables.of(EFFECTS).set(effect.id, effect)
    moved.adopt({ stateTables })
    for (const room of [moved, near]) room.run(1, 0)
    near.add(2, 'save', NO_DATA, 'ann')
    near.run(2, 0)
    expect(calls).toEqual([5_000, 7_000, 7_001])
  })

  it('that still runs is not given up when the room ends, even without a timer', async () => {
    const lines: string[] = []
    const ends: string[] = []
    const [good, bad] = [later(), later()]
    const log = ({ event }: LogLine) => void lines.push(event)
    const sideEffectQueue = new SideEffectQueue(
      { good: () => good.promise, bad: () => bad.promise },
      { id: 'r', publicSeed: 1, log },
    )
    sideEffectQueue.add(1, 'good', NO_DATA)
    sideEffectQueue.add(1, 'bad', NO_DATA)
    sideEffectQueue.run(1, 0)
    sideEffectQueue.outlive(({ is }) => void (is === 'emptied' && ends.push('done')))
    good.resolve()
    await settled()
    expect([ends, lines]).toEqual([[], []])
    bad.reject(new Error('no'))
    await settled()
    expect([ends, lines]).toEqual([[], ['effect-failed']])
    expect(sideEffectQueue.pending).toMatchObject([{ name: 'bad' }])
  })

  it('whose promise never settles is named in the log', { tags: ['long'] }, () => {
    const { server, room } = protectedRoom({ effects: { score: () => new Promise(() => {}) } })
    const player = server.join()
    room().call(() => room().effect('score'))
    server.play([player], 60 * 29)
    const slow = () => server.lines.filter(({ event }) => event === 'effect-slow').map(({ message }) => message)
    expect(slow()).toEqual([])
    server.play([player], 60 * 60)
    expect(slow()).toEqual([expect.stringContaining('rules.effects.score has been running for 30 s')])
  })

  it('that late code starts after the room has moved throws', () => {
    const { server, room } = protectedRoom({ effects: { score: () => {} } })
    const late = room()
    server.host.runner.dropRoom('main', LOST)
    expect(() => late.call(() => late.effect('score', 1))).toThrow('has ended or moved')
    expect(() => late.effect('score', 1)).toThrow('outside a call')
  })

  it('is refused if it has no rule, if its data is not plain or too large, and while 4,000 others are unfinished', () => {
    const { server, room, hold } = protectedRoom({ effects: { score: () => {} } })
    hold(-1)
    expect(() => room().call(() => room().effect('scroe'))).toThrow(/rules\.effects\.scroe/)
    expect(() => room().call(() => room().effect('toString'))).toThrow(/has no function/)
    expect(() => room().call(() => room().effect('score', () => {}))).toThrow(/the data of "score" is/)
    expect(() => room().call(() => room().effect('score', 'x'.repeat(70_000)))).toThrow(
      /70005 bytes, but at most 65536/,
    )
    expect(() => room().call(() => room().effect('score', 1, { key: '' }))).toThrow(/a string of 0 characters/)
    room().call(() => {
      for (let n = 0; n < 4_000; n++) room().effect('score', n)
    })
    expect(() => room().call(() => room().effect('score', 'lost'))).toThrow(/4000 unfinished effects/)
    expect(server.lines.at(-1)?.message).toMatch(/rules\.effects\.score was given up.* Its data: "lost"$/)
  })

  it('that hangs is named when there is no place for others', { tags: ['long'] }, () => {
    const { server, room } = protectedRoom({ effects: { load: () => new Promise(() => {}), save: () => {} } })
    const player = server.join()
    room().call(() => room().effect('load'))
    server.play([player], 60 * 7)
    expect(() => {
      for (let n = 0; n <= 4_000; n++) server.call((room) => room.effect('save', n))
    }).toThrow(/The oldest is rules\.effects\.load, which has been running for 7 s/)
  })

  it('has room for the 600 items of a rich player, also on a standby', () => {
    const saved: unknown[] = []
    const { server, core, room, hold } = protectedRoom({ effects: { save: ({ data }) => void saved.push(data) } })
    server.join()
    const items = Array.from({ length: 600 }, (_, id) => ({
      id,
      kind: 'sword',
      level: id % 50,
      worn: false,
      gems: [id],
    }))
    hold()
    room().call(() => room().effect('save', items))
    server.run(20)
    const notes = unpackNotes(core.backup.keyframe().session)
    expect(notes?.find(([kind]) => kind === 'effect')?.[4]).toEqual(items)
    hold()
    expect(saved).toEqual([items])
  })

  it('runs within its tick if the room has no standby', () => {
    const done: unknown[] = []
    const rules = { ...walkerRules, effects: { score: ({ data }: Done) => void done.push(data) } }
    const server = new TestServer<Walkers>(walkers, rules)
    server.join()
    server.call((room) => room.effect('score', 1))
    server.run(20)
    expect(done).toEqual([1])
  })

  it('of a tick that the database refuses is dropped, and named once in the log', () => {
    const lines: string[] = []
    const log = ({ message }: LogLine) => void lines.push(message)
    const effects = new SideEffectQueue({ a() {} }, { id: 'r', publicSeed: 1, log })
    for (const tick of [7, 8]) effects.add(tick, 'a', NO_DATA)
    effects.dropAfter(7)
    effects.dropAfter(7)
    expect([effects.size, lines]).toEqual([1, [expect.stringContaining(': a (r/00000001/8/0).')]])
  })

  it('runs on the shard that restored it, and not on the one that stopped', () => {
    const done: string[] = []
    const effects = () =>
      new SideEffectQueue({ a: ({ id }) => void done.push(id) }, { id: 'r', publicSeed: 1, log: () => {} })
    const [before, after] = [effects(), effects()]
    before.add(7, 'a', NO_DATA)
    carry(before, after)
    before.stop()
    before.run(100, 0)
    after.run(6, 0)
    expect(done).toEqual([])
    after.run(7, 0)
    expect(done).toEqual(['r/00000001/7/0'])
  })

  it('does not take the id of an effect that the room before has started for the same tick', () => {
    const done: string[] = []
    const effects = () =>
      new SideEffectQueue({ a: ({ id }) => void done.push(id) }, { id: 'r', publicSeed: 1, log: () => {} })
    const [before, after] = [effects(), effects()]
    before.add(7, 'a', NO_DATA)
    carry(before, after)
    after.add(7, 'a', NO_DATA)
    after.run(7, 0)
    expect(done).toEqual(['r/00000001/7/0', 'r/00000001/7/1'])
  })
})

describe('a named timer', () => {
  it('runs its rule with its data, once or repeatedly, and standbys learn of it', () => {
    const ran: unknown[] = []
    const {
      server,
      core,
      room,
      line: stream,
      tick,
    } = protectedRoom({
      timers: { note: (of, data) => void ran.push([of.tick, data]) },
    })
    server.join()
    const now = core.match.tick
    const from = stream.records.length
    room().call(() => room().schedule('note', 50, 'once'))
    const every = room().call(() => room().scheduleEvery('note', 100, { every: 1 }))
    tick(14)
    expect(ran).toEqual([
      [now + 3, 'once'],
      [now + 6, { every: 1 }],
      [now + 12, { every: 1 }],
    ])
    room().call(() => every.cancel())
    tick(20)
    expect(ran).toHaveLength(3)
    const [once, again] = stream.notes(from).map(([, id]) => id)
    expect(stream.notes(from)).toEqual([
      ['timer', once, now + 3, 0, 'note', 'once'],
      ['timer', again, now + 6, 6, 'note', { every: 1 }],
      ['timer-off', once],
      ['timer', again, now + 12, 6, 'note', { every: 1 }],
      ['timer', again, now + 18, 6, 'note', { every: 1 }],
      ['timer-off', again],
    ])
  })

  it('runs in the same order after it was restored', () => {
    const ran: string[] = []
    const names = ['first', 'b', 'a', 'd', 'c', 'last']
    const timers = Object.fromEntries(names.map((name) => [name, () => void ran.push(name)]))
    const [before, after] = [partsOf({ timers }), partsOf({ timers })]
    const schedule = ({ hooks, timers }: typeof before, name: string, ms: number) =>
      hooks.transact(undefined, () => timers.schedule(0, ms, false, name, null))
    for (const name of ['b', 'a', 'd', 'c']) schedule(before, name, 100)
    schedule(before, 'first', 50)
    carry(before.timers, after.timers)
    schedule(after, 'last', 100)
    after.timers.run(10)
    expect(ran).toEqual(names)
  })

  it('is refused if it has no rule', () => {
    const { room } = protectedRoom({ timers: {} }, { development: true })
    expect(() => room().call(() => room().schedule('gone', 1))).toThrow(/rules\.timers\.gone/)
  })
})

describe('messages', () => {
  it('from a client are counted, and each is confirmed to the client once its tick is committed', () => {
    const said: number[] = []
    const { server, hold } = protectedRoom({ messages: { say: (_room, _player, { n }) => void said.push(n) } })
    const client = server.join()
    hold()
    for (let n = 0; n < 5; n++) client.say('say', { text: '', n })
    server.run(400)
    expect(client.of('got')).toEqual([])
    hold()
    server.run(400)
    expect(client.of('got')).toEqual([{ t: 'got', heard: 5 }])
    client.say('say', { text: '', n: 5 })
    server.run(1)
    const again = server.connect()
    again.hello({ resume: client.welcome?.resume })
    server.run(60)
    hold()
    server.run(20)
    expect(again.welcome?.heard).toBe(6)
    expect(said).toEqual([0, 1, 2, 3, 4, 5])
  })

  it('from a client are confirmed at most every 250 ms, also without standbys', () => {
    const server = new TestServer<Walkers>(walkers, { ...walkerRules, messages: { say() {} } })
    const client = server.join()
    for (let n = 0; n < 60; n++) {
      client.say('say', { text: '', n: 1 })
      server.run(1000 / 60)
    }
    server.run(300)
    const got = client.of('got').map(({ heard }) => heard)
    expect(got.at(-1)).toBe(60)
    expect(got.length).toBeLessThanOrEqual(6)
  })

  it('to a client that were lost with the connection are sent again, and none twice', () => {
    const { server, room, texts } = protectedRoom()
    const client = server.join()
    room().call(() => {
      for (const text of ['a', 'b', 'c']) room().broadcast('said', { text, seat: 0 })
    })
    server.run(20)
    client.link.close(LOST)
    server.run(20)
    room().call(() => room().broadcast('said', { text: 'd', seat: 0 }))
    const again = server.connect()
    again.hello({ resume: client.welcome?.resume, heard: 1 })
    server.run(40)
    room().call(() => room().broadcast('said', { text: 'e', seat: 0 }))
    server.run(40)
    expect(again.messages[0]?.t).toBe('welcome')
    expect(texts(again)).toEqual(['b', 'c', 'd', 'e'])
    expect(room().players.get(1)?.stats.lostMessages).toBe(0)
  })

  it('to a client that waited for a closed connection are sent once, over the next one', () => {
    const { server, room, hold, texts } = protectedRoom()
    const client = server.join()
    hold()
    room().call(() => {
      for (const text of ['a', 'b']) room().broadcast('said', { text, seat: 0 })
    })
    server.run(40)
    const again = server.connect()
    again.hello({ resume: client.welcome?.resume, heard: 0 })
    server.run(40)
    hold()
    server.run(40)
    expect(texts(client)).toEqual([])
    expect(client.closed?.code).toBe('REPLACED')
    expect(texts(again)).toEqual(['a', 'b'])
  })
})
