/** Who is back in which seat after a restart: players without a grace period, reloaded pages, and bots. */
import { defineBots, defineCharacter, defineGame, defineRules, int, press, request } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { connectAndJoin } from '../../client-sdk/src/join/join.ts'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { openTab } from '../simulation/src/play/tab.ts'
import { hostsRig } from './hosts-rig.ts'

const game = defineGame({
  id: 'miners',
  tickRate: 20,
  maxPlayers: 4,
  input: { dig: press({ depth: int(0, 9) }) },
  messages: { toServer: { shout: {}, buy: request({}) } },
  entities: {
    miner: {
      fields: { gold: int(0, 99_999), shouts: int(0, 99_999), bought: int(0, 9) },
      step(miner, { dig }) {
        if (dig) miner.gold += dig.depth
      },
    },
  },
})

function mine({ host, server, rules: more } = {}) {
  const rig = hostsRig(host)
  const calls = []
  const rules = defineRules(game, {
    onJoin(room, { seat }) {
      calls.push(`join ${seat}`)
      room.spawn('miner', { owner: seat })
    },
    onLeave: (_, { seat }) => void calls.push(`leave ${seat}`),
    messages: { shout: ({ world }, { seat }) => void world.miner.ownedBy(seat).shouts++, buy() {} },
    ...more?.(rig),
  })
  const room = () => rig.route().host.rooms.get('main')
  return { rig, calls, room, start: (given) => rig.start({ game, rules, ...server, ...given }) }
}

describe.each(['stop', 'kill'])('after a %s and a gap of a minute', (end) => {
  it('a player without a grace period is back in its seat, twice, also if it comes after the others', {
    tags: ['long'],
  }, async () => {
    const { rig, calls, start } = mine({ server: { graceMs: 0 } })
    start()
    let isCut = false
    const redial = () => (isCut ? Promise.reject(new Error('offline')) : rig.dial())
    const players = [await rig.join('ann', 'main', game), await rig.join('bob', 'main', game, { redial })]
    for (const gapMs of [60_000, 1_000]) {
      await rig.run(1_000)
      await rig.route()[end]()
      await rig.run(gapMs)
      isCut = true
      start()
      await rig.run(5_000)
      isCut = false
      await rig.run(1_500)
      expect(players.map(({ open, connection }) => open && connection.state)).toEqual(['connected', 'connected'])
    }
    expect(calls).toEqual(['join 1', 'join 2'])
  })

  it.each([0, 15_000])(
    'a page that was reloaded meanwhile is back in its seat, with graceMs %i',
    { tags: ['long'] },
    async (graceMs) => {
      const { rig, calls, start } = mine({ server: { graceMs } })
      start()
      const hides = new Set()
      const onHide = (run) => hides.add(run) && (() => hides.delete(run))
      const tab = { ...openTab(() => rig.time.now()), onHide }
      const load = (dial) => {
        const host = { ...rig.clientHost(), page: tab }
        return rig.finish(connectAndJoin(game, 'ws://game', { auth: 'ann', resumeAfterReload: true }, host, dial))
      }
      let isUnloaded = false
      await load(() => (isUnloaded ? new Promise(() => {}) : rig.dial()))
      await rig.run(1_000)
      await rig.route()[end]()
      await rig.run(1_000)
      for (const hide of [...hides]) hide(false)
      isUnloaded = true
      await expect(load(rig.dial)).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
      await rig.run(60_000)
      start()
      expect((await load(rig.dial)).resumed).toBe(true)
      expect(calls).toEqual(['join 1'])
    },
  )
})

it('without a grace period, a lost connection still frees the seat at once', async () => {
  const { rig, calls, start } = mine({ server: { graceMs: 0 } })
  const { links } = start()
  const ann = await rig.join('ann', 'main', game)
  await rig.run(500)
  links[0].close({ code: 'CONNECTION_LOST', message: '' })
  await rig.run(100)
  expect(calls).toEqual(['join 1', 'leave 1'])
  await rig.run(2_000)
  expect(ann.open).toBe(false)
})

it.each([0, 20, 40])(
  'a request whose async handler ends %i ms later keeps its effect in a deploy',
  { tags: ['long'] },
  async (ms) => {
    const buy = (rig) => async (room, player) => {
      await rig.sleep(200 + ms)
      return () => void room.world.miner.ownedBy(player.seat).bought++
    }
    const { rig, room, start } = mine({ rules: (rig) => ({ messages: { buy: buy(rig) } }) })
    start()
    const ann = await rig.join('ann', 'main', game)
    const answer = ann.request('buy')
    await rig.run(100)
    await rig.route().stop()
    start()
    await rig.finish(answer)
    await rig.run(1_000)
    expect(room().world.miner.ownedBy(1).bought).toBe(1)
  },
)

it('a player who is still joining during a stop does not count as a lost save', async () => {
  const character = defineCharacter({ initial: { gold: 0 } })
  const { rig, start } = mine({ rules: () => ({ character, onJoin: () => new Promise(() => {}) }) })
  start()
  rig.enter('ann', 'main', game).catch(() => {})
  await rig.run(500)
  await rig.route().stop()
  expect(rig.events()).not.toContain('saves-unfinished')
})

it('a room handles no message after its last save, while another room still settles', async () => {
  const character = defineCharacter({ initial: { shouts: 0 } })
  const messages = {
    shout: ({ world }, { seat }) => void world.miner.ownedBy(seat).shouts++,
    buy: () => new Promise(() => {}),
  }
  const { rig, room, start } = mine({ rules: () => ({ character, savedFields: { miner: ['shouts'] }, messages }) })
  start()
  const [ann, bob] = [await rig.join('ann', 'main', game), await rig.join('bob', 'slow', game)]
  bob.request('buy').catch(() => {})
  // A stop lets the rooms play on for a younger handler.
  await rig.run(5_200)
  rig.time.at(rig.time.now() + 400, () => ann.send('shout'))
  const miner = room().world.miner.ownedBy(1)
  let shouts = -1
  rig.time.at(rig.time.now() + 650, () => (shouts = miner.shouts))
  await rig.route().stop()
  start()
  await rig.run(3_000)
  expect([shouts, room().world.miner.ownedBy(1).shouts]).toEqual([0, 1])
})

it('a keyframe between two ticks has no answer whose changes it lacks', async () => {
  let finish = () => {}
  const buy = () => new Promise((resolve) => (finish = resolve))
  const { rig, start } = mine({ rules: () => ({ messages: { buy } }) })
  const { host } = start()
  const ann = await rig.join('ann', 'main', game)
  ann.request('buy').catch(() => {})
  await rig.run(200)
  const session = () => host.runner.roomNamed('main').backup.keyframe('for-restart').session.length
  const before = session()
  finish()
  for (let turn = 0; turn < 10; turn++) await Promise.resolve()
  expect(session()).toBe(before)
  await rig.run(100)
  expect(session()).toBeGreaterThan(before)
})

describe.each([true, false])('bots with direct: %s', (direct) => {
  async function inRound(options) {
    const { rig, calls, room, start } = mine(options)
    const seats = new Map()
    const state = { isInRound: false }
    const bots = defineBots(game, {
      fill: 4,
      direct,
      mayChange: () => !state.isInRound,
      play({ index, seat, send, room }) {
        seats.set(index, seat)
        if (room.tick % 10 === 0) send('shout')
        return { dig: { depth: 1 } }
      },
    })
    const report = (error) => rig.violations.push(error)
    const startWithBots = () => {
      const server = start()
      const at = (ms, run) => rig.time.at(ms, () => server.isAlive && run())
      keepBots(game, server.host.bots, bots, {
        scheduler: { now: () => rig.time.now(), at },
        random: () => 0.5,
        report,
      })
    }
    startWithBots()
    // The bots' indexes then have another order than their seats.
    const [bob, ann] = [await rig.join('bob', 'main', game), await rig.join('ann', 'main', game)]
    await rig.run(1_000)
    await rig.finish(bob.leave())
    await rig.run(2_000)
    state.isInRound = true
    calls.length = 0
    return { rig, calls, room, seats, ann, start, startWithBots }
  }

  it.each([
    ['a stop', {}, (old) => old.stop()],
    ['a kill', {}, (old) => old.kill()],
    ['a handover', { sharesDatabase: true, hasVolume: false }, (old) => old.stop()],
  ])('play on in their seats after %s in the middle of a round', { tags: ['long'] }, async (_, host, end) => {
    const { rig, calls, room, seats, ann, startWithBots } = await inRound({ host })
    const miners = () => [1, 3, 4].map((seat) => room().world.miner.ownedBy(seat))
    for (let round = 0; round < 2; round++) {
      const [before, counts] = [new Map(seats), miners().map(({ gold, shouts }) => ({ gold, shouts }))]
      await end(rig.route())
      seats.clear()
      startWithBots()
      await rig.run(1_000, () => ann.connection.state !== 'connected')
      await rig.run(2_000, () => ann.connection.state === 'connected')
      await rig.run(1_400)
      expect([seats, calls, rig.violations]).toEqual([before, [], []])
      for (const [at, { gold, shouts }] of miners().entries()) {
        expect(gold).toBeGreaterThan(counts[at].gold + 5)
        expect(shouts).toBeGreaterThan(counts[at].shouts)
      }
    }
  })

  it('keep their saved fields, which their new characters follow', { tags: ['long'] }, async () => {
    const character = defineCharacter({ initial: { gold: 0 } })
    const { rig, room, startWithBots } = await inRound({
      rules: () => ({ character, savedFields: { miner: ['gold'] } }),
    })
    const before = room().world.miner.ownedBy(3).gold
    await rig.route().stop()
    startWithBots()
    await rig.run(1_500)
    const { gold } = room().world.miner.ownedBy(3)
    expect(gold).toBeGreaterThan(before)
    expect(character.of(room().players.get(3)).gold).toBe(gold)
  })

  it('leave if the next server has no bots', { tags: ['long'] }, async () => {
    const { rig, calls, start } = await inRound()
    await rig.route().stop()
    start()
    await rig.run(3_000)
    expect(calls.sort()).toEqual(['leave 1', 'leave 3', 'leave 4'])
  })
})
