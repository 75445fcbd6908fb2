import { inflateRawSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { defineGame, fixed, level, perLevel, privateInput, stick } from '../../src/index.ts'
import { packLevel, unpackLevel } from '../../src/level/level-codec.ts'
import { LevelDownload } from '../../src/level/level-download.ts'
import { MAX_LEVEL_JSON_BYTES } from '../../src/level/level-limits.ts'
import { Simulation } from '../../src/sim/simulation.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'
import { schemaHash } from '../wire/reference-game.ts'
import { strangersLevel } from '../wire/reference-level.ts'

const anyLevel = fc.jsonValue({ maxDepth: 4, stringUnit: 'binary' }).map((value) => ({ value }))
const numRuns = searchRounds(100, 300, 1_000)

/** The messages that bring `bytes`, as PROTOCOL.md describes them. */
function piecesOf({ bytes, hash }: { bytes: Uint8Array; hash: number }, pieceBytes: number): Uint8Array[] {
  return Array.from({ length: Math.ceil(bytes.length / pieceBytes) }, (_, n) => {
    const head = new Uint8Array(Uint32Array.of(hash, bytes.length, n * pieceBytes).buffer)
    return Uint8Array.of(7, ...head, ...bytes.subarray(n * pieceBytes, (n + 1) * pieceBytes))
  })
}

function download(messages: readonly Uint8Array[]): unknown[] {
  const results: unknown[] = []
  const receiver = new LevelDownload({
    send: () => {},
    use: (data) => results.push(data),
    end: ({ code }) => results.push(code),
  })
  for (const message of messages) receiver.receive(message)
  return results
}

describe('a packed level', () => {
  it('has the values of its JSON text, for the server, the SDK and a client that is written from PROTOCOL.md', async () => {
    const property = fc.property(anyLevel, fc.integer({ min: 1, max: 40 }), (given, pieceBytes) => {
      const packed = packLevel(given)
      const pieces = piecesOf(packed, pieceBytes)
      expect(JSON.stringify(packed.data)).toBe(JSON.stringify(given))
      expect(strangersLevel(pieces, inflateRawSync)).toEqual(packed.data)
      expect(download(pieces)).toEqual([packed.data])
    })
    await fc.assert(property, { numRuns })
  })

  it('has what a client gets, where JSON changes a value', () => {
    const { data } = packLevel({ zero: -0, missing: undefined, half: '\ud83d', third: 1 / 3 })
    expect(data).toStrictEqual({ zero: 0, half: '\ud83d', third: 1 / 3 })
  })

  it('is frozen, and so is what it was made of', () => {
    const given = { rows: [[1, 2]] }
    const data = packLevel(given).data as typeof given
    expect(() => data.rows[0]?.push(3)).toThrow(TypeError)
    expect(() => given.rows[0]?.push(3)).toThrow(TypeError)
  })

  it('is shared with equal levels of the process, and with no other', () => {
    const first = packLevel({ walls: [1, 2, 3] })
    expect(packLevel({ walls: [1, 2, 3] })).toBe(first)
    expect(unpackLevel(first.bytes.slice())).toBe(first)
    expect(packLevel({ walls: [1, 2, 4] }).data).toEqual({ walls: [1, 2, 4] })
  })

  it('never throws for damaged bytes or pieces, and then gives no other level', async () => {
    const change = fc.tuple(fc.nat(), fc.nat(), fc.integer({ min: 1, max: 255 }), fc.boolean())
    const property = fc.property(anyLevel, change, (given, [which, at, bits, isCut]) => {
      const packed = packLevel(given)
      const damaged = (bytes: Uint8Array) =>
        isCut
          ? bytes.slice(0, at % bytes.length)
          : bytes.map((byte, n) => (n === at % bytes.length ? byte ^ bits : byte))
      expect(unpackLevel(damaged(packed.bytes))).not.toBe(packed)
      const pieces = piecesOf(packed, 16).map((piece, n, { length }) => (n === which % length ? damaged(piece) : piece))
      for (const result of download(pieces)) expect([packed.data, 'MALFORMED', 'RESUME_REFUSED']).toContain(result)
    })
    await fc.assert(property, { numRuns })
  })

  it('is used once if pieces come twice, and is not mixed with another one', () => {
    const [one, other] = [packLevel({ name: 'the first level' }), packLevel({ name: 'the other level' })]
    expect(download([...piecesOf(one, 8).slice(0, 2), ...piecesOf(one, 8), ...piecesOf(one, 8)])).toEqual([one.data])
    expect(download([...piecesOf(one, 99), ...piecesOf(other, 99)])).toEqual([one.data, 'RESUME_REFUSED'])
  })
})

describe('a level is refused', () => {
  const circle: Record<string, unknown> = {}
  circle.self = circle

  it.each([
    [7, 'the level is 7'],
    [{ layers: [{ tiles: new Uint8Array(1) }] }, 'level.layers[0].tiles is of the class Uint8Array'],
    [{ doors: new Map() }, 'level.doors is of the class Map'],
    [{ far: [Number.POSITIVE_INFINITY] }, 'level.far[0] is Infinity'],
    [{ gaps: [undefined] }, 'level.gaps[0] is undefined'],
    [{ at: () => 0 }, 'level.at is a function'],
    [Promise.resolve({}), 'level is a Promise'],
    [circle, 'contains itself'],
  ])('with the place of what is no plain data: %#', (given, text) => {
    expect(() => packLevel(given)).toThrow(text)
  })

  it('if it is too large', { tags: ['long'] }, () => {
    expect(() => packLevel({ text: 'a'.repeat(MAX_LEVEL_JSON_BYTES) })).toThrow(/TOO_LARGE.*33554432 are the most/)
  })

  it('if it stands in the definition itself', () => {
    const definition = { id: 'walls', input: {}, entities: {}, level: { walls: [] } as never }
    expect(() => defineGame(definition)).toThrow(/walls\.level is not a declaration/)
  })
})

it('perLevel computes once for each level', () => {
  let calls = 0
  const twice = perLevel(({ size }: { size: number }) => 2 * size + 0 * calls++)
  const [small, large] = [{ size: 1 }, { size: 5 }]
  expect([twice(small), twice(large), twice(small), calls]).toEqual([2, 10, 2, 2])
  expect(() => twice(undefined as never)).toThrow(/got undefined instead of a level/)
})

it('ctx.seenBy moves entities by the level, as a screen did that had no newer snapshot', () => {
  const seen: number[] = []
  const game = defineGame({
    id: 'belts',
    level: level<{ push: number }>(),
    input: {},
    entities: {
      box: {
        fields: { x: fixed(0, 64, 1) },
        motion(box, _held, _dt, { push }) {
          box.x += push
        },
      },
      viewer: { fields: {}, step: (viewer, _input, ctx) => void seen.push(ctx.seenBy(viewer).world.box.at(0).x) },
    },
  })
  const snapshots = new SnapshotRing(4, game.worldInts)
  const sim = new Simulation(game, { side: 'server', development: true, snapshots })
  sim.world.level = { push: 7 }
  sim.world.spawn(0, 1, 0)
  sim.world.spawn(1, 2, 1)
  sim.settle()
  snapshots.put(0, sim.world.ints)
  sim.inputs.setStamp(1, 0, 0, 3)
  sim.step(1)
  expect(seen).toEqual([21])
})

describe('defineGame', () => {
  const input = { move: stick(), look: stick(), aim: privateInput(stick()) }
  const fields = { x: fixed(0, 64, 1 / 8) }
  const sharedOf = ({ levels }: { levels: readonly { name: string; shared: boolean }[] }) => [
    ...new Set(levels.filter(({ shared }) => shared).map(({ name }) => name)),
  ]

  it('sends clients all inputs that are not private if a motion reads the level, and else those that it reads', () => {
    const gameWith = (readsLevel: boolean) =>
      defineGame({
        id: 'ice',
        level: level<{ ice: boolean }>(),
        input,
        entities: {
          dot: {
            fields,
            motion(dot, held, _dt, ground) {
              dot.x += readsLevel && ground.ice ? held.look.x : held.move.x
            },
          },
        },
      })
    expect(sharedOf(gameWith(true))).toEqual(['move', 'look'])
    expect(sharedOf(gameWith(false))).toEqual(['move'])
  })

  it('gives a game with a level another schema, so that a page without one cannot join', () => {
    const plain = { id: 'dots', input: {}, entities: {} }
    const game = defineGame({ ...plain, level: level() })
    expect(game.schemaHash).not.toBe(defineGame(plain).schemaHash)
    expect(schemaHash(game)).toBe(game.schemaHash)
  })
})
