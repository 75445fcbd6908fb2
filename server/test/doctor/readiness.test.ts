import { expect, it } from 'vitest'
import { checkReadiness, troubleIn } from '../../src/doctor/query-running-server.ts'

it.each([
  ['ready', 'READY'],
  ['ready, but the authority cannot vote', 'READY'],
  ['ready, but shard-2 has ended, shard-3 does not answer', 'SHARD_DOWN'],
  ['ready, but empty rooms lost 5 % of their ticks; shard-1 has no lease', 'SHARD_DOWN'],
  ['ready, but the database has been away for 3 s; shard-2 is starting', 'DATABASE_AWAY'],
])('the doctor reads the answer "%s" as %s', (answer, code) => {
  expect(checkReadiness('', troubleIn(`${answer}\n`)).code).toBe(code)
})
