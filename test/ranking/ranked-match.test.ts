/** A ranked room, as an author's test has it. */
import { defineGame, defineRules, int, type RulesRoomOf, type ShapeOf, teamOnly } from 'tickmesh'
import { type TestMatchOptions, testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const entities = { base: { max: 1, fields: { gold: teamOnly(int(0, 9)) } } }
const game = defineGame({ id: 'cup', tickRate: 20, snapshotRate: 20, maxPlayers: 6, input: {}, entities })
const DUEL = [['ann'], ['bob']]

type Rules = Parameters<typeof defineRules<ShapeOf<typeof game>>>[1]
type Options = Pick<TestMatchOptions<never>, 'database' | 'server'>

function start(teams: string[][], options: Options = {}, more: Rules = {}) {
  const calls: string[] = []
  const rules = defineRules(game, {
    onJoin: (_room, { team }) => calls.push(`team ${team}`),
    onRankedStart: () => calls.push('start'),
    onForfeit: (_room, winner) => calls.push(`forfeit ${winner}`),
    ...more,
  })
  const match = testMatch(game, rules, { ...options, ranked: { queue: 'cup', teams } })
  const join = (auth: string) => match.join({ auth })
  async function skills(): Promise<(number | undefined)[]> {
    await match.run(200)
    return new Promise((resolve) =>
      match.database.ask('ratings', { board: 'cup', accounts: teams.flat() }, (answer) =>
        resolve(answer.ok ? answer.result.map((rating) => rating?.mu) : []),
      ),
    )
  }
  const trends = async () => (await skills()).map((mu) => mu && Math.sign(mu - 25))
  return { match, calls, join, skills, trends }
}

it('a match begins when its roster is there, and has one result', async () => {
  const { match, calls, join, trends } = start(DUEL)
  await join('bob')
  await expect(join('eve')).rejects.toMatchObject({ code: 'JOIN_REFUSED' })
  expect(match.room.call(() => match.room.rate([1, 2]))).toBe(false)
  await join('ann')
  expect(calls).toEqual(['team 2', 'team 1', 'start'])
  expect(match.room.options).toEqual({})
  for (const places of [[1], [0, 1], [1, Number.NaN]])
    expect(() => match.room.call(() => match.room.rate(places))).toThrow(/each of the 2/)
  expect((await match.room.board('cup')).top).toEqual([])
  expect([match.room.call(() => match.room.rate([2, 1])), match.room.call(() => match.room.rate([1, 2]))]).toEqual([
    true,
    false,
  ])
  expect(await trends()).toEqual([-1, 1])
  const boards = [...match.room.players.values()].map((player) => match.room.board('cup', { player, limit: 1 }))
  expect(await Promise.all(boards)).toMatchObject([
    { top: [{ name: 'bob', isOwn: true }], own: { rank: 1 } },
    { top: [{ name: 'bob', isOwn: false }], own: { rank: 2, name: 'ann' } },
  ])
})

it.each([
  ['throw', () => JSON.parse('a mistake')],
  ['reject', async () => JSON.parse('a mistake')],
])('a match is rated even if onRankedStart and onForfeit %s', async (_, mistake) => {
  const { join, match, trends } = start(DUEL, {}, { onRankedStart: mistake, onForfeit: mistake })
  const failures: string[] = []
  // A test match reports each error of the rules to the call that has met it.
  const note = ({ message }: Error) => void failures.push(message)
  await join('ann')
  await join('bob').catch(note)
  await match.run(200).catch(note)
  match.room.call(() => {
    for (const player of match.room.players.values()) if (player.team === 2) match.room.kick(player, 'Go.')
  })
  for (const _ of [1, 2]) await match.run(200).catch(note)
  expect(failures).toEqual([expect.stringContaining('onRankedStart'), expect.stringContaining('onForfeit')])
  expect(await trends()).toEqual([1, -1])
})

it('a player who is erased during its match loses it, and gets no rating', async () => {
  const { match, join, trends } = start(DUEL)
  for (const name of DUEL.flat()) await join(name)
  match.database.ask('deleteAccount', { account: 'bob' }, () => {})
  await match.run(1_000)
  expect(await trends()).toEqual([1, undefined])
})

it('a second win against the same player brings less', async () => {
  async function win({ match, join, skills }: ReturnType<typeof start>): Promise<number> {
    for (const name of DUEL.flat()) await join(name)
    match.room.call(() => match.room.rate([1, 2]))
    return (await skills())[0] ?? 0
  }
  const first = start(DUEL)
  const once = await win(first)
  const gain = (await win(start(DUEL, { database: first.match.database }))) - once
  expect(gain).toBeGreaterThan(1)
  expect(gain).toBeLessThan(once - 25.1)
})

it.each([
  { places: [3, 1, 2], order: ['bob', 'cy', 'ann'] },
  { places: [2, 3, 1], order: ['cy', 'ann', 'bob'] },
])('three teams are rated by their places $places', async ({ places, order }) => {
  const { match, join } = start([...DUEL, ['cy']])
  for (const name of order) await join(name)
  match.room.call(() => match.room.rate(places))
  await match.run(200)
  expect((await match.room.board('cup')).top.map(({ name }) => name)).toEqual(order)
})

it('a leaver loses, although its team wins', async () => {
  const { match, join, trends } = start([
    ['ann', 'al'],
    ['bob', 'bo'],
  ])
  for (const name of ['ann', 'bob', 'bo']) await join(name)
  await (await join('al')).leave()
  match.room.call(() => match.room.rate([1, 2]))
  expect(await trends()).toEqual([1, -1, -1, -1])
})

it('the last team wins when the seat of its opponent is no longer kept', async () => {
  const { match, calls, join, trends } = start(DUEL, { server: { graceMs: 15_000 } })
  const ann = await join('ann')
  await join('bob')
  ann.disconnect()
  await match.run(5_000)
  expect(match.room.ranked?.state).toBe('playing')
  await match.until(() => calls.includes('forfeit 2'))
  expect(await trends()).toEqual([-1, 1])
})

it.each([false, true])(
  'a second tab is no leaver (the first has lost its connection: %s)',
  { tags: ['long'] },
  async (isAway) => {
    const { match, calls, join } = start(DUEL)
    const ann = await join('ann')
    await join('bob')
    if (isAway) ann.disconnect()
    await match.run(200)
    await join('ann')
    await match.run(11_000)
    expect(calls).toEqual(['team 1', 'team 2', 'start'])
  },
)

it('a match is called off if a player does not come', async () => {
  const { match, join, trends } = start(DUEL)
  const ends: string[] = []
  const ann = await join('ann')
  ann.room.onClose(({ message }) => ends.push(message))
  await match.run(31_000)
  expect(ends).toEqual([expect.stringContaining('called off')])
  expect(await trends()).toEqual([undefined, undefined])
})

it('a server that stops makes no losers', async () => {
  const { match, join, trends } = start(DUEL)
  for (const name of DUEL.flat()) await join(name)
  await match.stop()
  expect(await trends()).toEqual([undefined, undefined])
})

const PAIRS = [
  ['ann', 'al'],
  ['bob', 'bo'],
]
const dealInTurn: Rules = {
  onJoin(room, player) {
    player.team = 2 - (room.players.size % 2)
  },
}

it.each([
  { teams: DUEL, order: ['bob', 'ann'], expected: [-1, 1] },
  { teams: DUEL, order: ['ann', 'bob'], expected: [1, -1] },
  { teams: PAIRS, order: ['ann', 'al', 'bob', 'bo'], expected: [1, -1, 1, -1] },
])('the teams that onJoin deals out to $order are rated', async ({ teams, order, expected }) => {
  const { match, join, trends } = start(teams, {}, dealInTurn)
  for (const name of order) await join(name)
  match.room.call(() => match.room.rate([1, 2]))
  expect(await trends()).toEqual(expected)
})

it('a forfeit names the team that the rules have dealt out', async () => {
  const { join, calls, trends } = start(DUEL, {}, dealInTurn)
  await join('bob')
  await (await join('ann')).leave()
  expect([await trends(), calls]).toEqual([
    [-1, 1],
    ['start', 'forfeit 1'],
  ])
})

it.each([1, 0, 7])('rules that put all into team %i are rated with the teams of the queue', async (team) => {
  const { match, join, trends } = start(DUEL, {}, { onJoin: (_room, player) => Object.assign(player, { team }) })
  for (const name of ['bob', 'ann']) await join(name)
  expect([...match.room.players.values()].map((player) => player.team)).toEqual([team, team])
  match.room.call(() => match.room.rate([2, 1]))
  expect(await trends()).toEqual([-1, 1])
})

it('no player changes sides while the match runs', async () => {
  const { match, join, trends } = start(DUEL)
  for (const name of DUEL.flat()) await join(name)
  const players = [...match.room.players.values()]
  match.room.call(() => {
    for (const player of players) player.team = 3 - player.team
  })
  expect(players.map(({ team }) => team)).toEqual([1, 2])
  match.room.call(() => match.room.rate([1, 2]))
  expect(await trends()).toEqual([1, -1])
})

type Started = ReturnType<typeof start>
type Page = Awaited<ReturnType<Started['join']>>
const kickAll = (room: RulesRoomOf<typeof game>) =>
  room.call(() => room.players.forEach((player) => void room.kick(player, 'Out.')))
const cutApart = async ({ match }: Started, pages: Page[]) => {
  for (const page of pages) {
    page.disconnect()
    await match.run(150)
  }
}
const together: Record<string, (started: Started, pages: Page[]) => unknown> = {
  'are cut off': (_started, pages) => pages.map((page) => page.disconnect()),
  'are cut off a few ticks apart': cutApart,
  leave: (_started, pages) => pages.map(({ room }) => room.leave()),
  'are kicked': ({ match }) => kickAll(match.room),
  'lose their room': ({ match }) => match.room.call(() => match.room.close()),
  'are kicked, or were cut off': async (started, pages) => {
    await cutApart(started, pages.slice(1))
    kickAll(started.match.room)
  },
}
const rateForOther: Rules['onLeave'] = (room, { team }) => room.rate(team === 1 ? [2, 1] : [1, 2])
const RATING_RULES: Rules = { onLeave: rateForOther }

it.each(Object.keys(together).flatMap((how) => [[how, {}] as const, [how, RATING_RULES] as const]))(
  'no rating changes if all players %s together (rules: %o)',
  { tags: ['long'] },
  async (how, rules) => {
    const started = start(DUEL, { server: { graceMs: 2_000 } }, rules)
    const { match, calls, trends } = started
    // The server waits for a farewell on a slow line. Rules that give their own verdict do not.
    const network = rules === RATING_RULES ? {} : { network: { rttMs: 300 } }
    const pages = [await match.join({ auth: 'ann' }), await match.join({ auth: 'bob', ...network })]
    await match.run(2_000)
    await together[how]?.(started, pages)
    await match.run(20_000)
    expect([await trends(), calls.at(-1)]).toEqual([[undefined, undefined], 'start'])
  },
)

it('rules that rate in onDisconnect make no loser of an outage', async () => {
  const { match, join, trends } = start(DUEL, {}, { onDisconnect: rateForOther })
  for (const page of [await join('ann'), await join('bob')]) page.disconnect()
  await match.run(20_000)
  expect(await trends()).toEqual([undefined, undefined])
})

it('a player who was away when its opponent left wins when it is back', async () => {
  const { match, join, trends } = start(DUEL)
  const [ann, bob] = [await join('ann'), await join('bob')]
  await match.run(500)
  bob.disconnect()
  await match.run(500)
  await ann.leave()
  expect(await trends()).toEqual([undefined, undefined])
  await bob.reconnect()
  expect(await trends()).toEqual([-1, 1])
})

it.each<Rules>([{ onLeave: kickAll }, { onLeave: (room) => room.close() }])(
  'a leaver loses although the rules then send the winner away (%#)',
  async (rules) => {
    const { match, join, trends } = start(DUEL, {}, rules)
    const ann = await join('ann')
    await match.join({ auth: 'bob', network: { rttMs: 300 } })
    await match.run(2_000)
    await ann.leave()
    expect(await trends()).toEqual([-1, 1])
  },
)

it('a kicked player who joins again before its seat is free does not win by that', async () => {
  let beforeAdmission = () => {}
  const authenticate = ({ auth }: { readonly auth: unknown }) => {
    beforeAdmission()
    return auth
  }
  const { match, join } = start(DUEL, { server: { authenticate } })
  for (const name of DUEL.flat()) await join(name)
  beforeAdmission = () => kickAll(match.room)
  await expect(join('bob')).rejects.toMatchObject({ code: 'KICKED' })
  await match.run(500)
  expect(match.room.ranked?.state).toBe('over')
})

it('a match waits while its room is empty, and begins only when all are connected', async () => {
  const { match, join, calls } = start(DUEL)
  await (await join('bob')).leave()
  const { room } = match
  await match.run(15_000)
  const bob = await join('bob')
  await match.run(200)
  bob.disconnect()
  await join('ann')
  expect(calls).not.toContain('start')
  await bob.reconnect()
  await match.run(100)
  expect(room.ranked?.state).toBe('playing')
})
