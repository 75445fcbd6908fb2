/** Requests between real clients and a real server: answers, errors, and what happens while links break or shards die. */

import { type ClientHost, joinThrough } from '@tickmesh/client'
import { type LogLine, RoomHost } from '@tickmesh/server/host'
import { bytes, defineGame, int, NetError, request, SeededRandom } from '@tickmesh/shared'
import { createLinkPair, describeGame, type Link, runToCompletion, type ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'
import { TestHost } from '../../client-sdk/test/pond-lab.ts'
import { upgradeReplica } from '../../server/src/room/backup/upgrade-room.ts'
import type { TickRecord } from '../../server/src/room/match/standby-stream.ts'
import { SESSIONS } from '../../server/src/room/players/session-state.ts'
import { line, SECOND } from '../../server/test/host/two-shards.ts'
import { TestServer } from '../../server/test/raw-client.ts'
import { buy, type Handlers, type Shop, shop, shopRules } from './shop-game.ts'

const ORDERED: Path = { rttMs: 60, jitterMs: 10, ordered: true }
const LOSSY: Path = { rttMs: 60, jitterMs: 30, ordered: false, loss: 0.3 }
const LOST = { code: 'CONNECTION_LOST', message: 'cut' } as const

/** What has become of a promise: `waiting`, its value, or the code of its error. */
function follow(promise: Promise<unknown>) {
  const state: { outcome: unknown; error?: NetError } = { outcome: 'waiting' }
  promise.then(
    (outcome) => Object.assign(state, { outcome }),
    (error: NetError) => Object.assign(state, { outcome: error.code, error }),
  )
  return state
}

/** Lets `async` rules wait until the test opens it. */
function gate() {
  let open = () => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return { opened, open }
}

const slowBuy =
  (opened: Promise<void>): NonNullable<Handlers['buy']> =>
  async (room, player, values) => {
    await opened
    return () => buy(room, player, values)
  }

async function open(handlers: Handlers = {}, path = ORDERED, seed = 1) {
  const errors: LogLine[] = []
  const log = (one: LogLine) => void (one.level === 'error' && errors.push(one))
  const lab = new Lab<Shop>({ game: shop, rules: shopRules(handlers), seed, log })
  const links: Link[] = []
  const tapServer = (link: Link) => {
    links.push(link)
    return link
  }
  const room = await lab.join({ path, redials: () => path, tapServer })
  const settled = async (promise: Promise<unknown>) => {
    const state = follow(promise)
    await lab.runUntil(() => state.outcome !== 'waiting', 20_000)
    return state
  }
  const coins = () => lab.host.rooms.get('main')?.world.buyer.ownedBy(room.seat)?.coins
  return { lab, room, links, errors, settled, coins }
}

describe('a request', () => {
  it('resolves to what the rules return, also with bytes and without any field', async () => {
    const { room, settled } = await open()
    const data = Uint8Array.from({ length: 8_192 }, (_, n) => n)
    expect((await settled(room.request('buy', { price: 300 }))).outcome).toEqual({ coins: 700 })
    expect((await settled(room.request('echo', { data, word: 'hi' }))).outcome).toEqual({ data, word: 'hi' })
    expect((await settled(room.request('ring'))).outcome).toEqual({})
  })

  it.each([
    ['at once', buy],
    ['later', slowBuy(Promise.resolve())],
  ])('that is answered %s resolves only when the page has its effects, though snapshots get lost', async (_, run) => {
    const { room, settled } = await open({ buy: run }, LOSSY)
    const seen = () => ({
      coins: room.debug.server.buyer.ownedBy(room.seat)?.coins,
      purchases: room.players.get(room.seat)?.attributes.purchases,
    })
    for (let n = 1; n <= 20; n++)
      expect((await settled(room.request('buy', { price: 1 }).then(seen))).outcome).toEqual({
        coins: 1_000 - n,
        purchases: n,
      })
  })

  it('resolves in a game without entities', async () => {
    const toServer = { double: request({ n: int(0, 9) }, { n: int(0, 18) }) }
    const game = defineGame({ id: 'sums', input: {}, entities: {}, messages: { toServer } })
    const lab = new Lab<ShapeOf<typeof game>>({
      game,
      seed: 1,
      rules: { messages: { double: (_room, _player, { n }) => ({ n: 2 * n }) } },
    })
    const room = await lab.join({ path: ORDERED })
    await lab.run(3_000)
    const asked = follow(room.request('double', { n: 4 }))
    await lab.run(200)
    expect(asked.outcome).toEqual({ n: 8 })
  })

  it('is applied in order with messages, and `send` makes one without an answer', async () => {
    const calls: unknown[] = []
    const { room, settled } = await open({
      wave: () => calls.push('wave'),
      ring: (_room, _player, values) => calls.push(values),
    })
    room.send('wave')
    room.send('ring')
    room.send('wave')
    await settled(room.request('ring'))
    expect(calls).toEqual(['wave', {}, 'wave', {}])
  })

  it('that the rules refuse rejects with their text, and is no error in the log', async () => {
    for (const run of [buy, slowBuy(Promise.resolve())]) {
      const { room, settled, errors } = await open({ buy: run })
      const { error } = await settled(room.request('buy', { price: 2_000 }))
      expect(error).toMatchObject({ code: 'REQUEST_REFUSED', text: 'You have too few coins.' })
      expect(errors).toEqual([])
    }
  })

  const crash = (error: unknown) => (): never => {
    throw error
  }
  it.each<[string, () => unknown, string]>([
    ['throws', crash(new Error('password hunter2')), 'hunter2'],
    ['throws another NetError', crash(new NetError('BAD_STATE', 'hunter2')), 'hunter2'],
    ['rejects', () => Promise.reject(new Error('hunter2')), 'hunter2'],
    ['forgets to return', () => {}, 'returned no answer'],
    ['returns a number', () => 5, 'buy.answer is of type number'],
    ['returns too much', async () => ({ coins: 10_000 }), 'buy.answer.coins is 10000'],
  ])('whose function %s fails without details, which only the log has, and the player stays', async (_, run, cause) => {
    const { room, settled, errors } = await open({ buy: run as never })
    const { error } = await settled(room.request('buy'))
    expect(error?.message).toBe(`INTERNAL: The game's server code failed on the request "buy". Its log says why.`)
    expect(errors.map(({ message }) => message)).toEqual([expect.stringContaining(cause)])
    expect((await settled(room.request('ring'))).outcome).toEqual({})
  })

  it('fails after its time limit, and its late answer does no harm', async () => {
    const { opened, open: go } = gate()
    const { lab, room, settled, coins } = await open({ buy: slowBuy(opened) })
    const [short, usual] = [follow(room.request('buy', { price: 1 }, { timeoutMs: 500 })), follow(room.request('buy'))]
    await lab.run(490)
    expect(short.outcome).toBe('waiting')
    await lab.run(9_400)
    expect([short.outcome, usual.outcome]).toEqual(['TIMED_OUT', 'waiting'])
    await lab.run(200)
    expect(usual.outcome).toBe('TIMED_OUT')
    go()
    expect((await settled(room.request('buy', { price: 10 }))).outcome).toEqual({ coins: 989 })
    expect(coins()).toBe(989)
  })

  it("rejects for the caller's mistakes, and sends nothing", async () => {
    const { lab, room, coins } = await open()
    await expect(room.request('wave' as never)).rejects.toThrow('no request "wave". It declares: buy, echo, ring.')
    await expect(room.request('buy', { price: -1 })).rejects.toThrow('OUT_OF_RANGE: message buy.price')
    await expect(room.request('buy', { prize: 1 } as never)).rejects.toThrow('Its fields are: price.')
    for (const timeoutMs of [0, Number.NaN, Number.POSITIVE_INFINITY])
      await expect(room.request('buy', { price: 1 }, { timeoutMs })).rejects.toThrow('BAD_ARGUMENT: timeoutMs')
    await lab.run(500)
    expect(coins()).toBe(1_000)
  })

  it('of a spectator rejects', async () => {
    const lab = new Lab<Shop>({ game: shop, rules: shopRules(), seed: 1, spectators: { minDelayMs: 0 } })
    await lab.join({ path: ORDERED })
    const watcher = await lab.join({ path: ORDERED, spectateMs: 0 })
    await expect(watcher.request('ring')).rejects.toThrow('BAD_STATE')
  })

  it('is one of at most 256 that wait, in the page and in the server', async () => {
    const { opened, open: go } = gate()
    const { lab, room, settled, coins } = await open({ buy: slowBuy(opened) })
    const all = Array.from({ length: 257 }, () => follow(room.request('buy', { price: 1 }, { timeoutMs: 1_000 })))
    await lab.run(1_100)
    expect(all.map(({ outcome }) => outcome)).toEqual([...Array(256).fill('TIMED_OUT'), 'TOO_FAST'])
    expect((await settled(room.request('buy', { price: 1 }))).outcome).toBe('TOO_FAST')
    go()
    expect((await settled(room.request('ring'))).outcome).toEqual({})
    expect(coins()).toBe(1_000 - 256)
  })

  it('needs a function in the rules', () => {
    const timer = { nowMs: () => 0, wakeAt: () => () => {} }
    expect(() => new RoomHost(shop, { messages: { buy } }, { timer })).toThrow('Add the function rules.messages.echo')
  })

  it("must fit into the server's limit for messages", () => {
    const options = { timer: { nowMs: () => 0, wakeAt: () => () => {} }, limits: { maxMessageBytes: 4_096 } }
    expect(() => new RoomHost(shop, shopRules(), options)).toThrow(/"echo" can have 8235 bytes, but limits.maxMessage/)
  })
})

describe('when the room ends for the page', () => {
  it('a request before `leave` is applied and rejects with LEFT, like those after it', async () => {
    const prices: number[] = []
    const { lab, room, errors } = await open({
      async buy(_room, _player, { price }) {
        prices.push(price)
        return { coins: 0 }
      },
    })
    const before = follow(room.request('buy', { price: 1 }))
    void room.leave()
    const after = follow(room.request('buy', { price: 2 }))
    await lab.run(500)
    expect([before.outcome, after.outcome, prices, errors]).toEqual(['LEFT', 'LEFT', [1], []])
  })

  it('the request that closes the room gets its answer, and one that still runs gets the reason', async () => {
    const { lab, room } = await open({ buy: slowBuy(gate().opened), ring: (server) => server.close('Bye.') })
    const [slow, last] = [follow(room.request('buy')), follow(room.request('ring'))]
    await lab.run(1_000)
    expect([slow.error?.message, last.outcome]).toEqual(['ROOM_CLOSED: Bye.', {}])
  })

  it('the next player in its seat does not get its answer', async () => {
    const { opened, open: go } = gate()
    const { lab, room } = await open({ buy: (_room, _player, { price }) => opened.then(() => ({ coins: price })) })
    follow(room.request('buy', { price: 1 }))
    void room.leave()
    await lab.run(500)
    // Both clients of a lab have the same random numbers, so their requests have the same number.
    const next = follow((await lab.join({ path: ORDERED })).request('buy', { price: 2 }))
    await lab.run(200)
    go()
    await lab.run(500)
    expect(next.outcome).toEqual({ coins: 2 })
  })
})

it('requests are applied and answered once each while links break', async () => {
  const random = new SeededRandom(3)
  const { lab, room, links } = await open()
  const all: ReturnType<typeof follow>[] = []
  for (let n = 0; n < 200; n++) {
    all.push(follow(room.request('buy', { price: 1 })))
    if (n % 40 === 20) links.at(-1)?.close(LOST)
    await lab.run(random.int(1, 40))
  }
  await lab.run(3_000)
  expect(links.length).toBeGreaterThan(3)
  expect(all.map(({ outcome }) => outcome)).toEqual(all.map((_, n) => ({ coins: 999 - n })))
})

/** Two shards. While `standby.isFed`, the second one gets each tick of the first. */
function shards(handlers: Handlers = {}) {
  const rules = shopRules(handlers)
  const clusterMs = () => first.scheduler.now()
  const first: TestServer<Shop> = new TestServer(shop, rules, { clusterMs })
  const { scheduler } = first
  const second = new TestServer(shop, rules, { clusterMs, seed: 2 }, scheduler)
  const records: TickRecord[] = []
  const standby = { ...line((record) => records.push(record)), heldTick: 0, isFed: true }
  const core = first.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })
  const replica = second.host.runner.openReplica(core.backup.keyframe())
  const ends: Link[] = []
  let live = first
  const dial = async (): Promise<Link> => {
    const [near, far] = createLinkPair(scheduler, { delayMs: 20 }, { delayMs: 20 }, { ordered: true })
    ends.push(far)
    live.host.accept(far)
    return near
  }
  const run = async (ms: number) => {
    for (let spent = 0; spent < ms; spent += 5) {
      scheduler.runUntil(scheduler.now() + 5)
      for (const record of standby.isFed ? records.splice(0) : []) {
        replica.append(record)
        replica.replay(Number.POSITIVE_INFINITY)
        standby.heldTick = core.match.tick
      }
      for (let n = 0; n < 10; n++) await Promise.resolve()
    }
  }
  const join = async (host: ClientHost = new TestHost(scheduler, 0, 60)) => {
    const joining = joinThrough(shop, 'ws://one.test', host, dial, { resumeAfterReload: true })
    await run(500)
    return joining
  }
  const cut = () => {
    for (const far of ends.splice(0)) far.close(LOST)
  }
  const failOver = () => {
    standby.isFed = false
    live = second
    core.abandon(LOST)
    cut()
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica)
  }
  const coins = () => live.host.rooms.get('main')?.world.buyer.ownedBy(1)?.coins
  return { scheduler, standby, replica, run, join, cut, failOver, coins }
}

describe('when the shard dies', () => {
  it('a request that the standby lacks has no answer yet, and the next shard applies and answers it', async () => {
    const { standby, run, join, failOver, coins } = shards()
    const room = await join()
    standby.isFed = false
    const asked = follow(room.request('buy', { price: 100 }))
    await run(150)
    expect([asked.outcome, coins()]).toEqual(['waiting', 900])
    failOver()
    await run(3_000)
    expect([asked.outcome, coins()]).toEqual([{ coins: 900 }, 900])
  })

  it('an answer that was on its way comes from the next shard, and the request is not applied again', async () => {
    const { run, join, cut, failOver, coins } = shards()
    const room = await join()
    const asked = follow(room.request('buy', { price: 100 }))
    await run(20)
    cut()
    await run(20)
    expect([asked.outcome, coins()]).toEqual(['waiting', 900])
    failOver()
    await run(3_000)
    expect([asked.outcome, coins()]).toEqual([{ coins: 900 }, 900])
  })

  it('a request whose function still waits fails at once, and is not applied again', async () => {
    const { opened, open: go } = gate()
    const { run, join, failOver, coins } = shards({ buy: slowBuy(opened) })
    const room = await join()
    const asked = follow(room.request('buy', { price: 100 }))
    await run(200)
    failOver()
    go()
    await run(1_000)
    expect([asked.outcome, coins(), room.open]).toEqual(['MOVED', 1_000, true])
  })
})

it('a reloaded page does not take the answers of the page before it for its own', async () => {
  const { opened, open: go } = gate()
  const { scheduler, run, join, cut } = shards({ buy: slowBuy(opened) })
  const storage = new Map<string, string | undefined>()
  let hide = () => {}
  const load = (random: number) =>
    Object.assign(new TestHost(scheduler, 0, 60), {
      random: () => random,
      page: {
        onHide(listener: () => void) {
          hide = listener
          return () => {}
        },
        onReturn: () => () => {},
        read: (key: string) => storage.get(key),
        write: (key: string, value: string | undefined) => void storage.set(key, value),
        wallMs: () => scheduler.now(),
      },
    })
  const host = load(0.25)
  follow((await join(host)).request('buy', { price: 1 }))
  await run(100)
  hide()
  host.frozenUntilMs = Number.POSITIVE_INFINITY
  cut()
  const room = await join(load(0.5))
  const asked = follow(room.request('buy', { price: 10 }))
  await run(100)
  go()
  await run(300)
  expect([room.resumed, asked.outcome]).toEqual([true, { coins: 989 }])
})

it('an upgrade keeps answers that may not have arrived only if the new pages can read them', async () => {
  const { replica, run, join } = shards()
  follow((await join()).request('ring'))
  await run(200)
  const keptFor = (toServer: Parameters<typeof request>[0]) => {
    const messages = { toServer: { ring: toServer }, toClient: { news: { data: bytes(16_384) }, added: {} } }
    const game = defineGame({ id: 'shop', input: {}, entities: {}, messages })
    return runToCompletion(upgradeReplica({ game, rules: { upgrade: true } }, { from: describeGame(shop) }, replica))
      .stateTables.of(SESSIONS)
      .get(1)?.said
  }
  expect(keptFor(request({}))).toHaveLength(1)
  expect(keptFor({})).toHaveLength(0)
})
