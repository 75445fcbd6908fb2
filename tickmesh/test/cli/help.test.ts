import { expect, it } from 'vitest'
import { helpOf } from '../../src/cli/help.ts'

it.each([
  ['new', '--starter'],
  ['dev', '--record'],
  ['account', '--character'],
  ['effects', '--database'],
  ['backup', '--database'],
  ['migrate-database', '--database'],
  ['move-database', '--database'],
])('the help of %s has %s, and no other command', (name, flag) => {
  expect(helpOf(name)).toContain(flag)
  expect(new Set(helpOf(name).match(/(?<=^ {2}tickmesh )\S+/gm))).toEqual(new Set([name]))
})

it.each(['help', '--help', 'de'])('"%s" gets all commands', (name) => {
  expect(helpOf(name)).toMatch(/tickmesh new .*tickmesh --version/s)
})
