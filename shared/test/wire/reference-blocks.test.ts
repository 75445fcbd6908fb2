/** Checks that section 19 of PROTOCOL.md is complete: a decoder written from its text reads what the real encoder writes. */
import { describe, expect, it } from 'vitest'
import { rounds, searchRounds, searchSeed } from '../../../scripts/rigs/rounds.ts'
import type { CompiledGame } from '../../src/game/compiled-game.ts'
import {
  angle,
  bool,
  defineGame,
  enumeration,
  fixed,
  flags,
  float32,
  grid,
  int,
  list,
  ownerOnly,
  record,
  SeededRandom,
  serverOnly,
  teamOnly,
  textField,
} from '../../src/index.ts'
import { Simulation } from '../../src/sim/simulation.ts'
import { SnapshotDecoder } from '../../src/wire/snapshots/snapshot-decoder.ts'
import { SnapshotEncoder } from '../../src/wire/snapshots/snapshot-encoder.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'
import { cellsOfBlock } from './reference-blocks.ts'
import { CheckFailed, type Snapshot, Stranger } from './reference-decoder.ts'
import { Malformed, schemaHash, shapeOf, toRaw } from './reference-game.ts'
import { SnapshotTrainer } from './snapshots/snapshot-trainer.ts'
import { mayKnow } from './snapshots/snapshot-worlds.ts'

const SEAT = 1
const ODD = record({
  n: int(-(2 ** 31 - 1), 2 ** 31 - 1),
  on: bool(),
  turn: angle(8),
  mass: float32(),
  is: flags('a', 'b'),
  kind: enumeration('x', 'y', 'z'),
})
const CLIPS = { clips: true }
const GRIDS = {
  ground: grid(50, 40, int(-3, 100, { initial: 2 }), CLIPS),
  wide: grid(33, 20, int(0, 65_535), CLIPS),
  ore: grid(40, 9, serverOnly(int(0, 3)), CLIPS),
  lit: grid(40, 9, bool(true), CLIPS),
  depth: grid(20, 20, fixed(-1, 1, 1 / 4), CLIPS),
}

const makeGame = (grids: object, prior = '') =>
  defineGame({
    id: 'blocks',
    maxPlayers: 3,
    prior,
    input: {},
    grids,
    entities: {
      hero: {
        max: 5,
        fields: {
          path: list(int(0, 4_095), 60),
          notes: teamOnly(textField(20)),
          level: int(0, 9),
          odd: list(ODD, 9),
          name: textField(20),
          home: record({ x: int(0, 9), y: int(1, 9, { initial: 7 }) }),
          gold: ownerOnly(int(0, 99)),
          bag: ownerOnly(list(int(0, 3), 30)),
          goal: teamOnly(record({ x: int(0, 9), y: int(1, 9) })),
          route: teamOnly(list(int(0, 99), 12)),
          plan: serverOnly(list(int(0, 9), 4)),
        },
      },
    },
  })

type Some = (max: number) => number

function changeHero(hero, some: Some): void {
  for (const [items, top] of [
    [hero.path, 4_095],
    [hero.bag, 3],
    [hero.route, 99],
    [hero.plan, 9],
  ]) {
    for (let n = some(2) * some(6); n > 0 && items.length < items.max; n--)
      items.insert(some(1) ? items.length : some(items.length), some(top))
    for (let n = some(2) * some(3); n > 0 && items.length > 0; n--) items.removeAt(some(items.length - 1))
    if (items.length > 0 && some(2) === 0) items.set(some(items.length - 1), some(top))
    if (some(9) === 0) items.assign(items.toArray().reverse())
  }
  if (some(2) === 0) hero.odd.shift()
  else if (hero.odd.length < hero.odd.max)
    hero.odd.push({
      n: some(1) ? 2 ** 31 - 1 : -some(2 ** 31 - 1),
      on: some(1) === 1,
      turn: some(9),
      mass: some(99) / -7,
      is: { b: some(1) === 1 },
      kind: 'xyz'[some(2)],
    })
  if (hero.odd.length > 0 && some(1)) hero.odd.update(0, { turn: some(9) })
  for (const text of ['name', 'notes']) if (some(2) === 0) hero[text] = `${hero[text].slice(some(9), 9)}ü🦊${some(99)}`
  for (const place of [hero.home, hero.goal]) if (some(2) === 0) place.x = some(9)
  hero.level = some(9)
  hero.gold = some(1)
}

function paint(cells, { kind, rawMin, rawMax, step }, some: Some): void {
  const value = (max = rawMax - rawMin) => (kind === 'bool' ? some(1) === 1 : (rawMin + some(max)) * step)
  const [x, y] = [() => some(cells.width - 1), () => some(cells.height - 1)]
  for (let n = some(2) * some(9); n > 0; n--) cells.set(x(), y(), value())
  if (some(1)) cells.fill(x(), y(), some(3), some(3), value(2))
  if (some(2) === 0) cells.fill(x(), y(), some(40), some(40), value(2))
  if (some(7) === 0) for (let n = some(600); n > 0; n--) cells.set(x(), y(), value())
}

/** A world that changes at random. Each call of `next` returns what the encoder needs for a frame. */
function changingWorld(game: CompiledGame, seed: number) {
  const sim = new Simulation(game, {
    side: 'server',
    development: true,
    snapshots: new SnapshotRing(1, game.worldInts),
  })
  const { world } = sim
  const random = new SeededRandom(seed)
  const some = (max: number) => random.int(0, max)
  const next = (baseline: Int32Array | undefined) => {
    if (world.byName.hero.count < 5 && some(1)) world.spawn(0, world.takeId(), some(3))
    for (const hero of world.byName.hero) {
      changeHero(hero, some)
      if (some(14) === 0) world.despawn(hero)
    }
    for (const { name, grid } of game.entities) if (grid !== undefined) paint(world.byName[name], grid.cell, some)
    if (some(1)) world.ints[game.teams.base + 1 + some(2)] = some(4) === 0 ? 2 : 1
    sim.settle()
    const [current, plainTypes] = [world.ints.slice(), new Uint8Array(game.entities.length)]
    const rest = { tick: 1, heldAt: () => undefined, events: undefined, blocks: world.blocks }
    return { baseline, baselineTick: baseline ? 0 : 1, current, plainTypes, ...rest }
  }
  return { world, next, random }
}

function rawOf(field, value): number {
  if (field.kind === 'float32') return new Int32Array(Float32Array.of(value).buffer)[0]
  if (field.kind === 'enumeration') return field.names.indexOf(value)
  if (field.kind === 'flags') return field.names.reduce((raw, name, bit) => raw | (Number(value[name]) << bit), 0)
  return toRaw(field, Number(value))
}

/** The words of a list, record or text, from what game code reads. */
function wordsOf({ kind, parts }, value): number[] {
  if (kind === 'textField') return value.split('').map((unit) => unit.charCodeAt(0))
  const items = kind === 'record' ? [value] : value.toArray()
  return items.flatMap((item) => parts.map(({ name, field }) => rawOf(field, name === '' ? item : item[name])))
}

function expectSameWorld(game: CompiledGame, world, { tables }: Snapshot): void {
  const [type] = game.entities
  const known = [...world.byName.hero].map((hero) =>
    Object.fromEntries(
      type.fields
        .filter(({ field }) => shapeOf(type, field) && mayKnow(game, world.ints, SEAT, hero.owner, field.visibility))
        .map(({ name, field }) => [name, wordsOf(shapeOf(type, field), hero[name])]),
    ),
  )
  expect(tables[0].map(({ blocks }) => blocks)).toEqual(known)
  for (const chunks of game.entities.slice(1)) {
    const shape = shapeOf(chunks, chunks.fields[0].field)
    const [side, cells] = [2 ** shape.s, world.byName[chunks.name]]
    const across = Math.ceil(shape.width / side)
    expect(tables[chunks.index].length).toBe(across * Math.ceil(shape.height / side))
    const wrong = tables[chunks.index].filter(({ id, blocks }) => {
      if (shape.cell.visibility === 'server') return blocks !== undefined
      const n = id - (2 ** 30 - 1024 * (chunks.index + 1))
      return cellsOfBlock(shape, blocks.cells).some((value, cell) => {
        const x = (n % across) * side + (cell % side)
        const y = Math.floor(n / across) * side + Math.floor(cell / side)
        return value + shape.cell.rawMin !== rawOf(shape.cell, cells.get(x, y))
      })
    })
    expect(wrong.map(({ id }) => id)).toEqual([])
  }
}

/** Decodes frames against baselines of several ages, and returns the forms of changes that were in them. */
function follow(game: CompiledGame, seed: number, frames: number): string[] {
  const [encoder, stranger, told] = [new SnapshotEncoder(game), new Stranger(game), new Set<string>()]
  stranger.trace = (line) => told.add(line)
  const { world, next, random } = changingWorld(game, seed)
  let [sent, got] = [undefined, undefined]
  for (let n = 0; n < frames; n++) {
    const input = next(sent)
    const out = stranger.body(encoder.encodeBody(input).slice(), 1, got, undefined)
    stranger.tail(encoder.encodeTail(SEAT, sent, input.current, input.blocks).slice(), SEAT, got, out)
    expectSameWorld(game, world, out)
    if (random.next() < 0.7) [sent, got] = [input.current, { ...out, tick: 0 }]
  }
  return [...told].filter((line) => /^(body|tail) /.test(line))
}

describe('a client written only from PROTOCOL.md, in a game with lists, records, texts and grids', () => {
  const game = makeGame(GRIDS)
  const large = makeGame({ ground: grid(1_025, 1_024, int(0, 2), CLIPS) })

  it('computes the schema hash', () => {
    for (const each of [game, large, makeGame({})]) expect(schemaHash(each)).toBe(each.schemaHash)
  })

  it('decodes every form of a change, in bodies and in tails', { tags: ['long'] }, () => {
    const forms = new Set(
      Array.from({ length: searchRounds(6, 20, 200) }, (_, seed) => follow(game, searchSeed(seed), 14)).flat(),
    )
    const ofLists = ['item', 'item near the old one', 'jump', 'run'].flatMap((form) => [`body ${form}`, `tail ${form}`])
    expect([...forms].sort()).toEqual([...ofLists, 'body packed', 'body picture', 'body single cells'].sort())
  })

  it('decodes the larger chunks of a grid with over a million cells', { tags: ['long'] }, () => {
    expect(follow(large, 1, rounds(2, 3))).toContain('body single cells')
  })

  it('decodes with a prior, which packed chunks do not use', { tags: ['long'] }, () => {
    const [trainer, { next }] = [new SnapshotTrainer(game), changingWorld(game, 9)]
    let baseline: Int32Array | undefined
    for (let n = 0; n < 10; n++) {
      const input = next(baseline)
      trainer.body(input)
      trainer.tail(SEAT, baseline, input.current, input.blocks)
      baseline = input.current
    }
    const trained = makeGame(GRIDS, trainer.build())
    expect([1, 2, 3].flatMap((seed) => follow(trained, seed, 4))).toContain('body packed')
  })

  it('refuses the damaged bodies that the real decoder refuses', { tags: ['long'] }, () => {
    const [encoder, stranger] = [new SnapshotEncoder(game), new Stranger(game)]
    for (let seed = 0; seed < searchRounds(10, 30, 100); seed++) {
      const { next, random } = changingWorld(game, searchSeed(seed))
      const [decoder, baseline, out] = [new SnapshotDecoder(game), ...[0, 1].map(() => new Int32Array(game.worldInts))]
      const first = next(undefined)
      const full = encoder.encodeBody(first).slice()
      decoder.decodeBody(full, 0, full.length, undefined, 1, 1, baseline, undefined)
      const got = { ...stranger.body(full, 1, undefined, undefined), tick: 0 }
      const body = encoder.encodeBody(next(first.current)).slice()
      for (let n = 0; n < 20; n++) {
        const bytes = body.with(random.int(0, body.length - 1), random.int(0, 255))
        let theirs = 'ok'
        try {
          stranger.body(bytes, 1, got, undefined)
        } catch (error) {
          if (!(error instanceof Malformed || error instanceof CheckFailed)) throw error
          theirs = error instanceof Malformed ? 'malformed' : 'check-failed'
        }
        expect(theirs).toBe(decoder.decodeBody(bytes, 0, bytes.length, baseline, 0, 1, out, undefined))
      }
    }
  })
})
