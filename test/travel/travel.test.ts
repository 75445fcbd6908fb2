/** `room.travel` and several games on one server, in virtual time. */

import { roomsOf } from '@tickmesh/server/host'
import { decodeControl, type Link, PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import { defineBots, defineCharacter, defineGame, defineRules, NetError } from 'tickmesh'
import { checkGame, testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { NO_LINK } from '../../server/src/room/connection/player-connection.ts'
import { line, SECOND } from '../../server/test/host/two-shards.ts'
import { MigratingMatch } from '../cluster/migrating-match.ts'
import { savingLab } from '../saves/saving-lab.ts'
import { cave, caveRules, games, playerOf, TO_CAVE, town, townRules } from './town-and-cave.ts'

const path = { rttMs: 20 }

describe('a player who travels', () => {
  it('leaves, plays the other game with the options of the travel, and comes back without them', async () => {
    const left: unknown[] = []
    const match = testMatch(town, { onLeave: (_room, _player, { code }) => void left.push(code) }, { games })
    const ann = await match.join({ options: { name: 'Ann' } })
    expect(match.room.call(() => match.room.travel(playerOf(match.room), { ...TO_CAVE, options: { gate: 2 } }))).toBe(
      true,
    )
    expect(match.room.call(() => match.room.travel(playerOf(match.room), { room: 'other' }))).toBe(false)
    await match.until(() => ann.roomId === 'cave-1', 2_000)
    expect(left).toEqual(['TRAVEL'])
    expect(playerOf(match.roomOf(cave, 'cave-1')).options).toEqual({ name: 'Ann', gate: 2 })
    ann.in(cave).hold({ digs: 1 })
    await match.run(500)
    expect(ann.in(cave).own('miner').depth).toBe(7)
    ann.in(cave).send('climb')
    await match.until(() => ann.roomId === 'main', 2_000)
    expect(playerOf(match.room, ann.seat).options).toEqual({ name: 'Ann' })
  })

  it('brings its character along, with the last change', async () => {
    const hero = defineCharacter({ initial: { gold: 10 } })
    const saving = [{ game: cave, rules: { ...caveRules, character: hero } }]
    const match = testMatch(town, { character: hero }, { games: saving })
    const ann = await match.join()
    match.room.call(() => match.room.travel(playerOf(match.room), TO_CAVE))
    match.room.call(() => hero.change([playerOf(match.room)], (data) => void data.gold--))
    await match.until(() => ann.roomId === 'cave-1', 2_000)
    expect(hero.of(playerOf(match.roomOf(cave, 'cave-1'))).gold).toBe(9)
  })

  it('can be sent on by onJoin', async () => {
    const match = testMatch(town, { onJoin: (room, player) => void room.travel(player, TO_CAVE) }, { games })
    const ann = await match.join()
    await match.run(2_000)
    expect(ann.roomId).toBe('cave-1')
  })

  it.each(['connected', 'away'])('arrives although it is %s and its room closes at once', async (how) => {
    const match = testMatch(town, townRules)
    const ann = await match.join()
    await match.run(200)
    if (how === 'away') ann.disconnect()
    match.room.call(() => {
      match.room.travel(playerOf(match.room), { room: 'inn' })
      match.room.close()
    })
    await match.run(3_000)
    await ann.reconnect()
    expect([ann.room.id, ann.room.open]).toEqual(['inn', true])
  })

  it('learns its destination from the standby if its shard dies before the page has heard it', async () => {
    const match = new MigratingMatch({ game: town, rules: townRules, hands: () => () => ({}) }, { seed: 1, rttMs: 20 })
    await match.join()
    await match.run(200)
    const [{ connection, forRules } = expect.unreachable()] = match.first.seats.players
    connection.link = NO_LINK
    match.first.forRules.call(() => match.first.forRules.travel(forRules, { room: 'inn' }))
    await match.run(50)
    await match.fail()
    await match.run(2_000)
    expect(match.players.flatMap(({ destination }) => destination ?? [])).toEqual([{ game: 'town', room: 'inn' }])
    expect([...(match.room?.players.keys() ?? [])].sort()).toEqual([2, 3, 4])
  })

  it('goes back if the destination is full', async () => {
    const match = testMatch(town, { onCreate: (room) => room.setSeats(1) })
    await match.join({ room: 'inn' })
    const ann = await match.join()
    match.room.call(() => match.room.travel(playerOf(match.room), { room: 'inn' }))
    await match.run(2_000)
    expect(ann.roomId).toBe('main')
    expect(playerOf(match.room).options).toEqual({ turnedBack: true })
  })

  it('pays a toll of `onJoin` only where it arrives, and not again where it is turned back to', async () => {
    const hero = defineCharacter({ initial: { gold: 20, zone: 'main' } })
    const match = testMatch(town, {
      character: hero,
      onCreate: (room) => room.setSeats(1),
      onJoin(room, player) {
        hero.change([player], (data) => {
          data.gold -= room.id === 'main' || room.id === data.zone ? 0 : 5
          data.zone = room.id
        })
      },
    })
    await match.join({ room: 'inn' })
    const ann = await match.join()
    match.room.call(() => match.room.travel(playerOf(match.room), { room: 'mill' }))
    await match.until(() => ann.roomId === 'mill', 2_000)
    const mill = () => match.roomOf(town, 'mill')
    mill()?.call(() => mill()?.travel(playerOf(mill()), { room: 'inn' }))
    await match.run(2_000)
    expect(playerOf(mill()).options).toEqual({ turnedBack: true })
    expect(hero.of(playerOf(mill()))).toEqual({ gold: 15, zone: 'mill' })
  })

  it.each(['new', 'running'])('has its seat in a %s room before a stranger with a quicker line', async (state) => {
    const match = testMatch(town, townRules, { games, network: { rttMs: 300 } })
    if (state === 'running') await (await match.join({ room: 'inn' })).leave()
    const friends = [await match.join(), await match.join(), await match.join(), await match.join()]
    match.room.call(() => {
      for (const player of match.room.players.values()) match.room.travel(player, { room: 'inn' })
    })
    await expect(match.join({ room: 'inn', network: path })).rejects.toMatchObject({ code: 'ROOM_FULL' })
    await match.run(2_000)
    expect(friends.map(({ roomId }) => roomId)).toEqual(['inn', 'inn', 'inn', 'inn'])
    expect(playerOf(match.roomOf(town, 'inn')).options).toBeUndefined()
  })

  it.each([undefined, { gate: 2 }])('shows `authenticate` only the options %j, and not its pass', async (options) => {
    const shown: unknown[] = []
    const authenticate = (request: { options: unknown }) => `user ${shown.push(request.options)}`
    const lab = new Lab({ game: town, rules: townRules, seed: 1, authenticate })
    const ann = await lab.join({ path })
    const room = lab.host.rooms.get('main')
    room?.call(() => room.travel(playerOf(room), { room: 'inn', ...(options && { options }) }))
    await lab.run(500)
    const { options: withPass } = Reflect.get(ann, 'wholeDestination')
    await lab.join({ path, room: 'inn', options: withPass })
    expect(shown).toEqual([undefined, options])
  })

  it('is served in the order of the travels if not all fit, and bots make way', async () => {
    const bots = defineBots(cave, { fill: 2, play: () => ({}) })
    const match = testMatch(town, townRules, { games: [{ game: cave, rules: caveRules, bots }] })
    const [ann, bob, cy] = [await match.join(), await match.join({ network: { rttMs: 400 } }), await match.join()]
    match.room.call(() => match.room.travel(playerOf(match.room, ann.seat), TO_CAVE))
    await match.run(2_000)
    match.room.call(() => {
      for (const { seat } of [bob, cy]) match.room.travel(playerOf(match.room, seat), TO_CAVE)
    })
    await match.run(3_000)
    expect([ann, bob, cy].map(({ roomId }) => roomId)).toEqual(['cave-1', 'cave-1', 'main'])
  })

  it('keeps its seat for 30 s if it does not come', async () => {
    const match = testMatch(town, { onCreate: (room) => room.setSeats(1) })
    const ann = await match.join()
    await match.run(200)
    ann.disconnect()
    match.room.call(() => match.room.travel(playerOf(match.room), { room: 'inn' }))
    await match.run(28_000)
    await expect(match.join({ room: 'inn' })).rejects.toMatchObject({ code: 'ROOM_FULL' })
    await match.run(2_000)
    expect((await match.join({ room: 'inn' })).roomId).toBe('inn')
  })

  it('gets its seat reserved by the standby if its shard dies before it has asked for it', async () => {
    const match = new MigratingMatch({ game: town, rules: townRules, hands: () => () => ({}) }, { seed: 1, rttMs: 20 })
    await match.join()
    await match.run(200)
    match.first.forRules.call(() => match.first.forRules.travel(playerOf(match.first.forRules), { room: 'inn' }))
    await match.run(50)
    await match.fail()
    await match.run(100)
    expect(match.second.runner.roomNamed('inn')?.seats.free.taken).toBe(1)
  })

  it('gets no second seat if both of its rooms move to another shard', async () => {
    const [from, to] = [
      new Lab({ game: town, rules: townRules, seed: 1 }),
      new Lab({ game: town, rules: townRules, seed: 2 }),
    ]
    const standby = { ...line(), heldTick: Number.POSITIVE_INFINITY }
    const rooms = ['inn', 'main'].map((id) => from.host.runner.openRoom(id, { epoch: [1, 1, 1], created: {}, standby }))
    const page = await from.join({ path, redials: () => path })
    await from.run(200)
    const main = from.host.rooms.get('main')
    main?.call(() => main.travel(playerOf(main), { room: 'inn' }))
    await from.run(200)
    void page.joinDestination(town)
    await from.run(500)
    const { runner } = to.host
    for (const { id, backup } of rooms)
      runner.restoreRoom(id, { epoch: SECOND, created: {} }, runner.openReplica(backup.keyframe()))
    const { players, free } = runner.roomNamed('inn')?.seats ?? expect.unreachable()
    expect([players.length, free.taken]).toEqual([1, 1])
  })

  it('goes back if onJoin refuses it', async () => {
    const onJoin = () => {
      throw new NetError('JOIN_REFUSED', 'You need a lamp.')
    }
    const match = testMatch(town, townRules, { games: [{ game: cave, rules: { ...caveRules, onJoin } }] })
    const ann = await match.join()
    match.room.call(() => match.room.travel(playerOf(match.room), TO_CAVE))
    await match.run(2_000)
    expect(playerOf(match.room, ann.seat).options).toEqual({ turnedBack: true })
  })

  it('stays while the database is away', async () => {
    const { lab, database, join } = savingLab()
    const { room, player, closed } = await join('ann')
    database.isAway = true
    await lab.run(5_000)
    expect(room.call(() => room.travel(player as never, { room: 'inn' }))).toBe(false)
    await lab.run(500)
    expect(closed).toEqual([])
  })

  it('gets the code KICKED on the wire, and only its own resume token leads to the destination', async () => {
    const lab = new Lab({ game: town, rules: townRules, seed: 1 })
    const told: unknown[] = []
    const tapServer = (link: Link): Link => {
      const send = link.send.bind(link)
      link.send = (lane, bytes) => {
        const decoded = decodeControl(bytes.subarray(1))
        if (decoded.ok) told.push(decoded.value)
        send(lane, bytes)
      }
      return link
    }
    const page = await lab.join({ path, tapServer })
    const room = lab.host.rooms.get('main')
    const player = playerOf(room)
    room?.call(() => room.travel(player, { room: 'inn' }))
    await lab.run(1_000)
    expect(told.at(-1)).toMatchObject({ t: 'bye', code: 'KICKED' })
    expect(page.destination).toEqual({ game: 'town', room: 'inn' })
    const hello = {
      t: 'hello',
      protocol: PROTOCOL_VERSION,
      game: 'town',
      schema: town.schemaHash,
      resume: `${player.id}.00`,
    }
    const guessing = { path, hello }
    await expect(lab.join(guessing)).rejects.toMatchObject({ code: 'RESUME_REFUSED' })
  })

  it.each([
    [{ game: 'moon', room: 'a' }, /no game "moon".*town, cave/],
    [{ room: 'a b' }, /not a valid room id/],
    [{ room: 'cave-1' }, /belongs to the game "cave"/],
    [{ room: 'a', options: { text: 'a'.repeat(2_000) } }, /at most 1024 bytes/],
  ])('is not sent to a wrong destination (%#)', async (destination, problem) => {
    const match = testMatch(town, townRules, { games })
    await match.join()
    expect(() => match.room.call(() => match.room.travel(playerOf(match.room), destination))).toThrow(problem)
  })
})

describe('a server with several games', () => {
  it("gives each its own default room, and refuses another game's room or name", async () => {
    const lab = new Lab({ game: town, rules: townRules, games, seed: 1 })
    const inCave = (room: string) => lab.join({ path, room }, cave as never)
    expect([(await inCave('main')).id, (await lab.join({ path })).id]).toEqual(['cave-main', 'main'])
    await lab.join({ path, room: 'inn' })
    await expect(inCave('inn')).rejects.toThrow('GAME_MISMATCH: the room "inn" belongs to the game "town"')
    await expect(inCave('town-2')).rejects.toMatchObject({ code: 'GAME_MISMATCH' })
    expect([[...lab.host.rooms.keys()], [...roomsOf(lab.host.runner, cave).keys()]]).toEqual([
      ['main', 'inn'],
      ['cave-main'],
    ])
  })

  it('lets bots play in their own game only', async () => {
    const bots = defineBots(cave, { fill: 2, play: () => ({}) })
    const match = testMatch(town, townRules, { games: [{ game: cave, rules: caveRules, bots }] })
    await match.join()
    await match.join()
    match.room.call(() => match.room.travel(playerOf(match.room), TO_CAVE))
    await match.run(2_000)
    expect([match.room.players.size, match.roomOf(cave, 'cave-1').players.size]).toEqual([1, 2])
  })

  it('refuses a game twice, and more than eight', () => {
    expect(() => testMatch(cave, caveRules, { games })).toThrow('two games have the id "cave"')
    expect(() => testMatch(town, townRules, { games: Array(8).fill(games[0]) })).toThrow('at most 8')
  })

  it('is checked for travel into a game that it lacks', async () => {
    const rules = defineRules(town, { onJoin: (room, player) => void room.travel(player, TO_CAVE) })
    const errors = async (others: typeof games) =>
      (await checkGame({ game: town, rules, games: others }, { seconds: 1 })).filter(({ level }) => level === 'error')
    expect(await errors(games)).toEqual([])
    expect((await errors([]))[0]?.message).toContain('no game "cave"')
  })
})

describe('a locked room', () => {
  const keep = defineGame({ id: 'keep', maxPlayers: 4, tickRate: 20, input: {}, entities: {} })

  it('admits a traveller who is on the way, and turns a later one back', async () => {
    const match = testMatch(keep, {}, { network: { rttMs: 200 } })
    await match.join({ room: 'inn' })
    const [ann, bob] = [await match.join(), await match.join()]
    match.room.call(() => match.room.travel(playerOf(match.room, ann.seat), { room: 'inn' }))
    await match.run(100)
    expect(match.roomOf(keep, 'inn')?.players.size).toBe(1)
    match.roomOf(keep, 'inn').call(() => match.roomOf(keep, 'inn')?.list({ state: 'closed' }))
    match.room.call(() => match.room.travel(playerOf(match.room, bob.seat), { room: 'inn' }))
    await match.run(3_000)
    expect([ann.roomId, bob.roomId]).toEqual(['inn', 'main'])
  })

  it('refuses a visitor, but admits its players and bots', async () => {
    const bots = defineBots(keep, { fill: 3, play: () => ({}) })
    const rules = defineRules(keep, { onJoin: (room) => room.list({ state: 'closed' }) })
    const match = testMatch(keep, rules, { bots })
    const ann = await match.join()
    ann.disconnect()
    await match.run(1_000)
    await ann.reconnect()
    await expect(match.join()).rejects.toMatchObject({ code: 'ROOM_FULL' })
    expect([ann.roomId, match.bots.length]).toEqual(['main', 2])
  })

  it('admits a spectator', async () => {
    const rules = defineRules(keep, { onJoin: (room) => room.list({ state: 'closed' }) })
    const lab = new Lab({ game: keep, rules, seed: 1, spectators: {} })
    await lab.join({ path })
    await expect(lab.join({ path })).rejects.toMatchObject({ code: 'ROOM_FULL' })
    expect((await lab.join({ path, spectateMs: 0 })).id).toBe('main')
  })
})
