import { expect, it } from 'vitest'
import { withoutImpliedEdition } from '../../src/vite/older-editions/strip-default-edition.ts'

it.each([
  ["defineGame({\n  id: 'a',\n«  edition: 2,\n»  input: {},\n})"],
  ["defineGame({\n«\tedition: 2, // Tuned for this one.\n»\tid: 'a',\n})"],
  ["defineGame({\n  id: 'a',\n  input: {},\n«  edition: 2,\n»})"],
  ["defineGame({\n  id: 'a',\n  input: {}«,\n  edition: 2»\n})"],
  ["defineGame({ «edition: 2, »id: 'a' })"],
  ["defineGame({ id: 'a}', input: { b: c() }, «edition: 2 as const, »entities: {} })"],
  ["tickmesh.defineGame({ id: 'a'«, edition: 2» })"],
  ["import { defineGame as make } from 'tickmesh'\nmake({ «edition:2,»id: 'a' })"],
  ["defineGame({ «edition: 2, »id: 'a' }), defineGame({ «edition: 2, »id: 'b' })"],
  ["defineGame({ attributes: { room: { edition: 2, n: 1 } }, «edition: 2, »id: 'a' })"],
])('naming the implied edition leaves the text that is hashed as it was: %j', (marked) => {
  expect(withoutImpliedEdition(marked.replace(/[«»]/g, ''))).toBe(marked.replace(/«[^»]*»/g, ''))
})

it.each([
  "defineGame({ edition: 1, id: 'a' })",
  "defineGame({ edition: 3, id: 'a' })",
  "defineGame({ edition: 2 + 1, id: 'a' })",
  "defineGame({ edition: 21, id: 'a' })",
  "defineGame({ id: 'a', prior: 'edition: 2, ' })",
  "defineGame({ id: 'a' })\nconst card = { edition: 2, name: 'Ace' }",
  "const card = { edition: 2, name: 'Ace' }\ndefineGame({ id: 'a' })",
])('any other text stays: %j', (text) => {
  expect(withoutImpliedEdition(text)).toBe(text)
})
