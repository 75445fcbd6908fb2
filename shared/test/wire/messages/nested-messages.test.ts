/** Lists, records and bytes in messages, and the declaration of requests. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { searchRounds } from '../../../../scripts/rigs/rounds.ts'
import { hashText } from '../../../src/bytes/hash.ts'
import type { CompiledMessage } from '../../../src/game/compiled-game.ts'
import { checkedSizeOf } from '../../../src/game/message-size.ts'
import {
  bool,
  bytes,
  defineGame,
  enumeration,
  fixed,
  float32,
  int,
  list,
  ownerOnly,
  record,
  request,
  text,
  textField,
} from '../../../src/index.ts'
import { PendingRequests } from '../../../src/requests/pending-requests.ts'
import { describeGame, GAME_DESCRIPTION } from '../../../src/upgrade/schema-description.ts'
import { decodeControl, encodeControl } from '../../../src/wire/messages/control-codec.ts'
import { decodeMessage, encodeMessage } from '../../../src/wire/messages/message-codec.ts'
import { packControl } from '../../../src/wire/messages/pack-control.ts'
import { schemaText } from '../reference-game.ts'
import { fitsFields } from '../reference-values.ts'

const gameWith = (messages: object) => defineGame({ id: 'g', input: {}, entities: {}, messages })
const messageWith = (fields: object) => gameWith({ toServer: { m: fields } }).toServer[0] as CompiledMessage

const point = record({ x: fixed(-8, 8, 1 / 4), weight: float32() })
const stroke = record({ pen: enumeration('thin', 'wide'), points: list(point, 5), note: textField(6) })
const fields = { strokes: list(stroke, 3), table: list(list(bool(), 2), 2), words: list(text(4), 3), raw: bytes(9) }
const game = gameWith({ toServer: { draw: request(fields, fields) }, toClient: { drawn: fields } })
const [draw, drawn] = [game.toServer[0], game.toClient[0]] as [CompiledMessage, CompiledMessage]

const plain = { noNullPrototype: true }
const x = fc.integer({ min: -32, max: 32 }).map((raw) => raw / 4)
const points = fc.array(fc.record({ x, weight: fc.float({ noNaN: true, noDefaultInfinity: true }) }, plain), {
  maxLength: 5,
})
const values = fc.record({
  strokes: fc.array(fc.record({ pen: fc.constantFrom('thin', 'wide'), points, note: fc.string({ maxLength: 6 }) }), {
    maxLength: 3,
  }),
  table: fc.array(fc.array(fc.boolean(), { maxLength: 2 }), { maxLength: 2 }),
  words: fc.array(fc.string({ maxLength: 4 }), { maxLength: 3 }),
  raw: fc.uint8Array({ maxLength: 9 }),
})
const damage = fc.array(fc.tuple(fc.nat(), fc.integer({ min: 0, max: 255 })), { minLength: 1, maxLength: 3 })

function overTheWire(sent: unknown, changes: readonly (readonly [number, number])[] = []): unknown {
  const packed = encodeControl(sent)
  for (const [at, byte] of changes) packed[at % packed.length] = byte
  const decoded = decodeControl(packed)
  return decoded.ok ? decoded.value : undefined
}

describe('a message with four levels of lists and records', () => {
  test('is restored after it was sent', async () => {
    await fc.assert(
      fc.property(values, (given) => {
        expect(decodeMessage(drawn, overTheWire(encodeMessage(drawn, given)))).toEqual(given)
      }),
      { numRuns: searchRounds(200, 600, 10_000) },
    )
  })

  test('with damaged bytes is accepted exactly if PROTOCOL.md allows it, and never throws', async () => {
    const verdicts = new Set<boolean>()
    const declared = draw.fields.map(({ field }) => field)
    await fc.assert(
      fc.property(values, damage, (given, changes) => {
        const sent = overTheWire(encodeMessage(draw, given), changes)
        const isAccepted = decodeMessage(draw, sent) !== undefined
        expect(isAccepted).toBe(fitsFields(declared, sent))
        if (sent !== undefined) verdicts.add(isAccepted)
      }),
      { numRuns: searchRounds(400, 1_200, 50_000) },
    )
    expect(verdicts.size).toBe(2)
  })

  test('is refused with one item, letter or byte too many', () => {
    const none = new Uint8Array(0)
    expect(decodeMessage(drawn, [[], [], ['', '', 'four'], new Uint8Array(9)])).toBeDefined()
    expect(decodeMessage(drawn, [[], [], ['', '', '', ''], none])).toBeUndefined()
    expect(decodeMessage(drawn, [[], [], ['fives'], none])).toBeUndefined()
    expect(decodeMessage(drawn, [[], [], [], new Uint8Array(10)])).toBeUndefined()
  })

  test('has empty lists and bytes where the sender left them out, and bytes with a buffer of their own', () => {
    const got = decodeMessage(drawn, overTheWire(encodeMessage(drawn, { strokes: [{}], raw: Buffer.from([1, 2]) })))
    const strokes = [{ pen: 'thin', points: [], note: '' }]
    expect(got).toStrictEqual({ strokes, table: [], words: [], raw: Uint8Array.of(1, 2) })
    expect(got?.raw).toHaveProperty('buffer.byteLength', 2)
  })

  test.each<[Record<string, unknown>, string]>([
    [{ strokes: [{}, { points: [{ x: 9 }] }] }, 'OUT_OF_RANGE: message drawn.strokes[1].points[0].x is 9'],
    [{ strokes: [{ pens: 1 }] }, 'BAD_ARGUMENT: message drawn.strokes[0] has no field "pens"'],
    [{ strokes: [null] }, 'message drawn.strokes[0] is of type null. Pass an object with: pen, points, note.'],
    [{ words: ['a', 'b', 'c', 'd'] }, 'message drawn.words has 4 items, but at most 3'],
    [{ words: ['a', undefined] }, 'message drawn.words[1] is of type undefined'],
    [{ words: new Set('a') }, 'Pass an array'],
    [{ raw: [1] }, 'Pass a Uint8Array'],
    [{ raw: new Uint8Array(10) }, 'message drawn.raw has 10 bytes, but at most 9'],
  ])("names the place of the sender's mistake in %o", (given, error) => {
    expect(() => encodeMessage(drawn, given)).toThrow(error)
  })
})

test('a damaged answer never throws: its request gets values that fit, fails, or waits on', async () => {
  const { answerCoding } = request(fields, fields)['#']
  const room = {
    client: { snapshots: { confirmedTick: 2 ** 53, newestTick: 2 ** 53 } },
    protocol: { outbox: { kept: { count: 0 } } },
    send: () => {},
    onClose: () => () => {},
  }
  await fc.assert(
    fc.property(values, damage, async (given, changes) => {
      let timeOut = () => {}
      const at = (_timeMs: number, run: () => void) => {
        timeOut = run
        return () => {}
      }
      const requests = new PendingRequests(room, { now: () => 0, at, random: () => 0 })
      const asked = requests.ask(answerCoding, 'draw', {})
      requests.answered(overTheWire([1, 5, 0, answerCoding.encode(given, '')], changes))
      timeOut()
      await asked.then(
        (answer) => expect(answerCoding.decode(answerCoding.encode(answer, ''))).toEqual(answer),
        ({ code }) => expect(['MALFORMED', 'TIMED_OUT', 'INTERNAL', 'TOO_FAST', 'REQUEST_REFUSED']).toContain(code),
      )
    }),
    { numRuns: searchRounds(300, 900, 20_000) },
  )
})

describe('the definition', () => {
  const n = int(0, 9)
  const many = (count: number, value: object) =>
    Object.fromEntries(Array.from({ length: count }, (_, at) => [`f${at}`, value]))

  test.each<[object, string]>([
    [{ toServer: { m: { a: list(list(list(list(list(n, 1), 1), 1), 1), 1) } } }, 'm.a[][][][] is a list within 4'],
    [{ toServer: { m: { a: list(n, 0) } } }, 'the greatest length of g.messages.toServer.m.a is 0'],
    [{ toServer: { m: { a: list(int as never, 2) } } }, 'm.a[] is of type function, not a field'],
    [{ toServer: { m: { a: ownerOnly(list(n, 2)) } } }, 'm.a is ownerOnly'],
    [{ toServer: { m: { a: record({ b: ownerOnly(n) }) } } }, 'm.a.b is ownerOnly'],
    [{ toServer: { m: { a: record({ constructor: n }) } } }, '"constructor", which is reserved'],
    [{ toServer: { m: { a: record({}) } } }, 'm.a has 0 entries'],
    [{ toServer: { m: { a: bytes(8_193) } } }, '8193 bytes in one field, but a message to the server has at most 8192'],
    [{ toServer: { m: { a: list(text(200), 100) } } }, 'can have 20217 bytes, but a message to the server'],
    [{ toServer: { m: { a: list(n, 4_089) } } }, 'can have 4097 values'],
    [{ toClient: { m: { a: list(bytes(16_384), 16) } } }, 'a message to a client has at most 262144'],
    [{ toServer: { m: request({}, { a: list(n, 65_530) }) } }, 'm.answer can have 65542 values'],
    [{ toServer: { m: request({}, { a: 5 as never }) } }, 'm.answer.a is of type number'],
    [{ toServer: { m: request(many(16, n) as never) } }, 'has 16 entries. Declare 0 to 15.'],
    [{ toServer: { m: { ...request({}), n } } }, 'has fields beside request(...)'],
    [{ toServer: { m: { inner: request({}) } } }, 'is a request within a message'],
    [{ toClient: { m: request({}) } }, 'only clients can ask'],
    [{ toServer: { m: request({}) }, toClient: many(64, {}) }, 'Declare at most 63.'],
  ])('is refused with a clear error: %#', (messages, error) => {
    expect(() => gameWith(messages)).toThrow(error)
  })

  test.each<[object, Record<string, unknown>]>([
    [{ a: list(n, 4_088) }, { a: Array(4_088).fill(9) }],
    [
      request({ a: bytes(8_192), b: list(record({ c: int(-200, 70_000), d: text(300) }), 26), e: bytes(131) }),
      {
        a: new Uint8Array(8_192),
        b: Array(26).fill({ c: 70_000, d: 'x'.repeat(300) }),
        e: new Uint8Array(131),
        '#': 2 ** 31 - 1,
      },
    ],
  ])('knows the exact size of a full message, so that the largest one can be sent: %#', (declared, full) => {
    const message = messageWith(declared)
    const packed = packControl({ t: 'msg', i: 63, v: encodeMessage(message, full) })
    expect(packed.length).toBe(checkedSizeOf(message.fields.map(({ field }) => field))?.bytes)
  })

  test('has the schema hash that PROTOCOL.md describes', () => {
    expect(hashText(schemaText(game))).toBe(game.schemaHash)
  })

  test('has another hash and description after each change deep in a message or an answer', () => {
    const deep = (item: { kind: string }, max = 2) => ({ a: list(record({ b: item }), max) })
    const variants = [deep(n), deep(n, 3), deep(int(0, 8)), deep(text(9)), deep(bytes(9))]
    const games = [...variants, ...variants.map((one) => request({}, one)), request({}), {}].map((m) =>
      gameWith({ toServer: { m } }),
    )
    const descriptions = games.map(describeGame)
    expect(new Set(games.map(({ schemaHash }) => schemaHash)).size).toBe(games.length)
    expect(new Set(descriptions.map(({ toServer }) => JSON.stringify(toServer))).size).toBe(games.length)
    for (const one of descriptions) expect(GAME_DESCRIPTION(overTheWire(one))).toEqual(one)
  })
})
