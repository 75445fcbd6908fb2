/** Fields for a team, between real clients and a real server. */
import {
  defineGame,
  fixed,
  int,
  list,
  openJournal,
  ownerOnly,
  Replay,
  record,
  SeededRandom,
  teamOnly,
  text,
  textField,
} from 'tickmesh'
import type { Room } from 'tickmesh/client'
import type { Player, Rules } from 'tickmesh/server'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { line, SECOND } from '../../server/test/host/two-shards.ts'
import { TestServer } from '../../server/test/raw-client.ts'
import { clientOf } from '../netcode/client-internals.ts'

const place = fixed(0, 5000, 1 / 16)
const game = defineGame({
  id: 'parties',
  maxPlayers: 5,
  input: {},
  messages: { toClient: { said: { line: text(20) } } },
  entities: {
    hero: {
      max: 12,
      fields: {
        x: place,
        y: place,
        life: teamOnly(int(0, 9999)),
        plan: teamOnly(list(record({ to: int(0, 9999) }), 4)),
        word: teamOnly(textField(4)),
        gold: ownerOnly(int(0, 9999)),
        help: int(0, 99_999),
      },
      step(hero, _input, ctx) {
        hero.help = 0
        for (const { owner, life } of ctx.world.hero) if (ctx.areTeammates(hero.owner, owner)) hero.help += life
      },
    },
    pet: { max: 8, fields: { x: place, y: place } },
  },
})
type Parties = NonNullable<typeof game.shape>

const NEAR = { grid: { around: ['hero', 'pet'] as const, radius: 100 } }
/** Seats 1 and 2 are team 7, seat 3 is team 8, and seat 4 has none. */
const rules: Rules<Parties> = {
  onJoin(room, player) {
    const { seat } = player
    player.team = [7, 7, 8][seat - 1] ?? 0
    room.spawn('hero', { owner: seat, x: 1000 * seat, life: 10 * seat, gold: seat })
    room.spawn('pet', { owner: seat, x: 1000 * seat })
  },
}

async function fourPlayers(more: Rules<Parties> = {}) {
  const match = testMatch(game, { ...rules, ...more }, { record: true })
  const [ann, bob, cat, dan] = [await match.join(), await match.join(), await match.join(), await match.join()]
  await match.run(400)
  const lives = () =>
    [ann, bob, cat, dan].map((player) =>
      player
        .state('hero')
        .toSorted((a, b) => a.owner - b.owner)
        .map(({ life }) => life)
        .join(),
    )
  return { match, ann, bob, cat, dan, lives, player: (seat: number) => match.room.players.get(seat) as Player<Parties> }
}

describe('a teamOnly field', () => {
  it('reaches the owner and its teammates, and their pages and steps know who these are', async () => {
    const { match, ann, bob, cat, dan, lives } = await fourPlayers()
    const all = [ann, bob, cat, dan]
    expect(lives()).toEqual(['10,20,0,0', '10,20,0,0', '0,0,30,0', '0,0,0,40'])
    expect(ann.state('hero').map(({ gold }) => gold)).toEqual([1, 0, 0, 0])
    expect(all.map(({ room }) => room.team)).toEqual([7, 7, 8, 0])
    const mates = all.map(({ room }) => [-1, 0, 1, 2, 3, 4, 5, 6].filter(room.isTeammate))
    expect(mates).toEqual([[1, 2], [1, 2], [3], []])
    const { ownCorrections } = ann.room.stats
    await match.run(500)
    expect(all.map((player) => player.own('hero').help)).toEqual([30, 30, 30, 0])
    expect(ann.room.stats.ownCorrections).toBe(ownCorrections)
  })

  it('has its true value in each frame in which the page calls its owner a teammate', async () => {
    const { match, ann, player } = await fourPlayers()
    const shown = new Set<string>()
    ann.room.onFrame((view) => ann.room.isTeammate(3) && shown.add(`${view.hero.ownedBy(3)?.life}`))
    for (const team of [7, 0, 7, 9]) {
      match.room.call(() => (player(3).team = team))
      await match.run(300)
    }
    expect([...shown]).toEqual(['30'])
  })

  it("is not for the seat's next player, and for no player once its entity has no owner", async () => {
    let isFirst = true
    const { match, ann, bob, player } = await fourPlayers({
      keepEntities: true,
      onJoin: (room, joined) => isFirst && rules.onJoin?.(room, joined),
    })
    const gone = player(2)
    isFirst = false
    await bob.leave()
    const next = await match.join()
    match.room.call(() => (gone.team = 7))
    await match.run(400)
    expect([next.seat, next.room.team, gone.team, ann.room.isTeammate(2)]).toEqual([2, 0, 0, false])
    expect([ann, next].map((one) => one.state('hero').map(({ life }) => life))).toEqual([
      [10, 0, 0, 0],
      [0, 0, 0, 0],
    ])
  })

  it("is not in the last frames of a player who gets its predecessor's seat just before the room ends", () => {
    const server = new TestServer(game, {
      onJoin: (room, player) => (room.tick > 40 ? room.close() : rules.onJoin?.(room, player)),
    })
    const [, before] = [server.join(), server.join()]
    server.run(500)
    const late = server.connect()
    before.control({ t: 'leave' })
    server.run(17)
    late.hello({ room: 'main' })
    server.run(200)
    const teams = late.heads.map(({ tick }) => game.teams?.of(late.frames.find(tick), 2))
    expect([late.welcome?.seat, teams]).toEqual([2, [0]])
  })

  it('shows its entity to teammates at any distance, with interest', async () => {
    const { match, ann, bob, cat, lives, player } = await fourPlayers({ interest: NEAR })
    expect(lives()).toEqual(['10,20', '10,20', '30', '40'])
    expect(ann.state('pet')).toHaveLength(1)
    match.room.call(() => {
      for (const hero of match.room.world.hero)
        if (hero.owner === 1) match.room.sendToViewers(hero, 'said', { line: 'hero' })
      for (const pet of match.room.world.pet)
        if (pet.owner === 1) match.room.sendToViewers(pet, 'said', { line: 'pet' })
      player(2).team = 8
    })
    await match.run(400)
    expect(lives()).toEqual(['10', '20,30', '20,30', '40'])
    expect([ann, bob, cat].map((one) => one.messages('said').length)).toEqual([2, 1, 0])
  })

  it('is in a recording, with the teams that its steps have read', async () => {
    const { match, player } = await fourPlayers()
    match.room.call(() => (player(3).team = 7))
    await match.run(100)
    const replay = new Replay(openJournal(match.recording(), game))
    const helps = new Set<unknown>()
    while (replay.step()) helps.add(Reflect.get(replay.world.table(0).viewAt(0), 'help'))
    expect([...helps]).toEqual(expect.arrayContaining([10, 30, 60]))
  })

  it('keeps its team when another shard takes the room over', () => {
    const first = new TestServer(game, rules, { graceMs: 5_000 })
    const second = new TestServer(game, rules, { graceMs: 5_000, seed: 2 }, first.scheduler)
    const standby = line((record) => replica.append(record))
    const room = first.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })
    const replica = second.host.runner.openReplica(room.backup.keyframe())
    const clients = [first.join(), first.join(), first.join()]
    room.forRules.call(() => Object.assign(room.forRules.players.get(1) ?? {}, { team: 8 }))
    first.play(clients, 10, [])
    replica.replay(Number.POSITIVE_INFINITY)
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby: line() }, replica)
    const back = second.connect()
    back.hello({ room: 'main', resume: clients[0]?.welcome?.resume, epoch: clients[0]?.welcome?.epoch })
    second.run(1_000)
    expect([...(second.host.rooms.get('main')?.players.values() ?? [])].map(({ team }) => team)).toEqual([8, 7, 8])
    const lives = game.entities[0]?.fields.find(({ name }) => name === 'life')?.offset ?? 0
    expect([...(back.frames.find(back.newest)?.subarray(lives, lives + 3) ?? [])]).toEqual([10, 0, 30])
  })

  it.each([
    ['without interest', {}],
    [
      'with interest and a small budget',
      { interest: { grid: { ...NEAR.grid, radius: 2000, limitsSpectators: false }, budgetBytesPerSecond: 200 } },
    ],
  ])(
    'is right in each snapshot while teams and owners change and packets get lost, %s',
    { tags: ['long'] },
    async (_, more) => {
      const random = new SeededRandom(4)
      /** For each tick and entity: what each seat must read. */
      const truth = new Map<string, number[]>()
      const lab = new Lab<Parties>({
        game,
        seed: 3,
        spectators: {},
        rules: {
          ...rules,
          ...more,
          onTick(room) {
            const teamOf = (seat: number) => room.players.get(seat)?.team ?? 0
            for (const player of room.players.values()) if (random.next() < 0.03) player.team = random.int(0, 2)
            for (const hero of room.world.hero) {
              if (random.next() < 0.02) hero.owner = random.int(0, 4)
              if (random.next() < 0.3) Object.assign(hero, { life: random.int(1, 9999), x: random.int(0, 5000) })
              Object.assign(hero, { plan: [{ to: 1 }, { to: hero.life }], word: `${hero.life}` })
              const gets = (seat: number) =>
                seat === hero.owner || (teamOf(seat) > 0 && teamOf(seat) === teamOf(hero.owner))
              truth.set(`${room.tick} ${hero.id}`, [0, ...[1, 2, 3, 4].map((seat) => (gets(seat) ? hero.life : 0))])
            }
          },
        },
      })
      const path = { rttMs: 80, jitterMs: 20, loss: 0.15, ordered: false }
      const pages: Room<Parties>[] = []
      for (let n = 0; n < 5; n++)
        pages.push(await lab.join({ path, displayHz: 0, sample: () => ({}), ...(n === 4 && { spectateMs: 0 }) }))
      let ofMates = 0
      const wrong: string[] = []
      await lab.runUntil(() => {
        for (const page of pages) {
          const { newestTick } = clientOf(page).snapshots
          for (const { id, owner, life, plan, word } of page.debug.server.hero) {
            const texts = `${plan.toArray().map(({ to }) => to)} ${word}`
            if (texts !== (life === 0 ? ' ' : `1,${life} ${life}`)) wrong.push(texts)
            if (life !== truth.get(`${newestTick} ${id}`)?.[page.seat]) wrong.push(`${newestTick} ${page.seat} ${id}`)
            if (life > 0 && owner !== page.seat) ofMates++
          }
        }
        return false
      }, 4_000)
      expect(wrong).toEqual([])
      expect(ofMates).toBeGreaterThan(500)
      expect(pages.map(({ stats }) => stats.checkFailures)).toEqual([0, 0, 0, 0, 0])
    },
  )
})

describe('player.team', () => {
  it.each([-1, 1.5, 2 ** 31, 'red'])('refuses %s', async (team) => {
    const match = testMatch(game, rules)
    await match.join()
    expect(() => match.room.call(() => Object.assign(match.room.players.get(1) ?? {}, { team }))).toThrow(
      'Use a whole number from 1 to',
    )
  })

  it('is only a property in a game without a teamOnly field, and the log says so once', () => {
    const server = new TestServer(defineGame({ id: 'plain', input: {}, entities: {} }), {
      onJoin: (_room, player) => Object.assign(player, { team: 'red' }),
    })
    server.join()
    server.join()
    expect(server.host.rooms.get('main')?.players.get(2)?.team).toBe('red')
    expect(server.lines.filter(({ event }) => event === 'team-not-shared')).toHaveLength(1)
  })
})
