/** A room that ended can be joined again, also while its server starts again or after its shard died. */
import { NetError } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { type JoinOptions, joinThrough, type Room } from '../src/index.ts'
import type { HandshakeOptions } from '../src/room/join-handshake.ts'
import { FakeServer } from './fake-server.ts'
import { type Pond, pond } from './pond-game.ts'
import { PondLab, TestHost } from './pond-lab.ts'

const MINUTE_MS = 60_000

/** A server that can be stopped and started again. After that, it has forgotten all players. */
class Restarts extends PondLab {
  readonly host = new TestHost(this.scheduler, 777.7, 60)
  readonly dials: { readonly url: string; readonly atMs: number }[] = []
  running: FakeServer | undefined = this.server
  /** Addresses at which nothing answers. */
  readonly dead = new Set<string>()

  readonly open = async (url: string) => {
    this.dials.push({ url, atMs: this.scheduler.now() })
    if (this.running === undefined || this.dead.has(url)) throw new NetError('CONNECT_FAILED', 'nothing answers.', '')
    const { link, far } = this.connect(this.host, true)
    this.running.accept(far)
    return link
  }

  async play(options: HandshakeOptions<Pond> = {}): Promise<Room<Pond>> {
    const room = await this.settle(joinThrough(pond, 'ws://pond.test', this.host, this.open, options))
    await this.run(500)
    return room
  }

  stop(): void {
    for (const { link } of this.running?.players ?? []) link.close({ code: 'CONNECTION_LOST', message: 'reset' })
    if (this.running !== undefined) this.running.stopped = true
    this.running = undefined
  }

  start(): FakeServer {
    this.running = new FakeServer(this.scheduler, pond, { graceMs: 15_000 })
    return this.running
  }
}

describe('a page that a busy server turns away', () => {
  const refuse = { code: 'TOO_MANY_CONNECTIONS', message: 'busy.', retryAfterMs: 7_000 }

  it('learns when to try again', async () => {
    await expect(new Restarts({ refuse }).play()).rejects.toMatchObject({ code: refuse.code, retryAfterMs: 7_000 })
  })

  it('waits for that time, and gives up if it has not that much left', async () => {
    const lab = new Restarts()
    const room = await lab.play()
    await room.leave()
    lab.running = new FakeServer(lab.scheduler, pond, { refuse })
    const failure = room.joinAgain({ timeoutMs: 20_000 }).catch((error: NetError) => error.code)
    await lab.run(16_000)
    const times = lab.dials.slice(1).map(({ atMs }) => atMs)
    expect(times.slice(1).map((atMs, n) => Math.floor((atMs - (times[n] ?? 0)) / 1000))).toEqual([7, 7])
    expect(await failure).toBe(refuse.code)
  })
})

describe('a page whose server was started again', () => {
  it.each([
    ['within the grace time', 5_000, 'RESUME_REFUSED'],
    ['a minute later', MINUTE_MS, 'CONNECTION_LOST'],
  ])('%s gets back in as a new player, with the same options', { tags: ['long'] }, async (_when, downMs, code) => {
    const lab = new Restarts({ graceMs: 15_000 })
    const room = await lab.play({ room: 'bay', options: { name: 'Ada' } })
    const codes: string[] = []
    let next: Promise<Room<Pond>> | undefined
    room.onClose((reason) => {
      codes.push(reason.code)
      next = room.joinAgain()
    })
    lab.stop()
    await lab.run(downMs)
    const server = lab.start()
    await lab.run(15_000)
    expect(codes).toEqual([code])
    const again = await next
    expect({ open: again?.open, resumed: again?.resumed, old: room.open }).toEqual({
      open: true,
      resumed: false,
      old: false,
    })
    expect(server.hellos.at(-1)).toMatchObject({ create: true, options: { name: 'Ada' } })
    expect(server.players).toHaveLength(1)
  })

  it('stops trying after two minutes, and at once if the page cancels it', { tags: ['long'] }, async () => {
    const lab = new Restarts()
    const room = await lab.play()
    lab.stop()
    await lab.run(100)
    const startMs = lab.scheduler.now()
    const failed = room.joinAgain().catch((error: NetError) => error.code)
    await lab.run(2 * MINUTE_MS + 1_000)
    expect(await failed).toBe('CONNECT_FAILED')
    const tries = lab.dials.length
    expect(tries).toBeGreaterThan(20)
    expect(tries).toBeLessThan(100)
    expect((lab.dials.at(-1)?.atMs ?? 0) - startMs).toBeGreaterThan(2 * MINUTE_MS - 6_000)
    const ending = new AbortController()
    const cancelled = room.joinAgain({ signal: ending.signal }).catch((error: NetError) => error.code)
    await lab.run(10_000)
    ending.abort()
    await lab.run(100)
    expect(await cancelled).toBe('LEFT')
    const { length } = lab.dials
    await lab.run(MINUTE_MS)
    expect(lab.dials).toHaveLength(length)
  })

  it('waits longer each time if the room ends whenever it has joined', { tags: ['long'] }, async () => {
    const lab = new Restarts()
    const playOn = (room: Room<Pond>) => void room.onClose(() => room.joinAgain().then(playOn))
    playOn(await lab.play())
    const reason = { code: 'ROOM_LOST', message: 'the game has an error' } as const
    for (let ms = 0; ms < MINUTE_MS; ms += 200) {
      for (const player of lab.server.players) {
        player.tell({ t: 'bye', ...reason })
        player.link.close(reason)
      }
      await lab.run(200)
    }
    expect(lab.dials.length).toBeGreaterThan(5)
    expect(lab.dials.length).toBeLessThan(50)
  })

  it('does not count the time in which it slept', { tags: ['long'] }, async () => {
    const lab = new Restarts()
    const room = await lab.play()
    lab.stop()
    const next = room.joinAgain()
    await lab.run(1_000)
    lab.host.frozenUntilMs = lab.scheduler.now() + 60 * MINUTE_MS
    await lab.run(60 * MINUTE_MS + 10_000)
    lab.start()
    await lab.run(10_000)
    expect((await next).open).toBe(true)
  })
})

describe('a page that is opened while its server restarts or is full', () => {
  const joining = (lab: Restarts, options: JoinOptions<Pond>) =>
    joinThrough(pond, 'ws://pond.test', lab.host, lab.open, options)

  it('is told so at once by default, and gets in by itself with `retryMs`', async () => {
    const lab = new Restarts()
    lab.stop()
    await expect(lab.settle(joining(lab, {}))).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
    const reasons: string[] = []
    const joined = joining(lab, { retryMs: MINUTE_MS, onRetry: ({ code }) => reasons.push(code) })
    await lab.run(10_000)
    lab.running = new FakeServer(lab.scheduler, pond, { refuse: { code: 'ROOM_FULL', message: 'all seats are taken' } })
    await lab.run(10_000)
    lab.start()
    expect((await lab.settle(joined)).open).toBe(true)
    expect([...new Set(reasons)]).toEqual(['CONNECT_FAILED', 'ROOM_FULL'])
  })

  it('says once in the console why it waits, if the page does not ask', async () => {
    const lab = new Restarts()
    const warnings: string[] = []
    Object.assign(lab.host, { warn: (problem: string) => warnings.push(problem) })
    lab.stop()
    const failed = joining(lab, { retryMs: MINUTE_MS }).catch((error: NetError) => error.code)
    await lab.run(MINUTE_MS + 1_000)
    expect(await failed).toBe('CONNECT_FAILED')
    expect(warnings).toEqual([expect.stringMatching(/nothing answers.*keeps trying/)])
  })

  it('stops at once for a reason that does not pass', async () => {
    const lab = new Restarts()
    lab.running = new FakeServer(lab.scheduler, pond, { refuse: { code: 'SCHEMA_MISMATCH', message: 'new build' } })
    await expect(lab.settle(joining(lab, { retryMs: MINUTE_MS }))).rejects.toMatchObject({ code: 'SCHEMA_MISMATCH' })
    expect(lab.dials).toHaveLength(1)
  })
})

describe('joining again', () => {
  it('tells the server with which attributes the lobby had made the room', async () => {
    const lab = new Restarts({ created: { mode: 'quick' } })
    const room = await lab.play()
    const again = await lab.settle(room.joinAgain())
    lab.stop()
    // The next server says nothing about them, as its room was made without them.
    lab.start()
    await lab.settle(again.joinAgain())
    const last = lab.start()
    await lab.settle(again.joinAgain())
    expect(lab.server.hellos.map(({ created }) => created)).toEqual([undefined, { mode: 'quick' }])
    expect(last.hellos.map(({ created }) => created)).toEqual([{ mode: 'quick' }])
  })

  it('leaves the room first if it is still open, and makes one new player, however often it is called', async () => {
    const lab = new Restarts({ graceMs: 15_000 })
    const room = await lab.play()
    const [one, two] = await lab.settle(Promise.all([room.joinAgain(), room.joinAgain()]))
    expect(one).toBe(two)
    expect({ old: room.open, players: lab.server.players.length }).toEqual({ old: false, players: 1 })
  })

  it('sends no used ticket, but the room that it was for, or a new ticket', async () => {
    const lab = new Restarts()
    const room = await lab.play({ ticket: 'once' })
    const again = await lab.settle(room.joinAgain())
    await lab.settle(again.joinAgain({ ticket: 'another' }))
    expect(lab.server.hellos.map(({ room, ticket }) => [room, ticket])).toEqual([
      [undefined, 'once'],
      ['main', undefined],
      ['main', 'another'],
    ])
  })

  it('fails at once if the server refuses the player for good', async () => {
    const lab = new Restarts()
    const room = await lab.play()
    lab.running = new FakeServer(lab.scheduler, pond, { refuse: { code: 'SCHEMA_MISMATCH', message: 'new build' } })
    const failed = room.joinAgain().catch((error: NetError) => error.code)
    await lab.run(500)
    expect(await failed).toBe('SCHEMA_MISMATCH')
  })

  it('looks for the room at all its known addresses, so that a dead shard does not keep the player out', async () => {
    const lab = new Restarts({ graceMs: 15_000 })
    lab.server.standby = ['ws://standby.test']
    lab.server.epoch = [7, 3, 1]
    const room = await lab.play()
    lab.stop()
    lab.dead.add('ws://pond.test')
    await lab.run(100)
    await room.leave()
    lab.start()
    expect((await lab.settle(room.joinAgain())).url).toBe('ws://standby.test')
  })

  it('finds the room of a place from the lobby by the lobby, if its shard has died', async () => {
    const lab = new Restarts({ graceMs: 15_000 })
    lab.dead.add('ws://pond.test')
    const room = await lab.play({ urls: ['ws://pond.test', 'ws://lobby.test'] })
    expect({ url: room.url, dials: lab.dials.map(({ url }) => url) }).toEqual({
      url: 'ws://lobby.test',
      dials: ['ws://pond.test', 'ws://lobby.test'],
    })
  })

  it('over a link of its own asks for `redial`, and uses it', async () => {
    const lab = new PondLab()
    const { room } = await lab.join()
    await expect(lab.settle(room.joinAgain())).rejects.toThrow(/redial/)
    const { room: other, dials } = await lab.join({ fate: () => 'ordered' })
    expect((await lab.settle(other.joinAgain())).open).toBe(true)
    expect(dials).toHaveLength(1)
  })
})
