import { describe, expect, it } from 'vitest'
import { rounds, searchRounds, searchSeed } from '../../../../scripts/rigs/rounds.ts'
import * as codec from '../../../src/wire/messages/msgpack.ts'
import {
  CONTROL_LIMITS,
  type ControlLimits,
  type Decoded,
  SERVER_CONTROL_LIMITS,
} from '../../../src/wire/messages/msgpack-validator.ts'
import { seeded } from '../seeded.ts'

/** The decoded value as a text that shows all differences that a program could see: -0, bytes, the order of keys. */
function seen(decoded: Decoded): string {
  if (!decoded.ok) return decoded.code
  return JSON.stringify(decoded.value, (_key, value: unknown) => {
    if (Object.is(value, -0)) return ['minus zero']
    if (value instanceof Uint8Array) return ['bytes', value.constructor.name, ...value]
    return value
  })
}

/** Also checks that msgpackr reads exactly the bytes that the validator accepts. */
function checkedUnpack(bytes: Uint8Array, limits: ControlLimits): Decoded {
  const decoded = codec.unpack(bytes, limits)
  if (decoded.ok !== (codec.check(bytes.slice(), limits) === undefined))
    throw new Error(`${Buffer.from(bytes).toString('hex')}: the validator and the decoder disagree`)
  return decoded
}

const packs = (value: unknown): string => {
  try {
    const bytes = codec.pack(value)
    return codec.check(bytes, SERVER_CONTROL_LIMITS)?.code ?? Buffer.from(bytes).toString('hex')
  } catch {
    return 'MALFORMED'
  }
}

describe('pack and unpack', () => {
  it('keep values around every length and number where the format changes', () => {
    const edges = [0, 1, 15, 16, 17, 31, 32, 33, 63, 64, 127, 128, 129, 255, 256, 257, 32_767, 32_768, 65_535, 65_536]
    for (const n of edges.slice(0, rounds(16, edges.length))) {
      for (const value of [
        ...[n, -n, -n - 1, n + 0.5, n * 65_536, -n * 65_536, n * 2 ** 32, -(n * 2 ** 32)],
        ...['x', 'é', '漢', '🚀'].map((unit) => unit.repeat(n)),
        new Uint8Array(n),
        new Array(n).fill(1),
        Object.fromEntries(Array.from({ length: n }, (_, index) => [`k${index}`, index])),
      ]) {
        const limits = { maxBytes: 1e7, maxDepth: 2, maxElements: 200_000, maxStringBytes: 300_000 }
        expect(seen(codec.unpack(codec.pack(value), limits))).toBe(seen({ ok: true, value: value === 0 ? 0 : value }))
      }
    }
  })

  it('refuse to encode what is not plain data', () => {
    const cycle: unknown[] = []
    cycle.push(cycle)
    for (const value of [
      ...[Number.NaN, { x: Number.POSITIVE_INFINITY }, [undefined], undefined, new Array(2), new Date(0), 10n ** 17n],
      ...[new Map([[1, 2]]), new Set(['a']), 5n, new Float32Array(2), Promise.resolve(1)],
      ...[() => 1, Symbol('x'), cycle],
    ]) {
      expect(packs(value)).toMatch(/^MALFORMED|^TOO_LARGE/)
    }
  })

  it('send a Map and an object of a class like plain objects', () => {
    class Profile {
      name = 'Ada'
      nothing = undefined
      readonly #secret = 7
      get secret() {
        return this.#secret
      }
    }
    const items = new Map<string, unknown>([
      ['sword', [new Profile()]],
      ['shield', undefined],
    ])
    const plain = packs({ items: { sword: [{ name: 'Ada' }] } })
    expect(packs({ items })).toBe(plain)
  })

  it('mend halves of emojis, in texts that they send and in those that they get', () => {
    for (const half of ['\ud800', '\udc00', '\ud83d', '\udfff\ud800']) {
      for (const value of [half, `${half}y`, { [`x${half}`]: `${'é'.repeat(40)}${half}🚀` }]) {
        const packed = packs(value)
        expect(packed).toMatch(/efbfbd/)
      }
    }
    const sent = (...bytes: number[]) =>
      seen(checkedUnpack(Uint8Array.of(0xa0 + bytes.length, ...bytes), CONTROL_LIMITS))
    expect(sent(0x78, 0xed, 0xa0, 0x80, 0x79)).toBe('"x\ufffdy"')
    expect(sent(0xed, 0xa0, 0xbd, 0xed, 0xb8, 0x80)).toBe('"\ufffd\ufffd"')
    expect(sent(0xed, 0x9f, 0xbf)).toBe('"\ud7ff"')
    expect(sent(0xed, 0xa0, 0x41)).toBe('MALFORMED')
    expect(sent(0xed, 0xa0)).toBe('MALFORMED')
  })

  it('return values with memory of their own and with ordinary prototypes', () => {
    const bytes = codec.pack({ a: Uint8Array.of(1, 2), b: [] })
    const decoded = codec.unpack(bytes, CONTROL_LIMITS)
    bytes.fill(0)
    expect(decoded).toStrictEqual({ ok: true, value: { a: Uint8Array.of(1, 2), b: [] } })
  })

  it('decode every type byte, whole or cut short, as the validator predicts', { tags: ['long'] }, () => {
    const random = seeded(6)
    for (let token = 0; token < 256; token++) {
      for (let length = 1; length < rounds(11, 24); length++) {
        for (const fill of [0, 1, 0x20, 0x61, 0x7f, 0x80, 0xa1, 0xff, -1]) {
          const bytes = Uint8Array.from({ length }, () => (fill < 0 ? random() & 255 : fill))
          bytes[0] = token
          checkedUnpack(bytes, CONTROL_LIMITS)
        }
      }
    }
  })

  it('keep to the limits', () => {
    const limits = { maxBytes: 40, maxDepth: 3, maxElements: 6, maxStringBytes: 8 }
    const verdict = (...bytes: number[]) => seen(checkedUnpack(Uint8Array.from(bytes), limits))
    expect(verdict(0x91, 0x91, 0x91, 0xc0)).toBe('[[[null]]]')
    expect(verdict(0x91, 0x91, 0x91, 0x90)).toBe('TOO_LARGE')
    expect(verdict(0x95, 1, 2, 3, 4, 5)).toBe('[1,2,3,4,5]')
    expect(verdict(0x96, 1, 2, 3, 4, 5, 6)).toBe('TOO_LARGE')
    expect(verdict(0xa8, ...new Array(8).fill(97))).toBe('"aaaaaaaa"')
    expect(verdict(0xa9, ...new Array(9).fill(97))).toBe('TOO_LARGE')
    expect(verdict(0xc4, 9, ...new Array(9).fill(97))).toBe('TOO_LARGE')
    expect(verdict(0x91, 0xdd, 0xff, 0xff, 0xff, 0xff)).toBe('MALFORMED')
    expect(verdict(...new Array(41).fill(0))).toBe('TOO_LARGE')
    expect(verdict(0xce, 0xff, 0xff, 0xff, 0xff)).toBe('4294967295')
  })

  it('agree with the validator on mutated, truncated and random input', { tags: ['long'] }, () => {
    const random = seeded(searchSeed(20_261_123))
    const seeds = [
      { hello: { version: 1, game: 'arena', schema: 0xa91c, name: 'Ann', options: [true, null, -7, 1.5, 2 ** 40] } },
      {
        patch: [
          ['score', 12, -130],
          ['Zoë 🚀', 'x'.repeat(33)],
        ],
        at: 12_345_678,
        low: -70_000,
        é: -40_000,
      },
      [[[[[1], 2], 3], 'x'.repeat(40)], { a: { b: { c: Uint8Array.of(1, 2, 3) } } }],
    ].map((value) => codec.pack(value))
    const buffer = new Uint8Array(200)
    const runs = searchRounds(10_000, 30_000, 1_000_000)
    let accepted = 0
    for (let run = 0; run < runs; run++) {
      const kind = random() % 4
      let length = random() % 48
      if (kind === 3) {
        for (let i = 0; i < length; i++) buffer[i] = random()
      } else {
        const seed = seeds[kind] ?? buffer
        buffer.set(seed)
        length = random() % 3 === 0 ? random() % (seed.length + 1) : seed.length
        for (let edits = random() % 4; edits > 0; edits--) buffer[random() % seed.length] = random()
      }
      if (checkedUnpack(buffer.subarray(0, length), CONTROL_LIMITS).ok) accepted++
    }
    expect(accepted).toBeGreaterThan(runs * 0.05)
    expect(accepted).toBeLessThan(runs * 0.9)
  })
})

it.each([3, 31, 32, 65, 255, 256, 512, 3_000])('a string of %i bytes keeps its leading byte order marks', (length) => {
  const text = '\ufeff'.repeat(length > 5 ? 2 : 1).padEnd(length - (length > 5 ? 4 : 2), 'a')
  const value = ['before', text, { [text]: text, after: 'ä'.repeat(40) }]
  expect(codec.unpack(codec.pack(value), CONTROL_LIMITS)).toEqual({ ok: true, value })
})
