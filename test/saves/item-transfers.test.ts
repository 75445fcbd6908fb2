/** Saved fields move at the moment of a spawn, despawn or change of owner. Each write counts once, or throws. */
import * as fc from 'fast-check'
import { angle, defineCharacter, defineGame, defineRules, float32, int, list, toPlain } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { ResumeRig } from '../resume/resume-rig.ts'
import { ALL, knights, NEW, RICH, stored } from './knights.ts'
import { character, declared, type Knight, type KnightRoom, knightsLab, withAnn } from './knights-lab.ts'

const SEATS = [1, 2]
const fields = { gold: int(0, 999), bag: list(int(0, 9), 99) }
const savedFields = { hero: ['gold', 'bag'] } as const
const purse = defineCharacter({ initial: { gold: 1, bag: [1] } })

const action = fc.record({
  kind: fc.constantFrom('spawn', 'spawn', 'despawn', 'despawn', 'give', 'earn', 'earn', 'earn', 'change', 'read'),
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
  canSpawn(type: 'hero'): boolean
  spawn(type: 'hero', values: { owner: number }): Hero
  despawn(hero: object): void
}

function earn(to: Pick<Hero, 'gold' | 'bag'>): void {
  to.gold += 1
  to.bag.push(1)
}

interface Characters {
  change(seat: number): void
  goldOf(seat: number): number
}

/** The entities that have held a player's values in this transaction. They may still show them. */
const holders = new Set<Hero>()

/** Runs actions, and returns what each seat must own afterwards. `met` collects the kinds of writes. */
function act(by: Actor, actions: Action[], before: number[], met: Set<string>, characters?: Characters) {
  const [owned, heroes] = [[...before], [...by.world.hero]]
  const seatOf = (hero: Hero) => (by.world.hero.ownedBy(hero.owner) === hero ? hero.owner : 0)
  const count = (seat: number) => owned.splice(seat, 1, (owned[seat] ?? 0) + 1)
  function write(hero: Hero): void {
    if (seatOf(hero) === 0 && hero.alive && !holders.has(hero)) return
    met.add(`${characters ? 'rules' : 'steps'}, alive: ${hero.alive}, holds: ${seatOf(hero) > 0}`)
    if (seatOf(hero) > 0) {
      earn(hero)
      count(seatOf(hero))
    } else for (const loot of [() => (hero.gold = 0), () => hero.bag.push(1)]) expect(loot).toThrow('Take the loot')
  }
  for (const { kind, seat, pick } of actions) {
    for (const one of by.world.hero) if (seatOf(one) > 0) holders.add(one)
    const hero = heroes[pick % heroes.length]
    if (kind === 'spawn') heroes.push(...(by.canSpawn('hero') ? [by.spawn('hero', { owner: seat })] : []))
    else if (kind === 'read' && characters && seat > 0) expect(characters.goldOf(seat)).toBe(owned[seat])
    else if (kind === 'change' && characters && seat > 0) {
      characters.change(seat)
      count(seat)
    } else if (hero && kind === 'despawn') by.despawn(hero)
    else if (hero?.alive && kind === 'give') hero.owner = seat
    else if (hero) write(hero)
    for (const one of by.world.hero)
      if (seatOf(one) > 0 || !holders.has(one))
        expect([one.gold, one.bag.length]).toEqual(Array(2).fill(owned[seatOf(one)]))
  }
  return owned
}

const call = fc.record({ actions: fc.array(action, { maxLength: 10 }), fails: fc.constantFrom(false, false, true) })
const script = fc.array(call, { minLength: 3, maxLength: 3 })
const scripts = fc.record({ rules: script, steps: script, commands: script })
type Scripts = typeof scripts extends fc.Arbitrary<infer Value> ? Value : never

/** Plays one call of each script in each tick. A throw in the steps or in the command undoes both. */
async function play(given: Scripts, max: number, development: boolean, met: Set<string>) {
  const left = structuredClone(given)
  const errors: string[] = []
  const players: Parameters<typeof purse.of>[0][] = []
  const playerAt = (seat: number) => players[seat - 1] ?? expect.fail()
  const characters: Characters = {
    change: (seat) => purse.change(playerAt(seat), earn),
    goldOf: (seat) => purse.of(playerAt(seat)).gold,
  }
  let isPlaying = false
  let owned = [0, 1, 1]
  /** The steps of a tick can run several times. */
  let now = { tick: 0, before: owned, steps: left.steps.at(9), commands: left.commands.at(9) }
  function run(name: string, by: Actor, one: Scripts['rules'][number] | undefined, undone: number[]): void {
    if (name !== 'commands') holders.clear()
    owned = act(by, one?.actions ?? [], owned, met, name === 'steps' ? undefined : characters)
    if (one?.fails !== true) return
    met.add(`${name} fail`)
    owned = undone
    throw new Error('on purpose')
  }
  const game = defineGame({
    id: 'handovers',
    tickRate: 20,
    input: {},
    commands: { next: {} },
    entities: { hero: { max, fields } },
    step(_world, ctx) {
      if (ctx.predicting || !isPlaying) return
      if (now.tick !== ctx.tick)
        now = { tick: ctx.tick, before: owned, steps: left.steps.shift(), commands: left.commands.shift() }
      owned = now.before
      run('steps', ctx, now.steps, now.before)
      ctx.command('next', {})
    },
  })
  const rules = defineRules(game, {
    character: purse,
    savedFields,
    rests: false,
    onJoin(room, player) {
      players.push(player)
      room.spawn('hero', { owner: player.seat })
    },
    onTick: (room) => run('rules', room, isPlaying ? left.rules.shift() : undefined, owned),
    commands: { next: (room) => run('commands', room, now.commands, now.before) },
  })
  const lab = new Lab({
    game,
    rules,
    seed: 1,
    development,
    syncTest: development,
    authenticate: ({ auth }) => auth,
    log({ level, message }) {
      if (level === 'error' && !message.includes('on purpose')) errors.push(message)
    },
  })
  for (const seat of SEATS) await lab.join({ auth: `p${seat}`, path: { rttMs: 2 }, displayHz: 0 })
  isPlaying = true
  await lab.run(500)
  lab.host.close()
  await lab.run(100)
  expect([errors, left]).toEqual([[], { rules: [], steps: [], commands: [] }])
  for (const seat of SEATS)
    expect(stored(lab.database, `p${seat}`)).toEqual({ gold: owned[seat], bag: Array(owned[seat]).fill(1) })
}

it('each write counts once or throws, in any order of spawns, despawns, changes of owner and failed calls', async () => {
  const met = new Set<string>()
  // In the small tables, spawns take the rows of despawned entities.
  await fc.assert(
    fc.property(scripts, fc.constantFrom(2, 4, 64), fc.boolean(), (given, max, development) =>
      play(given, max, development, met),
    ),
    { numRuns: searchRounds(15, 150, 4_000), plugins: [fc.unbiased()] },
  )
  expect(met.size).toBe(9)
})

it('a despawned entity keeps its last values, and refuses writes to saved fields of all kinds', async () => {
  const more = { yaw: -Math.PI / 2, weight: 1.5 }
  const hero = defineCharacter({ initial: { ...NEW, yaw: 0, weight: 0 } })
  const rules = { ...declared, character: hero, savedFields: { knight: [...ALL, 'yaw', 'weight'] as never } }
  const { lab, room, join } = knightsLab(rules, undefined, knights({ yaw: angle(8), weight: float32() }))
  const { knight, player } = await join('ann')
  await lab.run(5_000)
  expect(room().stats.isResting).toBe(true)
  const old = room().call(() => Object.assign(knight(), RICH, more))
  room().call(() => room().despawn(old))
  const fresh = room().call(() => room().spawn('knight', { owner: player.seat }))
  for (const [name, value] of Object.entries({ ...NEW, yaw: 0, weight: 0 }))
    expect(() => room().call(() => Reflect.set(old, name, value))).toThrow(`the saved field knight.${name} was written`)
  for (const part of [
    () => room().call(() => (old.marks.cursed = false)),
    () => room().call(() => (old.home.x = 0)),
    () => room().call(() => old.bag.pop()),
  ])
    expect(part).toThrow('this entity is despawned')
  room().call(() => fresh.bag.clear())
  expect(toPlain(old)).toMatchObject({ ...RICH, ...more })
  expect(hero.of(player)).toEqual({ ...RICH, ...more, bag: [] })
})

it('a player keeps its lists and strings through a long time without an entity', async () => {
  const { lab, room, join } = knightsLab({ ...declared, rests: false }, withAnn(RICH))
  const { knight, player } = await join('ann')
  room().call(() => room().despawn(knight()))
  await lab.run(10_000)
  expect(toPlain(room().call(() => room().spawn('knight', { owner: player.seat })))).toMatchObject(RICH)
})

const take = (knight: Knight, gold: number) => Object.assign(knight, { gold: knight.gold - gold })

type Looting = (room: KnightRoom, old: Knight, seat: number) => unknown

/** Runs `loot` as a call of the rules, and returns the errors that the server logs. */
async function looted(loot: Looting) {
  let run = (_room: KnightRoom) => {}
  const made = knightsLab({ ...declared, rests: false, onTick: (room) => run(room) }, withAnn(RICH))
  const ann = await made.join('ann')
  const old = ann.knight()
  run = (room) => {
    run = () => {}
    loot(room, old, ann.player.seat)
  }
  await made.lab.run(200)
  return { ...made, ...ann, old, errors: made.lines.map(({ message }) => message).join() }
}

it.each<[string, string, Looting]>([
  ['a despawned entity', 'is despawned', (room, old) => [room.despawn(old), take(old, RICH.gold)]],
  ['a disowned entity', 'no longer holds', (_, old) => [Object.assign(old, { owner: 0 }), old.bag.pop()]],
  [
    'the old entity after a copy by hand',
    'is despawned',
    (room, old, owner) => [room.despawn(old), take(room.spawn('knight', { owner }), 500), take(old, RICH.gold)],
  ],
  [
    'a new entity before the despawn of the old one',
    'would overwrite it',
    (room, old, owner) => [Object.assign(room.spawn('knight', { owner }), { gold: 0 }), room.despawn(old)],
  ],
  [
    'the values of a spawn',
    'Leave gold out of `spawn`',
    (room, old, owner) => [room.despawn(old), room.spawn('knight', { owner, gold: old.gold / 2 })],
  ],
])('loot that is taken from %s fails the whole call', async (_, cause, loot) => {
  const { room, old, player, errors } = await looted((room, old, seat) => {
    room.spawn('knight', { gold: old.gold })
    loot(room, old, seat)
  })
  expect(errors).toContain(cause)
  expect([[...room().world.knight], character.of(player)]).toEqual([[old], RICH])
  room().call(() => (old.gold = 5))
  expect(character.of(player).gold).toBe(5)
})

it.each<[string, Looting]>([
  ['before the despawn', (room, old) => [take(old, 400), room.despawn(old)]],
  ['after the respawn', (room, old, owner) => [room.despawn(old), take(room.spawn('knight', { owner }), 400)]],
  ['from a respawned copy', (room, old) => [room.despawn(old), take(room.spawn('knight', { ...toPlain(old) }), 400)]],
  [
    'from the character',
    (room, old, seat) => [
      room.despawn(old),
      character.change(room.players.get(seat) ?? expect.fail(), (data) => (data.gold -= 400)),
    ],
  ],
])('loot that is taken %s counts', async (_, loot) => {
  const { player, errors } = await looted(loot)
  expect([errors, character.of(player).gold]).toEqual(['', 600])
})

it('a disowned entity has values of its own once the call has ended', async () => {
  const { room, old, player, errors } = await looted((_, knight) => (knight.owner = 0))
  expect([errors, old.gold, old.bag.length]).toEqual(['', 0, 0])
  room().call(() => (old.gold = 5))
  expect(character.of(player)).toEqual(RICH)
})

it.each(['despawned', 'left', 'kept'])('nothing can be taken from an entity much later: %s', async (how) => {
  const { lab, room, join } = knightsLab({ ...declared, keepEntities: how === 'kept' }, withAnn(RICH))
  const [{ knight, player, page }] = [await join('ann'), await join('bob')]
  const old = knight()
  if (how === 'despawned') room().call(() => room().despawn(old))
  else void page.leave()
  await lab.run(5_000)
  expect(() => room().call(() => (old.gold -= 400))).toThrow(how === 'kept' ? 'OUT_OF_RANGE' : 'Take the loot before')
  expect(character.of(player)).toEqual(RICH)
})

it('a second entity that will be sorted before the holder cannot get values of its own', async () => {
  const game = defineGame({
    id: 'cats',
    input: {},
    entities: { hero: { fields }, egg: { fields: {}, step: (egg, _, ctx) => [ctx.spawn('hero'), ctx.despawn(egg)] } },
  })
  const match = testMatch(game, { character: purse, savedFields })
  const { seat: owner } = await match.join()
  match.room.call(() => match.room.spawn('egg', { owner }))
  await match.run(200)
  expect(() => match.room.call(() => match.room.spawn('hero', { owner, gold: 7 }))).toThrow('would overwrite it')
  expect(() => match.room.call(() => (match.room.spawn('hero', { owner }).gold = 7))).toThrow('would overwrite it')
})

it('a call that reads a changed character and fails leaves nothing to save', async () => {
  const { lab, database, errors } = await looted((room, old, seat) => {
    old.gold = 1
    character.of(room.players.get(seat) ?? expect.fail())
    room.despawn(old)
    throw new Error('on purpose')
  })
  expect([errors, lab.host.runner.roomNamed('main')?.saves?.run.isUnsaved]).toEqual([
    expect.stringContaining('on purpose'),
    false,
  ])
  await lab.run(2_500)
  expect(stored(database, 'ann')).toEqual(RICH)
})

it("a player's other entities keep their own values when they stay behind", async () => {
  const { lab, room, join } = knightsLab({ ...declared, keepEntities: true })
  const [ann] = [await join('ann'), await join('bob')]
  const kept = [ann.knight(), room().call(() => room().spawn('knight', { owner: ann.player.seat, gold: 3 }))]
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
          earn(hero)
          ctx.despawn(hero)
          if (hero.gold < 9) ctx.spawn('hero')
        },
      },
    },
  })
  const rules: object = { character: purse, savedFields }
  const resumeRig = new ResumeRig(game, rules, { game, rules })
  const { client, player } = await resumeRig.join('ann')
  resumeRig.room.call(() => resumeRig.room.spawn('hero', { owner: player.seat }))
  // The steps of a silent player would wait for its inputs.
  resumeRig.owner?.server.play([client], 12)
  resumeRig[way]()
  expect(toPlain(resumeRig.room.call(() => resumeRig.room.spawn('hero', { owner: player.seat })))).toMatchObject({
    gold: 9,
    bag: { length: 9 },
  })
  expect(resumeRig.log).not.toMatch(/differ|determin/)
})
