/**
 * What happens to players who connect to a shard: they are admitted, sent to another shard, or get an error. Runs in
 * virtual time, with a fake cluster.
 */

import { versionText } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { HostedRooms } from '../../../src/cluster/hosting/hosted-rooms.ts'
import { RoomGate } from '../../../src/cluster/hosting/room-directory.ts'
import { DEFAULT_LIMITS } from '../../../src/connections/limits.ts'
import { PerIpLimits } from '../../../src/connections/per-ip-limits.ts'
import { otherVersion } from '../../../src/connections/version-mismatch.ts'
import type { CreateRequest, LocateAnswer } from '../../../src/core/room-location.ts'
import type { HostOptions } from '../../../src/host/host-options.ts'
import type { PeerInfo } from '../../../src/host/peer-info.ts'
import type { RoomHost } from '../../../src/host/room-host.ts'
import { makeTickets, type Rules } from '../../../src/index.ts'
import { type RawClient, TestServer } from '../../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../../test-game.ts'

const epoch = { generation: 7, view: 3, k: 1 }
const url = 'ws://10.0.0.4:8081/tickmesh'
const PATIENCE_MS = 3_000
const version = versionText(walkers.schemaHash)

/**
 * A shard with a fake cluster. `answers` says what the cluster knows about each room. A room without an answer does not
 * exist yet, and is created on this shard.
 */
function shard(options: Partial<HostOptions> = {}, rules: Partial<Rules<Walkers>> = {}) {
  const answers = new Map<string, LocateAnswer>()
  const created: CreateRequest[] = []
  const ended: string[] = []
  const listed: { id: string; state: string; players: number; attributes: object }[] = []
  const state = { held: true, asked: 0, standsBy: new Set<string>(), builds: new Set<string>(), anewSince: 0 }
  /** Whether the other shards answer. Undefined: players connect to them themselves. */
  const others: { answer?: Promise<boolean> } = {}
  /** If it is set, the cluster gives this answer when it should create a room. */
  const refusal: { answer?: LocateAnswer } = {}
  const current = new Set<string>()
  let kept: HostedRooms | undefined
  const gate = new RoomGate(
    () => ({
      mayAct: () => state.held,
      locate: async (id) => {
        state.asked++
        return answers.get(id) ?? { kind: 'none' }
      },
      create: async (request) => {
        created.push(request)
        if (refusal.answer !== undefined) return refusal.answer
        kept?.callbacks.open(request.id ?? '', epoch, request.attributes ?? {})
        answers.set(request.id ?? '', { kind: 'here', id: 'arena', epoch })
        return { kind: 'here', id: 'arena', epoch }
      },
      runsElsewhere: (build) => state.builds.has(build),
      isCurrent: (build) => current.has(build),
      isAnewSince: (generation) => generation < state.anewSince,
    }),
    {
      owned: (room) => kept?.epochOf(room),
      standsBy: (room) => state.standsBy.has(room),
      answers: () => others.answer,
      nowMs: () => server.scheduler.now(),
      after: (ms, run) => server.scheduler.at(server.scheduler.now() + ms, run),
      patienceMs: PATIENCE_MS,
    },
  )
  const server: TestServer<Walkers> = new TestServer(
    walkers,
    { ...walkerRules, onCreate: (room) => room.list({ attributes: { mode: 'duel' } }), ...rules },
    {
      directory: gate,
      mayAct: () => state.held,
      onRoomEnded: (room) => kept?.ended(room),
      onEffectsDone: (room) => {
        if (kept?.over(room) === true) ended.push(room)
      },
      ...options,
    },
  )
  const lobby = {
    put: (room: (typeof listed)[number]) => listed.push(room),
    remove: (id: string) => listed.push({ id, state: 'removed', players: 0, attributes: {} }),
    setLoad: () => {},
    loadOf: () => 0.5,
  }
  const unprotected = {
    ...{ unprotect: () => {}, append: () => {}, held: new Map(), takeOver: () => {} },
    protect: (room: string) => kept?.callbacks.heldTo(room, Number.POSITIVE_INFINITY),
  }
  const host = server.host as unknown as RoomHost
  kept = new HostedRooms({
    host: host.runner,
    life: () => ({
      life: '',
      lobby: lobby as never,
      standby: unprotected as never,
      rooms: {} as never,
      view: undefined,
    }),
    nowMs: () => server.scheduler.now(),
    wake: () => {},
    note: () => {},
    onOpened: (room) => gate.opened(room),
  })
  return { gate, server, answers, created, refusal, ended, listed, state, current, others, kept, host }
}

type Shard = ReturnType<typeof shard>

/** Connects a client that sends `hello` as its first message, and lets `ms` milliseconds pass. */
async function come({ server }: Shard, hello: object, ms = 100, info: PeerInfo = {}): Promise<RawClient> {
  const client = server.connect({}, undefined, true, info)
  client.hello(hello)
  await pass(server, ms)
  return client
}

async function pass(server: TestServer<Walkers>, ms: number): Promise<void> {
  for (let at = 0; at < ms; at += 10) {
    server.run(10)
    for (let n = 0; n < 10; n++) await Promise.resolve()
  }
}

const place = (id: string): LocateAnswer => ({ kind: 'there', place: { id, owner: '0'.repeat(16), url, epoch } })

it('admits players to its own rooms without asking the cluster, and asks the cluster to create missing rooms', async () => {
  const near = shard()
  const first = await come(near, { room: 'den' })
  expect(first.welcome).toMatchObject({ roomId: 'den', epoch: [7, 3, 1] })
  expect(near.created).toEqual([{ id: 'den', version }])
  const { asked } = near.state
  const second = await come(near, { room: 'den', create: false })
  expect(second.welcome?.seat).toBe(2)
  expect(near.state.asked).toBe(asked)
  expect((await come(near, {})).welcome?.roomId).toBe('main')
  expect((await come(near, { room: 'attic', create: false })).closed?.code).toBe('ROOM_NOT_FOUND')
  expect(near.created).toHaveLength(2)
})

it('asks the cluster for a room with the attributes that a returning player remembers', async () => {
  const near = shard({ lobby: { enter: () => ({ send() {}, close() {} }) } })
  const { welcome } = await come(near, { room: 'den', created: { mode: 'quick' } })
  expect(near.created).toEqual([{ id: 'den', version, attributes: { mode: 'quick' } }])
  expect(welcome?.created).toEqual({ mode: 'quick' })
})

it('players with another build of the game get to its shards, and are refused if there is none', async () => {
  const near = shard()
  await come(near, { room: 'ours' })
  near.answers.set('den', place('den'))
  const theirs = { schema: 0xbeef }
  expect((await come(near, { room: 'den', ...theirs })).closed?.code).toBe('SCHEMA_MISMATCH')
  near.state.builds.add('0000beef')
  expect((await come(near, { room: 'den', ...theirs })).closed?.code).toBe('MOVED')
  expect((await come(near, { room: 'ours', ...theirs })).closed?.code).toBe('SCHEMA_MISMATCH')
  near.refusal.answer = place('new')
  expect((await come(near, { room: 'new', ...theirs })).closed?.code).toBe('MOVED')
  expect(near.created.at(-1)).toEqual({ id: 'new', version: '0000beef' })
  near.refusal.answer = { kind: 'unknown', why: 'no shard runs it', code: 'SCHEMA_MISMATCH' }
  const refused = await come(near, { room: 'newer', ...theirs })
  expect(refused.of('refused')[0]).toMatchObject({
    code: 'SCHEMA_MISMATCH',
    message: 'cannot create the room "newer": no shard runs it. Reload the page.',
  })
})

it('a room that the cluster could not create does not count for the address of the player', async () => {
  const near = shard()
  const budget = new PerIpLimits({ ...DEFAULT_LIMITS, connectionsPerAddress: 4, roomsPerMinute: 0.001 }, 0)
  near.refusal.answer = { kind: 'unknown', why: 'all shards are full' }
  expect((await come(near, { room: 'a' }, PATIENCE_MS + 200, { budget })).closed?.code).toBe('NOT_READY')
  near.refusal.answer = { kind: 'unknown', why: 'none', code: 'SCHEMA_MISMATCH' }
  expect((await come(near, { room: 'a' }, 100, { budget })).closed?.code).toBe('SCHEMA_MISMATCH')
  delete near.refusal.answer
  expect((await come(near, { room: 'a' }, 100, { budget })).welcome?.seat).toBe(1)
  expect((await come(near, { room: 'b' }, 100, { budget })).closed?.code).toBe('TOO_FAST')
})

it('counts a new player once towards the players who are being authenticated', async () => {
  const near = shard({ limits: { pendingAuthentications: 1 }, authenticate: async () => ({ id: 'ada' }) })
  expect((await come(near, { room: 'den', auth: 'x' })).welcome?.seat).toBe(1)
  expect(near.server.host.stats.authenticating).toBe(0)
})

it('sends players to the shard that runs their room, whether they join, return, watch, or have a ticket for it', async () => {
  const keys = { audience: 'walkers', keys: [{ id: 'a', secret: 'x'.repeat(32) }] }
  const near = shard({ tickets: keys, authenticate: () => false })
  near.answers.set('den', place('den'))
  const ticket = await makeTickets({ ...keys, nowMs: () => near.server.scheduler.now() }).issue({ room: 'den' })
  for (const hello of [{ room: 'den' }, { room: 'den', resume: 'abc.def' }, { room: 'den', spectate: 0 }, { ticket }]) {
    const client = await come(near, hello)
    // Another thread checks the ticket's signature, which takes real time. Virtual time must stay below the handshake's limit.
    for (let n = 0; n < 400 && client.closed === undefined; n++) {
      await new Promise<void>((resolve) => setTimeout(resolve, 10))
      await pass(near.server, 1)
    }
    expect(client.messages).toEqual([{ t: 'moved', url, room: 'den', epoch: [7, 3, 1] }])
    expect(client.closed?.code).toBe('MOVED')
  }
  expect(near.server.host.stats).toMatchObject({ players: 0, rooms: 0, authenticating: 0 })
})

it('creates a room only for players who have authenticated', async () => {
  const near = shard({ authenticate: ({ auth }) => (auth === 'good' ? { name: auth } : false) })
  expect((await come(near, { room: 'den', auth: 'bad' })).closed?.code).toBe('UNAUTHENTICATED')
  expect(near.created).toEqual([])
  expect((await come(near, { room: 'den', auth: 'good' })).welcome).toBeDefined()
})

it('waits some seconds for the cluster to find a room, then answers NOT_READY', async () => {
  const near = shard()
  near.answers.set('den', { kind: 'unknown', why: 'no view' })
  const waits = await come(near, { room: 'den' }, 1_000)
  expect(waits.closed).toBeUndefined()
  near.answers.set('den', place('den'))
  await pass(near.server, 200)
  expect(waits.closed?.code).toBe('MOVED')
  near.answers.set('hall', { kind: 'unknown', why: 'no view' })
  const late = await come(near, { room: 'hall' }, PATIENCE_MS - 200)
  expect(late.closed).toBeUndefined()
  await pass(near.server, 400)
  expect(late.closed).toMatchObject({ code: 'NOT_READY', message: expect.stringContaining('no view') })
})

it('lets a new player try another shard after 2 s without a lease, but a returning one waits longer', async () => {
  const near = shard()
  near.answers.set('den', { kind: 'unknown', why: 'this shard is not in the cluster yet' })
  near.state.held = false
  const back = await come(near, { room: 'den', resume: 'abc.def', epoch: [7, 3, 1] }, 0)
  const late = await come(near, { room: 'den' }, 1_800)
  expect(late.closed).toBeUndefined()
  await pass(near.server, 300)
  expect([late.closed?.code, back.closed]).toEqual(['NOT_READY', undefined])
})

it('answers ROOM_LOST to a player who returns to a lost room, and creates the room again for a new player', async () => {
  const near = shard()
  near.answers.set('loft', { kind: 'lost' })
  expect((await come(near, { room: 'loft', resume: 'x'.repeat(22) })).closed?.code).toBe('ROOM_LOST')
  expect((await come(near, { room: 'loft', create: false })).closed?.code).toBe('ROOM_LOST')
  expect(near.created).toEqual([])
  expect((await come(near, { room: 'loft' })).welcome).toBeDefined()
  expect(near.created).toHaveLength(1)
})

it('lets a returning player wait for the shard with the match if the cluster has just started anew', async () => {
  const near = shard()
  near.state.anewSince = 7
  const returning = { room: 'den', resume: 'x'.repeat(22), epoch: [6, 1, 1] } as const
  const waits = await come(near, returning, 1_000)
  expect(waits.closed).toBeUndefined()
  near.answers.set('den', place('den'))
  await pass(near.server, 200)
  expect(waits.closed?.code).toBe('MOVED')
  const late = await come(near, { ...returning, room: 'hall' }, PATIENCE_MS + 200)
  expect(late.closed).toMatchObject({ code: 'NOT_READY', message: expect.stringContaining('may still join') })
  near.state.anewSince = 0
  expect((await come(near, { ...returning, room: 'hall' })).closed?.code).toBe('RESUME_REFUSED')
})

it('stops asking the cluster about a room when the player has disconnected', async () => {
  const near = shard()
  near.answers.set('den', { kind: 'unknown', why: 'no view' })
  const client = await come(near, { room: 'den' })
  client.link.close({ code: 'LEFT', message: '' })
  await pass(near.server, 200)
  const { asked } = near.state
  await pass(near.server, 1_000)
  expect(near.state.asked).toBe(asked)
  expect(near.server.host.stats.authenticating).toBe(0)
})

it('while the shard has no lease, players wait for its rooms until the lease is back', async () => {
  const near = shard()
  const first = await come(near, { room: 'den' })
  await pass(near.server, 100)
  near.state.held = false
  const client = await come(near, { room: 'den', resume: first.welcome?.resume ?? '' }, 1_000)
  expect([client.welcome, client.closed]).toEqual([undefined, undefined])
  near.state.held = true
  await pass(near.server, 300)
  expect(client.welcome).toMatchObject({ resumed: true })
})

it('refuses a client that knows of a newer owner of the room', async () => {
  const near = shard()
  await come(near, { room: 'den' })
  expect((await come(near, { room: 'den', epoch: [7, 3, 2] })).closed?.code).toBe('STALE_EPOCH')
  expect((await come(near, { room: 'den', epoch: [7, 3, 1] })).welcome).toBeDefined()
  near.answers.set('hall', place('hall'))
  expect((await come(near, { room: 'hall', epoch: [8, 0, 0] })).closed?.code).toBe('STALE_EPOCH')
  expect((await come(near, { room: 'hall', epoch: [7, 3, 1] })).closed?.code).toBe('MOVED')
})

it('closes rooms that it lost, so that players reconnect, and tells the cluster only of rooms that ended by themselves', async () => {
  const near = shard({ roomIdleMs: 500 })
  const client = await come(near, { room: 'den' })
  near.kept.callbacks.close('den', 'lost-ownership')
  await pass(near.server, 50)
  expect(client.closed?.code).toBe('STALE_EPOCH')
  expect(near.ended).toEqual([])
  near.answers.delete('den')
  const other = await come(near, { room: 'hall' })
  other.control({ t: 'leave' })
  await pass(near.server, 2_500)
  expect(near.ended).toEqual(['hall'])
  expect(near.server.host.rooms.size).toBe(0)
})

it('lists its rooms with the attributes that the game sets, once for each change, and removes them when they close', async () => {
  const near = shard()
  await come(near, { room: 'den' })
  near.kept.list()
  near.kept.list()
  const mode = { mode: 'duel' }
  const entry = { id: 'den', state: 'open', maxPlayers: 4, attributes: mode, epoch }
  // The room is listed when it opens, and again when a player has joined.
  expect(near.listed).toMatchObject([
    { ...entry, players: 0 },
    { ...entry, players: 1 },
  ])
  for (let n = 0; n < 3; n++) await come(near, { room: 'den' })
  near.server.call((room) => room.list({ attributes: { map: 'hills' } }), 'den')
  await pass(near.server, 100)
  near.kept.list()
  expect(near.listed.at(-1)).toMatchObject({ state: 'full', players: 4, attributes: { mode: 'duel', map: 'hills' } })
  near.server.call((room) => room.list({ state: 'closed' }), 'den')
  await pass(near.server, 100)
  near.kept.list()
  expect(near.listed.at(-1)?.state).toBe('closed')
  expect(() => near.server.call((room) => room.list({ attributes: { big: 'x'.repeat(2_000) } }), 'den')).toThrow(
    'BAD_ARGUMENT',
  )
  near.kept.callbacks.close('den', 'removed')
  expect(near.listed.at(-1)).toMatchObject({ id: 'den', state: 'removed' })
})

it('lists a new room at once with those of its creation attributes that can be listed, and the game’s own attributes win', () => {
  const near = shard()
  const asked = { region: 'eu', mode: 'ffa', nested: { a: 1 }, long: 'x'.repeat(500), private: true }
  expect(near.kept.callbacks.open('secret', epoch, asked)).toBe(true)
  expect(near.server.host.rooms.get('secret')?.options).toEqual(asked)
  expect(near.listed.map(({ attributes }) => attributes)).toEqual([{ region: 'eu', mode: 'duel', private: true }])
})

it('a player who has lost the owner of a room waits on its standby until the room continues there', async () => {
  const near = shard()
  near.state.standsBy.add('den')
  near.answers.set('den', place('den'))
  const back = await come(near, { room: 'den', resume: 'x.y', epoch: [7, 3, 1] }, 540)
  expect([back.closed, back.messages]).toEqual([undefined, []])
  // The player's resume token is invalid. The shard can check that only when it runs the room.
  near.kept.callbacks.open('den', { generation: 7, view: 4, k: 1 }, {})
  await pass(near.server, 40)
  expect(back.closed?.code).toBe('RESUME_REFUSED')
})

it('sends a player who has lost the owner to the next owner once there is one, and a new player to the known owner at once', async () => {
  const near = shard()
  near.state.standsBy.add('den')
  near.answers.set('den', place('den'))
  const newcomer = await come(near, { room: 'den' })
  expect(newcomer.of('moved')[0]?.url).toBe(url)
  const back = await come(near, { room: 'den', resume: 'x.y', epoch: [7, 3, 1] }, 300)
  expect(back.messages).toEqual([])
  near.answers.set('den', {
    kind: 'there',
    place: { id: 'den', owner: '1'.repeat(16), url: 'ws://10.0.0.5:8081/tickmesh', epoch: { ...epoch, view: 4 } },
  })
  await pass(near.server, 300)
  expect(back.of('moved')[0]?.url).toBe('ws://10.0.0.5:8081/tickmesh')
})

it.each([
  ['goes back to it at once if it answers', Promise.resolve(true), 100, 1],
  ['waits if it does not answer', Promise.resolve(false), 1_000, 0],
  ['waits if it hangs', new Promise<boolean>(() => {}), 1_000, 0],
] as const)('a player who has lost the owner, and whom this shard would proxy, %s', async (_, answer, ms, moves) => {
  const near = shard()
  near.state.standsBy.add('den')
  near.others.answer = answer
  near.answers.set('den', place('den'))
  const back = await come(near, { room: 'den', resume: 'x.y', epoch: [7, 3, 1] }, ms)
  expect(back.of('moved')).toHaveLength(moves)
  near.answers.set('den', {
    kind: 'there',
    place: { id: 'den', owner: '1'.repeat(16), url: 'ws://10.0.0.5:8081/tickmesh', epoch: { ...epoch, view: 4 } },
  })
  await pass(near.server, 500)
  expect(back.of('moved')).toHaveLength(1)
})

it('any number of returning players wait for a room with one shared question, and do not keep new players out', async () => {
  const near = shard({ limits: { pendingAuthentications: 2 }, authenticate: () => ({ name: 'x' }) })
  near.state.standsBy.add('den')
  near.answers.set('den', place('den'))
  const hello = { room: 'den', resume: 'x.y', epoch: [7, 3, 1] }
  const waiting = Array.from({ length: 3 }, () => near.server.connect())
  for (const client of waiting) client.hello(hello)
  await pass(near.server, 10)
  const { asked } = near.state
  await pass(near.server, 1_000)
  // The shard asks the cluster ten times a second, however many players wait.
  expect(near.state.asked - asked).toBeLessThanOrEqual(12)
  expect((await come(near, { room: 'hall' })).welcome).toBeDefined()
  expect(waiting.map(({ closed }) => closed)).toEqual([undefined, undefined, undefined])
})

it('lets players into a new room after 5 s while the last one of that name still saves', async () => {
  const saved: unknown[] = []
  const near = shard({}, { effects: { save: () => new Promise<void>((resolve) => saved.push(resolve)) } })
  const first = await come(near, { room: 'den' })
  near.server.call((room) => room.effect('save', 1, { key: 'ann' }), 'den')
  near.server.call((room) => room.close(), 'den')
  await pass(near.server, 100)
  near.answers.clear()
  expect([first.closed?.code, near.ended, saved.length]).toEqual(['ROOM_CLOSED', [], 1])
  expect((await come(near, { room: 'den' })).closed?.code).toBe('NOT_READY')
  expect(near.ended).toEqual([])
  await pass(near.server, 5_000)
  expect((await come(near, { room: 'den' })).closed?.code).toBe('NOT_READY')
  expect(near.ended).toEqual(['den'])
  expect((await come(near, { room: 'den' })).welcome?.roomId).toBe('den')
})

it('a current page whose room runs another version tries again if the match is about to move on', () => {
  const hello = { room: 'den', resume: 'abc.def' }
  expect(otherVersion(hello, true).code).toBe('NOT_READY')
  expect(otherVersion(hello, false).code).toBe('RESUME_REFUSED')
})

it('a current page keeps its seat in a match that may have moved on to another version', async () => {
  const here = shard({}, { upgrade: true })
  const other = { room: 'den', schema: (walkers.schemaHash ^ 1) >>> 0 }
  here.state.builds.add(versionText(other.schema))
  here.current.add(versionText(other.schema))
  const { welcome } = await come(here, { room: 'den' })
  expect((await come(here, { ...other, resume: welcome?.resume })).closed?.code).toBe('SCHEMA_MISMATCH')
  expect((await come(here, { ...other, resume: 'abc.def' })).closed?.code).toBe('RESUME_REFUSED')
  expect((await come(here, { room: 'den', resume: welcome?.resume })).welcome?.resumed).toBe(true)
})
