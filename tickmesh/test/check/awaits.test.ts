import { defineCharacter, defineGame, request } from 'tickmesh'
import { checkGame } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const game = defineGame({
  id: 'shop',
  tickRate: 10,
  input: {},
  messages: { toServer: { buy: request({}) } },
  entities: {},
})
const purse = defineCharacter({ initial: { bought: 0 } })
const pay = (player) => purse.change(player, (own) => void own.bought++)

async function codesOf(buy) {
  const problems = await checkGame({ game, rules: { character: purse, messages: { buy } } })
  return problems.filter(({ level }) => level === 'error').map(({ code, where }) => `${code} ${where}`)
}

it('the check accepts an async handler that changes a character last, and finds one that then awaits', async () => {
  expect(await codesOf(async (_room, player) => pay(player))).toEqual([])
  const paysFirst = async (_room, player) => {
    pay(player)
    await null
  }
  expect(await codesOf(paysFirst)).toEqual(['BAD_STATE rules.messages.buy'])
})
