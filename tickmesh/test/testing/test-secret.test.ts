import {
  defineGame,
  defineRules,
  defineState,
  grid,
  int,
  ownerOnly,
  type RulesRoomOf,
  serverOnly,
  stateOf,
} from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { type TestMatch, testSecret } from '../../src/testing/index.ts'

const digit = () => int(0, 9)
const table = defineState({
  initial: () => ({ hidden: 0, piles: [{ top: 0 }] }),
  view: ({ piles }) => ({ piles }),
})
const game = defineGame({
  id: 'cards',
  state: stateOf<typeof table>(),
  attributes: { room: { trump: 0 }, player: { mood: 0 } },
  entities: { hand: { fields: { card: ownerOnly(digit()), shown: digit(), fate: serverOnly(digit()) } } },
  grids: { board: grid(4, 4, digit()) },
  events: { played: { card: digit() } },
  messages: { toServer: { pick: { card: digit() } }, toClient: { hint: { card: digit() } } },
})
const rules = defineRules(game, {
  state: table,
  onJoin: (room, { seat }) => void room.spawn('hand', { owner: seat }),
  messages: {
    pick(room, _player, { card }) {
      room.state.hidden = card
    },
  },
})
type Room = RulesRoomOf<typeof game>
type Match = TestMatch<NonNullable<typeof game.shape>>

const annsHand = (room: Room) => room.world.hand.ownedBy(1) ?? expect.unreachable()
const playerIn = (room: Room, seat: number) => room.players.get(seat) ?? expect.unreachable()

/** Ann and Bob join, and the script's last line sets the secret. */
const bobAgainst = (change: (room: Room, card: number) => unknown, secrets = [3, 7]) =>
  testSecret(game, rules, {
    secrets,
    async play(match, card) {
      const [, bob] = [await match.join(), await match.join()]
      match.room.call(() => void change(match.room, card))
      return { bob }
    },
  })

/** Takes what JavaScript lets an author write. */
const careless = (play: (match: Match, card: number) => unknown, more = {}) =>
  Reflect.apply(testSecret, undefined, [game, rules, { secrets: [3, 7], play, ...more }])

describe('testSecret', () => {
  it.each<[string, (room: Room, card: number) => unknown]>([
    ['an ownerOnly field', (room, card) => Object.assign(annsHand(room), { card })],
    ['a serverOnly field', (room, fate) => Object.assign(annsHand(room), { fate })],
    ['the private state', (room, hidden) => Object.assign(room.state, { hidden })],
    ['a message to another player', (room, card) => room.send(playerIn(room, 1), 'hint', { card })],
  ])('passes for %s', (_, change) => bobAgainst(change))

  it.each<[string, (room: Room, card: number) => unknown]>([
    ['view.hand.get(1).shown is 3, against 7', (room, shown) => Object.assign(annsHand(room), { shown })],
    ['view.hand.get(3) is { id: 3', (room, card) => card === 3 && room.spawn('hand')],
    ["events('played')[0].card is 3, against 7", (room, card) => room.emit('played', { card })],
    ["messages('hint')[0].card is 3, against 7", (room, card) => room.send(playerIn(room, 2), 'hint', { card })],
    ['room.state.piles[0].top is 3, against 7', (room, top) => Object.assign(room.state, { piles: [{ top }] })],
    ['room.attributes.trump is 3, against 7', (room, trump) => room.setAttributes({ trump })],
    ['room.players.get(1).attributes.mood is 3', (room, mood) => playerIn(room, 1).setAttributes({ mood })],
    ['the grid board[1][2] is 3, against 7', (room, card) => room.world.board.set(1, 2, card)],
    ['room.open is false, against true', (room, card) => card === 3 && room.kick(playerIn(room, 2), 'Cheat')],
  ])('names who learns what: %s', async (line, change) => {
    const error = await bobAgainst(change).catch(String)
    expect(error).toMatch(/^Error: bob \(the player in seat 2\) can tell the secret 3 from 7, [\d.]+ ms into the match/)
    expect(error).toContain(`\n  ${line}`)
  })

  it('compares each secret, not only the first two', async () => {
    const showsNine = (room: Room, card: number) => Object.assign(annsHand(room), { card, shown: card === 9 ? 1 : 0 })
    await expect(bobAgainst(showsNine, [3, 7, 9])).rejects.toThrow('can tell the secret 3 from 9')
  })

  it('finds a secret that shows only in the time of a packet', async () => {
    const test = careless(async (match, card) => {
      const ann = await match.join()
      await match.run(card * 100)
      match.room.call(() => match.room.setAttributes({ trump: 1 }))
      return ann
    })
    await expect(test).rejects.toThrow(/^the player in seat 1 can tell.*`play` itself took/s)
  })

  it('passes if the script takes longer for one secret, and no observer can tell', () =>
    careless(async (match, card) => {
      const [ann, bob] = [await match.join(), await match.join()]
      await match.run(card * 400)
      ann.send('pick', { card })
      return [bob]
    }))

  it("waits for a spectator's delay, but gives a player no more time", async () => {
    const revealing = (afterMs: number, who: 'spectator' | 'both') =>
      testSecret(
        game,
        { ...rules, timers: { show: (room) => room.setAttributes({ trump: room.state.hidden }) } },
        {
          secrets: [3, 7],
          async play(match, hidden) {
            const [ann, spectator] = [await match.join(), await match.spectate({ delayMs: 3_000 })]
            match.room.call(() => [Object.assign(match.room.state, { hidden }), match.room.schedule('show', afterMs)])
            return who === 'both' ? { ann, spectator } : { spectator }
          },
        },
      )
    await expect(revealing(100, 'spectator')).rejects.toThrow(/^spectator \(a spectator\).*trump is 3, against 7/s)
    await revealing(2_000, 'both')
  })

  it('compares what a client gets after it has reconnected', async () => {
    const test = careless(async (match, trump) => {
      const [, bob] = [await match.join(), await match.join()]
      bob.disconnect()
      await match.run(200)
      match.room.call(() => match.room.setAttributes({ trump }))
      await bob.reconnect()
      return { rivals: [bob] }
    })
    await expect(test).rejects.toThrow(/^rivals \(the player in seat 2\).*room.attributes.trump is 3, against 7/s)
  })

  it.each<[string, (match: Match, card: number) => unknown, object?]>([
    ['two or more `secrets`', (match) => match.join(), { secrets: [3] }],
    ['two or more `secrets`', (match) => match.join(), { secrets: 'wolf' }],
    ['needs a function `play`', () => {}, { play: undefined }],
    ['takes no `database`', (match) => match.join(), { database: {} }],
    ['returned no client', async (match) => void (await match.join())],
    ['returned no client', () => []],
    ['"bob" in what `play` returned is no player', async (match) => ({ bob: (await match.join()).seat })],
    ['is no player or spectator', async (match) => (await match.join()).room],
    ['`await` before `match.join()`', (match) => ({ bob: match.join() })],
    ['gave the same match', (match) => match.join()],
    ['returned other clients', async (match, card) => [await match.join(), await match.join()][card === 3 ? 0 : 1]],
    [
      'the match still ran',
      async (match) => {
        const bob = await match.join()
        void match.run(1_000)
        return bob
      },
    ],
    ...(['disconnect', 'leave'] as const).map((go): [string, (match: Match, card: number) => unknown] => [
      'bob (the player in seat 2) was not connected',
      async (match, card) => {
        const [ann, bob] = [await match.join(), await match.join()]
        await bob[go]()
        await match.run(200)
        ann.send('pick', { card })
        return { bob }
      },
    ]),
  ])('refuses a test that would prove nothing: %s', (text, play, more) =>
    expect(careless(play, more)).rejects.toThrow(text),
  )

  it('does not blame the secret for a match that is not repeatable', async () => {
    let matches = 0
    await expect(bobAgainst((room) => room.setAttributes({ trump: ++matches }))).rejects.toThrow('not repeatable')
  })

  it('fails with an error of the rules, also after the script has returned', async () => {
    const pick = () => expect.unreachable('no such card')
    const test = testSecret(game, defineRules(game, { state: table, messages: { pick } }), {
      secrets: [3, 7],
      async play(match, card) {
        const ann = await match.join()
        ann.send('pick', { card })
        return ann
      },
    })
    await expect(test).rejects.toThrow('no such card')
  })
})
