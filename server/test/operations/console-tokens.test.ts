/** Tests how the console's tokens are given, and how wrong ones are slowed down. */
import { expect, it } from 'vitest'
import { readSettings } from '../../src/index.ts'
import { BruteForceThrottle } from '../../src/operations/dashboard/brute-force-throttle.ts'
import { ConsoleTokens } from '../../src/operations/dashboard/console-tokens.ts'

const TOKEN = 'hush-hush-hush-hush'

it('flags and variables give named tokens', () => {
  const variables = { TICKMESH_CONSOLE_CHANGE_TOKENS: `bob:${TOKEN}:1, eve@home:${TOKEN}2` }
  const tokens = new ConsoleTokens(readSettings(['--console-read-tokens', `ann:${TOKEN}`], variables).console)
  expect([TOKEN, `${TOKEN}:1`, `${TOKEN}2`, 'ann', ''].map((token) => tokens.operatorOf(token))).toMatchObject([
    { name: 'ann', rights: ['read'] },
    { name: 'bob', rights: ['read', 'change'] },
    { name: 'eve@home' },
    undefined,
    undefined,
  ])
})

it.each([
  [[TOKEN], 'each as name:token'],
  [['ann:hush'], 'no usable token'],
  [[`ann:${TOKEN}ä`], 'no usable token'],
  [[`${TOKEN}:ann`], 'no usable token'],
  [[`a\u202en:${TOKEN}`], 'no usable name'],
  [[`ann:${TOKEN},`, `bob:${TOKEN}2`], 'Put commas between'],
  [[`ann:${TOKEN}`, '--console-change-tokens', `bob:${TOKEN}`], 'the token of an earlier entry'],
])('the tokens %j are refused, and the error does not show them', (args, problem) => {
  const read = () => new ConsoleTokens(readSettings(['--console-read-tokens', ...args]).console)
  expect(read).toThrow(problem)
  expect(read).not.toThrow('hush')
})

function brake() {
  const clock = { ms: 0, waiting: [] as (() => void)[] }
  const after = (_: number, run: () => void) => {
    clock.waiting.push(run)
    return () => {}
  }
  const warnings: string[] = []
  const made = new BruteForceThrottle({ nowMs: () => clock.ms, after }, ({ message }) => warnings.push(message))
  const guess = (times: number) => Promise.all(Array.from({ length: times }, () => made.pass('proxy', undefined)))
  return { made, clock, warnings, guess }
}

it('after five wrong tokens, right and wrong ones of that address wait alike, until a quiet minute has passed', async () => {
  const { made, clock, warnings, guess } = brake()
  await guess(5)
  await made.pass('elsewhere', 'ann')
  const slowed = [guess(1), made.pass('proxy', 'ann')]
  expect([clock.waiting.length, warnings.length]).toEqual([2, 1])
  for (const run of clock.waiting.splice(0)) run()
  await Promise.all(slowed)
  clock.ms = 60_000
  await guess(5)
  expect(clock.waiting).toEqual([])
})

it('a flood of guesses is refused, and does not touch an operator who works from the same address', async () => {
  const { made, clock, guess } = brake()
  await made.pass('proxy', 'ann')
  await expect(guess(100)).rejects.toMatchObject({ code: 'TOO_FAST' })
  await expect(made.pass('proxy', 'bob')).rejects.toMatchObject({ code: 'TOO_FAST' })
  await made.pass('proxy', 'ann')
  expect(clock.waiting).toHaveLength(16)
})
