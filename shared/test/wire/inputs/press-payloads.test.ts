/** The values of presses in input messages, and in the definition of a game. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { searchRounds } from '../../../../scripts/rigs/rounds.ts'
import { ByteReader } from '../../../src/bytes/byte-reader.ts'
import { ByteWriter } from '../../../src/bytes/byte-writer.ts'
import { hashText } from '../../../src/bytes/hash.ts'
import { defineGame } from '../../../src/definition/define-game.ts'
import { ownerOnly } from '../../../src/definition/visibility-modifiers.ts'
import { angle, bool, entityRef, enumeration, float32, int } from '../../../src/fields/field.ts'
import { press } from '../../../src/game/input.ts'
import { gameFromDescription } from '../../../src/upgrade/game-from-schema.ts'
import { describeGame, GAME_DESCRIPTION } from '../../../src/upgrade/schema-description.ts'
import { InputCodec } from '../../../src/wire/inputs/input-codec.ts'
import { createInputHead } from '../../../src/wire/inputs/input-header.ts'
import { InputRing } from '../../../src/wire/inputs/input-ring.ts'
import { schemaText } from '../reference-game.ts'
import { writeInputs } from '../reference-messages.ts'

const game = defineGame({
  id: 'orders',
  input: {
    go: press({ x: int(-5, 800), run: bool(), far: int(-2_147_483_647, 2_147_483_647) }),
    jump: press(),
    cast: press({ aim: angle(10), target: entityRef(), spell: enumeration('fire', 'ice', 'wind') }),
  },
  entities: {},
})
const codec = new InputCodec(game)
const TICK = 100

/** For each kind of press, the raw values of its presses so far, oldest first. */
const anyPresses = fc.tuple(
  ...game.presses.map(({ values = [] }) =>
    fc.array(fc.tuple(...values.map(({ field }) => fc.integer({ min: field.rawMin, max: field.rawMax }))), {
      maxLength: 40,
      size: 'max',
    }),
  ),
)

/** Returns the message of a client that has made these presses, and knows of none that the server has. */
function encode(presses: readonly (readonly number[])[][]): Uint8Array {
  const ring = new InputRing(game)
  const row = ring.rowOffset(ring.slotFor(TICK))
  for (const kind of game.presses) {
    const made = presses[kind.index] ?? []
    ring.rows[row + kind.index] = made.length
    if (kind.values !== undefined) for (const [n, raw] of made.entries()) ring.pressLog?.put(kind, n + 1, raw, 0)
  }
  const bytes = new Uint8Array(2_048)
  const writer = new ByteWriter().start(bytes)
  codec.encode(writer, ring, { ...createInputHead(game), newestTick: TICK })
  return bytes.slice(0, writer.position)
}

function decode(bytes: Uint8Array) {
  const ring = new InputRing(game)
  const result = codec.decode(new ByteReader().start(bytes), createInputHead(game), ring, TICK)
  const known = game.presses.map((kind) => {
    const found: number[][] = []
    for (let number = 1; kind.values !== undefined && number <= ring.newestCounter(kind.index); number++) {
      const at = ring.pressLog?.find(kind, number) ?? -1
      if (at >= 0) found.push([...(ring.pressLog?.ints.subarray(at, at + kind.values.length) ?? [])])
    }
    return found
  })
  return { result, known, ring }
}

describe('the values of presses in an input message', () => {
  it('are restored for the newest 32 presses, from the bytes that PROTOCOL.md describes', async () => {
    const property = fc.property(anyPresses, (presses) => {
      const sent = presses.map((made, index) => (game.presses[index]?.values === undefined ? [] : made.slice(-32)))
      const bytes = encode(presses)
      expect(decode(bytes)).toMatchObject({ result: 'ok', known: sent })
      const head = { ack: undefined, holdMs: 0, delayMs: 0, needsFull: false, wide: false, suspects: [] }
      const counters = presses.map(({ length }) => length)
      const input = { tick: TICK, levels: [], presses: counters, stamp: undefined, pressStamps: [] }
      expect(writeInputs(game, head, [input], sent).subarray(1)).toEqual(bytes)
    })
    await fc.assert(property, { numRuns: searchRounds(30, 90, 2_000) })
  })

  it('never throw if they are damaged: they are refused and change nothing, or they are in range', async () => {
    const property = fc.property(anyPresses, fc.nat(), fc.nat(255), fc.nat(3), (presses, place, byte, cut) => {
      const bytes = encode(presses)
      bytes[place % bytes.length] = byte
      const { result, known, ring } = decode(bytes.subarray(0, bytes.length - (cut === 3 ? 1 : 0)))
      if (result !== 'ok') expect(ring.pressLog?.ints.every((int) => int === 0)).toBe(true)
      for (const { index, values = [] } of game.presses) {
        for (const raw of known[index] ?? [])
          expect(values.every(({ field }, n) => (raw[n] ?? 0) >= field.rawMin && (raw[n] ?? 0) <= field.rawMax)).toBe(
            true,
          )
      }
    })
    await fc.assert(property, { numRuns: searchRounds(150, 450, 5_000) })
  })
})

describe('a game whose presses have values', () => {
  const define = (input: object) => () => defineGame({ id: 'bad', input: input as never, entities: {} })
  const many = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, n) => [`v${n}`, bool()]))

  it('has them in its schema hash and in its description', () => {
    expect(hashText(schemaText(game))).toBe(game.schemaHash)
    const description = describeGame(game)
    expect(GAME_DESCRIPTION(description)).toEqual(description)
    expect(gameFromDescription(description).presses).toEqual(game.presses)
  })

  it.each([
    [{ go: press({}) }, 'bad.input.go has 0 entries. Declare 1 to 16.'],
    [{ go: press(many(17)) }, 'bad.input.go has 17 entries. Declare 1 to 16.'],
    [{ go: press(int(0, 9) as never) }, 'bad.input.go has values without names.'],
    [{ go: press({ x: float32() }) }, 'bad.input.go.x cannot be a value of a press.'],
    [{ go: press({ x: ownerOnly(int(0, 9)) as never }) }, 'bad.input.go.x cannot be a value of a press.'],
    [Object.fromEntries([...'abcde'].map((name) => [name, press(many(13))])), 'have 65 values together.'],
  ])('is refused if they cannot be sent (%#)', (input, problem) => {
    expect(define(input)).toThrow(problem)
  })
})
