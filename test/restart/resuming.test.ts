/** Which stored matches resume, on a single server and on shards, and what happens to the others. */
import { defineGame, int } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import { CrashLoopGuard } from '../../server/src/journal/crash-loop-guard.ts'
import { ResumingRooms } from '../../server/src/journal/resuming-rooms.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { RestartRig } from '../../server/test/cluster/hosting/restart-rig.ts'
import { logInputs } from '../../server/test/room/backup/log-inputs.ts'
import { purse } from './coin-game.ts'
import { hostsRig } from './hosts-rig.ts'

/** With another `drift.by`, the same version of the game computes other ticks. */
function drifting({ saves = true } = {}) {
  const drift = { by: 1, payments: 0 }
  const step = (raft) => void Object.assign(raft, { x: (raft.x + drift.by) % 1_000 })
  const game = defineGame({
    id: 'raft',
    tickRate: 10,
    input: {},
    entities: { raft: { fields: { x: int(0, 999) }, step } },
    attributes: { room: { mayor: undefined as string | undefined } },
  })
  const rules = {
    ...(saves && { character: purse }),
    effects: { pay: () => new Promise(() => drift.payments++) },
    onCreate(room) {
      room.spawn('raft', { x: 0 })
      room.effect('pay', { gold: 7 })
    },
  }
  return { drift, game, rules }
}

const givenUp = (lines) => lines.filter(({ event }) => event === 'effects-given-up').map(({ message }) => message)

describe('a single server', () => {
  it.each([
    { saves: true, by: 1, resumes: true },
    { saves: true, by: 2, resumes: false },
    { saves: false, by: 2, resumes: true },
  ])(
    'refuses a replay of inputs only if it differs and the game saves: %o',
    { tags: ['long'] },
    async ({ saves, by, resumes }) => {
      const { drift, ...version } = drifting({ saves })
      const rig = hostsRig()
      const old = rig.start(version)
      const ann = await rig.join('ann', 'lake', version.game)
      logInputs(old.host.runner.roomNamed('lake'))
      await rig.run(1_000)
      old.kill()
      drift.by = by
      rig.start(version)
      // The outbox repeats the effect when the lease of the dead process has expired.
      await rig.run(saves ? 21_000 : 3_000)
      expect([ann.open, givenUp(rig.lines), drift.payments]).toEqual([resumes, [], 2])
    },
  )

  it('retries the rooms that wait for memory each second, wanted ones first, and renews only their rows', () => {
    const [tried, renewed, wakes] = [[], [], []]
    let nowMs = 0
    // Like a real timer, this one can be early.
    const wakeAt = (ms, run) => {
      wakes.push({ ms: ms - 0.5, run })
      return () => {}
    }
    const parts = {
      timer: { nowMs: () => nowMs, wakeAt },
      database: { ask: (_name, { runs }) => renewed.push(runs.join('')) },
      runsOf: (id) => [id.toUpperCase()],
      *resume(id) {
        yield tried.push(id)
        return id === 'a' ? undefined : 'waits'
      },
      finishEnded: [],
    }
    const rooms = new ResumingRooms(parts, [...'abcd'])
    void rooms.want('c')
    for (const { ms, run } of wakes) {
      if (ms > 2_000) break
      nowMs = ms
      run()
    }
    expect([tried.join(''), renewed]).toEqual(['abcdcbdcbd', ['ABCD', 'BCD', 'BCD']])
  })

  it('resumes many rooms in slices, and each waits for its players only from the last slice on', {
    tags: ['long'],
  }, async () => {
    const { game, rules } = drifting({ saves: false })
    const version = { game, rules: { onCreate: () => {} } }
    const rig = hostsRig()
    const old = rig.start(version)
    const players = await rig.finish(Promise.all([...'abcdefghijkl'].map((id) => rig.enter(id, id, game))))
    await old.stop()
    const disconnected = []
    const next = rig.start({ game, rules: { ...rules, onDisconnect: ({ id }) => disconnected.push(id) } })
    const { runner } = next.host
    const restoredAt = new Set()
    const restore = runner.restoreRoom.bind(runner)
    runner.restoreRoom = (...given) => {
      restoredAt.add(rig.time.now())
      const room = restore(...given)
      // The process is slow: the last room comes 2 s after the first.
      if (runner.rooms.size === players.length - 1) rig.time.runUntil(rig.time.now() + 2_000)
      return room
    }
    await rig.run(6_000)
    expect(restoredAt.size).toBeGreaterThan(2)
    expect([players.filter(({ connection }) => connection.state !== 'connected'), disconnected]).toEqual([[], []])
  })
})

describe('shards', () => {
  function shards(
    { game, rules },
    { keeps = true, found = () => ({ crashes: 0 }), store = new MemoryStore(() => 0) } = {},
  ) {
    const [lines, notes] = [[], []]
    const guards = new Map()
    const guardOf = (shard) => {
      const timer = { nowMs: () => shard.nowMs, wakeAt: (ms, run) => shard.at(ms, run) }
      const write = (note) => Object.assign(notes, { [shard.index]: note })
      return guards.get(shard) ?? guards.set(shard, new CrashLoopGuard(found(shard.index), write, timer)).get(shard)
    }
    const version = {
      ...{ game, rules, store },
      options: (shard) => ({ crashes: guardOf(shard) }),
      hosting: (shard) => ({
        log: (line) => lines.push(line),
        keeping: keeps ? { crashes: guardOf(shard) } : undefined,
      }),
    }
    const rig = new RestartRig(0, [version, version, version])
    const owner = () => rig.shards.find(({ rooms }) => rooms.epochOf('lake') !== undefined)
    async function enter() {
      rig.run(4_000)
      rig.ask(0, 'lake', [])
      rig.run(300)
      const { server } = owner()
      const client = server.connect()
      client.hello({ room: 'lake', auth: 'ann' })
      rig.run(5)
      await new Promise(setImmediate)
      rig.run(600)
      server.play([client], 5)
      return server.host.runner.roomNamed('lake')
    }
    return { rig, lines, notes, owner, enter }
  }

  function journalOf(version) {
    const { rig, owner } = shards(version)
    const records = []
    rig.run(3_000)
    rig.ask(0, 'lake', [])
    rig.run(300)
    const keyframe = structuredClone(owner().server.host.runner.roomNamed('lake').backup.keyframe('for-restart'))
    logInputs(owner().server.host.runner.roomNamed('lake'))
    owner().journals.record = (_, record) => void records.push(structuredClone(record))
    rig.run(500)
    return { keyframe, records }
  }

  it.each([
    { by: 1, keeps: true, note: { crashes: 1 }, isTaken: true },
    { by: 2, keeps: true, note: { crashes: 1 }, isTaken: false },
    { by: 2, keeps: false, note: { crashes: 1 }, isTaken: false },
    { by: 1, keeps: true, note: { crashes: 2, room: 'lake' }, isTaken: true },
    { by: 1, keeps: true, note: { crashes: 2, room: 'lake', suspect: 'lake' }, isTaken: false },
    { by: 1, keeps: true, note: { crashes: 2, room: 'other' }, isTaken: true },
    { by: 1, keeps: true, note: { crashes: 5 }, isTaken: true },
  ])('check a journal of inputs as a single server does: %j', { tags: ['long'] }, ({ by, keeps, note, isTaken }) => {
    const version = drifting()
    const journal = journalOf(version)
    version.drift.by = by
    const { rig, lines } = shards(version, { keeps, found: () => note })
    const [shard] = rig.shards
    shard.journals.put('lake', journal)
    rig.run(4_000)
    const outcome = [shard.notes.join().includes('room-taken-over'), shard.journals.unused, givenUp(lines)]
    expect(outcome).toEqual(isTaken ? [true, [], []] : [false, ['lake'], []])
  })

  async function failOver(version, options, before = () => {}) {
    const cluster = shards(version, options)
    const { rig, owner, enter } = cluster
    await enter()
    const first = owner()
    before(rig)
    first.kill()
    rig.run(5_000)
    const others = rig.shards.filter((shard) => shard !== first)
    return { ...cluster, heir: others.find(({ notes }) => notes.join().includes('room-taken-over')) }
  }

  it('a shard that takes a room over notes when that room runs', async () => {
    const version = drifting()
    let onTick = () => {}
    const seeing = { ...version.rules, onTick: () => onTick() }
    const { heir, notes, rig } = await failOver({ game: version.game, rules: seeing })
    expect(notes[heir.index]).toEqual({ crashes: 2 })
    const blamed = []
    onTick = () => void blamed.push(notes[heir.index])
    rig.run(500)
    expect(blamed[0]).toEqual({ crashes: 2, suspect: 'lake', suspectId: expect.stringMatching(/^lake\/\w{8}$/) })
    expect(new Set(blamed).size).toBe(1)
    rig.run(10_000)
    expect(notes[heir.index]).toEqual({ crashes: 1 })
  })

  it("a shard blames a room in advance if it is a dead shard's suspect", () => {
    const notes = []
    const guard = new CrashLoopGuard({ crashes: 0 }, (note) => notes.push(note), {
      nowMs: () => 0,
      wakeAt: () => () => {},
    })
    guard.inherit({ crashes: 2, suspect: 'lake' })
    guard.resumes(true)
    guard.running('lake')
    expect(notes.at(-1)).toEqual({ crashes: 2, room: 'lake', culprits: ['lake'] })
  })

  it('kills that each come some seconds after a takeover do not add up to a crash loop', async () => {
    const { heir, notes } = await failOver(drifting(), { found: () => ({ crashes: 4 }) })
    expect(notes[heir.index]).toEqual({ crashes: 2 })
  })

  const blamedTwice = () => ({ crashes: 2, room: 'lake', suspect: 'lake' })

  it('a shard takes no copy of the room that crashed it twice, but runs its pending effects', async () => {
    const version = drifting({ saves: false })
    const { heir, lines, rig } = await failOver(version, { found: blamedTwice })
    rig.run(4_000)
    expect([heir, givenUp(lines), version.drift.payments]).toEqual([undefined, [], 2])
  })

  it('a shard that refuses its copy of a persistent room saves the world', { tags: ['long'] }, async () => {
    const { game, rules } = drifting()
    const version = { game, rules: { ...rules, lasting: true } }
    const store = new MemoryStore(() => 0)
    const { rig } = await failOver(version, { store, found: blamedTwice }, (before) => {
      for (const lake of before.shards.flatMap(({ server }) => server.host.rooms.get('lake') ?? []))
        lake.call(() => lake.setAttributes({ mayor: 'ann' }))
      before.run(300)
    })
    rig.run(4_000)
    const { result } = await new Promise((resolve) => store.ask('history', { key: 'room:raft:lake' }, resolve))
    expect(readWorld(version, result.now).match.book.attributes).toEqual({ mayor: 'ann' })
  })

  it('a shard takes no copy whose replay differs', async () => {
    const version = drifting()
    const { heir, lines } = await failOver(version, {}, (rig) => {
      for (const shard of rig.shards) Object.assign(shard.node.standby.replicaOf('lake') ?? {}, { diverged: 5 })
    })
    expect([heir, givenUp(lines)]).toEqual([undefined, []])
  })
})
