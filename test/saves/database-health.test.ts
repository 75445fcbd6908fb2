/** A database is judged by its writes. */
import { expect, it } from 'vitest'
import type { Operation, Store } from '../../server/src/store/store-api.ts'
import { isPermanentError } from '../../server/src/store-client/postgres-url.ts'
import { hero, savingLab } from './saving-lab.ts'

const WRITES: readonly Operation[] = ['openRun', 'take', 'save', 'endRun']

function failingLab() {
  const rig = savingLab()
  const disk = { refuses: (_name: Operation, _given: unknown) => false }
  const ask = rig.memory.ask.bind(rig.memory)
  const failing: Store['ask'] = (name, given, done) =>
    disk.refuses(name, given) ? done({ ok: false, problem: 'the disk is full' }) : ask(name, given, done)
  rig.memory.ask = failing
  const health = () => rig.events().filter((event) => event.startsWith('database-'))
  return { ...rig, disk, health, awayMs: () => rig.lab.saves?.database.awayMs }
}

it('while only the large saves of one room fail, the database stays away', async () => {
  const { lab, join, disk, health, awayMs } = failingLab()
  const [ann, bob] = [await join('ann'), await join('bob', 'other')]
  disk.refuses = (name, given) => name === 'save' && JSON.stringify(given).includes(':ann')
  for (let turn = 0; turn < 6; turn++) {
    for (const { room, player } of [ann, bob]) room.call(() => hero.change(player, (data) => data.gold++))
    await lab.run(2_000)
  }
  expect(health()).toEqual(['database-away'])
  expect(awayMs()).toBeGreaterThan(9_000)
  disk.refuses = () => false
  await lab.run(1_000)
  expect([health(), awayMs()]).toEqual([['database-away', 'database-back'], 0])
})

it('a server without players stays away while reads work, and finds out when writes do', async () => {
  const { lab, join, disk, health, awayMs } = failingLab()
  disk.refuses = (name) => WRITES.includes(name)
  await expect(join('ann')).rejects.toThrow('NOT_READY')
  await lab.run(60_000)
  expect(health()).toEqual(['database-away'])
  expect(awayMs()).toBeGreaterThan(60_000)
  disk.refuses = () => false
  await lab.run(2_500)
  expect([health(), awayMs()]).toEqual([['database-away', 'database-back'], 0])
})

it.each([
  ['ENOTFOUND', 'getaddrinfo ENOTFOUND db.internal', false],
  ['ENETUNREACH', 'connect ENETUNREACH 2001:db8::1:5432 - Local (:::0)', false],
  ['CERT_HAS_EXPIRED', 'certificate has expired', true],
  ['XX000', 'Tenant or user not found', true],
  ['EAI_AGAIN', 'getaddrinfo EAI_AGAIN db.internal', false],
  ['ENETUNREACH', 'connect ENETUNREACH 192.0.2.1:5432 - Local (0.0.0.0:0)', false],
  ['ENOENT', 'connect ENOENT /tmp/.s.PGSQL.5432', false],
  ['57P03', 'the database system is starting up', false],
  ['53300', 'sorry, too many clients already', false],
  ['08P01', 'query_wait_timeout', false],
])('%s (%s) stops the start: %s', (code, message, stops) => {
  expect(isPermanentError(Object.assign(new Error(message), { code }))).toBe(stops)
})
