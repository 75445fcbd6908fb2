import { expect, it } from 'vitest'
import { SeededRandom } from '../../src/math/random.ts'
import { DETERMINISTIC_MATH } from '../../src/math/replace-math.ts'

const NAMES = Object.keys(DETERMINISTIC_MATH) as (keyof typeof DETERMINISTIC_MATH)[]
const EDGES = [0, 1, 0.5, 2, 22, 710, 711, 1e-300, Number.MIN_VALUE, Number.MAX_VALUE, Number.POSITIVE_INFINITY]
const ODD = [...EDGES, ...EDGES.map((x) => -x), Number.NaN, undefined, null, '0', '0.25', 'a', true]

it('replaces all functions of Math except for random and those that are exact', () => {
  const exact = /^(abs|ceil|clz32|floor|f16round|fround|imul|max|min|random|round|sign|sqrt|sumPrecise|trunc|[A-Z].*)$/
  const inexact = Object.getOwnPropertyNames(Math).filter((name) => !exact.test(name))
  expect([...NAMES].sort()).toEqual(inexact.sort())
})

it.each(NAMES)('%s agrees with the engine to 15 digits, and treats zeros, infinities and other types alike', (name) => {
  const random = new SeededRandom(1)
  const draw = (digits: number) => (2 * random.next() - 1) * 10 ** random.int(-digits, digits)
  const drawn = Array.from({ length: 3_000 }, (_, n) =>
    Array.from({ length: 1 + (n % 5) }, () => draw(n % 3 ? 2 : 300)),
  )
  const wrong = [[], ...ODD.flatMap((x) => ODD.map((y) => [x, y])), ...drawn].filter((values) => {
    // Larger angles lose digits, as `sin` documents.
    const size = Math.abs(Number(values[0]))
    if (/^(sin|cos|tan)$/.test(name) && size > 1.6e6 && Number.isFinite(size)) return false
    const [ours, theirs] = [DETERMINISTIC_MATH, Math].map((math) => Reflect.apply(math[name], undefined, values))
    return !Object.is(ours, theirs) && !(typeof ours === 'number' && Math.abs(ours / theirs - 1) < 1e-15)
  })
  expect(wrong).toEqual([])
})

it('gives whole results for powers of two and ten, squares and cubes', () => {
  const { log2, log10, cbrt, pow } = DETERMINISTIC_MATH
  for (let n = -1074, x = Number.MIN_VALUE; n < 1024; n++, x *= 2) expect([log2(x), pow(2, n)]).toEqual([n, x])
  for (let n = -307; n <= 308; n++) expect(log10(Number(`1e${n}`))).toBe(n)
  for (let n = 0; n <= 22; n++) expect(pow(10, n)).toBe(Number(`1e${n}`))
  for (let n = 1; n < 2_000; n++) expect([cbrt(n * n * n), pow(n, 2), pow(n * n, 0.5)]).toEqual([n, n * n, n])
})
