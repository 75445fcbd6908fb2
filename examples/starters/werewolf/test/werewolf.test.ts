import { testMatch, testSecret } from 'tickmesh/testing'
import { expect, test } from 'vitest'
import { TICK_RATE } from '../src/game.ts'
import { game, rules } from '../src/server.ts'

/** Starts a game of seven, and names the players by the roles that they were dealt. */
async function startGame(match = testMatch(game, rules)) {
  const join = () => match.join()
  type Player = Awaited<ReturnType<typeof join>>
  const players: Player[] = []
  while (players.length < 7) players.push(await join())
  for (const player of players) player.send('ready', { on: true })
  await match.run(300)
  const { state } = match.room
  const indexOf = (player: Player) => state.cast.findIndex(({ seat }) => seat === player.seat)
  const withRole = (role: string) => players.filter((player) => state.cast[indexOf(player)]?.role === role)
  const [[wolf, ally], [seer], [ann, bob]] = [withRole('wolf'), withRole('seer'), withRole('villager')]
  if (!wolf || !ally || !seer || !ann || !bob) throw new Error('Seven players must have two wolves and a seer.')
  const choose = (player: Player, target: Player) =>
    player.send('choose', { target: indexOf(target), turn: player.room.state.turn })
  /** Everybody picks `target`, who picks the seer. The rules ignore the dead. */
  const allChoose = async (target: Player) => {
    for (const player of players) choose(player, player === target ? seer : target)
    await match.run(300)
  }
  const rolesSeenBy = (player: Player) => player.room.state.cast.flatMap(({ role }) => role ?? []).sort()
  return { match, state, players, wolf, ally, seer, ann, bob, indexOf, choose, allChoose, rolesSeenBy }
}

test('players know only their own role, wolves know each other, and the seer learns one role a night', async () => {
  const { match, wolf, ally, seer, ann, bob, choose, indexOf, rolesSeenBy } = await startGame()
  expect([wolf, seer, ann].map(rolesSeenBy)).toEqual([['wolf', 'wolf'], ['seer'], ['villager']])
  choose(seer, wolf)
  choose(wolf, bob)
  await match.run(300)
  expect(ally.room.state.cast[indexOf(wolf)]?.choice).toBe(indexOf(bob))
  expect(ann.room.state.cast.every(({ choice }) => choice === -1)).toBe(true)
  let secondsLeft = 0
  const stop = ann.room.onFrame((_view, { tick }) => {
    secondsLeft = (ann.room.state.endTick - tick) / TICK_RATE
  })
  await match.run(50_000)
  stop()
  expect(Math.ceil(secondsLeft)).toBe(10)
  await match.run(10_000)
  expect(ann.room.state).toMatchObject({ phase: 'day', victim: indexOf(bob) })
  expect(rolesSeenBy(seer)).toEqual(['seer', 'villager', 'wolf'])
  expect(rolesSeenBy(ann)).toEqual(['villager', 'villager'])
})

test('nothing that a villager or a spectator gets tells who the wolves are, for a night and a day', async () => {
  await testSecret(game, rules, {
    secrets: ['as dealt', 'a wolf and the seer swap roles'],
    async play(match, roles) {
      const { state, players, wolf, seer, ann, bob, indexOf, allChoose } = await startGame(match)
      const spectator = await match.spectate()
      const [first, second] = [state.cast[indexOf(wolf)], state.cast[indexOf(seer)]]
      if (first && second && roles !== 'as dealt') match.room.call(() => ([first.role, second.role] = ['seer', 'wolf']))
      for (const player of players) player.send('say', { chat: 'wolves', text: 'Bob is next' })
      await allChoose(bob)
      ann.disconnect()
      await ann.reconnect()
      await match.until(() => state.phase === 'night', 181_000)
      return { ann, bob, spectator }
    },
  })
})

test("nothing that a villager gets tells the night's choices, nor who has chosen", async () => {
  await testSecret(game, rules, {
    secrets: ['nobody', 'ann', 'bob'],
    async play(match, target) {
      const { wolf, ally, seer, ann, bob, choose } = await startGame(match)
      if (target !== 'nobody') for (const player of [wolf, ally, seer]) choose(player, { ann, bob }[target])
      await match.run(5_000)
      return { ann, bob }
    },
  })
})

test('nothing that a wolf gets tells whom the seer has seen', async () => {
  await testSecret(game, rules, {
    secrets: ['wolf', 'ann'],
    async play(match, target) {
      const { state, players, wolf, ally, seer, ann, bob, choose } = await startGame(match)
      for (const player of players) choose(player, player === seer ? { wolf, ann }[target] : player === bob ? ann : bob)
      await match.until(() => state.phase === 'day')
      return { wolf, ally }
    },
  })
})

test('only wolves read and write their chat, and the dead say nothing', async () => {
  const { match, wolf, ally, ann, bob, allChoose } = await startGame()
  await allChoose(bob)
  for (const player of [wolf, ann, bob])
    for (const chat of ['village', 'wolves'] as const) player.send('say', { chat, text: 'Hello' })
  await match.run(300)
  expect(ally.room.state.chats.wolves).toHaveLength(1)
  expect(ann.room.state.chats.wolves).toEqual([])
  expect(bob.room.state.chats.village).toHaveLength(2)
})

test('a late joiner watches the village win, and plays in the rematch', async () => {
  const { match, state, players, wolf, ally, ann, bob, allChoose, rolesSeenBy } = await startGame()
  const late = await match.join()
  late.send('choose', { target: 0, turn: state.turn })
  late.send('say', { chat: 'village', text: 'Hello' })
  await match.run(300)
  expect(rolesSeenBy(late)).toEqual([])
  for (const victim of [ann, wolf, bob, ally]) await allChoose(victim)
  expect(late.room.state).toMatchObject({ phase: 'waiting', winner: 'village', chats: { village: [] } })
  expect(rolesSeenBy(late)).toHaveLength(7)

  for (const player of [...players, late]) player.send('ready', { on: true })
  await match.run(300)
  expect(late.room.state.cast.filter(({ isAlive }) => isAlive)).toHaveLength(8)
  expect(late.room.state).toMatchObject({ phase: 'night', winner: '' })
})

test('the host starts without a friend who is away, and the friend comes back to watch', async () => {
  const match = testMatch(game, rules)
  const [ann, bob] = [await match.join(), await match.join()]
  bob.disconnect()
  ann.send('start', {})
  await match.run(300)
  await bob.reconnect()
  await match.run(300)
  expect(bob.room.state.phase).toBe('night')
  expect(bob.room.state.cast.flatMap(({ seat }) => seat || [])).toEqual([ann.seat])
})

test('a tie spares everybody, and a vote from an earlier turn does not count', async () => {
  const { match, state, wolf, ann, bob, seer, choose, allChoose, indexOf } = await startGame()
  await allChoose(bob)
  choose(wolf, ann)
  choose(ann, wolf)
  seer.send('choose', { target: indexOf(wolf), turn: state.turn - 1 })
  await match.until(() => state.phase === 'night', 181_000)
  expect(state.victim).toBe(-1)
})

test('a bot takes over from a leaver, and the next player in that seat does not get the role', async () => {
  const { match, state, wolf, indexOf, rolesSeenBy } = await startGame()
  const [index, { seat }] = [indexOf(wolf), wolf]
  await wolf.leave()
  await match.run(300)
  const next = await match.join()
  expect(next.seat).toBe(seat)
  expect(rolesSeenBy(next)).toEqual([])
  expect(state.cast[index]?.choice).toBeGreaterThanOrEqual(0)
})

test('a phone that sleeps for a minute keeps its role', async () => {
  const { match, seer, rolesSeenBy } = await startGame()
  seer.disconnect()
  await match.run(61_000)
  await seer.reconnect()
  await match.run(300)
  expect(seer.room.state.phase).toBe('day')
  expect(rolesSeenBy(seer)).toEqual(['seer'])
})

test('one player can play a whole game with bots', async () => {
  const match = testMatch(game, rules)
  const ann = await match.join()
  ann.send('ready', { on: true })
  await match.run(300)
  expect(ann.room.state.cast).toHaveLength(5)
  await match.until(() => match.room.state.winner !== '', 3_600_000)
})
