import {
  angle,
  defineGame,
  fixed,
  float32,
  grid,
  int,
  list,
  parentRef,
  press,
  privateInput,
  record,
  serverOnly,
  stick,
} from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { serve } from '../../src/serve.ts'

const game = defineGame({ id: 'typos', input: {}, entities: {} })
const other = defineGame({ id: 'other', input: {}, entities: {} })

it.each<[string, object, object]>([
  ['authenticat is no option of serve, so it does nothing. Did you mean authenticate?', {}, { authenticat() {} }],
  ['limits.maxConections is no option of serve', {}, { limits: { maxConections: 1 } }],
  ['lastng is no option of defineRules, so it does nothing. Did you mean lasting?', { lastng: true }, {}],
  ['Give `authenticate` or `logins` to serve.', { onAuth() {} }, {}],
  ['interest.visibel is no option', {}, { games: [{ game: other, rules: { interest: { visibel() {} } } }] }],
])('a server in production refuses to start: %s', async (text, rules, options) => {
  await expect(serve(game, rules, { ...options, host: '127.0.0.1', development: false })).rejects.toMatchObject({
    code: 'BAD_ARGUMENT',
    message: expect.stringContaining(text),
  })
})

const typo = () => ({ intial: 1 }) as never
const withField = (field: object) => ({ entities: { hero: { fields: { field } } } })

it.each<[string, () => object]>([
  ['tickrate is no option of defineGame', () => ({ tickrate: 20 })],
  ['entities.hero.mx is no option of defineGame', () => ({ entities: { hero: { mx: 1, fields: {} } } })],
  ['intial is no option of int', () => withField(serverOnly(int(0, 9, typo())))],
  ['intial is no option of fixed', () => withField(list(record({ x: fixed(0, 9, 1, typo()) }), 2))],
  ['intial is no option of angle', () => ({ events: { hit: { at: angle(8, typo()) } } })],
  ['intial is no option of float32', () => ({ messages: { toServer: { say: { x: float32(typo()) } } } })],
  ['intial is no option of grid', () => ({ grids: { ground: grid(4, 4, int(0, 1), typo()) } })],
  ['intial is no option of stick', () => ({ input: { move: privateInput(stick(typo())) } })],
  [
    'intial is no option of press',
    () => ({ input: { fire: press({ x: int(0, 1) }, { perTick: 2, intial: 1 } as never) } }),
  ],
  [
    'intial is no option of parentRef',
    () => ({ entities: { pot: { fields: { x: fixed(0, 9, 1), y: fixed(0, 9, 1), on: parentRef(typo()) } } } }),
  ],
])('a server refuses a game in which %s', async (text, parts) => {
  const wrong = defineGame({ id: 'wrong', input: {}, entities: {}, ...parts() })
  const options = { host: '127.0.0.1', port: 0, development: false }
  await expect(serve(wrong, {}, options)).rejects.toThrow(text)
  const withSecond = { ...options, games: [{ game: wrong, rules: {} }] }
  await expect(serve(game, {}, withSecond)).rejects.toThrow(text)
})
