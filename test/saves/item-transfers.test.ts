/** Saved fields move at the moment of a spawn, despawn or change of owner. Each write counts once, or is reported. */
import fc from 'fast-check'
import { angle, defineCharacter, defineGame, defineRules, float32, int, list, toPlain } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { ResumeRig } from '../resume/resume-rig.ts'
import { ALL, knights, NEW, RICH, stored } from './knights.ts'
import { character, declared, knightsLab, withAnn } from './knights-lab.ts'

const SEATS = [1, 2]
const fields = { gold: int(0, 999), bag: list(int(0, 9), 99) }
const savedFields = { hero: ['gold', 'bag'] } as const
const purse = defineCharacter({ initial: { gold: 1, bag: [1] } })

const action = fc.record({
  kind: fc.constantFrom('spawn', 'spawn', 'despawn', 'despawn', 'give', 'earn', 'earn', 'earn', 'change'),
  seat: fc.constantFrom(1, 1, 1, 2, 0),
  pick: fc.nat(11),
})
type Action = typeof action extends fc.Arbitrary<infer Value> ? Value : never

interface Hero {
  owner: number
  gold: number
  readonly alive: boolean
  readonly bag: { readonly length: number; push(item: number): unknown }
}

interface Actor {
  readonly world: { readonly hero: Iterable<Hero> & { ownedBy(seat: number): Hero | undefined } }
  spawn(type: 'hero', values: { owner: number }): Hero
  despawn(hero: object): void
}

function earn(to: Pick<Hero, 'gold' | 'bag'>): void {
  to.gold += 1
  to.bag.push(1)
}

/** Entities that have lost their owner in this tick. They may still show a copy of its values. */
const copies = new Set<Hero>()

/** Runs actions, and returns what each seat must own afterwards. `met` collects the kinds of writes. */
function act(by: Actor, actions: Action[], before: number[], met: Set<string>, change?: (seat: number) => void) {
  const [owned, heroes, heldFor] = [[...before], [...by.world.hero], new Map<Hero, number>()]
  const seatOf = (hero: Hero) => heldFor.get(hero) ?? (by.world.hero.ownedBy(hero.owner) === hero ? hero.owner : 0)
  const count = (seat: number) => owned.splice(seat, 1, (owned[seat] ?? 0) + 1)
  function write(hero: Hero, seat: number): void {
    const isStale = hero.gold !== owned[seat]
    met.add(`${change ? 'rules' : 'steps'}, alive: ${hero.alive}, stale: ${isStale}`)
    if (isStale) {
      hero.gold = 999
      met.add('a write that cannot count')
    } else {
      earn(hero)
      count(seat)
    }
  }
  for (const { kind, seat, pick } of actions) {
    const hero = heroes[pick % heroes.length]
    if (kind === 'spawn') heroes.push(by.spawn('hero', { owner: seat }))
    else if (kind === 'change' && change && seat > 0) {
      change(seat)
      count(seat)
    } else if (hero && kind === 'despawn') {
      heldFor.set(hero, seatOf(hero))
      by.despawn(hero)
    } else if (hero && kind === 'give') {
      if (seatOf(hero) > 0) heldFor.set(hero, seatOf(hero))
      if (seatOf(hero) > 0) copies.add(hero)
      hero.owner = seat
    } else if (hero && seatOf(hero) > 0) write(hero, seatOf(hero))
    for (const one of by.world.hero) {
      if (one.owner > 0 && by.world.hero.ownedBy(one.owner) === one) heldFor.delete(one)
      if (!heldFor.has(one) && (seatOf(one) > 0 || !copies.has(one)))
        expect([one.gold, one.bag.length]).toEqual(Array(2).fill(owned[seatOf(one)]))
    }
  }
  return owned
}

it('each write counts once or is logged, in any order of spawns, despawns and changes of owner', async () => {
  const met = new Set<string>()
  const actions = fc.array(action, { maxLength: 10 })
  const ticks = fc.array(fc.record({ rules: actions, steps: actions, commands: actions }), {
    minLength: 3,
    maxLength: 3,
  })
  async function play(script: Record<'rules' | 'steps' | 'commands', Action[]>[], max: number, development: boolean) {
    const [queue, errors]: [typeof script, string[]] = [[], []]
    let isLogged = false
    met.delete('a write that cannot count')
    let [now, owned, stepped] = [queue.shift(), [0, 1, 1], [0]]
    const game = defineGame({
      id: 'handovers',
      tickRate: 20,
      input: {},
      commands: { next: {} },
      entities: { hero: { max, fields } },
      step(_world, ctx) {
        if (ctx.predicting) return
        stepped = act(ctx, now?.steps ?? [], owned, met)
        ctx.command('next', {})
      },
    })
    const players: Parameters<typeof purse.of>[0][] = []
    const change = (seat: number) => purse.change(players[seat - 1] ?? expect.fail(), earn)
    const rules = defineRules(game, {
      character: purse,
      savedFields,
      rests: false,
      onJoin(room, player) {
        players.push(player)
        room.spawn('hero', { owner: player.seat })
      },
      onTick(room) {
        now = queue.shift()
        copies.clear()
        owned = act(room, now?.rules ?? [], owned, met, change)
      },
      commands: {
        next(room) {
          owned = act(room, now?.commands ?? [], stepped, met, change)
        },
      },
    })
    const lab = new Lab({
      game,
      rules,
      seed: 1,
      development,
      syncTest: development,
      authenticate: ({ auth }) => auth,
      log({ level, event, message }) {
        if (level === 'error') errors.push(message)
        isLogged ||= event === 'saved-field-moved'
      },
    })
    for (const seat of SEATS) await lab.join({ auth: `p${seat}`, path: { rttMs: 2 }, displayHz: 0 })
    queue.push(...script)
    await lab.run(250)
    lab.host.close()
    await lab.run(100)
    expect([errors, queue]).toEqual([[], []])
    expect(isLogged).toBe(met.has('a write that cannot count'))
    for (const seat of SEATS)
      expect(stored(lab.database, `p${seat}`)).toEqual({ gold: owned[seat], bag: Array(owned[seat]).fill(1) })
  }
  // In the small tables, spawns fail, or take the rows of despawned entities.
  await fc.assert(fc.asyncProperty(ticks, fc.constantFrom(2, 4, 64), fc.boolean(), play), {
    numRuns: searchRounds(15, 150, 4_000),
    unbiased: true,
  })
  expect([...met].filter((kind) => kind.endsWith('stale: false'))).toHaveLength(4)
})

it('a despawned entity passes on writes to fields of all kinds, and keeps its own last values', async () => {
  const more = { yaw: -Math.PI / 2, weight: 1.5 }
  const hero = defineCharacter({ initial: { ...NEW, yaw: 0, weight: 0 } })
  const rules = { ...declared, character: hero, savedFields: { knight: [...ALL, 'yaw', 'weight'] as never } }
  const { lab, room, join } = knightsLab(rules, undefined, knights({ yaw: angle(8), weight: float32() }))
  const { knight, player } = await join('ann')
  await lab.run(5_000)
  expect(room().stats.isResting).toBe(true)
  const old = knight()
  room().despawn(old)
  const fresh = room().spawn('knight', { owner: player.seat })
  Object.assign(old, RICH, more, { hp: 5, marks: { brave: true } })
  old.marks.cursed = true
  expect(toPlain(fresh)).toMatchObject({ ...RICH, ...more, hp: 0 })
  fresh.bag.clear()
  expect([old.bag.length, hero.of(player)]).toEqual([2, { ...RICH, ...more, bag: [] }])
})

it('a player keeps its lists and strings through a long time without an entity', async () => {
  const { lab, room, join } = knightsLab({ ...declared, rests: false }, withAnn(RICH))
  const { knight, player } = await join('ann')
  room().despawn(knight())
  await lab.run(10_000)
  expect(toPlain(room().spawn('knight', { owner: player.seat }))).toMatchObject(RICH)
})

it.each([false, true])('a write to a new entity that a handover replaces is logged (strict: %s)', async (strict) => {
  const { lab, room, join, events } = knightsLab()
  const { knight, player } = await join('ann')
  Object.assign(lab.host.runner.roomNamed('main')?.match.sim.world ?? expect.fail(), { strict })
  room().spawn('knight', { owner: player.seat }).gold = 0
  room().despawn(knight())
  expect([events(), character.of(player).gold]).toEqual([['saved-field-given'], 10])
})

it.each([false, true])('in production, looting a corpse much later counts once (respawned: %s)', async (respawns) => {
  const { lab, room, join, events, database } = knightsLab(declared, withAnn(RICH))
  const { knight, player } = await join('ann')
  const corpse = knight()
  room().despawn(corpse)
  if (respawns) room().spawn('knight', { owner: player.seat })
  await lab.run(5_000)
  expect(room().stats.isResting).toBe(true)
  corpse.gold -= 400
  corpse.hp = 5
  expect([corpse.bag.pop(), ...Object(corpse.bag).splice(0, 1)].reverse()).toEqual(RICH.bag)
  await lab.run(5_000)
  expect([stored(database, 'ann'), corpse.hp, events()]).toEqual([{ ...RICH, gold: 600, bag: [] }, 0, []])
})

it.each(['spent', 'left'])('a write that cannot reach the player is logged: %s', async (how) => {
  const { lab, room, join, events } = knightsLab()
  const [{ knight, player, page }] = [await join('ann'), await join('bob')]
  const old = knight()
  if (how === 'left') void page.leave()
  if (how === 'spent') {
    room().despawn(old)
    room().spawn('knight', { owner: player.seat }).gold = 3
  }
  await lab.run(200)
  old.gold = 0
  expect([events(), old.gold, character.of(player).gold]).toEqual([['saved-field-moved'], 0, how === 'spent' ? 3 : 10])
})

it.each([1, 0.5])('rules may move %d of the gold to a new entity by hand, and clear the old one', async (share) => {
  const { lab, room, join, events } = knightsLab()
  const { knight, player } = await join('ann')
  Object.assign(lab.host.runner.roomNamed('main')?.match.sim.world ?? expect.fail(), { strict: true })
  const old = knight()
  room().despawn(old)
  room().spawn('knight', { owner: player.seat }).gold = share * old.gold
  old.gold = 0
  expect([events(), character.of(player).gold]).toEqual([['saved-field-moved'], share * 10])
})

it('an entity can be looted right after it has lost its owner, and is empty from the next tick on', async () => {
  const { lab, join, events } = knightsLab()
  const { knight, player } = await join('ann')
  const old = knight()
  old.owner = 0
  old.gold -= 4
  await lab.run(100)
  expect([events(), old.gold, character.of(player).gold]).toEqual([[], 0, 6])
})

it("a player's other entities keep their own values when they stay behind", async () => {
  const { lab, room, join } = knightsLab({ ...declared, keepEntities: true })
  const [ann] = [await join('ann'), await join('bob')]
  const kept = [ann.knight(), room().spawn('knight', { owner: ann.player.seat, gold: 3 })]
  void ann.page.leave()
  await lab.run(200)
  expect(kept.map(({ gold }) => gold)).toEqual([0, 3])
})

it.each(['move', 'kill'] as const)('respawns and a death in steps survive a %s', async (way) => {
  const game = defineGame({
    id: 'cats',
    tickRate: 20,
    input: {},
    entities: {
      hero: {
        fields,
        step(hero, _input, ctx) {
          ctx.despawn(hero)
          if (hero.gold < 8) ctx.spawn('hero')
          earn(hero)
        },
      },
    },
  })
  const rules: object = { character: purse, savedFields }
  const resumeRig = new ResumeRig(game, rules, { game, rules })
  const { client, player } = await resumeRig.join('ann')
  resumeRig.room.spawn('hero', { owner: player.seat })
  // The steps of a silent player would wait for its inputs.
  resumeRig.owner?.server.play([client], 12)
  resumeRig[way]()
  expect(toPlain(resumeRig.room.spawn('hero', { owner: player.seat }))).toMatchObject({ gold: 9, bag: { length: 9 } })
  expect(resumeRig.log).not.toMatch(/differ|determin/)
})
