/** What clients get of a private state, and what they do not. */
import { defineBots, defineGame, defineState, int, request, stateOf, text, watchable } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { reportOf } from '../../server/src/features/console/room-report.ts'
import { VIEW } from '../../shared/src/wire/messages/message-kind.ts'

const game = defineGame({
  id: 'wolves',
  state: stateOf(),
  watch: watchable(),
  messages: {
    toServer: { act: { what: int(0, 99) }, ask: request({ what: int(0, 99) }) },
    toClient: { news: { line: text(20) } },
  },
})
const initial = () => ({ day: 0, alive: {}, lines: [], notes: {} })
const view = ({ day, alive, lines, notes }, player) => ({
  day,
  alive,
  chat: lines.filter(({ isOfWolves }) => !isOfWolves || player?.seat === 1).map(({ text }) => ({ text })),
  note: player && notes[player.seat],
})

function village(act, { state = defineState({ initial, view }), ...rules } = {}, options = {}) {
  const lines = []
  const handle = (room, player, { what }) => act(room, player, what)
  const lab = new Lab({
    game,
    rules: { state, messages: { act: handle, ask: handle }, ...rules },
    seed: 1,
    spectators: {},
    log: (line) => lines.push(line),
    ...options,
  })
  async function join(more = {}) {
    const sent = []
    const links = []
    const tapServer = (link) => {
      links.push(link)
      const send = link.send.bind(link)
      link.send = (lane, bytes) => {
        sent.push({ ms: lab.scheduler.now(), bytes: [...bytes] })
        return send(lane, bytes)
      }
      return link
    }
    const path = { rttMs: 40 }
    const room = await lab.join({ path, displayHz: 0, tapServer, redials: () => path, ...more })
    return { room, sent, links, views: () => sent.filter(({ bytes }) => bytes[0] === VIEW) }
  }
  return { lab, lines, join, core: () => lab.host.runner.rooms.get('main') }
}

describe('a change that leaves a view equal', () => {
  const SECRETS = {
    'a line of the wolves': ({ lines }, n) => lines.unshift({ isOfWolves: true, text: 'x'.repeat(n) }),
    "another player's note": ({ notes }, n) => Object.assign(notes, { 1: n }),
    'another order of keys': (state) =>
      Object.assign(state, { alive: Object.fromEntries(Object.entries(state.alive).reverse()) }),
    'equal objects in place of the old ones': (state) => Object.assign(state, structuredClone(state)),
  }

  /** Returns all that a villager and a spectator get. Without `secret`, the wolf sends nothing at night. */
  async function night(secret, rules, options) {
    const { lab, join } = village(
      ({ state }, _, what) => {
        if (what > 0) return void secret(state, what)
        state.alive[['cat', 'ann', 'bob'][state.day++]] = true
        state.lines.push({ isOfWolves: false, text: `day ${state.day}` })
      },
      rules,
      options,
    )
    const [wolf, villager, spectator] = [await join(), await join(), await join({ spectateMs: 500 })]
    for (let day = 0; day < 3; day++) {
      villager.room.send('act', { what: 0 })
      for (const [n, ms] of [7, 900, 30, 3_100, 1_700].entries()) {
        await lab.run(ms)
        if (secret && n % 2) wolf.room.send('act', { what: 1 + n + day })
        else if (secret) void wolf.room.request('ask', { what: 1 + n + day })
      }
      await lab.run(333)
    }
    const latecomer = await join()
    expect(villager.room.state.chat).toHaveLength(3)
    expect(Object.keys(villager.room.state.alive)).toEqual(['ann', 'bob', 'cat'])
    return [villager, spectator, latecomer].map(({ sent }) => sent)
  }

  it.each([
    ['a room that may rest', {}, {}],
    ['a room that never rests', { rests: false }, {}],
    ['a room that batches its ticks', { rests: false }, { groupsTicks: true }],
  ])('gives that client no other byte, and none at another time, in %s', async (_, rules, options) => {
    const quiet = await night(undefined, rules, options)
    const secrets = Object.values(SECRETS)
    expect(await night((state, n) => secrets[n % secrets.length](state, n), rules, options)).toEqual(quiet)
  })

  it('does not show by waking a room without spectators', async () => {
    const play = async (whispers) => {
      const { lab, join, core } = village(({ state }, _, what) => SECRETS['a line of the wolves'](state, what))
      const [wolf, villager] = [await join(), await join()]
      await lab.run(3_000)
      for (const ms of [4_321, 11_003, 50]) {
        if (ms > 1_000) expect(core().stats.isResting).toBe(true)
        if (whispers) wolf.room.send('act', { what: 5 })
        await lab.run(ms)
      }
      void villager.room.request('ask', { what: 1 })
      await lab.run(2_000)
      return villager.sent
    }
    expect(await play(true)).toEqual(await play(false))
  })
})

it('without a view function, clients get nothing', async () => {
  const { lab, join } = village(({ state }) => state.day++, { state: defineState({ initial }) })
  const clients = [await join(), await join({ spectateMs: 0 })]
  clients[0].room.send('act', { what: 0 })
  await lab.run(500)
  expect(clients.map(({ room, views }) => [room.state, views()])).toEqual([
    [{}, []],
    [{}, []],
  ])
})

it('a client has the result of a call before its answer and its later messages, and never its middle', async () => {
  const { lab, join } = village((room) => {
    room.broadcast('news', { line: 'before' })
    room.state.day = 99
    room.broadcast('news', { line: 'between' })
    room.state.day = 1
  })
  const { room } = await join()
  const seen = []
  room.onMessage('news', ({ line }) => seen.push(`${line} ${room.state.day}`))
  room.request('ask', { what: 0 }).then(() => seen.push(`answer ${room.state.day}`))
  await lab.run(500)
  expect(seen).toEqual(['before 0', 'between 1', 'answer 1'])
})

it('spectators get their view after their delay, also if they join later', async () => {
  const { lab, join } = village(({ state }) => Object.assign(state, { day: 1, notes: { 1: 'wolf' } }))
  const [{ room }, early] = [await join(), await join({ spectateMs: 2_000 })]
  await lab.run(3_000)
  room.send('act', { what: 0 })
  await lab.run(500)
  const late = await join({ spectateMs: 2_000 })
  expect([room, early.room, late.room].map(({ state }) => state.day)).toEqual([1, 0, 0])
  await lab.run(2_000)
  const last = await join({ spectateMs: 1_000 })
  for (const { room } of [early, late, last]) expect(room.state).toEqual({ day: 1, alive: {}, chat: [] })
})

it('a player who reconnects gets what it has missed, and keeps the objects that are unchanged', async () => {
  const { lab, join, core } = village(() => {})
  const { room, links } = await join()
  const { alive } = room.state
  links[0].close({ code: 'CONNECTION_LOST', message: '' })
  core().forRules.call(() => (core().forRules.state.notes[1] = 'seer'))
  await lab.run(3_000)
  core().forRules.call(() => (core().forRules.state.day = 2))
  await lab.run(200)
  expect([links.length, room.state.note, room.state.day]).toEqual([2, 'seer', 2])
  expect(room.state.alive).toBe(alive)
})

it('a kill cam with secrets shows no view of the other player, but the console shows all', async () => {
  const { lab, join, core } = village((room, player) => {
    room.state.notes[1] = 'wolf'
    player.watch(room.players.get(1), { secrets: true })
  })
  const [, { room }] = [await join(), await join()]
  room.send('act', { what: 0 })
  await lab.run(1_000)
  expect(room.state).toEqual({ day: 0, alive: {}, chat: [] })
  const { privateState, chosen } = reportOf(core(), { seat: 1 })
  expect([privateState.notes, chosen.view.note]).toEqual([{ 1: 'wolf' }, 'wolf'])
})

it.each([false, true])('a bot has its own view from its first tick (direct: %s)', async (direct) => {
  const seen = new Set()
  const bots = defineBots(game, { fill: 2, direct, play: ({ room }) => void seen.add(room.state.note) })
  const onJoin = ({ state }, { seat, isBot }) => Object.assign(state.notes, { [seat]: isBot ? 'bot' : 'person' })
  const match = testMatch(game, { state: defineState({ initial, view }), onJoin, messages: { ask() {} } }, { bots })
  await match.join()
  await match.run(500)
  match.room.call(() => {
    for (const { seat, isBot } of match.room.players.values()) match.room.state.notes[seat] = isBot ? 'wolf' : 'seer'
  })
  await match.run(500)
  expect([...seen]).toEqual(['bot', 'wolf'])
})

it('a recording has neither the state nor a view', async () => {
  const onJoin = ({ state }) => Object.assign(state.notes, { 1: 'a-very-secret-role' })
  const match = testMatch(
    game,
    { state: defineState({ initial, view }), onJoin, messages: { ask() {} } },
    { record: true },
  )
  expect((await match.join()).room.state.note).toBe('a-very-secret-role')
  await match.run(500)
  const recording = Buffer.from(await match.recording())
  expect([recording.includes('wolves'), recording.includes('a-very-secret-role')]).toEqual([true, false])
})

it('`view` is not called for a player whom the rules have removed', async () => {
  const state = defineState({ initial, view: ({ notes }, player) => ({ role: player && notes[player.seat].role }) })
  const forget = (room, { seat }) => delete room.state.notes[seat]
  const { lab, join, lines } = village(
    (room, _, what) => {
      if (what === 0) return room.close()
      forget(room, room.players.get(what))
      room.kick(room.players.get(what), 'Bye.')
    },
    {
      state,
      onJoin: (room, { seat }) => Object.assign(room.state.notes, { [seat]: { role: 'seer' } }),
      onLeave: forget,
    },
  )
  const [host, kicked, leaver] = [await join(), await join(), await join(), await join()]
  host.room.send('act', { what: 2 })
  void leaver.room.leave()
  await lab.run(500)
  host.room.send('act', { what: 0 })
  await lab.run(1_000)
  expect([host.room.open, kicked.room.open, lines.filter(({ level }) => level === 'error')]).toEqual([false, false, []])
})

it.each([
  ['throws', () => JSON.parse('{'), 'JSON'],
  ['sorts the state', (state) => ({ lines: state.lines.sort() }), 'has tried to change the state'],
  ['writes to the state', (state) => Object.assign(state, { day: 7 }), 'has tried to change the state'],
  ['deletes from the state', (state) => ({ ok: delete state.notes }), 'has tried to change the state'],
  ['returns a Map', (state) => ({ notes: new Map(Object.entries(state.notes)) }), 'is not plain data: notes'],
  ['returns NaN', () => ({ list: [Number.NaN] }), 'list[0]'],
  ['returns a hole', () => ({ list: [undefined] }), 'list[0]'],
  ['returns an array', (state) => state.lines, 'is not a plain object'],
  ['returns nothing', () => {}, 'is not a plain object'],
  ['is async', () => Promise.reject(new Error('late')), 'is not a plain object'],
  ['returns a cycle', () => ((cycle) => Object.assign(cycle, { cycle }))({}), 'the result of `view`'],
  ['returns too much', () => ({ list: new Array(20).fill('x'.repeat(10_000)) }), 'at most 131072'],
])('a view function that %s disconnects the client until it works, and is logged', async (_, wrong, problem) => {
  const state = defineState({ initial, view: (state, player) => (state.day === 1 ? wrong : view)(state, player) })
  const { lab, join, lines, core } = village(
    ({ state }) => Object.assign(state, { day: state.day + 1, lines: [{ text: 'b' }, { text: 'a' }] }),
    { state },
  )
  const { room, views } = await join()
  room.send('act', { what: 0 })
  await lab.run(300)
  expect([views().length, core().forRules.state.day]).toEqual([1, 1])
  expect(lines.find(({ event }) => event === 'view-failed')?.message).toContain(problem)
  expect(room.connection.state).toBe('reconnecting')
  core().forRules.call(() => void core().forRules.state.day++)
  await lab.run(3_000)
  expect(room.state).toMatchObject({ day: 2, chat: [{ text: 'b' }, { text: 'a' }] })
})

it('a view function that fails from the start lets no player in', async () => {
  const { join, lines } = village(() => {}, { state: defineState({ initial, view: () => JSON.parse('{') }) })
  await expect(join()).rejects.toMatchObject({ code: 'INTERNAL' })
  expect(lines.map(({ event }) => event)).toContain('view-failed')
})

it('the largest view reaches a client, whole and as a patch', async () => {
  const { lab, join, core, lines } = village(() => {}, { state: defineState({ initial, view: (state) => state }) })
  const early = await join()
  const texts = Array.from({ length: 7 }, (_, n) => `${n}${'Xж'.repeat(4_400)}`)
  for (const number of [127, 126]) {
    core().forRules.call(() => (core().forRules.state.lines = [...texts, ...new Array(29_900).fill(number)]))
    await lab.run(500)
  }
  const late = await join()
  for (const { room } of [early, late]) expect(room.state).toEqual(core().parts.privateState.now)
  expect(lines.filter(({ level }) => level === 'error')).toEqual([])
})

it.each([
  ['is too large', (room) => room.state.lines.push(...new Array(30).fill('x'.repeat(10_000))), 'at most 262144'],
  ['has too many values', (room) => Object.assign(room.state, { lines: new Array(30_000).fill(0) }), '30000 values'],
  ['has a Set', (room) => Object.assign(room.state, { alive: new Set() }), 'room.state is not plain data: alive'],
  ['is replaced', (room) => Object.assign(room, { state: initial() }), 'room.state cannot be replaced'],
])('a call after which the state %s is undone', async (_, act, problem) => {
  const { lab, join, lines, core } = village((room) => {
    room.state.day++
    act(room)
  })
  ;(await join()).room.send('act', { what: 0 })
  await lab.run(300)
  expect(core().forRules.state).toEqual(initial())
  expect(lines.find(({ event }) => event === 'message-rule-failed')?.message).toContain(problem)
})

it.each([
  [game, undefined, 'declares a state, but the rules have none'],
  [defineGame({ id: 'bare' }), defineState({ initial }), 'does not declare it'],
  [game, { initial: initial() }, 'is not a definition'],
  [game, { initial: () => ({ when: new Date(0) }) }, 'rules.state.initial fails'],
  [game, { initial: () => [] }, 'rules.state.initial fails'],
])('rules whose state does not fit are refused at the start: %#', (game, state, problem) => {
  const messages = game.toServer.length > 0 ? { ask() {} } : {}
  expect(() => new Lab({ game, rules: { state, messages }, seed: 1 })).toThrow(problem)
})
