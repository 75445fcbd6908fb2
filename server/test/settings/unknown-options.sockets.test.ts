import { defineGame } from '@tickmesh/shared'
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
