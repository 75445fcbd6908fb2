import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  angle,
  axis,
  bool,
  defineGame,
  enumeration,
  type Field,
  fixed,
  flags,
  float32,
  int,
  press,
  teamOnly,
} from '../../src/index.ts'
import { type CompiledGame, Replica, readerOf, SEAT_PRESENT } from '../../src/internal.ts'
import { runToCompletion } from '../../src/time/incremental-work.ts'
import { convertibleShare, convertValue } from '../../src/upgrade/convert-value.ts'
import { gameFromDescription } from '../../src/upgrade/game-from-schema.ts'
import { SchemaConversion } from '../../src/upgrade/schema-conversion.ts'
import { describeGame, GAME_DESCRIPTION } from '../../src/upgrade/schema-description.ts'
import { upgradeMatch } from '../../src/upgrade/upgrade-match.ts'
import type { UntypedUpgrade } from '../../src/upgrade/upgrade-rules.ts'
import { pressOffset } from '../../src/world/input-view.ts'

const HEAD = { historyTicks: 1 }

const OLD = defineGame({
  id: 'g',
  build: 'one',
  maxPlayers: 4,
  input: { move: axis(), jump: press(), fire: press() },
  attributes: { room: { round: 0, gone: '' }, player: { team: 0 } },
  entities: {
    rock: { fields: { size: int(0, 9) } },
    hero: { fields: { hp: int(0, 100), mood: enumeration('calm', 'angry'), is: flags('wet', 'hot'), gone: bool() } },
  },
})

/** A player in seat 3, with two heroes. */
function oldMatch(): Replica {
  const match = new Replica(OLD, HEAD)
  const { world } = match.sim
  world.ints[OLD.seatBase + SEAT_PRESENT * OLD.seatRows + 3] = 1
  world.ints[pressOffset(OLD, 1) + 3] = 7
  world.spawn(0, world.takeId(), 0)
  world.assign(world.spawn(1, world.takeId(), 3), { hp: 40, mood: 'angry', is: { wet: true, hot: true } })
  world.assign(world.spawn(1, world.takeId(), 0), { hp: 90 })
  world.settle()
  match.book.apply(['attr', 0, { set: { round: 2, gone: 'x', undeclared: 1 } }])
  match.book.apply(['join', 3, 'ann'])
  match.book.apply(['attr', 3, { set: { team: 1 } }])
  return match
}

function upgraded(changes: object, functions: UntypedUpgrade = {}, fields: Record<string, Field> = {}, max = 8) {
  const to: CompiledGame = defineGame({
    id: 'g',
    input: { fire: press() },
    entities: { hero: { max, fields } },
    ...changes,
  })
  const next = new Replica(to, HEAD)
  runToCompletion(
    upgradeMatch(oldMatch(), next, new SchemaConversion({ from: describeGame(OLD), to, own: functions }), () => {}),
  )
  const heroes = [...next.sim.world.table(0)] as unknown as Record<string, unknown>[]
  return { next, to, heroes }
}

it('values carry over by their names, added ones get their initial value, and removed ones go', () => {
  const fields = {
    mana: int(0, 9, { initial: 4 }),
    mood: enumeration('sad', 'angry', 'calm'),
    is: flags('hot', 'cold'),
    hp: fixed(0, 200, 0.1),
  }
  const attributes = { room: { round: 0, map: 'plain' }, player: { team: 0, name: '' } }
  const { next, to, heroes } = upgraded({ attributes }, {}, fields)
  expect(heroes.map(({ id, owner, hp, mood, mana }) => [id, owner, hp, mood, mana])).toEqual([
    [2, 3, 40, 'angry', 4],
    [3, 0, 90, 'calm', 4],
  ])
  expect(heroes.map(({ is }) => is as { hot: boolean; cold: boolean }).map(({ hot, cold }) => [hot, cold])).toEqual([
    [true, false],
    [false, false],
  ])
  expect([next.sim.world.ints[pressOffset(to, 0) + 3], next.sim.world.takeId()]).toEqual([7, 4])
  expect(next.book.attributes).toEqual({ round: 2, map: 'plain', undeclared: 1 })
  expect(next.book.players.get(3)).toEqual({ seat: 3, id: 'ann', attributes: { team: 1, name: '' } })
})

it('teams carry over between versions with teamOnly fields, and begin at 0 in the first one', () => {
  const first = upgraded({}, {}, { hp: teamOnly(int(0, 100)) })
  expect([first.heroes[0]?.hp, first.to.teams?.of(first.next.sim.world.ints, 3)]).toEqual([40, 0])
  first.next.sim.world.ints[(first.to.teams?.base ?? 0) + 3] = 9
  const from = describeGame(first.to)
  const old = new Replica(gameFromDescription(from), HEAD)
  old.sim.world.load(first.next.sim.world.ints)
  expect(readerOf(GAME_DESCRIPTION)(JSON.parse(JSON.stringify(from)))).toEqual(from)
  for (const hp of [teamOnly(int(0, 200)), int(0, 200)]) {
    const to = defineGame({ id: 'g', maxPlayers: 3, input: { move: axis() }, entities: { hero: { fields: { hp } } } })
    const next = new Replica(to, HEAD)
    runToCompletion(upgradeMatch(old, next, new SchemaConversion({ from, to, own: {} }), () => {}))
    expect(Reflect.get(next.sim.world.table(0).at(0), 'hp')).toBe(40)
    expect(to.teams?.of(next.sim.world.ints, 3)).toBe(hp.visibility === 'team' ? 9 : undefined)
  }
})

it('functions get the old values and what has changed, and set what does not carry over', () => {
  const seen: unknown[] = []
  const functions: UntypedUpgrade = {
    entities: {
      hero(old, hero, from) {
        seen.push([old.id, hero.hp, from])
        hero.hp = Number(old.hp) / 2
      },
    },
    playerAttributes(old, player) {
      player.team = old.team === 1 ? 'red' : 'blue'
    },
  }
  const { next, heroes } = upgraded({ attributes: { player: { team: '' } } }, functions, { hp: int(0, 50) })
  const from = { build: 'one', changed: ['hp'] }
  expect(seen).toEqual([
    [2, 40, from],
    [3, undefined, from],
  ])
  expect([heroes.map(({ hp }) => hp), next.book.players.get(3)?.attributes]).toEqual([[20, 45], { team: 'red' }])
})

const setsTooMuch: UntypedUpgrade = { entities: { hero: (_, hero) => Object.assign(hero, { hp: 51 }) } }

it.each([
  ['seat 3 is in use', () => upgraded({ maxPlayers: 2 })],
  ['there are 2 entities of the type "hero"', () => upgraded({}, {}, {}, 1)],
  ['hero.hp is 90, which int(0, 50) cannot hold', () => upgraded({}, { entities: { hero() {} } }, { hp: int(0, 50) })],
  ['hero.hp is 40, which bool() cannot hold', () => upgraded({}, {}, { hp: bool() })],
  ['hero.mood is "angry"', () => upgraded({}, {}, { mood: enumeration('calm', 'sad') })],
  ['hero.hp is 51, but the field allows 0 to 50', () => upgraded({}, setsTooMuch, { hp: int(0, 50) })],
  ['the attribute "round" was number, but now string', () => upgraded({ attributes: { room: { round: '' } } })],
])('a match is refused if %s', (why, upgrade) => {
  expect(upgrade).toThrow(why)
})

it('a description survives JSON, and gives the memory of its game', () => {
  const read = readerOf(GAME_DESCRIPTION)(JSON.parse(JSON.stringify(describeGame(OLD))))
  expect(read).toEqual(describeGame(OLD))
  const placesOf = (game: CompiledGame) => [
    game.worldInts,
    game.entities.map(({ fields }) => fields.map(({ offset }) => offset)),
  ]
  expect(read && placesOf(gameFromDescription(read))).toEqual(placesOf(OLD))
})

it('a change counts as harmless exactly if every value of the old field carries over', async () => {
  const numbers = fc
    .tuple(fc.integer({ min: -20, max: 20 }), fc.integer({ min: 1, max: 40 }), fc.constantFrom(0.1, 0.25, 0.5, 1, 3))
    .map(([low, steps, step]) => fixed(low * step, (low + steps) * step, step))
  const fields = fc.oneof(numbers, fc.integer({ min: 4, max: 7 }).map(angle))
  await fc.assert(
    fc.property(fields, fc.oneof(fields, fc.constant(float32())), (from, to) => {
      const raws = Array.from({ length: from.rawMax - from.rawMin + 1 }, (_, n) => from.rawMin + n)
      expect(convertibleShare(from, to) === 'all').toBe(raws.every((raw) => convertValue(from, to, raw) !== undefined))
    }),
    { seed: 1, numRuns: 1_000 },
  )
})
